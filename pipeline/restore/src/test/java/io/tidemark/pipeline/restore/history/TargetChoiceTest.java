package io.tidemark.pipeline.restore.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.request.Destination.Action;
import io.tidemark.pipeline.restore.request.Destination.Lineage;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryGoal.Inclusion;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.run.Requests;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A cluster with two backups on timeline 1: A ends in segment 2 at 10:00, and B in segment 6 at 14:00. */
final class TargetChoiceTest {
    private static final Header A =
            Backups.header("20261127T100000Z-00000a", 1, "0/2000028", "0/2000100", "2026-11-27T10:00:00Z");
    private static final Header B =
            Backups.header("20261127T140000Z-00000b", 1, "0/6000028", "0/6000100", "2026-11-27T14:00:00Z");
    private static final Header ON_TWO =
            Backups.header("20261127T130000Z-000002", 2, "0/5200028", "0/5200100", "2026-11-27T13:30:00Z");
    private static final String AT_FIVE = "1\t0/5000100\tbefore 2026-11-27 11:00:00+00\n";

    @Test
    void latest_usesTheNewestBackup() {
        assertThat(choose(line(), new RecoveryTarget.Latest()).backup()).isEqualTo(B);
    }

    @Test
    void time_usesTheNewestBackupThatEndsBefore() {
        assertThat(choose(line(), time("2026-11-27T13:59:59Z")).backup()).isEqualTo(A);
        assertThat(choose(line(), time("2026-11-27T14:00:00Z")).backup()).isEqualTo(B);
    }

    @Test
    void lsn_usesTheNewestBackupThatEndsBefore() {
        assertThat(choose(line(), lsn("0/60000FF")).backup()).isEqualTo(A);
        assertThat(choose(line(), lsn("0/6000100")).backup()).isEqualTo(B);
    }

    @Test
    void targetBeforeEveryBackup_isRefusedAndTheNearestIsNamed() {
        assertThatThrownBy(() -> choose(line(), time("2026-11-27T09:59:59Z")))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("before the end of every backup")
                .satisfies(e -> assertThat(((TidemarkException) e).hint().orElseThrow())
                        .contains(A.label().toString(), "0/2000100", "2026-11-27 10:00:00Z"));
    }

    @Test
    void targetBeforeTheBackupThatWasAskedFor_isRefused() {
        assertThatThrownBy(() -> choose(line(), List.of(B), lsn("0/3000000"), null, B.label()))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("before the end of backup " + B.label());
    }

    @Test
    void timeBeforeALaterFork_staysOnTheTimelineThatWasInUse() {
        // At 12:00 somebody restored the cluster to 11:00, which made timeline 2. The mistake that is undone now
        // happened at 11:30 on timeline 1.
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        TargetChoice.Choice choice = choose(wal, List.of(A), time("2026-11-27T11:30:00Z"), null, null);

        assertThat(choice.path().timeline()).isEqualTo(new TimelineId(1));
    }

    @Test
    void timeAfterAFork_goesAlongIt() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        TargetChoice.Choice choice = choose(wal, List.of(A), time("2026-11-27T12:30:00Z"), null, null);

