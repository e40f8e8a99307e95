package io.tidemark.pipeline.search.gaps;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.search.find.ArchivedPath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Moments to which no restore from one repository is possible, because of damage.
 *
 * @param timeline the one that such a restore would follow
 * @param until null if no later moment can be restored either, until there is a new backup
 */
public record LostPeriod(
        TimelineId timeline, Instant from, @Nullable Instant until) {
    /** Returns the periods, the newest timeline first and then by time. */
    public static List<LostPeriod> of(Repository repository, Inventory system, KnownDamage damage) {
        WalSegmentSize size = system.keptBackups().stream()
                .findFirst()
                .map(backup -> backup.cluster().segmentSize())
                .orElse(null);
        if (damage.isEmpty() || size == null) {
            return List.of();
        }
        WalView view = new WalView(system.through(repository.objects()));
        ArchivedLog log = view.log(size);
        SegmentRuns replayable = damage.replayable(view.model(size).timelines().wal(), size);
        List<LostPeriod> all = new ArrayList<>();
        for (ArchivedPath path : ArchivedPath.all(log, system, view.spans(size))) {
            List<LostPeriod> lost = new ArrayList<>();
            List<Header> backups = system.keptBackups().stream()
                    .filter(path::contains)
                    .sorted(Comparator.comparing(backup -> backup.stop().lsn()))
                    .toList();
            for (LogSpan span : damage.blocked()) {
                WalGap.Lost gap = TimelinePath.of(path.history())
                                .segmentAt(span.first().start(size), size)
                                .equals(span.first())
                        ? WalGap.of(new WalView.Gap(span, GapCause.DAMAGED), path, log, damage.sound(backups))
                                .lost()
                        : null;
                if (gap != null) {
                    lost.add(new LostPeriod(path.timeline(), gap.from(), gap.to()));
                }
            }
            List<Header> sound = damage.sound(backups);
            for (Header backup : backups) {
                if (!sound.contains(backup)
                        && sound.stream().noneMatch(earlier -> reaches(earlier, backup, path, replayable))) {
                    Instant next = sound.stream()
                            .filter(later ->
                                    later.stop().lsn().isAfter(backup.stop().lsn()))
                            .map(later -> later.stop().time())
                            .findFirst()
                            .orElse(null);
                    lost.add(new LostPeriod(path.timeline(), backup.stop().time(), next));
                }
            }
            all.addAll(joined(lost));
        }
        return all;
    }

    /** Whether a recovery from one backup gets to the end of another. */
    private static boolean reaches(Header earlier, Header backup, ArchivedPath path, SegmentRuns wal) {
        Lsn end = backup.stop().lsn();
        return !earlier.stop().lsn().isAfter(end)
                && !WalReach.unbroken(TimelinePath.of(path.history()), earlier, wal)
                        .isBefore(end);
    }

    private static List<LostPeriod> joined(List<LostPeriod> periods) {
        List<LostPeriod> joined = new ArrayList<>();
        for (LostPeriod next :
                periods.stream().sorted(Comparator.comparing(LostPeriod::from)).toList()) {
            LostPeriod last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
            if (last == null || last.until != null && last.until.isBefore(next.from)) {
                joined.add(next);
            } else if (last.until != null && (next.until == null || next.until.isAfter(last.until))) {
                joined.set(joined.size() - 1, new LostPeriod(last.timeline, last.from, next.until));
            }
        }
        return joined;
    }
}
