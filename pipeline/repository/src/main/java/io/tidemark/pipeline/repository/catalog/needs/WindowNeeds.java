package io.tidemark.pipeline.repository.catalog.needs;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.TimelineHistory.Ancestor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the backups and the WAL that are needed to recover any moment since {@code begin}. A moment belongs to a timeline:
 * after a recovery to an earlier time, the same hour exists twice. So each timeline that was written to in the window needs a
 * backup from which its recovery can begin: the newest one from before the window whose WAL leads to this timeline.
 */
public final class WindowNeeds {
    private final Instant begin;
    private final List<DatedBackup> backups;
    private final List<KnownTimeline> timelines;
    private final @Nullable SystemTimeline production;

    /**
     * The backups from which the moments of one timeline are recovered.
     *
     * @param backups in the order of their WAL. Empty if no backup leads to the timeline; several if its history file is
     *     missing, because then nobody knows which of them does
     */
    public record Base(KnownTimeline timeline, List<DatedBackup> backups) {}

    /**
     * @param backups in the order of time, without those whose time is in the future
     * @param production where the latest state is; null if that is not known, and then more is kept
     */
    public WindowNeeds(
            Instant begin,
            List<DatedBackup> backups,
            List<KnownTimeline> timelines,
            @Nullable SystemTimeline production) {
        this.production = production;
        this.begin = begin;
        this.backups = List.copyOf(backups);
        TreeMap<SystemTimeline, KnownTimeline> all =
                new TreeMap<>(Comparator.comparing(SystemTimeline::system).thenComparing(SystemTimeline::timeline));
        for (DatedBackup backup : backups) {
            SystemTimeline branch = new SystemTimeline(backup.system(), backup.timeline());
            all.put(branch, new KnownTimeline(backup.system(), backup.timeline(), null, null));
        }
        timelines.forEach(timeline -> all.put(new SystemTimeline(timeline.system(), timeline.timeline()), timeline));
        this.timelines = List.copyOf(all.values());
    }

    /** Returns the result for each timeline that was written to in the window. */
    public List<Base> bases() {
        return timelines.stream().filter(this::isInWindow).map(this::base).toList();
    }

    private boolean isInWindow(KnownTimeline timeline) {
        if (new SystemTimeline(timeline.system(), timeline.timeline()).equals(production)
                || backups.stream().anyMatch(backup -> isOn(backup, timeline) && isAfterBegin(backup))) {
            return true;
        }
        Instant written = timeline.lastWritten();
        if (production != null && written != null && !production.system().equals(timeline.system())) {
            // No recovery leads from an earlier system to production.
            return !written.isBefore(begin);
        }
        Optional<DatedBackup> before = last(backups.stream()
                .filter(backup -> !isAfterBegin(backup)
                        && (production == null
                                || !production.system().equals(timeline.system())
                                || backup.system().equals(timeline.system()))));
        if (before.filter(backup -> isOn(backup, timeline)).isPresent()) {
            return true;
        }
        if (written != null) {
            // If nothing was written since the beginning of the window, the window begins with the timeline that was
            // written last.
            return written.isAfter(begin) || isLastBeforeBegin(written) && !isLeft(written, before);
        }
        return mayGoOn(timeline, before);
    }

    /** Whether a backup on another timeline shows that the cluster had gone on elsewhere before the window began. */
    private boolean isLeft(Instant written, Optional<DatedBackup> before) {
        return production != null
                && before.filter(backup -> backup.stopped().isAfter(written)).isPresent();
    }

    private boolean isLastBeforeBegin(Instant written) {
        return timelines.stream()
                .map(KnownTimeline::lastWritten)
                .noneMatch(other -> other != null && other.isAfter(written) && !other.isAfter(begin));
    }

    /**
     * Decides for a timeline without a known time. It counts as no longer used if a later timeline, or another system, had a
     * backup before the window.
     */
    private boolean mayGoOn(KnownTimeline timeline, Optional<DatedBackup> before) {
        Optional<DatedBackup> own = last(
                backups.stream().filter(backup -> backup.system().equals(timeline.system()) && !isAfterBegin(backup)));
        if (own.isEmpty()) {
            return true;
        }
        boolean systemGoesOn = own.equals(before)
                || backups.stream()
                        .anyMatch(backup -> backup.system().equals(timeline.system()) && isAfterBegin(backup));
        return systemGoesOn && timeline.timeline().compareTo(own.get().timeline()) >= 0;
    }

    private Base base(KnownTimeline timeline) {
        TimelineHistory history = timeline.history();
        List<DatedBackup> leading = backups.stream()
                .filter(backup -> backup.system().equals(timeline.system()))
                .filter(backup -> leadsTo(backup, timeline))
                .toList();
        List<DatedBackup> before =
                leading.stream().filter(backup -> !isAfterBegin(backup)).toList();
        if (before.isEmpty()) {
            return new Base(timeline, history == null ? byWal(leading) : first(leading));
        }
        DatedBackup newest = before.get(before.size() - 1);
        boolean certain = history != null || isOn(newest, timeline);
        return new Base(timeline, certain ? List.of(newest) : byWal(before));
    }

    private static List<DatedBackup> first(List<DatedBackup> some) {
        return some.stream().limit(1).toList();
    }

    private static List<DatedBackup> byWal(List<DatedBackup> some) {
        return some.stream().sorted(DatedBackup.BY_WAL).toList();
    }

    /**
     * Returns whether a recovery from the backup can reach the timeline. The backup must have ended before the timeline's
     * history left the backup's timeline.
     */
    static boolean leadsTo(DatedBackup backup, KnownTimeline timeline) {
        if (isOn(backup, timeline)) {
            return true;
        }
        return history(timeline)
                .endOf(backup.timeline())
                .filter(end -> !end.isBefore(backup.stop()))
                .isPresent();
    }

    /** Returns the WAL from the first backup to the newest moment of the timeline. */
    public static List<WalStretch> wal(Base base) {
        KnownTimeline timeline = base.timeline();
        DatedBackup first = base.backups().isEmpty() ? null : base.backups().get(0);
        List<WalStretch> wal = new ArrayList<>();
        if (first == null || !isOn(first, timeline)) {
            for (Ancestor ancestor : history(timeline).ancestors()) {
                if (first == null || ancestor.timeline().compareTo(first.timeline()) >= 0) {
                    wal.add(stretch(timeline, ancestor.timeline(), first, ancestor.end()));
                }
            }
        }
        wal.add(stretch(timeline, timeline.timeline(), first, null));
        return wal;
    }

    private static WalStretch stretch(
            KnownTimeline target, TimelineId timeline, @Nullable DatedBackup first, @Nullable Lsn end) {
        if (first == null) {
            return new WalStretch(target.system(), timeline, Lsn.INVALID, end, null);
        }
        Lsn from = first.timeline().equals(timeline) ? first.redo() : Lsn.INVALID;
        return new WalStretch(target.system(), timeline, from, end, first.label());
    }

    private static TimelineHistory history(KnownTimeline timeline) {
        TimelineHistory history = timeline.history();
        return history == null ? TimelineHistory.assumed(timeline.timeline()) : history;
    }

    private boolean isAfterBegin(DatedBackup backup) {
        return backup.stopped().isAfter(begin);
    }

    private static boolean isOn(DatedBackup backup, KnownTimeline timeline) {
        return backup.system().equals(timeline.system()) && backup.timeline().equals(timeline.timeline());
    }

    private static Optional<DatedBackup> last(Stream<DatedBackup> some) {
        return some.reduce((earlier, later) -> later);
    }
}