        assertThat(choice.path().timeline()).isEqualTo(new TimelineId(2));
    }

    /** The history file may be archived long after the promotion. */
    @Test
    void timeBeforeAPromotionWasSeen_goesAlongTheNewTimeline_whichHasAllOfTheOld() {
        Wal wal = new Wal().has(1, 2, 4).backedUp(1).has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        TargetChoice.Choice choice = choose(wal, List.of(A), time("2026-11-27T11:59:00Z"), null, null);

        assertThat(choice.path().timeline()).isEqualTo(new TimelineId(2));
        assertThat(choice.why()).contains("goes on from all of timeline 1");
    }

    /** The second server was promoted before it had filled a segment. */
    @Test
    void timeBeforeTwoPromotions_goesAlongTheOneThatHasWal() {
        Wal wal = new Wal()
                .has(1, 2, 4)
                .backedUp(1)
                .history(2, "2026-11-27T12:00:00Z", AT_FIVE)
                .has(3, 5, 7)
                .history(3, "2026-11-27T12:01:00Z", AT_FIVE + "2\t0/5000200\tno recovery target specified\n");

        assertThat(choose(wal, List.of(A), time("2026-11-27T11:59:00Z"), null, null)
                        .path()
                        .timeline())
                .isEqualTo(new TimelineId(3));
    }

    @Test
    void latestAndCurrent_chooseTheSameTimelineAsPostgresql() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);
        RestoreRequest early = RestoreRequest.latest(Path.of("/new")).withTarget(time("2026-11-27T11:30:00Z"));

        assertThat(timeline(wal, early)).isEqualTo(new TimelineId(1));
        assertThat(timeline(wal, Requests.withFollow(early, RecoveryGoal.Follow.LATEST)))
                .isEqualTo(new TimelineId(2));
        assertThat(timeline(
                        wal, Requests.withFollow(RestoreRequest.latest(Path.of("/new")), RecoveryGoal.Follow.CURRENT)))
                .isEqualTo(new TimelineId(1));
    }

    private static TimelineId timeline(Wal wal, RestoreRequest request) {
        return new TargetChoice(wal.timelines(), List.of(A), request.goal())
                .choose()
                .path()
                .timeline();
    }

    /**
     * Of the old timeline's last segment, the repository has only a partial file. The new timeline's first segment begins with
     * a copy of it.
     */
    @Test
    void timeShortlyBeforeAPromotion_isReachedAlongTheNewTimeline() {
        Wal wal = new Wal().has(1, 2, 4).backedUp(1).has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        TargetChoice.Choice choice = choose(wal, List.of(A), time("2026-11-27T11:59:00Z"), new TimelineId(2), null);

        assertThat(choice.backup()).isEqualTo(A);
        assertThat(wal.timelines().reach(choice.path(), A.redo()).gaps()).isEmpty();
        assertThat(wal.timelines()
                        .reach(choice.path(), A.redo())
                        .end(wal.timelines().size()))
                .isEqualTo(Lsn.parse("0/8000000"));
    }

    @Test
    void lsnBeforeTheFork_isOnTheCommonPart() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        assertThat(choose(wal, List.of(A), lsn("0/4000000"), null, null).path().timeline())
                .isEqualTo(new TimelineId(1));
    }

    @Test
    void lsnThatTwoTimelinesHave_isRefusedUnlessOneIsChosen() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        assertThatThrownBy(() -> choose(wal, List.of(A), lsn("0/6000000"), null, null))
                .isInstanceOf(BranchUndecided.class)
                .hasMessageContaining("several timelines: 1, 2");
        assertThat(choose(wal, List.of(A), lsn("0/6000000"), new TimelineId(2), null)
                        .path()
                        .timeline())
                .isEqualTo(new TimelineId(2));
    }

    @Test
    void latest_isTheNewestTimelineThatABackupLiesOn() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        TargetChoice.Choice choice = choose(wal, List.of(A, B), new RecoveryTarget.Latest(), null, null);

        assertThat(choice.path().timeline()).isEqualTo(new TimelineId(2));
        assertThat(choice.backup())
                .as("B lies behind the fork, on the branch that was left")
                .isEqualTo(A);
    }

    @Test
    void backupOnTheNewTimeline_isUsed() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        assertThat(choose(wal, List.of(A, B, ON_TWO), new RecoveryTarget.Latest(), null, null)
                        .backup())
                .isEqualTo(ON_TWO);
    }

    @Test
    void xidWithAnotherBranch_isRefused() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        assertThatThrownBy(() -> choose(wal, List.of(A), new RecoveryTarget.Transaction(700), null, null))
                .isInstanceOf(BranchUndecided.class)
                .hasMessageContaining("several timelines");
    }

    @Test
    void immediate_staysOnTheBackupsOwnTimeline() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        assertThat(choose(wal, List.of(A), new RecoveryTarget.Immediate(), null, null)
                        .path()
                        .timeline())
                .isEqualTo(new TimelineId(1));
    }

    @Test
    void timelineWithWalButWithoutHistory_isMissingUnlessAnotherIsChosen() {
        Wal wal = line().has(3, 9, 9);

        assertThatThrownBy(() -> choose(wal, List.of(A), new RecoveryTarget.Latest(), null, null))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("00000003.history");
        assertThat(choose(wal, List.of(A), new RecoveryTarget.Latest(), new TimelineId(1), null)
                        .backup())
                .isEqualTo(A);
    }

    /** Staging once had a timeline 2 of its own. Its refreshed copy comes from production's timeline 2. */
    @Test
    void backupOnAnotherTimelineWithTheNumberOfAnAncestor_isNotUsed() {
        Wal wal = line().has(2, 5, 9)
                .history(2, "2026-11-27T12:00:00Z", AT_FIVE)
                .has(102, 7, 9)
                .history(102, "2026-11-28T12:00:00Z", "1\t0/4000100\tx\n\n2\t0/7000100\tx\n");

        assertThatThrownBy(() -> choose(wal, List.of(ON_TWO), new RecoveryTarget.Latest(), new TimelineId(102), null))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("no backup can reach");
    }

    @Test
    void timelineThatIsNotKnown_isMissing() {
        assertThatThrownBy(() -> choose(line(), List.of(A), new RecoveryTarget.Latest(), new TimelineId(7), null))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("00000007.history");
    }

    @Test
    void tree_saysWhereEachTimelineCameFrom() {
        Wal wal = line().has(2, 5, 7).history(2, "2026-11-27T12:00:00Z", AT_FIVE);

        assertThat(wal.timelines().lines())
                .containsExactly(
                        "timeline 1: WAL archived to 0/A000000",
                        "timeline 2: from timeline 1 at 0/5000100, WAL archived to 0/8000000");
    }

    private static Wal line() {
        return new Wal().has(1, 2, 9).backedUp(1);
    }

    private static RecoveryTarget time(String time) {
        return new RecoveryTarget.Time(Instant.parse(time));
    }

    private static RecoveryTarget lsn(String lsn) {
        return new RecoveryTarget.Position(Lsn.parse(lsn));
    }

    private static TargetChoice.Choice choose(Wal wal, RecoveryTarget target) {
        return choose(wal, List.of(A, B), target, null, null);
    }

    private static TargetChoice.Choice choose(
            Wal wal,
            List<Header> backups,
            RecoveryTarget target,
            @Nullable TimelineId timeline,
            @Nullable BackupLabel backup) {
        RestoreRequest request = Requests.of(
                Path.of("/new"),
                target,
                Inclusion.INCLUSIVE,
                Action.PAUSE,
                Lineage.COPY,
                timeline,
                null,
                backup,
                null,
                Map.of(),
                KeyChoice.ORIGINS);
        return new TargetChoice(wal.timelines(), backups, request.goal()).choose();
    }
}
