package io.tidemark.pipeline.inspect.gaps;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.holdings.WalLedger;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.log.LogSpan.Order;
import io.tidemark.pipeline.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.inspect.find.ArchivedPath;
import io.tidemark.pipeline.inspect.find.TimelinePaths;
import io.tidemark.pipeline.wal.TimelineHistory.Ancestor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds missing segments in the archived WAL of one cluster, and the moments that cannot be restored because of them. */
public final class GapSearch {
    private final ArchivedLog log;
    private final WalSegmentSize size;
    private final Inventory holdings;
    private final ExpiredWal expired;

    private GapSearch(ArchivedLog log, Inventory holdings, ExpiredWal expired) {
        this.log = log;
        this.size = log.segmentSize();
        this.holdings = holdings;
        this.expired = expired;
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
    public static Mono<Report> of(Repository repository, @Nullable SystemIdentifier wanted) {
        return ArchivedLog.of(repository, wanted)
                .flatMap(log -> holdings(repository, log.system())
                        .zipWith(WalLedger.of(repository.objects(), log.system()))
                        .flatMap(known -> new GapSearch(log, known.getT1(), known.getT2()).report(repository)));
    }

    /**
     * Lists what the repository holds. If the first listing shows a gap, a second one decides: a listing that runs while
     * segments are stored can contain a newer segment but not the one before it.
     */
    private static Mono<Inventory> holdings(Repository repository, SystemIdentifier system) {
        Mono<Inventory> look = sequential(() -> RootInfo.of(repository))
                .flatMapIterable(info -> info.systems())
                .filter(found -> found.system().equals(system))
                .next();
        return look.flatMap(first ->
                first.timelines().stream().allMatch(timeline -> timeline.gaps().isEmpty()) ? Mono.just(first) : look);
    }

    private Mono<Report> report(Repository repository) {
        List<LogSpan> spans = holdings.timelines().stream()
                .flatMap(timeline -> span(timeline).stream())
                .toList();
        return TimelinePaths.of(repository.objects(), log, spans)
                .flatMapIterable(paths -> paths)
                .transform(inTurn(
                        path -> Flux.fromIterable(missing(path))
                                .transform(inTurn(gap -> judged(path, gap), 1))
                                .collectList(),
                        1))
                .collectList()
                .map(this::report);
    }

    /**
     * @param paths the gaps on each path, the path to the newest timeline first. Only gaps on that path prevent a restore to the
     *     newest moment.
     */
    private Report report(List<List<WalGap>> paths) {
        return new Report(
                log.system(),
                paths.stream()
                        .flatMap(List::stream)
                        .collect(Collectors.toMap(WalGap::first, gap -> gap, (newer, older) -> newer, TreeMap::new))
                        .values()
                        .stream()
                        .toList(),
                more(),
                closed(),
                paths.stream()
                        .limit(1)
                        .flatMap(List::stream)
                        .filter(gap -> gap.lost() != null && gap.after() == null)
                        .findFirst()
                        .orElse(null));
    }

    private static Optional<LogSpan> span(Timeline timeline) {
        WalSegmentName first = timeline.first();
        WalSegmentName last = timeline.last();
        return first == null || last == null ? Optional.empty() : Optional.of(new LogSpan(first, last));
    }

    private long more() {
        return holdings.timelines().stream()
                .mapToLong(timeline -> timeline.missing()
                        - timeline.gaps().stream().mapToLong(Gap::segments).sum())
                .sum();
    }

    private long closed() {
        return holdings.timelines().stream().mapToLong(Timeline::asFound).sum();
    }

    /** Returns the gaps on a path, without the moments that they cost. */
    private List<WalGap> missing(ArchivedPath path) {
        List<WalGap> missing = new ArrayList<>();
        for (LogSpan span : path.own()) {
            holdings.timelines().stream()
                    .filter(timeline -> timeline.timeline().equals(span.timeline()))
                    .flatMap(timeline -> timeline.gaps().stream())
                    .filter(gap -> isIn(span, gap.first()))
                    .forEach(gap -> missing.add(gap(gap.first(), gap.last(), WalGap.Why.LOST)));
            expired.ranges().stream()
                    .filter(range -> range.isRemoved() && isIn(span, range.first()) && isIn(span, range.last()))
                    .filter(range ->
                            !range.first().equals(span.first()) && !range.last().equals(span.last()))
                    .forEach(range -> missing.add(gap(range.first(), range.last(), WalGap.Why.EXPIRED)));
        }
        for (int i = 1; i < path.spans().size(); i++) {
            missing.addAll(between(path, path.spans().get(i - 1), path.spans().get(i)));
        }
        return missing;
    }

    private static boolean isIn(LogSpan span, WalSegmentName segment) {
        return segment.timeline().equals(span.timeline())
                && span.first().compareTo(segment) <= 0
                && segment.compareTo(span.last()) <= 0;
    }

    /**
     * Returns what is missing where the path changes from one timeline to the next: the end of the earlier one, or the
     * beginning of the later one.
     */
    private List<WalGap> between(ArchivedPath path, LogSpan earlier, LogSpan later) {
        Lsn left = path.history().ancestors().stream()
                .filter(ancestor -> ancestor.timeline().equals(earlier.timeline()))
                .map(Ancestor::end)
                .findFirst()
                .orElse(later.first().start(size));
        WalSegmentName begin = WalSegmentName.of(later.timeline(), left, size);
        return Stream.concat(
                        missing(earlier.last().next(size), begin.withTimeline(earlier.timeline())),
                        missing(begin, later.first()))
                .toList();
    }

    /** @param end the first segment after the gap */
    private Stream<WalGap> missing(WalSegmentName first, WalSegmentName end) {
        return first.compareTo(end) >= 0
                ? Stream.empty()
                : Stream.of(gap(
                        first, end.previous(size), expired.isRemoved(first) ? WalGap.Why.EXPIRED : WalGap.Why.LOST));
    }

    private WalGap gap(WalSegmentName first, WalSegmentName last, WalGap.Why why) {
        long segments = Long.divideUnsigned(last.end(size).distanceFrom(first.start(size)), size.bytes());
        return new WalGap(first, last, segments, why, null, null, null, null);
    }

    private Mono<WalGap> judged(ArchivedPath path, WalGap gap) {
        List<LogSpan> spans =
                new ArrayList<>(path.between(Lsn.INVALID, gap.first().start(size), size));
        Collections.reverse(spans);
        return log.search(spans, Order.NEWEST_FIRST, facts -> facts.ends() != null)
                .next()
                .mapNotNull(found -> found.facts().ends())
                .map(ends -> judged(path, gap, ends.to()))
                .defaultIfEmpty(judged(path, gap, null));
    }

    private WalGap judged(ArchivedPath path, WalGap gap, @Nullable Instant lastCommit) {
        Lsn start = gap.first().start(size);
        Lsn end = gap.last().end(size);
        Header before = backups(path)
                .filter(backup -> !backup.stop().lsn().isAfter(start))
                .max(Comparator.comparing(backup -> backup.stop().lsn()))
                .orElse(null);
        Header after = backups(path)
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
                gap.segments(),
                gap.why(),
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

    private Stream<Header> backups(ArchivedPath path) {
        return holdings.backups().stream()
                .filter(Backup::isKept)
                .map(Backup::header)
                .filter(Objects::nonNull)
                .filter(header -> {
                    TimelineId timeline = header.timeline();
                    return path.contains(
                            new WalLocation(timeline, header.stop().lsn().plus(-1)));
                });
    }
}
