package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.pgwal.ProvidedWal;
import io.tidemark.pipeline.postgres.pgwal.RestoredTimeline;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.replace.OldWalCheck;
import io.tidemark.pipeline.restore.request.Destination.Onto;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.request.Standby;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The WAL that only the old cluster has. Both ways to replace a cluster must treat it alike. */
@ParameterizedClass
@EnumSource(
        value = Onto.class,
        names = {"STOPPED_CLUSTER", "RENAMED_CLUSTER"})
@Tag("slow")
final class OldWalTest {
    private static final Instant TWO = Instant.parse("2026-11-27T02:00:00Z");
    private static final OldCluster WITHOUT = new OldCluster(null, Set.of(OldCluster.Consent.WITHOUT_OLD_WAL));
    private static final String FIRST = "000000010000000000000001";
    private static final String SECOND = "000000010000000000000002";
    private static final String THIRD = "000000010000000000000003";

    private final LoggedCluster cluster = new LoggedCluster();
    private final MadeWal wal = cluster.wal();
    private final Onto onto;

    @TempDir
    private Path scratch;

    private Path data;

    OldWalTest(Onto onto) {
        this.onto = onto;
    }

    @BeforeEach
    void crashedCluster() throws IOException {
        scratch = scratch.toRealPath();
        data = scratch.resolve("data");
        Files.createDirectories(data.resolve("pg_wal/archive_status"));
        PresentCluster.control(data, LoggedCluster.SYSTEM, PresentCluster.IN_PRODUCTION);
        cluster.backup("20261127T020000Z-0a1b2c", TWO);
        wal.commit(700, TWO.plusSeconds(10));
        wal.switched();
    }

    @AfterEach
    void wipe() {
        cluster.close();
    }

    @Test
    void timelineThatWasNeverArchived_isFollowed_andItsFilesWaitToBeArchived() throws IOException {
        promoteAndCommit(TWO.plusSeconds(7200));

        RestorePlan plan = plan(request());
        Running.run(plan);

        assertThat(plan.settings()).contains(new ServerSetting("recovery_target_timeline", "2"));
        assertThat(plan.through()).contains(FIRST);
        assertThat(data.resolve("pg_wal/00000002.history")).exists();
        assertThat(data.resolve("pg_wal/000000020000000000000002")).exists();
        assertThat(data.resolve("pg_wal/archive_status/00000002.history.ready")).exists();
        assertThat(ProvidedWal.has(data, new WalFileName.History(Wal.timeline(2))))
                .isTrue();
    }

    /** The repository cannot put the first segment of timeline 2 together from the pieces of timeline 1, because it lacks the history file. */
    @Test
    void twoPromotionsAfterStreamedWal_ofWhichNothingIsArchived_leadToATimeBeforeThem() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        Lsn first = wal.position();
        stream();
        wal.commit(702, TWO.plusSeconds(30));
        Lsn second = wal.position();
        leaveAs("000000020000000000000002.partial", 2, "1\t" + first + "\tpromoted\n");
        wal.commit(703, TWO.plusSeconds(40));
        leaveAs("000000030000000000000002", 3, "1\t" + first + "\tpromoted\n2\t" + second + "\tpromoted\n");

        RestorePlan plan = plan(request().withTarget(new RecoveryTarget.Time(TWO.plusSeconds(25))));

