package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.request.Standby;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server was set back to a snapshot and went on. Its new segments have the same names as segments in the repository, but
 * another content.
 */
@Tag("slow")
final class RivalBranchesTest {
    private static final Instant PROMOTED = Instant.parse("2026-11-27T03:30:00Z");
    private static final String FORK = "000000010000000000000003";

    /** shared by all tests, and never changed */
    private static final TwiceWritten WAL = new TwiceWritten();

    private final TestRepository repository = new TestRepository();
    private final TwiceWritten wal = WAL;

    @TempDir
    private Path scratch;

    private Path target;

    @BeforeEach
    void place() {
        target = scratch.resolve("data");
        backup("20261127T020000Z-0a1b2c", wal.backup());
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    private void backup(String label, TwiceWritten.Backup made) {
        backup(label, made, repository);
    }

    private static void backup(String label, TwiceWritten.Backup made, TestRepository into) {
        TestBackup.ofDirectory(header(label, made, BackupOrigin.PRIMARY)).store(into);
    }

    private static Header header(String label, TwiceWritten.Backup made, BackupOrigin origin) {
        Header header = Backups.header(
                label,
                1,
                made.start().toString(),
                made.stop().toString(),
                "2026-11-27T02:00:00Z",
                origin,
                "START WAL LOCATION\n",
                null);
        return Backups.of(TwiceWritten.CLUSTER, header);
    }

    private RestoreRequest latest(String... branches) {
        return Requests.withBranches(
                RestoreRequest.latest(target),
                List.of(branches).stream()
                        .map(name -> BranchName.parse("--branch", name))
                        .toList());
    }

    private RestorePlan plan(RestoreRequest request) {
        return Running.plan(repository, request);
    }

    private RefusedForSafety refusal(RestoreRequest request) {
        return catchThrowableOfType(RefusedForSafety.class, () -> plan(request));
    }

    @Test
    void latest_afterAServerWasSetBack_isRefusedAndBothBranchesAreShown() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 3);

        RefusedForSafety refused = refusal(latest());

