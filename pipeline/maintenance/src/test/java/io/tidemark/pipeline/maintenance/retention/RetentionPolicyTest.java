package io.tidemark.pipeline.maintenance.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.maintenance.retention.RetentionDecision.Verdict;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.TimelineHistory.Ancestor;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.needs.WindowNeeds;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RetentionPolicyTest {
    private static final SystemIdentifier SYSTEM = new SystemIdentifier(7);
    private static final Instant NOON = Instant.parse("2026-12-24T12:00:00Z");

    private static RetentionRules rules(@Nullable Integer last, @Nullable Integer daily, @Nullable String window) {
        return new RetentionRules(
                last,
                daily,
                null,
                null,
                null,
                null,
                window == null ? null : Duration.parse(window),
                Duration.ofDays(7));
    }

    private static RetentionPolicy policy(@Nullable Integer last, @Nullable Integer daily, @Nullable String window) {
        return new RetentionPolicy(rules(last, daily, window), ZoneOffset.UTC);
    }

    /** A backup of a cluster that writes one byte of WAL a second. */
    private static DatedBackup backup(String time) {
        Instant stopped = Instant.parse(time);
        long position =
                stopped.getEpochSecond() - Instant.parse("2020-01-01T00:00:00Z").getEpochSecond();
        return new DatedBackup(
                BackupLabel.of(stopped, 1),
                SYSTEM,
                TimelineId.FIRST,
                new Lsn(position - 60),
                new Lsn(position),
                stopped,
                false);
    }

    private static List<DatedBackup> nightly(int count) {
        List<DatedBackup> backups = new ArrayList<>();
        for (int day = count - 1; day >= 0; day--) {
            backups.add(backup(NOON.minus(Duration.ofDays(day)).toString()));
        }
        return backups;
    }

    private static List<DatedBackup> kept(RetentionDecision decision) {
        return decision.verdicts().stream()
                .filter(Verdict::kept)
                .map(Verdict::backup)
                .toList();
    }

    @Test
    void withoutPolicy_everythingStays() {
        List<DatedBackup> backups = nightly(400);

        RetentionDecision decision = new RetentionPolicy(RetentionRules.NONE, ZoneOffset.UTC)
                .decide(backups, List.of(), NOON.plus(Duration.ofDays(1000)));

        assertThat(kept(decision)).isEqualTo(backups);
        assertThat(decision.needsWal(SYSTEM, TimelineId.FIRST, new Lsn(1), new Lsn(2)))
                .isTrue();
        assertThat(decision.verdicts()).allMatch(verdict -> verdict.reasons().equals(List.of("no policy is set")));
    }

    @Test
    void number_keepsTheNewest_andTheWalSinceTheOldestOfThem() {
        List<DatedBackup> backups = nightly(5);
        DatedBackup third = backups.get(2);

        RetentionDecision decision = policy(3, null, null).decide(backups, List.of(), NOON);

        assertThat(kept(decision)).isEqualTo(backups.subList(2, 5));
        assertThat(decision.verdicts().get(1).reasons()).containsExactly("no rule keeps it");
        assertThat(decision.verdicts().get(3).reasons()).containsExactly("it is one of the last 3");
        assertThat(needs(decision, third.redo(), third.redo().plus(1))).isTrue();
        assertThat(needs(decision, third.redo().plus(-2), third.redo())).isFalse();
        assertThat(needs(decision, third.stop().plus(100), third.stop().plus(101)))
                .isTrue();
        assertThat(decision.window())
                .singleElement()
                .satisfies(base -> assertThat(base.backups()).containsExactly(third));
    }

    private static boolean needs(RetentionDecision decision, Lsn start, Lsn end) {
        return decision.needsWal(SYSTEM, TimelineId.FIRST, start, end);
    }

    @Test
    void days_areThoseOfTheTimeZone_andDaysWithoutBackupDoNotCount() {
        // 23:30 and 00:30 in Berlin are the same day in UTC.
        List<DatedBackup> backups =
                List.of(backup("2026-12-01T12:00:00Z"), backup("2026-12-20T22:30:00Z"), backup("2026-12-20T23:30:00Z"));
        RetentionRules two = rules(null, 2, "PT0S");

        assertThat(kept(new RetentionPolicy(two, ZoneId.of("Europe/Berlin")).decide(backups, List.of(), NOON)))
                .isEqualTo(backups.subList(1, 3));
        assertThat(kept(new RetentionPolicy(two, ZoneOffset.UTC).decide(backups, List.of(), NOON)))
                .containsExactly(backups.get(0), backups.get(2));
    }

    @Test
    void weeksMonthsAndYears_keepTheirNewest_withTheirNames() {
        List<DatedBackup> backups =
                List.of(backup("2025-12-30T12:00:00Z"), backup("2026-01-04T12:00:00Z"), backup("2026-01-05T12:00:00Z"));
        RetentionRules rules = new RetentionRules(null, null, 2, 2, 2, null, Duration.ZERO, Duration.ZERO);

        List<Verdict> verdicts = new RetentionPolicy(rules, ZoneOffset.UTC)
                .decide(backups, List.of(), NOON)
                .verdicts();

        // 30 December and 4 January are both in the first week of 2026.
        assertThat(verdicts.get(0).reasons())
                .containsExactly("it is the newest of month 2025-12", "it is the newest of year 2025");
        assertThat(verdicts.get(1).reasons()).containsExactly("it is the newest of week 2026-W01");
        assertThat(verdicts.get(2).reasons())
                .startsWith(
                        "it is the newest", "it is the newest of week 2026-W02", "it is the newest of month 2026-01");
    }

    @Test
    void windowAlone_keepsAllBackupsInIt_andTheOneThatItBeginsWith() {
        List<DatedBackup> backups = nightly(30);

        RetentionDecision decision = policy(null, null, "P14DT1H").decide(backups, List.of(), NOON);

        assertThat(kept(decision)).isEqualTo(backups.subList(14, 30));
        assertThat(decision.verdicts().get(14).reasons())
                .containsExactly("recovery to moments since 2026-12-10T11:00:00Z begins with it");
    }

    @Test
    void held_keepsItselfAndItsOwnWal_butNotTheWalAfterIt() {
        DatedBackup old = backup("2024-05-01T12:00:00Z");
        DatedBackup held =
                new DatedBackup(old.label(), SYSTEM, old.timeline(), old.redo(), old.stop(), old.stopped(), true);
        List<DatedBackup> backups = new ArrayList<>(nightly(3));
        backups.add(held);

        RetentionDecision decision = policy(2, null, null).decide(backups, List.of(), NOON);

        assertThat(kept(decision)).contains(held).hasSize(3);
        assertThat(decision.verdicts().get(0).reasons()).containsExactly("it is held");
        assertThat(needs(decision, held.redo(), held.redo().plus(1))).isTrue();
        assertThat(needs(decision, held.stop(), held.stop().plus(1))).isTrue();
        assertThat(needs(decision, held.stop().plus(1), held.stop().plus(2))).isFalse();
    }

    @Test
    void clockThatRunsAhead_removesNothingMore() {
        List<DatedBackup> backups = nightly(40);
        RetentionPolicy policy = policy(null, null, "P14D");

        assertThat(policy.decide(backups, List.of(), NOON.plus(Duration.ofDays(3650))))
                .isEqualTo(policy.decide(backups, List.of(), NOON));
    }

    @Test
    void clockThatIsBehindTheLastBackup_removesNothing() {
        List<DatedBackup> backups = nightly(40);

        RetentionDecision decision = policy(2, null, "P1D").decide(backups, List.of(), NOON.minus(Duration.ofDays(3)));

        assertThat(kept(decision)).isEqualTo(backups);
        assertThat(decision.verdicts().get(0).reasons())
                .containsExactly("a clock is wrong: here it is 2026-12-21T12:00:00Z,"
                        + " and the last backup is from 2026-12-24T12:00:00Z");
        assertThat(needs(decision, new Lsn(1), new Lsn(2))).isTrue();
    }

    @Test
    void oneBackupOfTheFuture_staysAndIsNotCounted_onceOthersHaveFollowed() {
        List<DatedBackup> backups = new ArrayList<>(nightly(5));
        DatedBackup middle = backups.get(2);
        DatedBackup future = new DatedBackup(
                middle.label(),
                SYSTEM,
                middle.timeline(),
                middle.redo(),
                middle.stop(),
                Instant.parse("2031-01-01T00:00:00Z"),
                false);
        backups.set(2, future);

        RetentionDecision decision = policy(2, null, null).decide(backups, List.of(), NOON);

        assertThat(kept(decision)).containsExactly(backups.get(3), backups.get(4), future);
    }

    @Test
    void firstBackupAfterALongBreak_removesNothingByAge_theSecondDoes() {
        List<DatedBackup> backups = new ArrayList<>(nightly(10));
        RetentionPolicy policy = policy(null, null, "P5D");
        List<DatedBackup> before = kept(policy.decide(backups, List.of(), NOON));
        Instant later = NOON.plus(Duration.ofDays(90));

        backups.add(backup(later.toString()));
        assertThat(kept(policy.decide(backups, List.of(), later))).containsAll(before);
        assertThat(policy.decide(backups, List.of(), later).verdicts().get(10).reasons())
                .anyMatch(reason -> reason.contains("unusually long break") && reason.contains("one more"));

        backups.add(backup(later.plus(Duration.ofDays(1)).toString()));
        assertThat(kept(policy.decide(backups, List.of(), later.plus(Duration.ofDays(1)))))
                .isEqualTo(backups.subList(9, 12));
    }

    @Test
    void timelineWithoutItsHistory_keepsEachBackupThatMayLeadThere() {
        List<DatedBackup> backups = nightly(6);
        Instant written = NOON.plus(Duration.ofHours(1));
        TimelineId second = TimelineId.of(2);
        // A recovery to the end of the third backup.
        TimelineHistory history = new TimelineHistory(
                second, List.of(new Ancestor(TimelineId.FIRST, backups.get(2).stop())));
        RetentionPolicy policy = policy(1, null, "P1D");

        assertThat(kept(policy.decide(backups, List.of(new KnownTimeline(SYSTEM, second, history, written)), written)))
                .containsExactly(backups.get(2), backups.get(4), backups.get(5));
        assertThat(kept(policy.decide(backups, List.of(new KnownTimeline(SYSTEM, second, null, written)), written)))
                .isEqualTo(backups);
    }

    @Test
    void systemWithoutBackup_keepsItsWal() {
        SystemIdentifier upgraded = new SystemIdentifier(8);
        KnownTimeline fresh = new KnownTimeline(upgraded, TimelineId.FIRST, null, NOON);

        RetentionDecision decision = policy(1, null, "P1D").decide(nightly(9), List.of(fresh), NOON);

        assertThat(decision.needsWal(upgraded, TimelineId.FIRST, new Lsn(1), new Lsn(2)))
                .isTrue();
        assertThat(decision.window()).contains(new WindowNeeds.Base(fresh, List.of()));
    }

    /**
     * A usual policy: 7 daily and 4 weekly backups, and any moment of 14 days. Each day, everything is removed at once that the
     * policy does not keep.
     */
    @Test
    void year_withAHoldAndAnUpgrade_restoresWhatWasPromisedOnEachDay() {
        RetentionRules rules =
                new RetentionRules(null, 7, 4, null, null, null, Duration.ofDays(14), Duration.ofDays(7));
        RetentionPolicy policy = new RetentionPolicy(rules, ZoneId.of("Europe/Berlin"));
        LivingCluster cluster = new LivingCluster(Instant.parse("2026-01-01T01:30:00Z"));
        DatedBackup held = null;
        int most = 0;
        for (int day = 0; day < 365; day++) {
            if (day == 200) {
                cluster.upgrade();
            }
            DatedBackup backup = cluster.backUp();
            if (day == 100) {
                cluster.hold(backup);
                held = backup;
            }
            cluster.remove(
                    policy.endingOn(cluster.latest()).decide(cluster.backups, cluster.timelines(), cluster.now()));
            Instant begin = cluster.now().minus(Duration.ofDays(14));
            List<LivingCluster.Moment> window = cluster.moments.stream()
                    .filter(moment -> !moment.time().isBefore(begin))
                    .toList();
            assertThat(List.of(window.get(0), window.get(window.size() / 2), window.get(window.size() - 1)))
                    .as("start, middle and end of the window on day " + day)
                    .allMatch(cluster::canRecover);
            assertThat(cluster.backups).allMatch(cluster::canRestore);
            most = Math.max(most, cluster.backups.size());
            for (int hour = 1; hour < 24; hour++) {
                cluster.live();
            }
        }
        BackupLabel label = held == null ? null : held.label();
        assertThat(cluster.backups).anyMatch(backup -> backup.label().equals(label));
        assertThat(most).as("kept at once").isLessThanOrEqualTo(7 + 4 + 1 + 1);
        assertThat(cluster.segments.size()).as("hours of WAL").isLessThan((14 + 7) * 24 + 40);
    }

    /**
     * For any history of the cluster and any policy: every moment in the window that could be recovered without the policy can
     * still be recovered with it.
     */
    @Test
    @Tag("slow")
    void windows_ofClustersWithFailoversRecoveriesAndUpgrades_loseNoMoment() {
        for (int seed = 0; seed < 8 * Integer.getInteger("tidemark.effort", 1); seed++) {
            Random random = new Random(seed);
            Duration window = Duration.ofHours(random.nextInt(24 * 20));
            Integer last = random.nextBoolean() ? 1 + random.nextInt(5) : null;
            Integer daily = random.nextBoolean() ? 1 + random.nextInt(5) : null;
            RetentionPolicy policy = policy(last, daily, window.toString());
            LivingCluster cluster = new LivingCluster(NOON);
            // Each moment is checked from when it was written until it has left the window.
            Set<Instant> watched = new TreeSet<>();
            for (int day = 0; day < 60; day++) {
                happen(cluster, random);
                Instant begin = cluster.now().minus(window);
                List<LivingCluster.Moment> promised = cluster.moments.stream()
                        .filter(moment -> !moment.time().isBefore(begin))
                        .filter(moment -> watched.contains(moment.time()) || random.nextInt(100) == 0)
                        .filter(cluster::canRecover)
                        .toList();
                List<DatedBackup> shuffled = new ArrayList<>(cluster.backups);
                Collections.shuffle(shuffled, random);
                cluster.remove(policy.endingOn(cluster.latest()).decide(shuffled, cluster.timelines(), cluster.now()));
                assertThat(promised).as("seed " + seed + ", day " + day).allMatch(cluster::canRecover);
                watched.removeIf(time -> time.isBefore(begin));
                assertThat(promised.stream().map(LivingCluster.Moment::time))
                        .as("seed " + seed + ", day " + day)
                        .containsAll(watched);
                promised.forEach(moment -> watched.add(moment.time()));
                assertThat(cluster.backups).allMatch(cluster::canRestore);
            }
        }
    }

    private static void happen(LivingCluster cluster, Random random) {
        int event = random.nextInt(30);
        if (event == 0) {
            cluster.upgrade();
        } else if (event < 4 && !cluster.moments.isEmpty()) {
            int back = event == 1 ? 1 : 1 + random.nextInt(Math.min(cluster.moments.size(), 200));
            cluster.goOnFrom(cluster.moments.get(cluster.moments.size() - back));
        }
        if (random.nextInt(4) > 0) {
            cluster.backUp();
        }
        for (int hour = 0; hour < 12 + random.nextInt(12); hour++) {
            cluster.live();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"upgrade", "failover"})
    void historyThatEndedBeforeTheWindow_keepsNothing(String event) {
        LivingCluster cluster = new LivingCluster(NOON);
        cluster.backUp();
        cluster.live();
        if (event.equals("upgrade")) {
            cluster.upgrade();
        } else {
            cluster.goOnFrom(cluster.moments.get(1));
        }
        List<DatedBackup> later = Stream.generate(cluster::backUp).limit(4).toList();

        cluster.remove(policy(2, null, null)
                .endingOn(cluster.latest())
                .decide(cluster.backups, cluster.timelines(), cluster.now()));

        assertThat(cluster.backups).isEqualTo(later.subList(2, 4));
        assertThat(cluster.segments).hasSize(3);
    }

    private static DatedBackup extra(String time) {
        DatedBackup one = backup(time);
        return new DatedBackup(
                one.label(), SYSTEM, one.timeline(), one.redo(), one.stop(), one.stopped(), false, false, true);
    }

    @Test
    void extraBackups_pushNoOtherOut_andGoAfterADay_alsoWithoutAPolicy() {
        DatedBackup young = extra(NOON.plus(Duration.ofHours(5)).toString());
        DatedBackup old = extra(NOON.minus(Duration.ofHours(19)).toString());
        List<DatedBackup> backups = new ArrayList<>(nightly(3));
        backups.addAll(List.of(old, young));
        Instant evening = NOON.plus(Duration.ofHours(6));

        assertThat(kept(policy(2, null, null).decide(backups, List.of(), evening)))
                .containsExactly(backups.get(1), backups.get(2), young);
        assertThat(kept(policy(null, null, null).decide(backups, List.of(), evening)))
                .containsExactly(backups.get(0), backups.get(1), backups.get(2), young);
    }

    @Test
    void extraBackup_fromBeforeTheWindow_goesAtOnce() {
        List<DatedBackup> backups = new ArrayList<>(nightly(2));
        backups.add(extra(NOON.minusSeconds(3600).toString()));

        assertThat(kept(policy(1, null, null).decide(backups, List.of(), NOON))).containsExactly(backups.get(1));
    }
}
