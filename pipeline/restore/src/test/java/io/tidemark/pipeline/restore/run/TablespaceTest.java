package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.ReadWal;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination.Action;
import io.tidemark.pipeline.restore.request.Destination.Lineage;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryGoal.Inclusion;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tablespaces, and a {@code pg_wal} outside of the data directory, go to their old directories or to those that the user names.
 */
final class TablespaceTest {
    private static final String VERSION = "PG_17_202406281";

    private final TestRepository repository = new TestRepository();

    @TempDir
    private Path scratch;

    private Path target;
    private Path origin;

    @BeforeEach
    void places() throws IOException {
        scratch = scratch.toRealPath();
        target = scratch.resolve("data");
        origin = scratch.resolve("ts one");
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    @Test
    void tablespace_goesWhereItWas() throws IOException {
        stopped(origin).store(repository);

        Running.run(Running.plan(repository, RestoreRequest.latest(target)));

        assertThat(Files.readSymbolicLink(target.resolve("pg_tblspc/16400"))).isEqualTo(origin);
        assertThat(origin.resolve(VERSION + "/5/16401")).hasContent("rows");
        assertThat(origin).isDirectoryContaining("glob:**" + VERSION);
        assertThat(origin.resolve(RestoreMarker.NAME)).doesNotExist();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(origin)))
                .isEqualTo("rwx------");
    }

    @Test
    void mappedTablespace_goesElsewhereAndTheOriginIsNotTouched() throws IOException {
        Files.createDirectory(origin);
        Files.writeString(origin.resolve("in use"), "x");
        Path moved = scratch.resolve("moved");
        stopped(origin).store(repository);

        Running.run(Running.plan(repository, mapped(Map.of(origin, moved))));

        assertThat(moved.resolve(VERSION + "/5/16401")).hasContent("rows");
        assertThat(Files.readSymbolicLink(target.resolve("pg_tblspc/16400"))).isEqualTo(moved);
        assertThat(origin).isDirectoryContaining("glob:**in use").isDirectoryNotContaining("glob:**PG_*");
    }

    /** Without the setting, recovery ends in a panic, and PostgreSQL's hint is to remove the tablespace. */
    @Test
    void tablespaceWithinTheDataDirectory_isRestoredWithTheSettingThatRecoveryNeeds() throws IOException {
        TestBackup.ofDirectory(
                        Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z"))
                .zeros("pg_wal/000000010000000000000003", 16 << 20)
                .directory("pg_tblspc/16400")
                .directory("pg_tblspc/16400/" + VERSION)
                .directory("pg_tblspc/16400/" + VERSION + "/5")
                .file("pg_tblspc/16400/" + VERSION + "/5/16401", "rows")
                .store(repository);

        RestorePlan plan = Running.plan(repository, RestoreRequest.latest(target));
        Running.run(plan);

        assertThat(target.resolve("pg_tblspc/16400/" + VERSION + "/5/16401")).hasContent("rows");
        assertThat(plan.settings()).contains(new ServerSetting("allow_in_place_tablespaces", "on"));
    }

    @Test
    void tablespaceInUseAtItsPlace_isRefusedWithTheWayOut() throws IOException {
        Files.createDirectory(origin);
        Files.writeString(origin.resolve("in use"), "x");
        stopped(origin).store(repository);

        assertThatThrownBy(() -> Running.plan(repository, RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("not empty");
        assertThat(target).doesNotExist();
    }

    /**
     * archive-get rewrites the WAL that it fetches. WAL that a crashed server had not archived lies in the backup and is
     * replayed from there.
     */
    @Test
    void tablespaceThatTheBackupsOwnWalCreates_isNotMadeAtTheOriginsPlace() throws IOException {
        byte[] location = ("/srv/late" + '\0').getBytes(StandardCharsets.US_ASCII);
        MadeWal made = MadeWal.of(16 << 20, 8192, 17);
        made.record(0, 0x20, new byte[100]);
        made.record(
                5,
                0,
                ByteBuffer.allocate(4 + location.length)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(16_500)
                        .put(location)
                        .array());
        String segment = "000000010000000000000001";
        TestBackup.ofDirectory(
                        Backups.header("20261127T020000Z-0a1b2c", 1, "0/1000028", "0/10000A0", "2026-11-27T02:00:00Z"))
                .file("pg_wal/" + segment, made.wholeSegments())
                .store(repository);

        Running.run(Running.plan(repository, mapped(Map.of())));

        List<WalRecord> replayed = ReadWal.of(segment, Files.readAllBytes(target.resolve("pg_wal/" + segment)))
                .records();
        assertThat(replayed).hasSize(2);
        ByteBuffer created = replayed.get(1).mainData().order(ByteOrder.LITTLE_ENDIAN);
        assertThat(created.getInt(0)).isEqualTo(16_500);
        assertThat(created.get(4)).isZero();
    }

    /** archive-get reads this file, and then does not use the origin's directories. */
    @Test
    void restore_saysInTheDirectoryWhereReplayedTablespacesLie() throws IOException {
        stopped(origin).store(repository);

        RestorePlan plan = Running.plan(repository, RestoreRequest.latest(target));
        Running.run(plan);

        assertThat(RestoredTablespaces.read(target))
                .contains(new RestoredTablespaces(RestoredTablespaces.Location.INSIDE, new TimelineId(1)));
        assertThat(PlanText.lines(plan, ZoneOffset.UTC))
                .anyMatch(line -> line.startsWith("note") && line.contains("will be in the copy's pg_tblspc"))
                .anyMatch(line -> line.startsWith("note") && line.contains("starts no logical subscription"));
    }

    @Test
    void tablespaceInsideTheDataDirectory_isRefused() {
        stopped(target.resolve("inside")).store(repository);

        assertThatThrownBy(() -> Running.plan(repository, RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("not outside the data directory");
        assertThatThrownBy(() -> Running.plan(
                        repository, mapped(Map.of(target.resolve("inside"), target.resolve("base/../there")))))
                .isInstanceOf(RefusedForSafety.class);
    }

    @Test
    void tablespaceAboveTheDataDirectoryOrInAnother_isRefused() {
        stopped(origin).store(repository);

        assertThatThrownBy(() -> Running.plan(repository, mapped(Map.of(origin, scratch))))
                .isInstanceOf(RefusedForSafety.class);

        repository.store().names().forEach(repository.store()::uproot);
        stopped(origin).tablespace(16500, origin.resolve("nested")).store(repository);
        assertThatThrownBy(() -> Running.plan(repository, RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class);
    }

    @Test
    void placeBehindALink_isResolvedOnce() throws IOException {
        Path real = Files.createDirectory(scratch.resolve("real"));
        Path way = Files.createSymbolicLink(scratch.resolve("way"), real);
        stopped(origin).store(repository);

        Running.run(Running.plan(repository, mapped(Map.of(origin, way.resolve("ts")))));

        assertThat(Files.readSymbolicLink(target.resolve("pg_tblspc/16400"))).isEqualTo(real.resolve("ts"));
    }

    @Test
    void placeBehindALoop_isRefused() throws IOException {
        Path loop = scratch.resolve("loop");
        Files.createSymbolicLink(loop, loop);
        stopped(origin).store(repository);

        assertThatThrownBy(() -> Running.plan(repository, mapped(Map.of(origin, loop))))
                .isInstanceOf(RefusedForSafety.class);
    }

    @Test
    void placeWithoutAParent_isRefused() {
        stopped(Path.of("/nowhere/at/all")).store(repository);

        assertThatThrownBy(() -> Running.plan(repository, RestoreRequest.latest(target)))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("parent is not a directory");
    }

    @Test
    void tablespaceMap_saysWhereTheTablespaceIsNow() throws IOException {
        Path moved = scratch.resolve("mo\\ved");
        online(origin, "16400 " + origin + "\n").store(repository);
        repository.wal(1, 3, 3);

        Running.run(Running.plan(repository, mapped(Map.of(origin, moved))));

        assertThat(Files.readString(target.resolve("tablespace_map"))).isEqualTo("16400 " + scratch + "/mo\\\\ved\n");
    }

    @Test
    void mapping_ofWhatTheBackupDoesNotHave_isRefused() {
        stopped(origin).store(repository);

        assertThatThrownBy(() -> Running.plan(repository, mapped(Map.of(Path.of("/typo"), scratch.resolve("x")))))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("/typo");
    }

    @Test
    void outsideWal_isMadeAgainAndMayBeMapped() throws IOException {
        Path wal = scratch.resolve("wal");
        stopped(origin)
                .without("pg_wal/000000010000000000000003")
                .without("pg_wal")
                .link("pg_wal", scratch.resolve("old-wal"))
                .directory("pg_wal/archive_status")
                .zeros("pg_wal/000000010000000000000003", 16 << 20)
                .store(repository);

        Running.run(Running.plan(repository, mapped(Map.of(scratch.resolve("old-wal"), wal))));

        assertThat(Files.readSymbolicLink(target.resolve("pg_wal"))).isEqualTo(wal);
        assertThat(wal.resolve("000000010000000000000003")).hasSize(16 << 20);
        assertThat(wal.resolve("archive_status")).isDirectory();
    }

    private RestoreRequest mapped(Map<Path, Path> locations) {
        return Requests.of(
                target,
                new RecoveryTarget.Latest(),
                Inclusion.INCLUSIVE,
                Action.PAUSE,
                Lineage.COPY,
                null,
                null,
                null,
                null,
                locations,
                KeyChoice.ORIGINS);
    }

    private static TestBackup stopped(Path location) {
        return files(
                Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z"),
                location);
    }

    private static TestBackup online(Path location, String map) {
        Header header = Backups.header(
                "20261127T020000Z-0a1b2c",
                1,
                "0/3000028",
                "0/30000A0",
                "2026-11-27T02:00:00Z",
                BackupOrigin.PRIMARY,
                "START WAL LOCATION: 0/3000028",
                map);
        return files(header, location);
    }

    private static TestBackup files(Header header, Path location) {
        return TestBackup.ofDirectory(header)
                .zeros("pg_wal/000000010000000000000003", 16 << 20)
                .tablespace(16400, location)
                .directory("pg_tblspc/16400/" + VERSION)
                .directory("pg_tblspc/16400/" + VERSION + "/5")
                .file("pg_tblspc/16400/" + VERSION + "/5/16401", "rows");
    }
}
