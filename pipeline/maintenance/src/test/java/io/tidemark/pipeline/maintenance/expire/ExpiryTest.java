package io.tidemark.pipeline.maintenance.expire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Fate;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport.Outcome;
import io.tidemark.pipeline.maintenance.repair.Repair;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.testing.MeddlingStore;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What an expiry deletes, when it does so, and above all what it keeps. */
final class ExpiryTest {
    private static final Duration WEEK = Duration.ofDays(7);

    private final Estate estate = new Estate();

    @Test
    void withoutAPolicy_nothingIsEverDeleted() {
        estate.backup(null);
        estate.hours(5000);
        estate.backup(null);
        List<String> before = estate.store.names();

        estate.expire(new RetentionPolicy(RetentionRules.NONE, ZoneOffset.UTC));

        assertThat(estate.store.names()).isEqualTo(before);
    }

    @Test
    void backupThatNoRuleKeeps_isDeletedAfterTheGraceTime() {
        BackupLabel old = estate.backup(null);
        estate.hours(24);
        BackupLabel kept = estate.backup(null);
        List<String> before = estate.store.names();

        assertThat(fates(estate.expire(Estate.keepLast(1, WEEK))))
                .isEqualTo(Map.of(old, Fate.EXPIRED, kept, Fate.KEPT));
        assertThat(estate.store.names()).containsAll(before);
        estate.days(6);
        assertThat(estate.expire(Estate.keepLast(7, WEEK)).deletedObjects()).isZero();
        assertThat(estate.missing(old)).isEmpty();
        estate.days(2);

        assertThat(fates(estate.expire(Estate.keepLast(9, WEEK)))).containsEntry(old, Fate.REMOVED);
        assertThat(estate.missing(old)).containsExactly("all of it");
        assertThat(estate.missing(kept)).isEmpty();
        assertThat(estate.store.names()).noneMatch(name -> name.contains("/backup/" + old));
    }

    @Test
    void lastUndamagedBackup_isKept_ifAllLaterOnesHaveDamagedPages() {
        BackupLabel sound = estate.backup(null);
        estate.hours(24);
        estate.badBlocks = 3;
        estate.backup(null);

        assertThat(fates(estate.expire(Estate.keepLast(1, WEEK)))).containsEntry(sound, Fate.KEPT);
        estate.badBlocks = 0;
        estate.backup(null);
        assertThat(fates(estate.expire(Estate.keepLast(1, WEEK)))).containsEntry(sound, Fate.EXPIRED);
    }

    @Test
    void walBetweenKeptBackups_isListed_andDeletedAfterItsGraceTime() {
        BackupLabel first = estate.backup(null);
        estate.hours(100);
        BackupLabel second = estate.backup(null);
        estate.hours(100);
        estate.backup(null);
        RetentionPolicy policy = Estate.window(3, Duration.ZERO, WEEK);

        estate.expire(policy);
        assertThat(estate.segments()).contains(50);
        estate.days(8);
        ExpiryReport report = estate.expire(Estate.window(11, Duration.ZERO, WEEK));

        assertThat(report.deletedSegments()).isEqualTo(200);
        assertThat(estate.segments()).contains(1, 2, 103, 104, 205, 206, 207).doesNotContain(3, 50, 102, 105, 204);
        assertThat(estate.missing(first)).isEmpty();
        assertThat(estate.missing(second)).isEmpty();
    }

    @Test
    void packUsedByANewerBackup_isKeptWhenItsOwnBackupIsDeleted() {
        BackupLabel full = estate.backup(null);
        estate.hours(24);
        BackupLabel incremental = estate.backup(full);
        estate.expire(Estate.keepLast(1, WEEK));
        estate.days(8);

        estate.expire(Estate.keepLast(9, WEEK));

        assertThat(estate.has(ObjectNames.manifest(Estate.SYSTEM, full))).isFalse();
        assertThat(estate.has(ObjectNames.pack(Estate.SYSTEM, full, 1))).isTrue();
        assertThat(estate.missing(incremental)).isEmpty();

        estate.expire(Estate.keepLast(8, WEEK));
        estate.days(8);
        estate.expire(Estate.keepLast(16, WEEK));
        assertThat(estate.store.names()).noneMatch(name -> name.contains("/backup/" + full));
    }

