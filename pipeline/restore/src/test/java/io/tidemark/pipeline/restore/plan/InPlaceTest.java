package io.tidemark.pipeline.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.request.Destination.Onto;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.run.PresentCluster;
import io.tidemark.pipeline.restore.run.Requests;
import io.tidemark.pipeline.restore.run.Restored;
import io.tidemark.pipeline.restore.run.Running;
import io.tidemark.pipeline.restore.run.Sources;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores in the place of the cluster ({@code restore --in-place}). The old directory is renamed. */
@Tag("slow")
final class InPlaceTest {
    private static final Header STOPPED =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");
    private static final String OLD = "old-20261127T080000Z";

    private final TestRepository repository = new TestRepository();

    @TempDir
    private Path scratch;

    private Path target;
    private Path old;

    @BeforeEach
    void cluster() throws IOException {
        scratch = scratch.toRealPath();
        target = scratch.resolve("main");
        old = scratch.resolve("main." + OLD);
        Files.createDirectories(target.resolve("pg_wal"));
        PresentCluster.control(target, Backups.SYSTEM, PresentCluster.IN_PRODUCTION);
        Files.writeString(target.resolve("precious"), "x");
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    private void store(TestBackup backup) {
        backup.store(repository);
        repository.wal(1, 3, 4);
    }

    private static TestBackup backup() {
        return TestBackup.ofDirectory(STOPPED).directory("pg_wal/archive_status");
    }

    private RestoreRequest inPlace(Map<Path, Path> locations) {
        return Requests.withOnto(PresentCluster.sameCluster(target, locations), Onto.RENAMED_CLUSTER);
    }

    private RestorePlan plan() {
        return Running.plan(repository, inPlace(Map.of()));
    }

    /** The last WAL of the old cluster may have been written after a start with higher settings. */
    @Test
    void settingsThatTheOldClusterHad_areSetAsHigh() {
        store(backup());

        assertThat(plan().settings())
                .contains(new ServerSetting("max_connections", Integer.toString(PresentCluster.CONNECTIONS)));
    }

    @Test
    void oldCluster_isRenamedWhole_andItsLastWalIsReplayedAndThenArchived() throws IOException {
        store(backup());
        PresentCluster.segment(target, 1, 4);
        PresentCluster.segment(target, 1, 5);
        PresentCluster.segment(target, 1, 6);

        Restored done = Running.run(plan(), List.of());

        assertThat(old.resolve("precious")).exists();
        assertThat(old.resolve("global/pg_control")).exists();
        assertThat(target.resolve("precious")).doesNotExist();
        assertThat(target.resolve("recovery.signal")).exists();
        assertThat(PresentCluster.wal(target, 1, 4)).as("the archive has it").doesNotExist();
        for (long number : List.of(5L, 6L)) {
            assertThat(PresentCluster.wal(target, 1, number)).exists();
            assertThat(Files.getAttribute(PresentCluster.wal(old, 1, number), "unix:nlink"))
                    .as("the server will write over its own copy")
                    .isEqualTo(1);
        }
        assertThat(target.resolve("pg_wal/archive_status"))
                .isDirectoryContaining("glob:**" + Wal.segment(1, 5) + ".ready")
                .isDirectoryNotContaining("glob:**" + Wal.segment(1, 6) + ".ready");
        assertThat(String.join("\n", Note.texts(done.remarks()))).contains(old.toString());
    }

    @Test
    void planCanBeMade_whileTheServerRuns_andTheRestoreThenChangesNothing() throws IOException {
        store(backup());
        Files.writeString(
                target.resolve("postmaster.pid"), ProcessHandle.current().pid() + "\n");

        RestorePlan plan = plan();

        assertThat(String.join("\n", Note.texts(plan.notes()))).contains("must be stopped");
        assertThatThrownBy(() -> Running.run(plan))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("server runs");
        assertThat(target.resolve("precious")).exists();
        assertThat(old).doesNotExist();
    }

    @Test
    void interruptedAfterTheRenaming_theNextRunFindsTheLastWal() throws IOException {
        store(backup());
        PresentCluster.segment(target, 1, 5);
        Files.move(target, old);

        Running.run(plan());

        assertThat(PresentCluster.wal(target, 1, 5)).exists();
        assertThat(old.resolve("precious")).exists();
    }

    @Test
    void interruptedWhileFilesAreWritten_theNextRunCompletesIt() throws IOException {
        store(backup().file("base/5/3", "rows"));
        PresentCluster.segment(target, 1, 5);
        PresentCluster.segment(target, 1, 6);
        RestoreSource failing = Sources.of(
                repository,
                "local",
                new FaultyStore(
                        repository.store(),
                        List.of(Fault.get().named("/pack/").fails(new StoreUnavailable("down", null)))));
        RestorePlan first = Running.plan(inPlace(Map.of()), failing);
        assertThatThrownBy(() -> Running.run(first)).isInstanceOf(StoreUnavailable.class);
        assertThat(target.resolve("global/pg_control")).doesNotExist();

        Running.run(plan());

        assertThat(target.resolve("global/pg_control")).exists();
        assertThat(PresentCluster.wal(target, 1, 5)).exists();
        assertThat(old.resolve("precious")).exists();
    }

    /** The first restore ended too early. The WAL after its end is only in the cluster that was renamed then. */
    @Test
    void secondTry_findsWhatOnlyTheFirstClusterHad() throws IOException {
        store(backup());
        Path first = scratch.resolve("main.old-20261127T070000Z");
        Files.createDirectories(first.resolve("pg_wal"));
        PresentCluster.control(first, Backups.SYSTEM, PresentCluster.IN_PRODUCTION);
        PresentCluster.segment(first, 1, 5);
        PresentCluster.segment(first, 1, 2);

        Running.run(plan());

        assertThat(PresentCluster.wal(target, 1, 5)).exists();
        assertThat(PresentCluster.wal(target, 1, 2)).as("before the backup").doesNotExist();
        assertThat(old.resolve("precious")).exists();
        assertThat(PresentCluster.wal(first, 1, 5)).exists();
    }

    /** Both may be mount points, which cannot be renamed. */
    @Test
    void walAndTablespaceOnOtherDisks_stayThere_andTheOldClusterKeepsItsFiles() throws IOException {
        Path wal = Files.createDirectory(scratch.resolve("wal"));
        Files.delete(target.resolve("pg_wal"));
        Files.createSymbolicLink(target.resolve("pg_wal"), wal);
        PresentCluster.segment(target, 1, 5);
        String version = Backups.CLUSTER.tablespaceDirectory();
        Path space = Files.createDirectories(scratch.resolve("space"));
        Files.createDirectories(space.resolve(version).resolve("5"));
        Files.createDirectory(space.resolve("lost+found"));
        Files.writeString(space.resolve(version).resolve("5/8"), "old");
        Files.createDirectories(target.resolve("pg_tblspc"));
        Files.createSymbolicLink(target.resolve("pg_tblspc/16400"), space);
        store(backup().tablespace(16400, space)
                .directory("pg_tblspc/16400/" + version)
                .directory("pg_tblspc/16400/" + version + "/5")
                .file("pg_tblspc/16400/" + version + "/5/8", "new"));

        Running.run(plan());

        assertThat(target.resolve("pg_wal").toRealPath()).isEqualTo(wal);
        assertThat(PresentCluster.wal(target, 1, 5)).exists();
        assertThat(space.resolve(version).resolve("5/8")).hasContent("new");
        assertThat(PresentCluster.wal(old, 1, 5)).exists();
        assertThat(old.resolve("pg_wal").toRealPath()).isEqualTo(wal.resolve(OLD));
        assertThat(old.resolve("pg_tblspc/16400/" + version + "/5/8")).hasContent("old");
        assertThat(space.resolve("lost+found")).exists();
    }

    @Test
    void walDirectory_goesWhereItIsSent_byItsName() throws IOException {
        store(backup());
        Path wal = scratch.resolve("fast");

        Running.run(Running.plan(repository, inPlace(Map.of(Path.of("pg_wal"), wal))));

        assertThat(target.resolve("pg_wal").toRealPath()).isEqualTo(wal);
        assertThat(wal).isDirectoryContaining("glob:**archive_status").isDirectoryNotContaining("glob:**tidemark*");
    }

    /** The time of the last segment's file tells until when the cluster was used. */
    @Test
    void timeBehindTheArchive_isReached_whereTheClusterHasItsWal() throws IOException {
        store(backup());
        RestoreRequest later =
                inPlace(Map.of()).withTarget(new RecoveryTarget.Time(Instant.parse("2026-11-27T07:59:00Z")));
        assertThatThrownBy(() -> Running.plan(repository, later))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("not reached");
        PresentCluster.segment(target, 1, 5);

        RestorePlan plan = Running.plan(repository, later);
        assertThat(String.join("\n", Note.texts(plan.notes())))
                .contains(Wal.segment(1, 5).toString());
        RestorePlan position = Running.plan(
                repository, inPlace(Map.of()).withTarget(new RecoveryTarget.Position(Lsn.parse("0/5000028"))));
        assertThat(position.notes()).isNotEmpty();
    }

    @Test
    void clusterOfAnotherSystem_orAMountPoint_isRefusedAndLeftAlone() throws IOException {
        store(backup());
        PresentCluster.control(target, SystemIdentifier.parse("1234"), PresentCluster.IN_PRODUCTION);

        assertThatThrownBy(this::plan).isInstanceOf(RefusedForSafety.class).hasMessageContaining("another cluster");
        assertThat(target.resolve("precious")).exists();
        assertThatThrownBy(() -> RenamedCluster.requireRenamable(Path.of("/proc")))
                .isInstanceOfSatisfying(
                        RefusedForSafety.class,
                        e -> assertThat(((TidemarkException) e).hint().orElseThrow())
                                .contains("--delta"));
    }
}
