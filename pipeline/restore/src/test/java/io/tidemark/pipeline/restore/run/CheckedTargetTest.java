package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Destination.Action;
import io.tidemark.pipeline.restore.request.Destination.Lineage;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryGoal.Inclusion;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Targets that can be checked only by reading the WAL: transactions, restore points and times. */
final class CheckedTargetTest {
    private static final String FIRST = "20261127T020000Z-0a1b2c";
    private static final Instant TWO = Instant.parse("2026-11-27T02:00:00Z");

    private final LoggedCluster cluster = new LoggedCluster();

    @TempDir
    private Path scratch;

    @BeforeEach
    void backup() {
        cluster.backup(FIRST, TWO);
    }

    @AfterEach
    void wipe() {
        cluster.close();
    }

    @Test
    void atLeast_aTimeThatACommitHasPassed_isReached() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.archive();

        assertThat(Running.plan(cluster.repository(), atLeast("2026-11-27T02:01:00Z"))
                        .through())
                .isPresent();
    }

    @Test
    void atLeast_aTimeBehindTheLastCommit_isRefusedAndSaysHowFarTheWalReaches() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.wal().switched();
        cluster.wal().record(0, 0x20, new byte[50]);
        cluster.archive();

        assertThatThrownBy(() -> Running.plan(cluster.repository(), atLeast("2026-11-27T02:01:00.000001Z")))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("reaches \"2026-11-27 02:01:00Z\"");
    }

    /** Segments 2 and 4 of the WAL end with a commit each; segment 3 was lost. */
    private void loseSegmentBetween(Instant before, Instant after) {
        cluster.wal().commit(700, before);
        cluster.wal().switched();
        cluster.wal().record(0, 0x20, new byte[50]);
        cluster.wal().switched();
        cluster.wal().commit(701, after);
        archiveWithoutLastButOne();
    }

    private void archiveWithoutLastButOne() {
        cluster.archive();
        WalSegmentName lost = new ArrayList<>(cluster.segments().keySet())
                .get(cluster.segments().size() - 2);
        cluster.repository()
                .store()
                .delete(ObjectNames.segment(LoggedCluster.SYSTEM, lost))
                .block();
    }

    @Test
    void time_beforeAGap_isReached_becauseALaterTransactionStopsRecoveryBeforeTheGap() {
        loseSegmentBetween(TWO.plusSeconds(60), TWO.plusSeconds(120));

        RestorePlan plan = plan(new RecoveryTarget.Time(TWO.plusSeconds(30)));

        assertThat(plan.settings()).contains(new ServerSetting("recovery_prefetch", "off"));
    }

    /** The end of the backup is no transaction, so it does not stop recovery before the gap. */
    @Test
    void timeOfTheBackupsEnd_withoutATransactionBeforeTheGap_isRefused() {
        cluster.wal().switched();
        cluster.wal().record(0, 0x20, new byte[50]);
        cluster.wal().switched();
        cluster.wal().commit(701, TWO.plusSeconds(120));
        archiveWithoutLastButOne();
        RestoreRequest exclusive = RestoreRequest.latest(scratch.resolve("data"))
                .with(RecoveryGoal.LATEST
                        .withTarget(new RecoveryTarget.Time(TWO))
                        .withInclusion(Inclusion.EXCLUSIVE));

        assertThatThrownBy(() -> Running.plan(cluster.repository(), exclusive))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("missing on the way to the target");
    }

    /** {@code info} calls this time recoverable. */
    @Test
    void timeOfTheLastCommitBeforeAGap_isReachedAtItsPosition() {
        loseSegmentBetween(TWO.plusSeconds(60), TWO.plusSeconds(120));

        assertThat(plan(new RecoveryTarget.Time(TWO.plusSeconds(60))).settings())
                .contains(new ServerSetting("recovery_target_time", ""), new ServerSetting("recovery_prefetch", "off"))
                .doesNotContain(new ServerSetting("recovery_target_lsn", ""));
        assertThatThrownBy(
                        () -> plan(new RecoveryTarget.Time(TWO.plusSeconds(60).plusNanos(1000))))
                .hasMessageContaining("missing on the way to the target");
    }

    @Test
    void timeOfTheBackupsEnd_beforeAGap_isReachedWhenTheBackupIsConsistent() {
        cluster.wal().switched();
        cluster.wal().record(0, 0x20, new byte[50]);
        cluster.wal().switched();
        cluster.wal().commit(701, TWO.plusSeconds(120));
        archiveWithoutLastButOne();

        assertThat(plan(new RecoveryTarget.Time(TWO)).settings())
                .contains(new ServerSetting("recovery_target_time", ""), new ServerSetting("recovery_prefetch", "off"));
    }

    @Test
    void time_thatMayLieInAGap_isRefused() {
        loseSegmentBetween(TWO.plusSeconds(60), TWO.plusSeconds(120));

        assertThatThrownBy(() -> plan(new RecoveryTarget.Time(TWO.plusSeconds(90))))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("missing on the way to the target");
    }

    @Test
    void xid_ofACommit_isWhatPostgresqlIsTold() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.archive();

        assertThat(plan(new RecoveryTarget.Transaction(700)).settings())
                .contains(new ServerSetting("recovery_target_xid", "700"));
    }

    @Test
    void xid_thatWasRolledBack_isRefused_andItsMomentIsAPosition() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        Lsn end = cluster.wal().abort(701, TWO.plusSeconds(61));
        cluster.wal().commit(702, TWO.plusSeconds(62));
        cluster.archive();

        assertRefused(
                new RecoveryTarget.Transaction(701),
                "701 was rolled back, at \"2026-11-27 02:01:01Z\"",
                "--lsn " + end);
        assertThat(plan(new RecoveryTarget.Position(end)).through()).isPresent();
    }

    @Test
    void xid_ofASavepoint_isRefused_andTheWholeTransactionIsNamed() {
        cluster.wal().record(10, 0x00, 701, new byte[8]);
        cluster.wal().switched();
        cluster.wal().commitWith(700, TWO.plusSeconds(60), 701);
        cluster.archive();

        assertRefused(new RecoveryTarget.Transaction(701), "a part of transaction 700", "--xid 700,");
    }

    @Test
    void xid_thatEndedNowhere_isRefused_andTheOneBeforeItIsNamed() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.wal().record(10, 0x00, 701, new byte[8]);
        cluster.wal().commit(702, TWO.plusSeconds(62));
        cluster.archive();

        assertRefused(new RecoveryTarget.Transaction(701), "701 has no end in the archived WAL", "--xid 700,");
        assertRefused(new RecoveryTarget.Transaction(9000), "9000 is not in the archived WAL", "--xid 702,");
    }

    @Test
    void gapBehindTheTransaction_doesNotMatter() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.wal().switched();
        cluster.wal().commit(701, TWO.plusSeconds(61));
        cluster.wal().switched();
        cluster.wal().commit(702, TWO.plusSeconds(62));
        SortedMap<WalSegmentName, byte[]> segments = cluster.segments();
        segments.remove(segments.firstKey().next(WalSegmentSize.MIN));
        segments.forEach(cluster::archive);

        assertThat(plan(new RecoveryTarget.Transaction(700)).through()).isPresent();
        assertThatThrownBy(() -> plan(new RecoveryTarget.Transaction(702)))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("missing on the way to the target");
    }

    @Test
    void targetBeforeTheEndOfTheNewestBackup_isReachedFromAnEarlierOne() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.wal().restorePoint("before the release", TWO.plusSeconds(61));
        cluster.wal().switched();
        cluster.backup("20261127T021000Z-0a1b2c", TWO.plusSeconds(600));
        cluster.wal().commit(701, TWO.plusSeconds(601));
        cluster.archive();

        assertThat(plan(new RecoveryTarget.Transaction(700)).backup()).hasToString(FIRST);
        assertThat(plan(new RecoveryTarget.Name("before the release")).backup()).hasToString(FIRST);
        assertThat(plan(new RecoveryTarget.Transaction(701)).backup()).hasToString("20261127T021000Z-0a1b2c");
    }

    @Test
    void targetBeforeTheEndOfEveryBackup_isRefused() {
        cluster.close();
        LoggedCluster busy = new LoggedCluster();
        busy.backup(FIRST, TWO, wal -> wal.restorePoint("early", TWO.minusSeconds(1)));
        busy.archive();

        assertThatThrownBy(() -> Running.plan(busy.repository(), to(new RecoveryTarget.Name("early"))))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("before the end of every backup");
        busy.close();
    }

    @Test
    void restorePoint_thatDoesNotExist_isRefused_andTheLastOnesAreNamed() {
        cluster.wal().restorePoint("it's here", TWO.plusSeconds(60));
        cluster.archive();

        assertRefused(
                new RecoveryTarget.Name("its here"),
                "restore point \"its here\" is not in",
                "--name 'it'\\''s here' (");
    }

    @Test
    void restorePoint_thatExistsTwice_isRefused_andEachHasItsPosition() {
        Lsn first = cluster.wal().restorePoint("release", TWO.plusSeconds(60));
        cluster.wal().switched();
        Lsn second = cluster.wal().restorePoint("release", TWO.plusSeconds(120));
        cluster.archive();

        assertRefused(
                new RecoveryTarget.Name("release"),
                "was made 2 times: \"2026-11-27 02:01:00Z\", \"2026-11-27 02:02:00Z\"",
                "--lsn " + first + " (\"2026-11-27 02:01:00Z\") or --lsn " + second);
    }

    @Test
    void time_afterTheLastCommit_endsBehindThatCommit() {
        Lsn last = cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.archive();

        assertThat(plan(new RecoveryTarget.Time(TWO.plusSeconds(1800))).settings())
                .contains(new ServerSetting("recovery_target_lsn", last.toString()));
        assertThat(plan(new RecoveryTarget.Time(TWO.plusSeconds(59))).settings())
                .contains(new ServerSetting("recovery_target_time", "2026-11-27 02:00:59.000000+00"));
    }

    @Test
    void time_afterAllThatWasArchived_isRefused_andTheLastTransactionIsNamed() {
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.archive();

        assertRefused(
                new RecoveryTarget.Time(TestRepository.ARCHIVED.plusSeconds(1)),
                "the WAL has every commit up to",
                "--time \"2026-11-27 02:01:00Z\"");
    }

    @Test
    void time_inTheSecondOfTheShutdown_isReachedUpToTheLastCommit() {
        Instant second = TestRepository.ARCHIVED;
        cluster.wal().commit(700, second.plusMillis(351));
        cluster.wal().switched();
        cluster.wal().shutDown(second.plusMillis(788));
        cluster.archive();

        assertThat(plan(new RecoveryTarget.Time(second.plusMillis(280))).settings())
                .contains(new ServerSetting("recovery_target_time", "2026-11-27 03:00:00.280000+00"));
        assertThat(Running.plan(cluster.repository(), atLeast("2026-11-27T03:00:00.351Z"))
                        .through())
                .isPresent();
        assertRefused(
                new RecoveryTarget.Time(second.plusMillis(352)),
                "every commit up to \"2026-11-27 03:00:00.351",
                "--time \"2026-11-27 03:00:00.351");
        assertThat(plan(new RecoveryTarget.Time(second.plusMillis(351))).through())
                .isPresent();
    }

    @Test
    void damagedRecord_onTheWay_isRefused_andTheLastMomentBeforeItIsNamed() {
        Lsn last = cluster.wal().commit(700, TWO.plusSeconds(60));
        Lsn damaged = cluster.wal().commit(701, TWO.plusSeconds(61));
        cluster.wal().switched();
        cluster.wal().commit(702, TWO.plusSeconds(62));
        cluster.archiveWithDamage(damaged);

        for (RecoveryTarget behind : List.of(
                new RecoveryTarget.Latest(),
                new RecoveryTarget.Time(TWO.plusSeconds(60)),
                new RecoveryTarget.Transaction(702))) {
            assertThatThrownBy(() -> plan(behind))
                    .as("%s", behind)
                    .isInstanceOf(IntegrityFailed.class)
                    .hasMessageContaining("the record at " + damaged)
                    .satisfies(refused -> assertThat(((TidemarkException) refused).hint())
                            .hasValueSatisfying(text -> assertThat(text).contains("--lsn " + last)));
        }
        for (RecoveryTarget before : List.of(
                new RecoveryTarget.Immediate(),
                new RecoveryTarget.Position(last),
                new RecoveryTarget.Time(TWO.plusSeconds(59)),
                new RecoveryTarget.Transaction(700))) {
            assertThat(plan(before).through()).as("%s", before).isPresent();
        }
    }

    /** The last segment was never archived. It lies only in the directory that the restore renames. */
    @Test
    void targetInTheLastWalOfTheOldDirectory_isReachedInPlace() throws IOException {
        Path data = scratch.toRealPath().resolve("data");
        cluster.wal().commit(700, TWO.plusSeconds(60));
        cluster.wal().switched();
        Lsn last = cluster.wal().commit(701, TWO.plusSeconds(120));
        SortedMap<WalSegmentName, byte[]> segments = cluster.segments();
        WalSegmentName left = segments.lastKey();
        Files.createDirectories(data.resolve("pg_wal"));
        PresentCluster.control(data, LoggedCluster.SYSTEM, PresentCluster.IN_PRODUCTION);
        Files.write(data.resolve("pg_wal").resolve(left.toString()), segments.remove(left));
        segments.forEach(cluster::archive);

        assertThat(inPlace(data, new RecoveryTarget.Transaction(701)).settings())
                .contains(new ServerSetting("recovery_target_xid", "701"));
        assertThat(inPlace(data, new RecoveryTarget.Time(TWO.plusSeconds(1800))).settings())
                .contains(new ServerSetting("recovery_target_lsn", last.toString()));
        assertThat(inPlace(data, new RecoveryTarget.Time(TWO.plusSeconds(90))).settings())
                .contains(new ServerSetting("recovery_target_time", "2026-11-27 02:01:30.000000+00"));
    }

    private RestorePlan inPlace(Path data, RecoveryTarget target) {
        return Running.plan(
                cluster.repository(),
                Requests.withOnto(RestoreRequest.latest(data).withTarget(target), Destination.Onto.RENAMED_CLUSTER));
    }

    private void assertRefused(RecoveryTarget target, String why, String hint) {
        assertThatThrownBy(() -> plan(target))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining(why)
                .satisfies(refused -> assertThat(((TidemarkException) refused).hint())
                        .hasValueSatisfying(text -> assertThat(text).contains(hint)));
    }

    private RestorePlan plan(RecoveryTarget target) {
        return Running.plan(cluster.repository(), to(target));
    }

    private RestoreRequest to(RecoveryTarget target) {
        return RestoreRequest.latest(scratch.resolve("data")).withTarget(target);
    }

    private RestoreRequest atLeast(String time) {
        return Requests.of(
                scratch.resolve("data"),
                new RecoveryTarget.Latest(),
                Inclusion.INCLUSIVE,
                Action.PROMOTE,
                Lineage.COPY,
                null,
                new RecoveryTarget.Time(Instant.parse(time)),
                null,
                null,
                Map.of(),
                KeyChoice.ORIGINS);
    }
}