        assertThat(plan.settings()).contains(new ServerSetting("recovery_target_timeline", "3"));
        assertThat(plan.through()).contains(FIRST);
    }

    /** PostgreSQL would ask for the segment of timeline 1, and get the pieces with the commit that timeline 2 has left out. */
    @Test
    void streamedWalBehindTheBranchPoint_isNotReplayed_ifTheRepositoryLacksTheHistoryFile() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        Lsn branch = wal.commit(702, TWO.plusSeconds(30));
        stream();
        String second = "1\t" + branch + "\tbefore transaction 702\n";
        leaveAs("000000020000000000000002.partial", 2, second);
        leaveAs("000000030000000000000002", 3, second + "2\t" + branch.plus(8) + "\tpromoted\n");

        assertCutAt(branch);
    }

    @Test
    void streamedWalBehindTheBranchPoint_isNotReplayed_ifThatIsTheStartOfASegment() {
        wal.commit(701, TWO.plusSeconds(20));
        stream();
        cluster.repository().history(2, "1\t0/200000\tbefore transaction 701\n");

        assertCutAt(Lsn.parse("0/200000"));
    }

    /** PostgreSQL reads this file without archive-get. It reaches the target only at the record behind it, which must not be cut off. */
    @Test
    void oldClustersWalBehindTheBranchPoint_isKeptFromReplayByATarget() throws IOException {
        Lsn branch = branchBeforeTheLastCommit();
        leave(1);

        Files.writeString(data.resolve(RestoredTimeline.FILE), "1\n");

        RestorePlan plan = plan(request().withTimeline(Wal.timeline(2)));

        assertThat(plan.settings())
                .contains(
                        new ServerSetting("recovery_target_lsn", branch.toString()),
                        new ServerSetting("recovery_target_inclusive", "off"));
        Running.run(plan);
        assertThat(data.resolve(RestoredTimeline.FILE)).doesNotExist();
    }

    @Test
    void targetAtTheBranchPoint_isNotLeftToPatroni() throws IOException {
        branchBeforeTheLastCommit();
        leave(1);
        Files.writeString(data.resolve(PatroniSigns.FILE), "{}");
        RestorePlan plan = plan(request());

        assertThatThrownBy(() -> PatroniSigns.requireTargetSafe(plan))
                .hasMessageContaining("removes the recovery target");
    }

    /** A standby must have no target, so nothing could keep it from reading all of that segment. */
    @Test
    void oldClustersWalBehindTheBranchPoint_isNotGivenToAStandby() throws IOException {
        branchBeforeTheLastCommit();
        leave(1);

        RestorePlan plan = plan(request().asStandby(new Standby("host=db1", "")));
        Running.run(plan);

        assertThat(data.resolve("pg_wal").resolve(SECOND)).doesNotExist();
    }

    @Test
    void oldClustersWalBehindTheBranchPoint_isNotLeftForReplay_ifTheRepositoryHasItToo() throws IOException {
        Lsn branch = branchBeforeTheLastCommit();
        leave(0);
        leave(2);

        assertCutAt(branch);
    }

    /** Lets the repository know a timeline 2 without WAL. Returns where it begins. */
    private Lsn branchBeforeTheLastCommit() {
        wal.commit(701, TWO.plusSeconds(20));
        Lsn branch = wal.commit(702, TWO.plusSeconds(30));
        cluster.repository().history(2, "1\t" + branch + "\tbefore transaction 702\n");
        return branch;
    }

    /** Restores timeline 2. archive-get must deliver timeline 1 up to the branch point, and {@code pg_wal} must not have more. */
    private void assertCutAt(Lsn branch) {
        RestorePlan plan = plan(request().withTimeline(Wal.timeline(2)));
        Running.run(plan);

        assertThat(plan.settings().get(0).value()).contains(" --streamed " + branch + " ");
        assertThat(data.resolve(RestoredTimeline.FILE)).hasContent("2");
        assertThat(data.resolve("pg_wal").resolve(SECOND)).doesNotExist();
    }

    /** At a promotion, PostgreSQL recycles the later segments of the old timeline. One may get the name of its own position. */
    @Test
    void segmentOfTheOldTimeline_thatWasRecycledToItsOwnPosition_isNotTakenForWal() throws IOException {
        promoteAndCommit(TWO.plusSeconds(7200));
        byte[] written = Files.readAllBytes(data.resolve("pg_wal/000000020000000000000002"));
        Files.write(data.resolve("pg_wal/000000020000000000000004"), withOldPages(written.clone(), 4, 0));

        Running.run(plan(request()));

        assertThat(data.resolve("pg_wal/000000020000000000000002")).hasBinaryContent(written);
        assertThat(data.resolve("pg_wal/000000020000000000000004")).doesNotExist();
    }

    @Test
    void pagesOfTheOldTimeline_afterTheEndOfTheWal_areNoDamage() throws IOException {
        promoteAndCommit(TWO.plusSeconds(7200));
        Path last = data.resolve("pg_wal/000000020000000000000002");
        Files.write(last, withOldPages(Files.readAllBytes(last), 2, 1));

        Running.run(plan(request()));

        assertThat(last).exists();
    }

    /** Gives each page from this one on the header that it had in the segment of this number on timeline 1. */
    private static byte[] withOldPages(byte[] segment, long number, int firstPage) {
        ByteBuffer bytes = ByteBuffer.wrap(segment).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = firstPage * 8192; at < segment.length; at += 8192) {
            bytes.putShort(at, bytes.getShort(0)).putInt(at + 4, 1).putLong(at + 8, number * segment.length + at);
        }
        return segment;
    }

    @Test
    void timelineOfTheSameNumberInTheRepository_isRefused_andKeptIfTheUserInsists() throws IOException {
        promoteAndCommit(TWO.plusSeconds(7200));
        cluster.repository().history(2, "1\t0/1000F0\ta trial\n");

        assertRefused(request(), "00000002.history' differs");
        Running.run(plan(Requests.withOld(request(), WITHOUT).withTimeline(Wal.timeline(1))));

        assertThat(data.resolve("pg_wal/00000002.history")).doesNotExist();
        assertThat(everywhere()).contains("00000002.history", "000000020000000000000002");
    }

    @Test
    void commitsAfterAnotherServerWasPromoted_areNotDroppedWithoutAQuestion() throws IOException {
        cluster.repository().history(2, "1\t0/200000\tpromoted\n");
        wal.commit(701, TestRepository.ARCHIVED.plusSeconds(60));
        leave(1);

        assertRefused(request(), "in use at the same time");
        Running.run(plan(request().withTimeline(Wal.timeline(1))));

        assertThat(data.resolve("pg_wal").resolve(SECOND)).exists();
    }

    @Test
    void damagedByte_isRefused_unlessTheTargetComesBeforeIt() throws IOException {
        Lsn sound = wal.commit(701, TWO.plusSeconds(20));
        Lsn damaged = wal.commit(702, TWO.plusSeconds(30));
        wal.record(10, 0x30, 703, new byte[20_000]);
        wal.commit(703, TWO.plusSeconds(40));
        leave(1);
        Path segment = data.resolve("pg_wal").resolve(SECOND);
        byte[] bytes = Files.readAllBytes(segment);
        bytes[(int) (damaged.value() % bytes.length) + 30] ^= 1;
        Files.write(segment, bytes);

        assertRefused(request(), "is damaged");
        assertRefused(request().withTarget(new RecoveryTarget.Time(TWO.plusSeconds(35))), "");
        assertThat(plan(request().withTarget(new RecoveryTarget.Position(sound)))
                        .old()
                        .wal()
                        .files())
                .hasSize(1);
    }

    @Test
    void segmentWhoseFirstPageIsDamaged_isNotTakenForAnUnusedOne() throws IOException {
        wal.record(10, 0x30, 701, new byte[20_000]);
        wal.commit(701, TWO.plusSeconds(20));
        leave(1);
        Path segment = data.resolve("pg_wal").resolve(SECOND);
        byte[] bytes = Files.readAllBytes(segment);
        Arrays.fill(bytes, 0, 512, (byte) 0);
        Files.write(segment, bytes);

        assertRefused(request(), SECOND + "' may hold the last commits");
    }

    @Test
    void gapBetweenTheArchiveAndTheOldWal_isRefused() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        wal.switched();
        wal.commit(702, TWO.plusSeconds(30));
        leave(1);
        Files.delete(data.resolve("pg_wal").resolve(SECOND));

        assertRefused(request(), "missing on the way to the target: WAL " + SECOND);
    }

    @Test
    void serverThatWasSetBack_isRefused_althoughTheRepositoryHasItsSegmentsByName() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        leave(2);
        try (LoggedCluster other = new LoggedCluster()) {
            other.wal().switched();
            other.wal().commit(999, TWO.plusSeconds(99));
            SortedMap<WalSegmentName, byte[]> segments = other.segments();
            Files.write(data.resolve("pg_wal").resolve(SECOND), segments.get(segments.lastKey()));
        }

        assertRefused(request(), "the server was set back");
        Running.run(plan(Requests.withOld(request(), WITHOUT)));

        assertThat(everywhere()).contains(SECOND);
    }

    @Test
    void targets_areLookedUpInTheOldWalToo() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        wal.abort(702, TWO.plusSeconds(30));
        Lsn last = wal.commit(703, TWO.plusSeconds(40));
        leave(1);

        assertThat(plan(request().withTarget(new RecoveryTarget.Transaction(701)))
                        .old()
                        .wal()
                        .files())
                .hasSize(1);
        assertRefused(request().withTarget(new RecoveryTarget.Transaction(702)), "rolled back");
        assertRefused(request().withTarget(new RecoveryTarget.Name("never made")), "is not in the archived WAL");
        assertRefused(request().withTarget(new RecoveryTarget.Position(last.plus(4096))), "not reached");
    }

    @Test
    void secondTryWithALaterTarget_findsTheSegmentThatTheFirstRecoveryHasRemoved() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        wal.commit(702, TWO.plusSeconds(30));
        leave(1);
        Running.run(plan(request().withTarget(new RecoveryTarget.Transaction(701))));
        Files.delete(data.resolve("pg_wal").resolve(SECOND));
        PresentCluster.control(data, LoggedCluster.SYSTEM, PresentCluster.IN_PRODUCTION);

        RestorePlan second = plan(request().withTarget(new RecoveryTarget.Transaction(702)));

        assertThat(second.old().wal().toString()).isEqualTo(SECOND);
    }

    @Test
    void walOnADiskOfItsOwn_isReplayed_andStaysOnThatDisk() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        leave(1);
        Path disk = Files.move(data.resolve("pg_wal"), scratch.resolve("disk"));
        Files.createSymbolicLink(data.resolve("pg_wal"), disk);

        Running.run(plan(request()));

        assertThat(data.resolve("pg_wal").toRealPath()).isEqualTo(disk);
        assertThat(disk.resolve(SECOND)).exists();
    }

    @Test
    void walDiskThatIsNotMounted_isRefused() throws IOException {
        leave(1);
        Files.move(data.resolve("pg_wal"), scratch.resolve("elsewhere"));
        Files.createSymbolicLink(data.resolve("pg_wal"), scratch.resolve("disk"));

        assertRefused(request(), "the last commits may be only on that disk");
        Running.run(plan(Requests.withOld(request(), WITHOUT)));

        assertThat(data.resolve("pg_wal/archive_status")).isDirectory();
    }

    @Test
    void plainWalDirectory_canBeSentToAnotherDisk() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        wal.switched();
        wal.commit(702, TWO.plusSeconds(30));
        leave(1);
        Path disk = scratch.resolve("disk");

        Running.run(plan(request(Map.of(Path.of("pg_wal"), disk))));

        assertThat(data.resolve("pg_wal").toRealPath()).isEqualTo(disk);
        assertThat(disk.resolve(THIRD)).exists();
        assertThat(disk.resolve("archive_status/" + SECOND + ".ready")).exists();
        assertThat(disk.resolve("archive_status/" + THIRD + ".ready")).doesNotExist();
    }

    @Test
    void walDiskThatHasOutlivedTheDataDirectory_isReplayed() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        leave(1);
        Path disk = Files.move(data.resolve("pg_wal"), scratch.resolve("disk"));
        Files.move(data, scratch.resolve("lost"));
        Path copy = scratch.resolve("copy");

        Running.run(plan(Requests.withOld(RestoreRequest.latest(copy), new OldCluster(disk, Set.of()))));
        Running.run(plan(request(Map.of(Path.of("pg_wal"), disk))));

        assertThat(copy.resolve("pg_wal").resolve(SECOND)).hasSameBinaryContentAs(disk.resolve(SECOND));
        assertThat(data.resolve("pg_wal").toRealPath()).isEqualTo(disk);
        assertThat(disk.resolve("old-20261127T080000Z").resolve(SECOND)).exists();
    }

    @Test
    void namedDirectoryWithoutWal_isRefused() throws IOException {
        leave(1);
        Path empty = Files.createDirectory(scratch.resolve("not mounted"));

        assertRefused(Requests.withOld(request(), new OldCluster(empty, Set.of())), "has no WAL of the cluster");
    }

    @Test
    void walOfPgTde_isNotLeftOutWithoutAWord() throws IOException {
        leave(1);
        Files.write(data.resolve("pg_wal").resolve(SECOND), RandomContent.random(1 << 20, 3));
        Files.createDirectory(data.resolve("pg_tde"));
        Files.write(data.resolve("pg_tde/wal_keys"), new byte[320]);

        assertRefused(request(), "pg_tde's key for it is not available");
    }

    @Test
    void walThatWasWrittenAfterThePlan_stopsTheRestore() throws IOException {
        wal.commit(701, TWO.plusSeconds(20));
        leave(1);
        RestorePlan plan = plan(request());
        Files.copy(
                data.resolve("pg_wal").resolve(SECOND), data.resolve("pg_wal").resolve(THIRD));

        assertThatThrownBy(() -> Running.run(plan)).hasMessageContaining("changed since the plan was made");
        assertThat(data.resolve("global/pg_control")).exists();
    }

    @Test
    void dropThatOnlyTheOldWalHas_keepsASearchOfTheArchiveFromTakingAnOlderOne() throws IOException {
        wal.dropTable(701, TWO.plusSeconds(20), 5, 16430, 16430);
        leave(1);

        assertThatThrownBy(() -> OldWalCheck.requireNoLaterDrop(
                        plan(request()).draft().system().unarchived()))
                .hasMessageContaining("transaction 701");
    }

    /** Begins timeline 2 with the second segment, and archives nothing of it. */
    private void promoteAndCommit(Instant time) throws IOException {
        wal.timeline(2);
        wal.commit(701, time);
        leave(1);
        Files.move(data.resolve("pg_wal").resolve(SECOND), data.resolve("pg_wal/000000020000000000000002"));
        Path history = Files.writeString(data.resolve("pg_wal/00000002.history"), "1\t0/200000\tpromoted\n");
        Files.setLastModifiedTime(history, FileTime.from(time.minusSeconds(1)));
    }

    /** Archives the first segment, and stores what is written of the second as a streamed piece. */
    private void stream() {
        SortedMap<WalSegmentName, byte[]> segments = cluster.segments();
        cluster.archive(segments.firstKey(), segments.get(segments.firstKey()));
        Lsn start = segments.lastKey().start(WalSegmentSize.MIN);
        await(SmallDocuments.put(
                cluster.repository().objects(),
                ObjectNames.streamPiece(LoggedCluster.SYSTEM, Wal.timeline(1), start, wal.position()),
                StreamedSegments.KIND,
                Arrays.copyOf(
                        segments.get(segments.lastKey()), (int) wal.position().distanceFrom(start)),
                TestRepository.ARCHIVED));
    }

    /** Leaves the last segment in {@code pg_wal} as a file of a later timeline, with that timeline's history file. */
    private void leaveAs(String file, int timeline, String history) throws IOException {
        SortedMap<WalSegmentName, byte[]> segments = cluster.segments();
        Files.write(data.resolve("pg_wal").resolve(file), segments.get(segments.lastKey()));
        Files.writeString(data.resolve("pg_wal").resolve(Wal.timeline(timeline) + ".history"), history);
    }

    /** Archives the first segments, and leaves the others in {@code pg_wal}. */
    private void leave(int archived) throws IOException {
        int number = 0;
        for (Map.Entry<WalSegmentName, byte[]> segment : cluster.segments().entrySet()) {
            if (number++ < archived) {
                cluster.archive(segment.getKey(), segment.getValue());
            } else {
                Files.write(data.resolve("pg_wal").resolve(segment.getKey().toString()), segment.getValue());
            }
        }
    }

    private RestoreRequest request() {
        return request(Map.of());
    }

    private RestoreRequest request(Map<Path, Path> locations) {
        return Requests.withOnto(PresentCluster.sameCluster(data, locations), onto);
    }

    private RestorePlan plan(RestoreRequest request) {
        return Running.plan(cluster.repository(), request);
    }

    private void assertRefused(RestoreRequest request, String why) {
        assertThatThrownBy(() -> plan(request))
                .isInstanceOf(TidemarkException.class)
                .hasMessageContaining(why);
    }

    /** Returns the names of all files, in the restored directory and beside it. */
    private List<String> everywhere() throws IOException {
        try (Stream<Path> files = Files.walk(scratch)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
