package io.tidemark.pipeline.maintenance.retention;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.needs.SystemTimeline;
import io.tidemark.pipeline.repository.catalog.needs.WalStretch;
import io.tidemark.pipeline.repository.catalog.needs.WindowNeeds;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which backups and which WAL are kept. It does no I/O and reads no clock: the same backups, timelines and time always
 * give the same decision.
 *
 * <p>Extra backups count for no rule. They stay for a day, also if there is no policy.
 *
 * <p>Rules about time count back from the newest backup and not from the current time. So nothing is removed because a clock is
 * ahead, or because there was no backup for a month. A backup whose time is in the future is kept, and the rules ignore it. If
 * the last backup of a system is such a one, this host's clock may be wrong, and everything of that system is kept.
 */
public final class RetentionPolicy {
    /** A normal difference between the clocks of two hosts. A larger one means that a clock is wrong. */
    private static final Duration SKEW = Duration.ofHours(1);

    private static final Duration OF_AN_EXTRA_BACKUP = Duration.ofDays(1);
    private static final String NO_POLICY = "no policy is set";

    private final RetentionRules rules;
    private final ZoneId zone;
    private final @Nullable SystemTimeline production;

    public RetentionPolicy(RetentionRules rules, ZoneId zone) {
        this(rules, zone, null);
    }

    private RetentionPolicy(RetentionRules rules, ZoneId zone, @Nullable SystemTimeline production) {
        this.production = production;
        this.rules = rules;
        this.zone = zone;
    }

    /** Returns the policy of a cluster in one repository. */
    public static RetentionPolicy of(ClusterSettings cluster, RepositorySettings repository) {
        return new RetentionPolicy(cluster.retention().replacedBy(repository.retention()), cluster.zone());
    }

    /** Returns the same policy for a cluster whose latest state is known to be on this timeline. Only then can other histories count as ended. */
    public RetentionPolicy endingOn(@Nullable SystemTimeline latest) {
        return new RetentionPolicy(rules, zone, latest);
    }

    /** Returns whether anything may be removed at all. */
    public boolean isSet() {
        return rules.isPolicy();
    }

    /** Whether a person has set a window. Otherwise it begins with the oldest backup that a rule keeps. */
    boolean hasWindow() {
        return rules.window() != null;
    }

    /** Returns how long a backup can be brought back after no rule keeps it any more. */
    public Duration grace() {
        return rules.grace();
    }

    /**
     * @param backups the complete ones of all systems in a repository, in any order
     * @param timelines all timelines with WAL in the repository, in any order
     */
    public RetentionDecision decide(List<DatedBackup> backups, List<KnownTimeline> timelines, Instant now) {
        Reasons reasons = new Reasons(backups);
        List<DatedBackup> counted = backups.stream()
                .filter(backup -> !isOfTheFuture(backup, now) && !backup.isExtra())
                .sorted(DatedBackup.BY_TIME)
                .toList();
        if (counted.isEmpty() || !rules.isPolicy() && backups.stream().noneMatch(DatedBackup::isExtra)) {
            return RetentionDecision.keepingAll(
                    backups, rules.isPolicy() ? "no backup has a time that can be trusted" : NO_POLICY);
        }
        Set<SystemIdentifier> doubtful = keepWhereClocksDiffer(backups, reasons, now);
        if (!rules.isPolicy()) {
            counted.forEach(backup -> reasons.add(backup, NO_POLICY));
        }
        keepByNumber(counted, reasons);
        keepByCalendar(counted, reasons);
        Instant begin = keepByTime(counted, reasons);
        List<WindowNeeds.Base> window = new WindowNeeds(begin, counted, timelines, production).bases();
        List<WalStretch> wal = new ArrayList<>();
        for (WindowNeeds.Base base : window) {
            base.backups()
                    .forEach(backup -> reasons.add(
                            backup, "recovery to moments since " + HostTime.seconds(begin) + " begins with it"));
            wal.addAll(WindowNeeds.wal(base));
        }
        for (DatedBackup backup : backups) {
            if (backup.isExtra()
                    && backup.stopped().isAfter(begin)
                    && backup.stopped().isAfter(now.minus(OF_AN_EXTRA_BACKUP))) {
                reasons.add(backup, "it is an extra backup of the last 24 hours");
            }
            if (backup.held()) {
                reasons.add(backup, Objection.HELD.text());
            }
            if (backup.claimed()) {
                reasons.add(backup, Objection.CLAIMED.text());
            }
            if (reasons.keep(backup)) {
                wal.addAll(ownWal(backup, timelines));
            }
        }
        explainLongBreak(counted, reasons);
        return new RetentionDecision(reasons.verdicts(), wal, decided(backups, timelines, doubtful), window);
    }

    /**
     * Decides for a cluster in which some timelines were in use side by side, or are abandoned. Each of the given lines keeps what
     * it would keep if it were alone, so that the backups of a trial cannot push out those of production.
     *
     * @param lines for each timeline that may be production, that timeline; empty for an ordinary cluster
     */
    public RetentionDecision decide(
            List<DatedBackup> backups, List<KnownTimeline> timelines, List<KnownTimeline> lines, Instant now) {
        RetentionDecision decision = decide(backups, timelines, now);
        for (KnownTimeline line : lines) {
            RetentionDecision alone =
                    decide(backups.stream().filter(line::isReachedFrom).toList(), List.of(line), now);
            decision = decision.and(alone, line);
        }
        return decision;
    }

