package io.tidemark.pipeline.maintenance.retention;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.needs.SystemTimeline;
import io.tidemark.pipeline.repository.catalog.needs.WalStretch;
import io.tidemark.pipeline.repository.catalog.needs.WindowNeeds;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the decision of a policy safe. The rules know only dates, and assume that every backup restores and that the WAL has no gap. This class
 * asks the {@link RecoveryModel} whether the kept backups reach every moment of the window that the others reach, and keeps more if they do not.
 * It does no I/O.
 */
public final class RetentionProof {
    private final RetentionPolicy policy;
    private final List<KnownTimeline> timelines;
    private final List<KnownTimeline> lines;
    private final Map<SystemIdentifier, SystemModels> models;
    private final Predicate<DatedBackup> isIntact;
    private final Map<BackupLabel, Header> headers = new HashMap<>();

    /**
     * @param lines as {@link RetentionPolicy#decide(List, List, List, Instant)} takes them
     * @param isIntact whether a backup has all its objects, and no damaged blocks. It is asked only for those on which the decision rests
     */
    public RetentionProof(
            RetentionPolicy policy,
            List<KnownTimeline> timelines,
            List<KnownTimeline> lines,
            Map<SystemIdentifier, SystemModels> models,
            Predicate<DatedBackup> isIntact) {
        this.policy = policy;
        this.timelines = timelines;
        this.lines = lines;
        this.models = models;
        this.isIntact = isIntact;
        models.values().forEach(one -> one.stored().backups().forEach(header -> headers.put(header.label(), header)));
    }

    /** A damaged backup does not push a sound one out: the policy also keeps what it would keep without the damaged ones. */
    public RetentionDecision decide(List<DatedBackup> all, Instant now) {
        List<DatedBackup> undamaged =
                all.stream().filter(backup -> !isDamaged(backup)).toList();
        RetentionDecision decision = policy.decide(all, timelines, lines, now);
        if (undamaged.size() < all.size() && !undamaged.isEmpty()) {
            decision = decision.andOfSound(policy.decide(undamaged, timelines, lines, now));
        }
        decision = withUnreplaced(decision, all);
        for (WindowNeeds.Base base : decision.window()) {
            decision = withWindow(decision, base, all);
        }
        return decision;
    }

    /** Keeps each backup, with its WAL, until every line of history that it leads to has a newer one which is kept and sound. */
    private RetentionDecision withUnreplaced(RetentionDecision ruled, List<DatedBackup> all) {
        RetentionDecision decision = ruled;
        List<DatedBackup> kept = ruled.kept();
        for (Predicate<DatedBackup> isOnLine : Stream.<Predicate<DatedBackup>>concat(
                        Stream.of(any -> true), lines.stream().map(line -> line::isReachedFrom))
                .toList()) {
            Instant newest =
                    newestSound(kept, isOnLine).map(DatedBackup::stopped).orElse(Instant.MIN);
            for (DatedBackup backup : all) {
                if (!newest.isAfter(backup.stopped()) && isOnLine.test(backup) && !kept.contains(backup)) {
                    decision = decision.keeping(
                            backup,
                            "no newer backup has all that it needs",
                            wal(
                                    backup,
                                    timelines.stream()
                                            .filter(one -> one.isReachedFrom(backup))
                                            .toList()));
                }
            }
        }
        return decision;
    }

    /** A recovery that gets to the end of a later backup also gets as far as that one does. So only the ends of backups need to be tried. */
    private RetentionDecision withWindow(RetentionDecision before, WindowNeeds.Base base, List<DatedBackup> all) {
        RetentionDecision decision = before;
        Set<DatedBackup> ruled = Set.copyOf(before.kept());
        for (DatedBackup start : all.stream().sorted(DatedBackup.BY_WAL).toList()) {
            boolean isFirst = base.backups().contains(start);
            if (isFirst || !ruled.contains(start) && opensMoments(start, base)) {
                Predicate<DatedBackup> replaces = other -> replaces(other, start, base);
                // The WAL after an older backup is about to expire, so a nearer one is better, kept or not.
                DatedBackup needed = newestSound(decision.kept(), replaces.and(other -> isInWindow(other, base)))
                        .or(() -> newestSound(all, replaces))
                        .orElse(start);
                decision = decision.keeping(
                        needed,
                        "no other kept backup reaches the moments after "
                                + HostTime.seconds(start.stopped())
                                + ", because something before them is missing or damaged",
                        wal(needed, List.of(base.timeline())));
            }
        }
        return decision;
    }