    @Test
    void aRunningBackup_keepsItsParentAndItsWal() {
        BackupLabel parent = estate.backup(null);
        estate.hours(24);
        estate.backup(null);
        estate.expire(Estate.keepLast(1, Duration.ofHours(1)));
        estate.days(2);
        BackupLabel running = estate.label();
        estate.intent(running, parent, Estate.name(1), List.of());

        ExpiryReport report = estate.expire(Estate.keepLast(3, Duration.ofHours(1)));

        assertThat(report.backups().get(0).reasons().get(0)).contains(running.value(), "is running");
        assertThat(estate.missing(parent)).isEmpty();
        assertThat(estate.segments()).contains(1, 10);
    }

    @Test
    void intentOfAnOlderVersion_keepsAllWalUntilLongAfterItsDeadline() {
        estate.backup(null);
        estate.hours(24);
        estate.backup(null);
        estate.intent(estate.label(), null, null, List.of());
        RetentionPolicy policy = Estate.keepLast(1, Duration.ofHours(1));

        estate.expire(policy);
        ExpiryReport report = estate.expire(policy);
        assertThat(report.left()).singleElement().asString().contains("does not say which WAL it needs");
        assertThat(estate.segments()).contains(10);

        estate.days(1);
        estate.expire(policy);
        estate.days(1);
        estate.expire(policy);
        assertThat(estate.segments()).doesNotContain(10);
    }

    /** The backup of a standby does not say which WAL it needs. */
    @Test
    void failedBackupOfAStandby_keepsNoWal_onceALaterBackupHasEnded() {
        estate.backup(null);
        estate.intent(estate.label(), null, null, List.of());
        estate.days(2);

        ExpiryReport report = estate.expire(Estate.keepLast(1, WEEK));

        assertThat(report.left()).isEmpty();
        // 48 segments are older than the kept backup. The two expired backups still have two each.
        assertThat(report.expiredSegments()).isEqualTo(44);
    }

    /** The standby's primary was promoted in the backup's last segment, so only the new timeline has that segment. */
    @Test
    void heldBackup_keepsItsLastSegment_thatOnlyTheNextTimelineHas() {
        BackupLabel held = estate.backup(null);
        new Holds(estate.writer()).hold(estate.repository, held);
        estate.store.uproot(ObjectNames.segment(Estate.SYSTEM, Estate.name(2)).value());
        estate.promote("0/2000200");
        estate.days(3);

        estate.expire(Estate.keepLast(1, Duration.ZERO));

        assertThat(estate.segments()).doesNotContain(10);
        assertThat(estate.missing(held)).isEmpty();
    }

    @Test
    void backupsOfATrial_doNotPushOutThoseOfProduction() {
        estate.backup(null);
        estate.hours(2);
        estate.promote("0/4000200");
        estate.timeline = TimelineId.FIRST;
        estate.hours(2);
        BackupLabel production = estate.backup(null);
        estate.hours(2);
        estate.timeline = TimelineId.of(2);
        estate.days(2);

        ExpiryReport report = estate.expire(Estate.keepLast(1, Duration.ZERO));

        assertThat(fates(report)).containsEntry(production, Fate.KEPT);
        assertThat(estate.missing(production)).isEmpty();
        assertThat(estate.has(ObjectNames.segment(Estate.SYSTEM, Estate.name(10))))
                .isTrue();
    }

