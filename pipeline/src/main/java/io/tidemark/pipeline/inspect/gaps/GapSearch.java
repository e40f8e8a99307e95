package io.tidemark.pipeline.inspect.gaps;

import static io.tidemark.pipeline.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.damage.KnownDamage;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.catalog.timeline.WalReach;
import io.tidemark.pipeline.inspect.find.ArchivedPath;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds missing segments in the archived WAL of one cluster, and the moments that cannot be restored because of them. */
public final class GapSearch {
    private final ArchivedLog log;
    private final WalSegmentSize size;
    private final Inventory holdings;
    private final KnownDamage damage;

    GapSearch(ArchivedLog log, Inventory holdings, KnownDamage damage) {
        this.damage = damage;
        this.log = log;
        this.size = log.segmentSize();
        this.holdings = holdings;
    }

    /**
     * The missing WAL of one cluster.
     *
     * @param gaps ordered by timeline and position
     * @param more the number of missing segments that are not in {@code gaps}, because there are too many gaps to list
     * @param closed the number of segments that are stored as pg_tde encrypted them
     * @param blocking the gap that prevents a restore to the newest moment; null if there is none
     */
    public record Report(
            SystemIdentifier system,
            List<WalGap> gaps,
            long more,
            long closed,
            @Nullable WalGap blocking) {
        public Report {
            gaps = List.copyOf(gaps);
        }
    }

    /**
     * Returns what is missing; empty if the repository has no WAL.
     *
     * @param wanted the cluster's system identifier; null for the newest cluster that has WAL
     */
    public static Optional<Report> of(Repository repository, @Nullable SystemIdentifier wanted) {
        return awaitOptional(ArchivedLog.of(repository, wanted)).map(log -> {
            Inventory first = new Inventory(repository, log.system());
            // If the first listing shows a gap, a second one decides: a listing that runs while segments are stored can
            // contain a newer segment but not the one before it.
            boolean whole = first.timelines().stream()
                    .allMatch(timeline -> timeline.gaps().isEmpty());
            Inventory holdings = whole ? first : new Inventory(repository, log.system());
            return new GapSearch(log, holdings, holdings.damage()).report();
        });
    }

    private Report report() {
        List<Timeline> timelines = holdings.timelines();

        List<List<WalGap>> paths = paths().stream().map(this::gaps).toList();
        Map<WalSegmentName, WalGap> all = new TreeMap<>();
        paths.forEach(gaps -> gaps.forEach(gap -> all.putIfAbsent(gap.first(), gap)));
        return new Report(
                log.system(),
                List.copyOf(all.values()),
                timelines.stream()
                        .mapToLong(timeline -> timeline.missing()
                                - timeline.gaps().stream()
                                        .mapToLong(Gap::segments)
                                        .sum())
                        .sum(),
                timelines.stream().mapToLong(Timeline::asFound).sum(),
                // Only gaps on the path to the newest timeline prevent a restore to the newest moment.
                paths.stream()
                        .limit(1)
                        .flatMap(List::stream)
                        .filter(gap -> gap.lost() != null && gap.after() == null)
                        .findFirst()
                        .orElse(null));
    }

    List<ArchivedPath> paths() {
        return ArchivedPath.all(
                log,
                holdings,
                holdings.timelines().stream()
                        .flatMap(timeline -> holdings.segments().extent(timeline.timeline()).stream())
                        .toList());
    }

    /** Returns the gaps on a path. */
    private List<WalGap> gaps(ArchivedPath path) {
        ExpiredWal expired = holdings.expiredWal();
        List<WalGap> gaps = new ArrayList<>();
        for (LogSpan span : path.own()) {
            holdings.timelines().stream()
                    .flatMap(timeline -> timeline.gaps().stream())
                    .filter(gap -> span.contains(gap.first()))
                    .forEach(gap -> gaps.add(judged(path, new LogSpan(gap.first(), gap.last()), WalGap.Why.LOST)));
            expired.ranges().stream()
                    .filter(range -> range.isRemoved()
                            && span.first().compareTo(range.first()) < 0
                            && range.last().compareTo(span.last()) < 0)
                    .forEach(range ->
                            gaps.add(judged(path, new LogSpan(range.first(), range.last()), WalGap.Why.EXPIRED)));
        }
        for (int i = 1; i < path.spans().size(); i++) {
            WalReach.between(
                            TimelinePath.of(path.history()),
                            path.spans().get(i - 1).last(),
                            path.spans().get(i).first(),
                            size)
                    .forEach(gap -> gaps.add(
                            judged(path, gap, expired.isRemoved(gap.first()) ? WalGap.Why.EXPIRED : WalGap.Why.LOST)));
        }
        return gaps;
    }

    /** Finds out which moments a gap costs. */
    WalGap judged(ArchivedPath path, LogSpan gap, WalGap.Why why) {
        Lsn start = gap.first().start(size);
        Lsn end = gap.last().end(size);
        Instant lastCommit = awaitOptional(
                        log.backwards(path.between(Lsn.INVALID, start), facts -> facts.ends() != null)
                                .next())
                .map(found -> found.facts().ends())
                .map(LogFacts.Ends::to)
                .orElse(null);
        List<Header> backups = damage.sound(holdings.keptBackups()).stream()
                .filter(path::contains)
                .sorted(Comparator.comparing(Header::label))
                .toList();
        Header before = backups.stream()
                .filter(backup -> !backup.stop().lsn().isAfter(start))
                .max(Comparator.comparing(backup -> backup.stop().lsn()))
                .orElse(null);
        Header after = backups.stream()
                .filter(backup -> !needed(backup).isBefore(end))
                .min(Comparator.comparing(backup -> backup.stop().lsn()))
                .orElse(null);
        WalGap.Lost lost = null;
        if (before != null) {
            Instant from = before.stop().time();
            lost = new WalGap.Lost(
                    lastCommit == null || lastCommit.isBefore(from) ? from : lastCommit,
                    after == null ? null : after.stop().time());
        }
        return new WalGap(
                gap.first(),
                gap.last(),
                gap.count(size),
                why,
                lastCommit,
                before == null ? null : before.label(),
                after == null ? null : after.label(),
                lost);
    }

    /**
     * Returns the position from which a restore of this backup needs WAL. The backup of a stopped directory contains the WAL
     * that it needs.
     */
    private static Lsn needed(Header backup) {
        return backup.origin() == BackupOrigin.STOPPED ? backup.stop().lsn() : backup.redo();
    }
}
