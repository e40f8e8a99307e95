package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One path through the timelines, from the oldest archived WAL to the end of one timeline. A cluster has several paths if it
 * was restored to an earlier moment, or if its old primary continued after a failover.
 *
 * @param spans all WAL on this path, the oldest first
 * @param own the part of {@code spans} that is on no path to a newer timeline
 */
public record ArchivedPath(TimelineHistory history, List<LogSpan> spans, List<LogSpan> own, WalSegmentSize size) {
    public ArchivedPath {
        spans = List.copyOf(spans);
        own = List.copyOf(own);
    }

    /**
     * Reads the history files, and returns all paths, the one to the newest timeline first. Those to abandoned timelines come last.
     *
     * @param spans one for each timeline that has WAL, ascending
     */
    public static List<ArchivedPath> all(ArchivedLog log, Inventory inventory, List<LogSpan> spans) {
        WalSegmentSize size = log.segmentSize();
        TreeMap<TimelineId, LogSpan> archived = new TreeMap<>();
        spans.forEach(span -> archived.put(span.timeline(), span));
        Set<TimelineId> abandoned =
                spans.size() < 2 ? Set.of() : inventory.marks().abandoned();
        Map<TimelineId, WalSegmentName> taken = new HashMap<>();
        List<ArchivedPath> paths = new ArrayList<>();
        for (TimelineId timeline : archived.descendingKeySet().stream()
                .sorted(Comparator.comparing(abandoned::contains))
                .toList()) {
            // If the history file is missing or damaged, the timeline counts as having no parent, and all of its WAL is
            // searched.
            TimelineHistory history = await(StoredHistory.orNone(log.objects(), log.system(), timeline)
                    .onErrorReturn(
                            why -> why instanceof TidemarkException ours && ours.kind() == FailureKind.INTEGRITY,
                            TimelineHistory.none(timeline)));
            List<LogSpan> path = TimelinePath.of(history).stored(archived, size);
            List<LogSpan> own = path.stream()
                    .flatMap(span -> behind(taken.get(span.timeline()), span, size))
                    .toList();
            if (!own.isEmpty()) {
                path.forEach(span ->
                        taken.merge(span.timeline(), span.last(), BinaryOperator.maxBy(Comparator.naturalOrder())));
                paths.add(new ArchivedPath(history, path, own, size));
            }
        }
        return paths;
    }

    private static Stream<LogSpan> behind(@Nullable WalSegmentName taken, LogSpan span, WalSegmentSize size) {
        if (taken == null) {
            return Stream.of(span);
        }
        return taken.compareTo(span.last()) >= 0
                ? Stream.empty()
                : Stream.of(new LogSpan(taken.next(size), span.last()));
    }

    /** Returns the parts of these spans that come after a segment. */
    static List<LogSpan> behind(List<LogSpan> spans, WalSegmentName segment, WalSegmentSize size) {
        return spans.stream()
                .dropWhile(span -> !span.timeline().equals(segment.timeline()))
                .flatMap(span ->
                        span.timeline().equals(segment.timeline()) ? behind(segment, span, size) : Stream.of(span))
                .toList();
    }

    /** Returns the segments that hold the log from one position up to another, which is not included. */
    public List<LogSpan> between(Lsn from, Lsn to) {
        return LogSpan.between(spans, from, to, size);
    }

    public TimelineId timeline() {
        return history.timeline();
    }

    /** Returns the position with the timeline on which it was written first. */
    WalLocation at(Lsn lsn) {
        return new WalLocation(history.ownerOf(lsn), lsn);
    }

    /** Returns whether the last byte of a backup's WAL is on this path. */
    public boolean contains(Header backup) {
        return contains(new WalLocation(backup.timeline(), backup.stop().lsn().plus(-1)));
    }

    public boolean contains(WalLocation location) {
        return history.ownerOf(location.lsn()).equals(location.timeline());
    }
}
