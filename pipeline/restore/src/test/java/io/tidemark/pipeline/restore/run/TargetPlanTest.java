package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination.Action;
import io.tidemark.pipeline.restore.request.Destination.Lineage;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryGoal.Inclusion;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a plan says about the end of the recovery, and which settings it has for it. */
final class TargetPlanTest {
    private static final Header BACKUP =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");

    private final TestRepository repository = new TestRepository();

    @TempDir
    private Path scratch;

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    @Test
    void target_amongOpenTransactions_promotesAndSaysSo() {
        RestorePlan plan = plan(Action.PROMOTE);

        assertThat(plan.settings()).contains(new ServerSetting("recovery_target_action", "promote"));
        assertThat(Note.texts(plan.notes()))
                .anySatisfy(note -> assertThat(note).contains("promoted", "--action pause"));
    }

    @Test
    @Tag("slow")
    void pause_warnsThatLockedTablesAnswerNobody_andSaysWhatEndsThat() {
        RestorePlan plan = plan(Action.PAUSE);

        assertThat(plan.settings()).contains(new ServerSetting("recovery_target_action", "pause"));
        assertThat(Note.texts(plan.notes()))
                .anySatisfy(note -> assertThat(note).contains("waits forever", "pg_wal_replay_resume()"));
    }

    /** The old server went on for a while after the promotion, so the new timeline does not have all of its WAL. */
    @Test
    void timeThatTheOldTimelineDoesNotReach_namesTheNewOneWithItsNumber() {
        TestBackup.ofDirectory(BACKUP).store(repository);
        repository.wal(1, 3, 5).history(2, "1\t0/4000100\tno recovery target specified\n");
        RestoreRequest late = RestoreRequest.latest(scratch.resolve("data"))
                .withTarget(new RecoveryTarget.Time(TestRepository.ARCHIVED.plusSeconds(60)));

        RestoreRequest old = Requests.withFollow(late, RecoveryGoal.Follow.CURRENT);

        assertThatThrownBy(() -> Running.plan(repository, old))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("not reached")
                .satisfies(e -> assertThat(((TidemarkException) e).hint().orElseThrow())
                        .contains("--timeline 2", "--latest --timeline 1"));
    }

    @Test
    void timeThatNoTimelineReaches_saysHowTheRestGetsIntoTheArchive() {
        TestBackup.ofDirectory(BACKUP).store(repository);
        repository.wal(1, 3, 5);
        RestoreRequest late = RestoreRequest.latest(scratch.resolve("data"))
                .withTarget(new RecoveryTarget.Time(TestRepository.ARCHIVED.plusSeconds(60)));

        assertThatThrownBy(() -> Running.plan(repository, late))
                .isInstanceOf(RefusedForSafety.class)
                .satisfies(e -> assertThat(((TidemarkException) e).hint().orElseThrow())
                        .contains("pg_switch_wal()", "--latest"));
    }

    private RestorePlan plan(Action action) {
        TestBackup.ofDirectory(BACKUP).store(repository);
        repository.wal(1, 3, 5);
        return Running.plan(
                repository,
                Requests.of(
                        scratch.resolve("data"),
                        new RecoveryTarget.Position(Lsn.parse("0/4000000")),
                        Inclusion.EXCLUSIVE,
                        action,
                        Lineage.COPY,
                        null,
                        null,
                        null,
                        null,
                        Map.of(),
                        KeyChoice.ORIGINS));
    }
}