    @Test
    void repair_keepsThePacksOfAnInterruptedBackup_thatAResumedOneCompletesMeanwhile() {
        BackupLabel interrupted = estate.label();
        estate.intent(interrupted, null, estate.next(), List.of());
        estate.pack(interrupted, null);
        estate.hours(7);
        BackupLabel resumed = estate.label();
        estate.intent(resumed, null, estate.next(), List.of(interrupted));
        estate.pack(resumed, interrupted);
        Repository meddled =
                estate.open(new MeddlingStore(estate.store, "manifest", () -> estate.publish(resumed, null)));

        Repair.run(meddled, WEEK, estate.writer(), RunMode.APPLY);

        assertThat(estate.missing(resumed)).isEmpty();
    }

    @Test
    void manifestThatCannotBeOpened_preventsAllDeletions() {
        BackupLabel old = estate.backup(null);
        estate.hours(24);
        estate.backup(null);
        estate.store.plant(ObjectNames.manifest(Estate.SYSTEM, estate.label()).value(), new byte[200]);
        List<String> before = estate.store.names();

        ExpiryReport report = estate.expire(Estate.keepLast(1, Duration.ZERO));

        assertThat(fates(report)).containsEntry(old, Fate.KEPT);
        assertThat(report.problems()).isNotEmpty();
        assertThat(estate.store.names()).isEqualTo(before);
    }

    @Test
    void newestBackupWithoutAPack_doesNotCountAsTheNewest() {
        BackupLabel oldest = estate.backup(null);
        estate.hours(24);
        BackupLabel old = estate.backup(null);
        estate.hours(24);
        BackupLabel torn = estate.backup(null);
        estate.store.uproot(ObjectNames.pack(Estate.SYSTEM, torn, 1).value());

        ExpiryReport report = estate.expire(Estate.keepLast(1, Duration.ZERO));

        assertThat(fates(report)).containsEntry(oldest, Fate.KEPT).containsEntry(old, Fate.KEPT);
        assertThat(report.problems()).singleElement().asString().contains(torn.value(), "lacks");
        assertThat(estate.segments()).as("WAL to recover with").contains(30, 40, 50);
    }

    @Test
    void dryRun_reportsTheSame_andChangesNothing() {
        estate.backup(null);
        estate.hours(24);
        estate.backup(null);
        estate.expire(Estate.keepLast(1, WEEK));
        estate.days(8);
        List<String> before = estate.store.names();

        ExpiryReport planned = estate.expire(Estate.keepLast(1, WEEK), RunMode.DRY_RUN);

        assertThat(estate.store.names()).isEqualTo(before);
        assertThat(estate.expire(Estate.keepLast(1, WEEK)))
                .usingRecursiveComparison()
                .ignoringFields("dryRun")
                .isEqualTo(planned);
        assertThat(planned.deletedObjects()).isPositive();
    }

    @Test
    void changedPolicy_bringsExpiredBackupsBack() {
        BackupLabel old = estate.backup(null);
        estate.hours(24);
        estate.backup(null);
        estate.expire(Estate.keepLast(1, WEEK));

        assertThat(fates(estate.expire(Estate.keepLast(2, WEEK)))).containsEntry(old, Fate.BROUGHT_BACK);
        estate.hours(30 * 24);
        estate.expire(Estate.keepLast(2, WEEK));

        assertThat(estate.missing(old)).isEmpty();
    }

    @Test
    void interruptedBackup_isGivenUpAndDeleted_afterItsDeadlineAndGraceTime() {
        estate.backup(null);
        BackupLabel interrupted = estate.label();
        estate.intent(interrupted, null, estate.next(), List.of());
        estate.pack(interrupted, null);
        estate.days(7);

        estate.expire(Estate.keepLast(9, WEEK));
        assertThat(estate.has(ObjectNames.pack(Estate.SYSTEM, interrupted, 1))).isTrue();
        estate.days(1);
        estate.expire(Estate.keepLast(9, WEEK));

        assertThat(estate.has(ObjectNames.pack(Estate.SYSTEM, interrupted, 1))).isFalse();
        assertThat(estate.has(ObjectNames.manifest(Estate.SYSTEM, interrupted))).isTrue();
    }