    /**
     * Returns why a backup must stay although a person has asked for its removal; empty if it may go.
     *
     * @param others those that have not expired
     * @param latest where a restore of the latest state ends; null if that is not known
     */
    public Optional<Objection> objection(
            DatedBackup unwanted, List<DatedBackup> others, @Nullable SystemTimeline latest, Instant now) {
        if (unwanted.held()) {
            return Optional.of(Objection.HELD);
        }
        if (unwanted.claimed()) {
            return Optional.of(Objection.CLAIMED);
        }
        if (newestSound(others, other -> other.system().equals(latest == null ? unwanted.system() : latest.system()))
                .isEmpty()) {
            return Optional.of(Objection.LAST_SOUND_BACKUP);
        }
        if (newestSound(List.of(unwanted), any -> true).isEmpty()) {
            return Optional.empty();
        }
        for (KnownTimeline line : timelines) {
            WindowNeeds.Base base = new WindowNeeds.Base(line, List.of(unwanted));
            if ((lines.contains(line) || new SystemTimeline(line.system(), line.timeline()).equals(latest))
                    && opensMoments(unwanted, base)
                    && newestSound(others, other -> replaces(other, unwanted, base) || isInWindow(other, base))
                            .isEmpty()) {
                return Optional.of(Objection.LATEST_STATE_NEEDS_IT);
            }
        }
        List<DatedBackup> all =
                Stream.concat(others.stream(), Stream.of(unwanted)).toList();
        boolean isNeeded = policy.hasWindow()
                && decide(all, now).window().stream().anyMatch(base -> isNeeded(unwanted, others, base));
        return Optional.of(Objection.WINDOW_NEEDS_IT).filter(why -> isNeeded);
    }

    private boolean isNeeded(DatedBackup backup, List<DatedBackup> others, WindowNeeds.Base base) {
        return (opensMoments(backup, base)
                        ? Stream.of(backup)
                        : base.backups().stream().filter(first -> replaces(backup, first, base)))
                .anyMatch(start -> newestSound(others, other -> replaces(other, start, base))
                        .isEmpty());
    }

    /** Returns the newest of some backups that passes a test, restores, and is intact. */
    public Optional<DatedBackup> newestSound(List<DatedBackup> some, Predicate<DatedBackup> test) {
        return some.stream()
                .sorted(DatedBackup.BY_TIME.reversed())
                .filter(backup -> test.test(backup)
                        && !isDamaged(backup)
                        && isIntact.test(backup)
                        && of(backup).sound().restores(header(backup)))
                .findFirst();
    }

    /** Whether the backup or its own WAL is known to be damaged. */
    private boolean isDamaged(DatedBackup backup) {
        RecoveryModel sound = of(backup).sound();
        Header header = header(backup);
        return !sound.restores(header)
                && (!sound.backups().contains(header) || of(backup).stored().restores(header));
    }

    private static boolean isInWindow(DatedBackup backup, WindowNeeds.Base base) {
        return base.timeline().isReachedFrom(backup)
                && base.backups().stream().anyMatch(first -> !first.stop().isAfter(backup.stop()));
    }

    /** Whether moments of the window may be restored from a backup. Without a stated window, a stopped copy without any WAL is left to the rules. */
    private boolean opensMoments(DatedBackup backup, WindowNeeds.Base base) {
        RecoveryModel stored = of(backup).stored();
        TimelinePath path = stored.pathTo(base.timeline().timeline());
        return isInWindow(backup, base)
                && stored.restores(header(backup), path)
                && (policy.hasWindow() || !stored.end(header(backup), path).isBefore(backup.stop()));
    }

    /** Whether one backup leads to all moments of the window that another leads to. A restore uses only backups that ended before its target's time. */
    private boolean replaces(DatedBackup backup, DatedBackup other, WindowNeeds.Base base) {
        RecoveryModel sound = of(other).sound();
        TimelinePath path = sound.pathTo(base.timeline().timeline());
        return backup.system().equals(other.system())
                && Stream.concat(Stream.of(other), base.backups().stream().limit(1))
                        .anyMatch(later -> !backup.stopped().isAfter(later.stopped()))
                && sound.reaches(header(backup), path, other.stop());
    }

    private List<WalStretch> wal(DatedBackup backup, List<KnownTimeline> targets) {
        List<WalStretch> wal = new ArrayList<>(RetentionPolicy.ownWal(backup, timelines));
        targets.forEach(target -> wal.addAll(WindowNeeds.wal(new WindowNeeds.Base(target, List.of(backup)))));
        return wal;
    }

    private SystemModels of(DatedBackup backup) {
        return requireNonNull(models.get(backup.system()));
    }

    private Header header(DatedBackup backup) {
        return requireNonNull(headers.get(backup.label()));
    }
}
