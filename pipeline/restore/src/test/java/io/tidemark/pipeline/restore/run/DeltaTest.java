package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination.Action;
import io.tidemark.pipeline.restore.request.Destination.Lineage;
import io.tidemark.pipeline.restore.request.Destination.Onto;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryGoal.Inclusion;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores over a stopped cluster ({@code restore --delta}). */
@Tag("slow")
final class DeltaTest {
    private static final Header STOPPED =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");
    private static final int PAGE = 8192;

    private final TestRepository repository = new TestRepository();
    private final byte[] pages = RandomContent.random(5 * PAGE, 8);

    @TempDir
    private Path scratch;

    private Path target;

    @BeforeEach
    void cluster() throws IOException {
        target = scratch.resolve("data");
        Files.createDirectories(target.resolve("global"));
        Files.createDirectories(target.resolve("base/5"));
        Files.createDirectories(target.resolve("pg_wal"));
        control(Backups.SYSTEM, PresentCluster.IN_PRODUCTION);
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    private void control(SystemIdentifier system, int state) throws IOException {
        PresentCluster.control(target, system, state);
    }

    private void segment(long number) throws IOException {
        PresentCluster.segment(target, 1, number);
    }

    private Path wal(long number) {
        return PresentCluster.wal(target, 1, number);
    }

    private static RestoreRequest over(Path directory, Lineage lineage) {
        return Requests.withOnto(
                Requests.of(
                        directory,
                        new RecoveryTarget.Latest(),
                        Inclusion.INCLUSIVE,
                        Action.PAUSE,
                        lineage,
                        null,
                        null,
                        null,
                        null,
                        Map.of(),
                        KeyChoice.ORIGINS),
                Onto.STOPPED_CLUSTER);
    }

    private RestorePlan plan() {
        return Running.plan(repository, over(target, Lineage.SAME_CLUSTER));
    }

    private TestBackup backup() {
        return TestBackup.ofDirectory(STOPPED)
                .with(one -> one.scattered(
                        "base/5/3", pages, repository.keyring().derivations().pages()));
    }

    private void store(TestBackup backup) {
        backup.store(repository);
        repository.wal(1, 3, 4);
    }

    @Test
    void onlyWhatTheBackupHas_isThereAfterwards() throws IOException {
        store(backup());
        byte[] changed = pages.clone();
        changed[2 * PAGE + 7]++;
        Files.write(
                target.resolve("base/5/3"),
                ByteBuffer.allocate(7 * PAGE).put(changed).array());
        Files.writeString(target.resolve("base/5/4"), "dropped since");
        Files.createDirectories(target.resolve("base/6/deeper"));
        Files.writeString(target.resolve("base/6/deeper/1"), "a database made since");
        Files.writeString(target.resolve("pg_wal/xlogtemp.77"), "half a segment");
        Files.writeString(target.resolve("postmaster.pid"), "999999999\n");
        Files.createDirectory(target.resolve("PG_VERSION"));

        RestorePlan plan = plan();
        Running.run(plan);

        assertThat(target.resolve("base/5/3")).hasBinaryContent(pages);
        assertThat(target.resolve("base/5/4")).doesNotExist();
        assertThat(target.resolve("base/6")).doesNotExist();
        assertThat(target.resolve("pg_wal")).isEmptyDirectory();
        assertThat(target.resolve("postmaster.pid")).doesNotExist();
        assertThat(target.resolve("PG_VERSION")).hasContent("17");
        assertThat(target.resolve("global/pg_control")).hasContent("control of " + STOPPED.label());
        assertThat(target.resolve("recovery.signal")).exists();
        assertThat(target.resolve(RestoreMarker.NAME)).doesNotExist();
        assertThat(scratch).isDirectoryNotContaining(path -> path.toString().endsWith(".wal"));
    }

    /** The chunk with these pages cannot be read, so the test fails if the restore needs it. */
    @Test
    void pagesThatAreAlreadyRight_areNotFetched() throws IOException {
        PageDigests digests = repository.keyring().derivations().pages();
        long[] list = new long[5];
        for (int i = 0; i < list.length; i++) {
            list[i] = digests.entry(PageDigests.Kind.HMAC, ByteBuffer.wrap(pages, i * PAGE, PAGE));
        }
        store(backup().with(one -> one.file(
                "base/5/7",
                pages.length,
                Layout.inOrder(
                        List.of(new LayoutChunk.Stored(one.chunk(new byte[100], pages.length))),
                        PageList.of(PageDigests.Kind.HMAC, list)))));
        Files.write(target.resolve("base/5/7"), pages);

        Running.run(plan());

        assertThat(target.resolve("base/5/7")).hasBinaryContent(pages);
        assertThat(Files.getLastModifiedTime(target.resolve("base/5/7")).toInstant())
                .isEqualTo(TestBackup.MODIFIED);
    }

    @Test
    void fileWithASecondHardLink_isNotChangedThere() throws IOException {
        store(backup());
        byte[] old = RandomContent.random(5 * PAGE, 9);
        Files.write(scratch.resolve("snapshot"), old);
        Files.createLink(target.resolve("base/5/3"), scratch.resolve("snapshot"));

        Running.run(plan());

        assertThat(target.resolve("base/5/3")).hasBinaryContent(pages);
        assertThat(scratch.resolve("snapshot")).hasBinaryContent(old);
    }

    @Test
    void walThatTheRepositoryLacks_staysForTheSameCluster() throws IOException {
        store(backup());
        segment(4);
        segment(5);
        segment(6);
        Files.copy(wal(6), wal(7));

        Restored done = Running.run(plan(), List.of());

        assertThat(wal(4)).doesNotExist();
        assertThat(wal(5)).exists();
        assertThat(wal(6)).exists();
        assertThat(wal(7)).as("it waits to be written").doesNotExist();
        assertThat(scratch.resolve("data.wal")).as("recovery replays all of it").doesNotExist();
        assertThat(String.join("\n", Note.texts(done.remarks()))).contains("recovery replays it", name(5), name(6));
    }

    /** PostgreSQL removes the WAL after the point where it is promoted. */
    @Test
    void segmentThatWasWrittenLast_isKeptBeside_whereRecoveryEndsEarlier() throws IOException {
        store(backup());
        segment(5);
        segment(6);

        Running.run(Running.plan(
                repository, over(target, Lineage.SAME_CLUSTER).withTarget(new RecoveryTarget.Immediate())));

        assertThat(wal(5)).exists();
        assertThat(wal(6)).exists();
        assertThat(scratch.resolve("data.wal/20261127T080000Z"))
                .isDirectoryNotContaining("glob:**" + name(5))
                .isDirectoryContaining("glob:**" + name(6));
    }

    private static String name(long number) {
        WalSegmentName name = Wal.segment(1, number);
        return name.toString();
    }

    @Test
    void walThatTheRepositoryLacks_isKeptBesideACopy_andNotReplayed() throws IOException {
        store(backup());
        segment(5);
        segment(6);

        Running.run(Running.plan(repository, over(target, Lineage.COPY)));

        assertThat(target.resolve("pg_wal")).isEmptyDirectory();
        assertThat(scratch.resolve("data.wal/20261127T080000Z").resolve(name(5)))
                .exists();
        assertThat(scratch.resolve("data.wal/20261127T080000Z").resolve(name(6)))
                .exists();
    }

    @Test
    void segmentWithNothingButTheLastCheckpoint_isNotWorthKeeping() throws IOException {
        store(backup());
        control(Backups.SYSTEM, PresentCluster.SHUT_DOWN);
        segment(5);

        Running.run(plan());

        assertThat(target.resolve("pg_wal")).isEmptyDirectory();
        assertThat(scratch.resolve("data.wal")).doesNotExist();
    }

    @Test
    void walThatCannotBeKept_stopsTheRestoreBeforeAnythingIsChanged() throws IOException {
        store(backup());
        segment(5);
        Files.writeString(scratch.resolve("data.wal"), "no directory");
        RestorePlan plan = Running.plan(repository, over(target, Lineage.COPY));

        assertThatThrownBy(() -> Running.run(plan))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining(name(5));
        assertThat(target.resolve("global/pg_control")).exists();
        assertThat(target.resolve(RestoreMarker.NAME)).doesNotExist();
        assertThat(wal(5)).exists();
    }

    @Test
    void interrupted_itIsNoCluster_andTheNextRunCompletesIt() throws IOException {
        store(backup());
        segment(5);
        RestoreSource failing = Sources.of(
                repository,
                "local",
                new FaultyStore(
                        repository.store(),
                        List.of(Fault.get().named("/pack/").fails(new StoreUnavailable("down", null)))));
        RestorePlan first = Running.plan(over(target, Lineage.SAME_CLUSTER), failing);
        assertThatThrownBy(() -> Running.run(first)).isInstanceOf(StoreUnavailable.class);
        assertThat(target.resolve("global/pg_control")).doesNotExist();

        assertThatThrownBy(() -> Running.plan(repository, RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .satisfies(e ->
                        assertThat(((TidemarkException) e).hint().orElseThrow()).contains("--delta"));
        Running.run(plan());

        assertThat(target.resolve("base/5/3")).hasBinaryContent(pages);
        assertThat(target.resolve("global/pg_control")).exists();
        assertThat(wal(5)).exists();
    }

    @Test
    void clusterOfAnotherSystem_isRefusedAndLeftAlone() throws IOException {
        store(backup());
        control(SystemIdentifier.parse("1234"), PresentCluster.IN_PRODUCTION);
        Files.writeString(target.resolve("precious"), "x");

        assertThatThrownBy(this::plan)
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("another cluster")
                .hasMessageContaining("1234");
        assertThat(target.resolve("precious")).exists();
    }

    @Test
    void directoryThatIsNoCluster_isRefused() throws IOException {
        store(backup());
        Files.delete(target.resolve("global/pg_control"));

        assertThatThrownBy(this::plan)
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("is not a data directory");
    }

    @Test
    void clusterWhoseServerRuns_isRefused() throws IOException {
        store(backup());
        Files.writeString(
                target.resolve("postmaster.pid"), ProcessHandle.current().pid() + "\n");

        assertThatThrownBy(this::plan).isInstanceOf(RefusedForSafety.class).hasMessageContaining("server runs");
    }

    @Test
    void emptyDirectory_isRestoredIntoAsWithoutDelta() throws IOException {
        store(backup());
        Path empty = Files.createDirectory(scratch.resolve("new"));

        Running.run(Running.plan(repository, over(empty, Lineage.COPY)));

        assertThat(empty.resolve("base/5/3")).hasBinaryContent(pages);
    }

    /** The links of a copied data directory lead to the tablespaces of the original. */
    @Test
    void tablespaceThatIsInUse_isWrittenOverOnlyWhereItIsNamed() throws IOException {
        Path space = Files.createDirectories(scratch.resolve("space"));
        String version = Backups.CLUSTER.tablespaceDirectory();
        Files.createDirectories(space.resolve(version).resolve("5"));
        Files.writeString(space.resolve(version).resolve("5/9"), "old");
        Files.createDirectories(target.resolve("pg_tblspc"));
        Files.createSymbolicLink(target.resolve("pg_tblspc/16400"), space);
        store(backup().tablespace(16400, space)
                .directory("pg_tblspc/16400/" + version)
                .directory("pg_tblspc/16400/" + version + "/5")
                .file("pg_tblspc/16400/" + version + "/5/8", "new"));

        assertThatThrownBy(this::plan)
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("--tablespace-map " + space + "=" + space);
        RestoreRequest request = over(target, Lineage.SAME_CLUSTER);
        Running.run(Running.plan(
                repository,
                Requests.withOnto(
                        Requests.of(
                                target,
                                request.goal().target(),
                                request.goal().inclusion(),
                                request.destination().action(),
                                request.destination().lineage(),
                                null,
                                null,
                                null,
                                null,
                                Map.of(space, space),
                                KeyChoice.ORIGINS),
                        Onto.STOPPED_CLUSTER)));

        assertThat(space.resolve(version).resolve("5/8")).hasContent("new");
        assertThat(space.resolve(version).resolve("5/9")).doesNotExist();
        assertThat(target.resolve("pg_tblspc/16400")).isSymbolicLink();
    }
}