    /**
     * Returns the WAL that makes a backup consistent. If its timeline was left in its last segment, only the next timeline has that
     * segment whole.
     */
    static List<WalStretch> ownWal(DatedBackup backup, List<KnownTimeline> timelines) {
        return Stream.concat(
                        Stream.of(backup.timeline()),
                        timelines.stream()
                                .filter(one -> one.isReachedFrom(backup))
                                .map(KnownTimeline::timeline))
                .distinct()
                .map(timeline ->
                        new WalStretch(backup.system(), timeline, backup.redo(), backup.stop(), backup.label()))
                .toList();
    }

    private static boolean isOfTheFuture(DatedBackup backup, Instant now) {
        return backup.stopped().isAfter(now.plus(SKEW));
    }

    private static Set<SystemIdentifier> keepWhereClocksDiffer(
            List<DatedBackup> backups, Reasons reasons, Instant now) {
        Map<SystemIdentifier, DatedBackup> last = new TreeMap<>();
        for (DatedBackup backup : backups) {
            if (isOfTheFuture(backup, now)) {
                reasons.add(backup, "its time is in the future: " + HostTime.seconds(backup.stopped()));
            }
            last.merge(backup.system(), backup, (a, b) -> DatedBackup.BY_WAL.compare(a, b) < 0 ? b : a);
        }
        last.values().removeIf(backup -> !isOfTheFuture(backup, now));
        for (DatedBackup backup : backups) {
            if (last.containsKey(backup.system())) {
                reasons.add(
                        backup,
                        "a clock is wrong: here it is " + HostTime.seconds(now) + ", and the last backup is from "
                                + HostTime.seconds(last.get(backup.system()).stopped()));
            }
        }
        return last.keySet();
    }

    private void keepByNumber(List<DatedBackup> counted, Reasons reasons) {
        reasons.add(counted.get(counted.size() - 1), "it is the newest");
        Integer last = rules.last();
        if (last != null) {
            counted.stream()
                    .skip(Math.max(0, counted.size() - last))
                    .forEach(backup -> reasons.add(backup, "it is one of the last " + last));
        }
    }

    private void keepByCalendar(List<DatedBackup> counted, Reasons reasons) {
        keepNewestOfEach(Period.DAY, rules.daily(), counted, reasons);
        keepNewestOfEach(Period.WEEK, rules.weekly(), counted, reasons);
        keepNewestOfEach(Period.MONTH, rules.monthly(), counted, reasons);
        keepNewestOfEach(Period.YEAR, rules.yearly(), counted, reasons);
    }

    private void keepNewestOfEach(Period period, @Nullable Integer count, List<DatedBackup> counted, Reasons reasons) {
        Set<String> seen = new HashSet<>();
        for (int i = counted.size() - 1; count != null && i >= 0 && seen.size() < count; i--) {
            DatedBackup backup = counted.get(i);
            String name = period.of(backup.stopped().atZone(zone).toLocalDate());
            if (seen.add(name)) {
                reasons.add(backup, "it is the newest of " + period + " " + name);
            }
        }
    }

    /** @return the time since which every moment must be recoverable */
    private Instant keepByTime(List<DatedBackup> counted, Reasons reasons) {
        Duration within = rules.within();
        if (within != null) {
            keepSince(before(counted, within), counted, reasons);
        }
        Duration window = rules.window();
        if (window == null) {
            return counted.stream()
                    .filter(reasons::keep)
                    .findFirst()
                    .orElseThrow()
                    .stopped();
        }
        Instant begin = before(counted, window);
        if (!rules.choosesBackups()) {
            keepSince(begin, counted, reasons);
        }
        return begin;
    }

    private static void keepSince(Instant begin, List<DatedBackup> counted, Reasons reasons) {
        counted.stream()
                .filter(backup -> !backup.stopped().isBefore(begin))
                .forEach(backup -> reasons.add(backup, "it was taken since " + HostTime.seconds(begin)));
    }

    /**
     * Returns the time that is {@code length} before the newest backup. If there was an unusually long break before the newest
     * backup, the time is counted from the backup before it: a clock may have been wrong for a moment, and the next backup will
     * show it.
     */
    private static Instant before(List<DatedBackup> counted, Duration length) {
        return counted.get(counted.size() - (endsWithLongBreak(counted, length) ? 2 : 1))
                .stopped()
                .minus(length);
    }

    private static boolean endsWithLongBreak(List<DatedBackup> counted, Duration length) {
        int count = counted.size();
        if (count < 2) {
            return false;
        }
        Instant second = counted.get(count - 2).stopped();
        Duration gap = Duration.between(second, counted.get(count - 1).stopped());
        Duration usual = count < 3
                ? Duration.ZERO
                : Duration.between(counted.get(count - 3).stopped(), second);
        return gap.compareTo(length) > 0 && gap.compareTo(usual.plus(usual)) > 0;
    }

    /** Somebody who needs room has to know why more is kept than the rules say. */
    private void explainLongBreak(List<DatedBackup> counted, Reasons reasons) {
        if (Stream.of(rules.within(), rules.window())
                .anyMatch(length -> length != null && endsWithLongBreak(counted, length))) {
            reasons.add(
                    counted.get(counted.size() - 1),
                    "it came after an unusually long break, so the rules count back from the backup before it until you take one more");
        }
    }

    private static Set<SystemTimeline> decided(
            List<DatedBackup> backups, List<KnownTimeline> timelines, Set<SystemIdentifier> doubtful) {
        Set<SystemTimeline> decided = new HashSet<>();
        backups.forEach(backup -> decided.add(new SystemTimeline(backup.system(), backup.timeline())));
        timelines.forEach(timeline -> decided.add(new SystemTimeline(timeline.system(), timeline.timeline())));
        decided.removeIf(branch -> doubtful.contains(branch.system()));
        return decided;
    }
}