    @Test
    void clockThatIsAhead_doesNotEndAGraceTime() {
        BackupLabel old = estate.backup(null);
        estate.days(3);
        estate.expire(Estate.keepLast(3, WEEK));
        List<String> before = estate.store.names();
        Instant now = estate.clock.now;

        estate.clock.now = now.plus(Duration.ofDays(400));
        estate.expire(Estate.keepLast(3, WEEK));
        assertThat(estate.store.names()).containsAll(before);
        // The server's clock is ahead too. One backup alone does not prove that the time is right.
        estate.backup(null);
        estate.expire(Estate.keepLast(4, WEEK));
        assertThat(estate.missing(old)).isEmpty();

        estate.clock.now = now.minus(Duration.ofDays(4000));
        estate.expire(Estate.keepLast(1, WEEK));
        assertThat(estate.store.names()).containsAll(before);
    }

    @Test
    void aHeldBackup_outlivesEveryPolicy_untilItIsReleased() {
        BackupLabel old = estate.backup(null);
        HoldReport held = holds().hold(estate.repository, old).orElseThrow();
        estate.days(2);
        estate.expire(Estate.keepLast(1, Duration.ZERO));

        assertThat(held.standing()).isEqualTo(HoldReport.Standing.HELD);
        assertThat(held.walTo()).isEqualTo(Estate.name(2));
        assertThat(estate.missing(old)).isEmpty();

        assertThat(holds().release(estate.repository, old).orElseThrow().standing())
                .isEqualTo(HoldReport.Standing.RELEASED);
        estate.expire(Estate.keepLast(1, Duration.ZERO));
        estate.expire(Estate.keepLast(1, Duration.ZERO));
        assertThat(estate.missing(old)).containsExactly("all of it");
        assertThat(holds().hold(estate.repository, old).orElseThrow().standing())
                .isEqualTo(HoldReport.Standing.REMOVED);
    }

    @Test
    void anExpiredBackup_canBeBroughtBack_andExpiresAnewWhenItIsReleased() {
        BackupLabel old = estate.backup(null);
        estate.days(1);
        estate.expire(Estate.keepLast(1, WEEK));

        assertThat(holds().hold(estate.repository, old).orElseThrow().standing())
                .isEqualTo(HoldReport.Standing.BROUGHT_BACK);
        estate.days(9);
        assertThat(fates(estate.expire(Estate.keepLast(1, WEEK)))).containsEntry(old, Fate.KEPT);
        assertThat(estate.missing(old)).isEmpty();

        assertThat(holds().release(estate.repository, old).orElseThrow().missing())
                .isEmpty();
        assertThat(fates(estate.expire(Estate.keepLast(1, WEEK)))).containsEntry(old, Fate.EXPIRED);
        estate.days(9);
        assertThat(fates(estate.expire(Estate.keepLast(1, WEEK)))).containsEntry(old, Fate.REMOVED);
    }

    @Test
    void unknownLabel_cannotBeHeld() {
        estate.backup(null);

        assertThat(holds().hold(estate.repository, estate.label())).isEmpty();
    }

    @Test
    void manyBackups_ofLongChains_expireInOneRun() {
        Estate large = new Estate();
        BackupLabel last = null;
        for (int i = 0; i < 100 * Math.min(10, Integer.getInteger("tidemark.effort", 1)); i++) {
            large.clock.now = large.clock.now.plus(Duration.ofHours(2));
            last = large.backup(i % 20 == 0 ? null : last);
        }

        ExpiryReport report = large.expire(Estate.keepLast(7, Duration.ZERO));

        assertThat(report.backups())
                .filteredOn(backup -> backup.fate() == Fate.KEPT)
                .hasSize(7);
        assertThat(large.missing(Objects.requireNonNull(last))).isEmpty();
    }

    private Holds holds() {
        return new Holds(estate.writer());
    }

    private static Map<BackupLabel, Fate> fates(ExpiryReport report) {
        Map<BackupLabel, Fate> fates = new TreeMap<>();
        for (Outcome outcome : report.backups()) {
            fates.put(outcome.label(), outcome.fate());
        }
        return fates;
    }
}