        assertThat(refused).hasMessageContaining(FORK).hasMessageContaining("set back");
        assertThat(refused.hint().orElseThrow()).contains("--branch").doesNotContain("delete");
        assertThat(refused.details())
                .hasSize(2)
                .anySatisfy(line -> assertThat(line)
                        .contains(wal.first().name(3), "stored first", "4 segments to 000000010000000000000006")
                        .contains("node db1", "last transaction at \"2026-11-27 03:"))
                .anySatisfy(line -> assertThat(line).contains(wal.second().name(3), "conflicting WAL", "1 segment,"));
        assertThat(target).doesNotExist();
    }

    @Test
    void target_beforeTheFirstRival_needsNoChoice() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 3);

        RestorePlan plan = plan(latest().withTarget(new RecoveryTarget.Position(Lsn.parse("0/2FFFF0"))));

        assertThat(plan.draft().branch().chosen().isNone()).isTrue();
        assertThat(restoreCommand(plan)).doesNotContain("--branch");
    }

    @Test
    void branchThatWasStoredFirst_isRestoredWhereItIsChosen() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 3);

        RestorePlan plan = plan(latest(wal.first().name(3)));

        assertThat(plan.through()).contains("000000010000000000000006");
        assertThat(plan.draft().branch().chosen().contents())
                .containsExactly(Map.entry(FORK, wal.first().sha256(3)));
        assertThat(plan.draft().branch().chosen().last()).isNull();
    }

    @Test
    void rivalBranch_endsWithItsOwnLastSegment_andTheCopyIsToldSo() throws IOException {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 4);

        RestorePlan plan = plan(latest(wal.second().name(3)));
        Running.run(plan);

        assertThat(plan.through()).contains("000000010000000000000004");
        assertThat(String.join("\n", PlanText.lines(plan, ZoneOffset.UTC)))
                .contains("branch      " + wal.second().name(3), "reaches     0/500000");
        ChosenBranch written = ChosenBranch.in(target);
        assertThat(written.sha256Of(FORK)).contains(wal.second().sha256(3));
        assertThat(written.sha256Of("000000010000000000000004"))
                .contains(wal.second().sha256(4));
        assertThat(written.last()).hasToString("000000010000000000000004");
        assertThat(restoreCommand(plan)).contains("--through 000000010000000000000004 --branch tidemark.branch %f");
    }

    /**
     * The server wrote more WAL after the snapshot than before. The additional segments had new names, so they were stored
     * normally.
     */
    @Test
    void rivalBranch_goesOnInSegmentsWhoseNamesWereFree_andTheOtherOneEndsBefore() {
        wal.first().store(repository, 1, 1, 4);
        wal.second().keepAsRivals(repository, 1, 3, 4);
        wal.second().store(repository, 1, 5, 6);

        assertThat(plan(latest(wal.second().name(3))).through()).contains("000000010000000000000006");
        RestorePlan first = plan(latest(wal.first().name(3)));
        assertThat(first.through()).contains("000000010000000000000004");
        assertThat(first.draft().branch().chosen().last()).hasToString("000000010000000000000004");
    }

    @Test
    void branchWithAHole_isRefusedAndTheSegmentIsNamed() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 3);
        wal.second().keepAsRivals(repository, 1, 5, 5);

        assertThatThrownBy(() -> plan(latest(wal.second().name(3))))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("missing")
                .hasMessageContaining("000000010000000000000004");
    }

    @Test
    void timelineThatGoesOnFromTheRivals_isRestoredAlongThem_withoutAQuestion() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 4);
        wal.secondPromoted().store(repository, 2, 5, 6);
        repository.history(2, PROMOTED, "1\t" + wal.promotedAt() + "\tno recovery target specified\n");

        RestorePlan plan = plan(latest());

        assertThat(plan.through()).contains("000000020000000000000006");
        assertThat(plan.draft().branch().chosen().sha256Of(FORK))
                .contains(wal.second().sha256(3));
        assertThat(plan.draft().branch().chosen().last()).isNull();
        assertThat(refusal(latest(wal.first().name(3)))).hasMessageContaining("timeline 2 does not go on from");
    }

    /** Files of one branch with WAL of the other would give a cluster that never existed. */
    @Test
    void backupOfAnotherBranch_isNotUsed() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 4);
        backup("20261127T030000Z-0a1b2d", wal.backupOfFirst());

        RestorePlan rival = plan(latest(wal.second().name(3)));

        assertThat(rival.backup()).isEqualTo(new BackupLabel("20261127T020000Z-0a1b2c"));
        assertThat(Note.texts(rival.notes()))
                .anySatisfy(note -> assertThat(note).contains("20261127T030000Z-0a1b2d", "another branch"));
        assertThat(plan(latest(wal.first().name(3))).backup()).isEqualTo(new BackupLabel("20261127T030000Z-0a1b2d"));
    }

    /** The newest backup is of a server that does not exist any more. The WAL of the running server was refused. */
    @Test
    void rivalsFromBeforeTheBackup_stopTheRestore_whereTheyAreTheNewestThatCame() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 3);
        backup("20261127T030000Z-0a1b2d", wal.backupOfFirst());

        assertThat(refusal(latest())).hasMessageContaining(FORK);
        assertThat(plan(latest(wal.second().name(3))).backup()).isEqualTo(new BackupLabel("20261127T020000Z-0a1b2c"));
    }

    /** A server whose WAL is refused never archives last, so later WAL of the other one decides nothing. */
    @Test
    void rivalsFromBeforeTheBackup_stopTheRestore_alsoWhereTheOtherServerWentOn() {
        wal.second().store(repository, 1, 1, 6);
        wal.first().keepAsRivals(repository, 1, 3, 3);
        backup("20261127T030000Z-0a1b2d", wal.backupOfFirst());

        assertThat(refusal(latest())).hasMessageContaining(FORK);
    }

    @Test
    void rivalsWhoseNeighboursHaveExpired_stopTheRestore_untilTheStoredBranchIsNamed() {
        wal.first().store(repository, 1, 4, 6);
        wal.second().keepAsRivals(repository, 1, 2, 2);
        backup("20261127T030000Z-0a1b2d", wal.backupOfFirst());

        assertThat(refusal(latest())).hasMessageContaining("may be that of a clone");
        assertThat(plan(latest(wal.first().name(5))).backup()).isEqualTo(new BackupLabel("20261127T030000Z-0a1b2d"));
    }

    @Test
    void time_beforeTheHistoriesPart_needsNoChoice() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 3);
        RecoveryTarget early = new RecoveryTarget.Time(Instant.parse("2026-11-27T03:00:00.020Z"));
        RecoveryTarget late = new RecoveryTarget.Time(Instant.parse("2026-11-27T03:10:01Z"));

        assertThat(plan(latest().withTarget(early)).draft().branch().chosen().isNone())
                .isTrue();
        assertThat(refusal(latest().withTarget(late))).hasMessageContaining(FORK);
    }

    /** While the new timeline has no file for a position, recovery reads the segment of the older timeline. */
    @Test
    void timelineWithoutWalYet_goesOnFromTheBranchThatHasItsBeginning_orFromNone() {
        wal.first().store(repository, 1, 1, 6);
        wal.second().keepAsRivals(repository, 1, 3, 4);
        repository.history(2, PROMOTED, "1\t" + wal.promotedAt() + "\tno recovery target specified\n");

        assertThatThrownBy(() -> plan(latest()))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("the WAL that timeline 2 continues from");

        wal.second().keepAsRivals(repository, 1, 5, 5);
        RestorePlan plan = plan(latest());
        assertThat(plan.draft().branch().chosen().sha256Of("000000010000000000000005"))
                .contains(wal.second().sha256(5));
        assertThat(String.join("\n", PlanText.lines(plan, ZoneOffset.UTC)))
                .contains("--streamed " + wal.promotedAt(), "recovery ends where it begins, at " + wal.promotedAt());
    }

    /** Only a target could keep PostgreSQL from reading all of a file in {@code pg_wal}, and a standby must have none. */
    @Test
    void timelineWithoutWalYet_thatBeginsInTheBackupsOwnWal_isRefusedForAStandby() {
        wal.first().store(repository, 1, 1, 6);
        TwiceWritten.Backup made = wal.backupOfFirst();
        TestBackup.ofDirectory(header("20261127T030000Z-0a1b2d", made, BackupOrigin.STANDBY)
                        .withOwnWalUntil(made.start(), made.stop()))
                .file("pg_wal/000000010000000000000004", wal.first().segment(4))
                .store(repository);
        repository.history(2, PROMOTED, "1\t" + made.stop() + "\tno recovery target specified\n");

        assertThat(refusal(latest().asStandby(new Standby("host=db1", ""))))
                .hasMessageContaining("a standby would replay that");
    }

    @Test
    void timelineThatWasBegunTwice_isRefused_untilOneHistoryIsChosen() {
        wal.first().store(repository, 1, 1, 6);
        wal.secondPromoted().store(repository, 2, 5, 6);
        String stored = "1\t0/6FFF00\tno recovery target specified\n";
        String refused = "1\t0/2FFF00\tno recovery target specified\n";
        repository.history(2, PROMOTED, stored).rivalHistory(2, PROMOTED, refused);

        assertThat(refusal(latest()))
                .hasMessageContaining("timeline 2 on the way to the target was begun twice")
                .satisfies(refusal -> assertThat(refusal.details()).hasSize(2));
        assertThat(plan(latest(TestRepository.historyName(2, stored)))
                        .draft()
                        .branch()
                        .chosen()
                        .sha256Of("00000002.history"))
                .isPresent();
        RestoreRequest other = latest(TestRepository.historyName(2, refused))
                .withTarget(new RecoveryTarget.Position(Lsn.parse("0/2FFE00")));
        assertThat(plan(other).draft().tree())
                .anySatisfy(line -> assertThat(line).contains("from timeline 1 at 0/2FFF00"));
    }

    /** Anybody who may write into the repository can put such an object there. It must not stop a restore. */
    @Test
    void objectThatNoKeyOpens_underARivalsName_stopsNoRestore_andIsNamed() {
        wal.first().store(repository, 1, 1, 6);
        String rival = wal.second().keepAsRivals(repository, 1, 3, 3).get(0);
        repository.store().plant(rival, new byte[100]);

        RestorePlan plan = plan(latest());

        assertThat(plan.through()).contains("000000010000000000000006");
        assertThat(plan.draft().notes())
                .anySatisfy(note -> assertThat(note).contains(rival, "cannot be decrypted with any key"));
    }

    @Test
    void sameContentTwice_isNoRival() {
        wal.first().store(repository, 1, 1, 6);
        wal.first().keepAsRivals(repository, 1, 3, 3);

        assertThat(plan(latest()).through()).contains("000000010000000000000006");
    }

    /**
     * One repository stores normally what the other keeps as a rival. The name of a branch comes from the content, so it is the
     * same in both.
     */
    @Test
    void repositoriesThatDisagree_bothHaveTheBranch() {
        TestRepository other = new TestRepository();
        wal.first().store(repository, 1, 1, 4);
        wal.second().keepAsRivals(repository, 1, 3, 4);
        backup("20261127T020000Z-0a1b2c", wal.backup(), other);
        wal.first().store(other, 1, 1, 2);
        wal.second().store(other, 1, 3, 4);
        wal.first().keepAsRivals(other, 1, 3, 4);
        RestoreSource second = Sources.of(other, "paris", other.store());

        RestorePlan plan = Running.plan(latest(wal.second().name(3)), Sources.of(repository), second);

        assertThat(restoreCommand(plan)).contains("--repository local --repository paris");
        assertThatThrownBy(() -> Running.plan(latest(), Sources.of(repository), second))
                .isInstanceOf(RefusedForSafety.class);
        other.keyring().close();
    }

    private static String restoreCommand(RestorePlan plan) {
        return plan.settings().get(0).line();
    }
}
