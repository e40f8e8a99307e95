package io.tidemark.pipeline.repository.catalog.stops;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.sinks.ObjectMissing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Finds the stored segments of one system at which replay ends: those with a damaged record, with the beginning of {@link MinimalWal}, after one
 * of the {@link Breaks}, and those that the store does not deliver. A caller that looks again and again keeps this object, so that only new
 * segments are searched. For one thread at a time.
 */
public final class ReplayStops {

    /** @param detail what the store has said; empty unless the segment is unreadable */
    public record Stop(GapCause cause, String detail) {

        /** Returns the store's answer, which says how the segment can be read again. */
        public Optional<String> remedy() {
            return Optional.of(detail.replace("\nHINT: ", "; ")).filter(text -> !text.isEmpty());
        }
    }

    private final SortedMap<WalSegmentName, Stop> found = new TreeMap<>();
    private final Breaks breaks = new Breaks();
    private SortedSet<WalSegmentName> broken = new TreeSet<>();
    /** The segments whose records were read because a setting changes in them. */
    private final Set<WalSegmentName> levelRead = new HashSet<>();

    private final Set<WalSegmentName> replaced = new HashSet<>();
    private SegmentRuns searched = new SegmentRuns();
    private long skipped;
    private boolean wasLimited;

    /** Makes the next search ask all segments again. If one search was not enough for them, it does nothing: the searches would never reach the oldest. */
    public void searchAgain() {
        searched = wasLimited ? searched : new SegmentRuns();
    }

    /** Makes the next search ask a segment again, because its object is new. */
    public void searchAgain(WalSegmentName segment) {
        replaced.add(segment);
    }

    /** Returns how many segments the last search has left for the next one. */
    public long skipped() {
        return skipped;
    }

    /** Returns what the searches so far have found. */
    public SortedMap<WalSegmentName, Stop> known() {
        SortedMap<WalSegmentName, Stop> all = new TreeMap<>(found);
        broken.forEach(segment -> all.putIfAbsent(segment, new Stop(GapCause.BREAK, "")));
        return all;
    }

    /**
     * Searches the segments that were inspected, the newest first.
     *
     * @param way the spans to search, the oldest first
     * @param stored the segments that have their normal names. Only those were inspected
     * @param mayAsk whether a segment that the index does not know may be asked now
     */
    public void search(
            ArchivedLog log,
            Timelines timelines,
            List<LogSpan> way,
            SegmentRuns stored,
            Predicate<WalSegmentName> mayAsk) {
        WalSegmentSize size = log.segmentSize();
        forgetChanged(log, stored);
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
        find(
                log.ofListed(one -> stored.contains(one) && !searched.contains(one))
                        .asking(asking)
                        .ofInspected(),
                unknown,
                facts -> false);
        unknown.forEach(run -> searched.take(stored, run));
        left.names(size).forEach(searched::remove);
        skipped = left.names(size).count();
        wasLimited |= skipped > 0;
        found.entrySet()
                .removeIf(one -> one.getValue().cause() == GapCause.DAMAGED && !isStillDamaged(log, one.getKey()));
        broken = breaks.settle(log.ofInspected(), timelines, way);
    }

    /**
     * Searches all segments of some spans, also those that must be read for it, and answers another question on the way.
     *
     * @return the segments that may answer that question
     */
    public List<SegmentLog> searchAll(ArchivedLog log, Timelines timelines, List<LogSpan> way, LogQuestion also) {
        List<SegmentLog> answers = find(log, way, also);
        way.forEach(span -> searched.take(timelines.wal(), span));
        broken = breaks.settle(log.ofInspected(), timelines, way);
        return answers;
    }

    private List<SegmentLog> find(ArchivedLog log, List<LogSpan> way, LogQuestion also) {
        List<SegmentLog> answers = new ArrayList<>();
        Map<TimelineId, List<LogSpan>> timelines = new TreeMap<>(Comparator.reverseOrder());
        way.forEach(span -> timelines
                .computeIfAbsent(span.timeline(), any -> new ArrayList<>())
                .add(span));
        timelines.forEach((timeline, spans) -> awaitEach(
                log.backwards(
                        spans,
                        facts -> breaks.mayHide(timeline, facts, log.segmentSize())
                                || mayBeDamaged(facts)
                                || MinimalWal.mayBeginIn(facts)
                                || also.mayBeIn(facts)),
                segment -> {
                    take(log, segment);
                    if (also.mayBeIn(segment.facts())) {
                        answers.add(segment);
                    }
                }));
        log.refused().forEach((segment, why) -> found.putIfAbsent(segment, new Stop(GapCause.UNREADABLE, why)));
        return answers;
    }

    private void take(ArchivedLog log, SegmentLog segment) {
        breaks.read(log, segment);
        if (MinimalWal.mayBeginIn(segment.facts()) && levelRead.add(segment.segment())) {
            AtomicBoolean begins = new AtomicBoolean();
            awaitDone(log.recordsIfReadable(
                    segment.segment(),
                    record -> begins.compareAndSet(false, MinimalWal.beginsWith(record)),
                    file -> false));
            if (begins.get()) {
                found.put(segment.segment(), new Stop(GapCause.MINIMAL, ""));
            } else if (log.unreadable().containsKey(segment.segment())) {
                levelRead.remove(segment.segment());
            }
        }
        if (!segment.facts().damage().isEmpty()) {
            found.putIfAbsent(segment.segment(), new Stop(GapCause.DAMAGED, ""));
        }
    }

    /** Somebody may have thawed an unreadable segment. A segment that was replaced may fit its neighbours in another way. */
    private void forgetChanged(ArchivedLog log, SegmentRuns stored) {
        WalSegmentSize size = log.segmentSize();
        found.forEach((segment, stop) -> {
            if (stop.cause() == GapCause.UNREADABLE || !stored.contains(segment) && isGone(log, segment)) {
                replaced.add(segment);
            }
        });
        for (WalSegmentName segment : replaced) {
            found.remove(segment);
            levelRead.remove(segment);
            if (segment.fits(size) && segment.start(size).isValid() && searched.contains(segment)) {
                List.of(segment.previous(size), segment, segment.next(size)).forEach(searched::remove);
                List.of(segment, segment.next(size)).forEach(breaks::forget);
            }
        }
        replaced.clear();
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
