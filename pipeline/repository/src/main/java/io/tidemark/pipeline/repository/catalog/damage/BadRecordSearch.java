package io.tidemark.pipeline.repository.catalog.damage;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.sinks.ObjectMissing;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * Finds the segments of one system in which archiving has noticed a damaged record, or in which {@link MinimalWal} begins. Replay ends there. A caller that looks again and again
 * keeps this object, so that only new segments are searched. For one thread at a time.
 */
public final class BadRecordSearch {
    private final SortedSet<WalSegmentName> found = new TreeSet<>();
    private final SortedMap<WalSegmentName, Boolean> isMinimal = new TreeMap<>();
    private SegmentRuns searched = new SegmentRuns();
    private long skipped;
    private boolean wasLimited;

    /** Adds a segment that the caller has found by itself. */
    public void add(WalSegmentName segment) {
        found.add(segment);
    }

    /** Makes the next search begin anew, unless the first one took several rounds. What was found stays known. */
    public void searchAgain() {
        searched = wasLimited ? searched : new SegmentRuns();
    }

    /** Makes the next search ask a segment again, because its object is new. */
    public void searchAgain(WalSegmentName segment) {
        searched.remove(segment);
        isMinimal.remove(segment);
    }

    /** Returns how many segments the last search has left for the next one. */
    public long skipped() {
        return skipped;
    }

    /**
     * Returns the damaged segments, as far as they are known after a search along one path.
     *
     * @param way the spans of the path, the oldest first
     * @param stored the segments that have their normal names. Only those were inspected
     * @param mayAsk whether a segment that the index does not know may be asked now
     */
    public List<WalSegmentName> along(
            ArchivedLog log, List<LogSpan> way, SegmentRuns stored, Predicate<WalSegmentName> mayAsk) {
        WalSegmentSize size = log.segmentSize();
        List<LogSpan> unknown = way.stream()
                .flatMap(span -> span.runs(size, LogSpan.Order.OLDEST_FIRST))
                .filter(run -> stored.count(run) > 0 && searched.count(run) < run.count(size))
                .filter(run -> run.names(size, LogSpan.Order.NEWEST_FIRST)
                        .anyMatch(one -> stored.contains(one) && !searched.contains(one)))
                .toList();
        SegmentRuns left = new SegmentRuns();
        Predicate<WalSegmentName> asking = segment -> {
            boolean may = mayAsk.test(segment);
            if (!may) {
                left.add(segment, 0);
            }
            return may;
        };
        awaitEach(
                log.ofListed(one -> stored.contains(one) && !searched.contains(one))
                        .asking(asking)
                        .ofInspected()
                        .backwards(unknown, facts -> mayBeDamaged(facts) || MinimalWal.mayBeginIn(facts)),
                segment -> {
                    if (mayBeDamaged(segment.facts())) {
                        found.add(segment.segment());
                    }
                    readLevel(log, segment);
                });
        unknown.forEach(run -> searched.take(stored, run));
        left.names(size).forEach(searched::remove);
        skipped = left.names(size).count();
        wasLimited |= skipped > 0;
        found.removeIf(segment -> !isStillDamaged(log, segment));
        minimal().stream()
                .filter(segment -> !stored.contains(segment) && isGone(log, segment))
                .forEach(isMinimal::remove);
        return Stream.concat(found.stream(), minimal().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Finds out whether {@link MinimalWal} begins in a segment. */
    public void readLevel(ArchivedLog log, SegmentLog segment) {
        if (MinimalWal.mayBeginIn(segment.facts()) && !isMinimal.containsKey(segment.segment())) {
            AtomicBoolean begins = new AtomicBoolean();
            awaitOptional(log.records(
                                    segment.segment(),
                                    record -> begins.set(begins.get() || MinimalWal.beginsWith(record)))
                            .then(Mono.fromSupplier(begins::get))
                            .onErrorComplete(why -> Unreadable.isAboutOneObject(why) || why instanceof KeysFailed))
                    .ifPresent(known -> isMinimal.put(segment.segment(), known));
        }
    }

    /** Returns the segments in which {@link MinimalWal} is known to begin. */
    public List<WalSegmentName> minimal() {
        return isMinimal.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean mayBeDamaged(LogFacts facts) {
        return !facts.damage().isEmpty() || facts.isCut(LogFacts.Part.DAMAGE);
    }

    /** The segment itself decides, because somebody may have replaced it by a sound copy since it was indexed. */
    private static boolean isStillDamaged(ArchivedLog log, WalSegmentName segment) {
        return await(log.of(segment)
                .map(own -> !own.facts().damage().isEmpty())
                .onErrorReturn(ObjectMissing.class, false)
                .onErrorReturn(why -> Unreadable.isAboutOneObject(why) || why instanceof KeysFailed, true));
    }

    private static boolean isGone(ArchivedLog log, WalSegmentName segment) {
        return !await(log.objects()
                .names(ObjectNames.segment(log.system(), segment).value())
                .hasElements());
    }
}
