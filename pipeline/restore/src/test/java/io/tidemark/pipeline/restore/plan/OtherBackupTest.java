package io.tidemark.pipeline.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.run.RandomContent;
import io.tidemark.pipeline.restore.run.Running;
import io.tidemark.pipeline.restore.run.Sources;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The newest backup is damaged, and an older one leads to the same target. */
final class OtherBackupTest {
    private static final Header OLD =
            Backups.header("20261126T020000Z-0a0a0a", 1, "0/3000028", "0/30000A0", "2026-11-26T02:00:00Z");
    private static final Header NEW =
            Backups.header("20261127T020000Z-0b0b0b", 1, "0/4000028", "0/40000A0", "2026-11-27T02:00:00Z");

    private final TestRepository repository = new TestRepository();

    @TempDir
    private Path scratch;

    private Path target;

    @BeforeEach
    void twoBackups() throws IOException {
        target = scratch.toRealPath().resolve("data");
        TestBackup.ofDirectory(OLD)
                .directory("base/6")
                .file("base/6/1", "of the old one")
                .store(repository);
        TestBackup.ofDirectory(NEW)
                .directory("base/7")
                .directory("base/7/nested")
                .file("base/7/nested/1", "of the new one")
                .file("base/5/9", RandomContent.random(300_000, 9))
                .store(repository);
        repository.wal(1, 3, 6);
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    @Test
    void damagedBackup_namesAGoodOneAndTheCommand_whichWorksInTheSameDirectory() {
        RestoreRequest request =
                RestoreRequest.latest(target).withTarget(new RecoveryTarget.Position(Lsn.parse("0/5000000")));
        ObjectStore damaged = FaultyStore.of(
                repository.store(),
                Fault.get().from(2).named(NEW.label() + "/pack/").flips(50));

        IntegrityFailed error = catchThrowableOfType(IntegrityFailed.class, () -> restored(request, damaged));

        assertThat(error.hint().orElseThrow()).endsWith("add --backup " + OLD.label());
        Running.run(Running.plan(repository, request.withBackup(OLD.label())));
        assertThat(target.resolve("base/6/1")).hasContent("of the old one");
        assertThat(target.resolve("base/7")).doesNotExist();
        assertThat(target.resolve("base/5/9")).doesNotExist();
        assertThat(target.resolve("global/pg_control")).exists();
    }

    @Test
    void packThatIsMissing_isSaidInThePlan_withTheGoodBackup() {
        repository.store().names().stream()
                .filter(name -> name.contains(NEW.label().toString()) && name.contains("/pack/"))
                .forEach(name -> repository.store().uproot(name));

        assertThatThrownBy(() -> Running.plan(repository, RestoreRequest.latest(target)))
                .isInstanceOfSatisfying(
                        IntegrityFailed.class,
                        error -> assertThat(error.hint().orElseThrow()).contains("--backup " + OLD.label()));
    }

    @Test
    void fileThatSomebodyPutBesideAnUnfinishedRestore_staysAndStopsTheOtherBackup() throws IOException {
        interrupted();
        Files.writeString(target.resolve("notes.txt"), "mine");

        assertThatThrownBy(() ->
                        Running.plan(repository, RestoreRequest.latest(target).withBackup(OLD.label())))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("notes.txt");
        assertThat(target.resolve("notes.txt")).hasContent("mine");
    }

    /** The second run fails at each of its steps in turn. The third run completes the restore. */
    @Test
    @Tag("slow")
    void takeoverThatIsInterruptedItself_isCompletedByTheNextRun() {
        for (int n = 1; n < 12; n++) {
            target = target.resolveSibling("data" + n);
            interrupted();
            RestoreRequest old = RestoreRequest.latest(target).withBackup(OLD.label());
            ObjectStore dying = FaultyStore.of(
                    repository.store(), Fault.any().from(n).fails(new StoreUnavailable("no route", null)));
            RestorePlan cut = from(dying, Running.plan(repository, old));
            try {
                Running.run(cut);
            } catch (StoreUnavailable e) {
                assertThat(target.resolve("global/pg_control")).doesNotExist();
                Running.run(Running.plan(repository, old));
            }
            assertThat(target.resolve("base/6/1")).hasContent("of the old one");
            assertThat(target.resolve("base/7")).doesNotExist();
        }
    }

    private void interrupted() {
        ObjectStore away = FaultyStore.of(
                repository.store(), Fault.get().named("/pack/").from(3).fails(new StoreUnavailable("no route", null)));
        RestorePlan plan = from(away, Running.plan(repository, RestoreRequest.latest(target)));
        assertThatThrownBy(() -> Running.run(plan)).isInstanceOf(StoreUnavailable.class);
        assertThat(target.resolve(RestoreMarker.NAME)).exists();
    }

    /** Returns the same plan with another store for its repository. */
    private RestorePlan from(ObjectStore store, RestorePlan plan) {
        Draft draft = plan.draft();
        return new RestorePlan(
                plan.request(),
                new Draft(
                        Sources.of(repository, "local", store),
                        draft.system(),
                        draft.choice(),
                        draft.tree(),
                        draft.wal(),
                        draft.end(),
                        draft.until(),
                        draft.newest(),
                        draft.lastCommit(),
                        draft.asFound(),
                        draft.branch(),
                        draft.stop(),
                        draft.notes()),
                plan.survey(),
                plan.places(),
                plan.start(),
                plan.repositories(),
                plan.settings(),
                plan.notes(),
                plan.keys(),
                plan.databases(),
                plan.holes(),
                plan.old(),
                ConfigurationPlan.none(Path.of("/")));
    }

    private void restored(RestoreRequest request, ObjectStore through) {
        Running.run(Running.plan(request, Sources.of(repository, "local", through)));
    }
}
