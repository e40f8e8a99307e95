package io.tidemark.pipeline.catalog.log;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.awaitEach;
import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.pipeline.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.log.LogIndex.Contents;
import io.tidemark.pipeline.catalog.log.LogIndex.Counted;
import io.tidemark.pipeline.catalog.sealed.Facts;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.segments.StoredSegments;
import io.tidemark.pipeline.catalog.spans.LogSpan;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds new segments to the index, so that later questions need not request each segment's facts. It adds only segments that were
 * inspected when they were archived, so it never reads a segment. One use.
 */
public final class IndexKeeper {
    /** The newest directory still grows. Its object is written again only after so many new segments. */
    public static final int MOST_NEW_SEGMENTS = 32;

    private static final int REQUESTS_AT_ONCE = 32;

    /** The same for the object about the newest 256 directories. */
    private static final int MOST_NEW_RUNS = 16;

    private final ArchivedLog log;
    private final WalSegmentSize size;
    private final Map<String, RunLog> added = new HashMap<>();

    public IndexKeeper(ArchivedLog log) {
        this.log = log;
        this.size = log.segmentSize();
    }

    /**
     * Adds some directories, the newest first.
     *
     * @param stored the segments that a listing has shown under their normal names, ascending
     * @param most the largest number of directories to add
     * @return how many were added; fails with the store's errors
     */
    public int update(List<LogSpan> stored, int most) {
        NavigableMap<String, List<LogSpan>> runs = stored.stream()
                .filter(span -> span.last().fits(size))
                .flatMap(span -> span.runs(size, LogSpan.Order.OLDEST_FIRST))
                .collect(Collectors.groupingBy(part -> part.first().run(), TreeMap::new, Collectors.toList()));
        // A small archive needs no index.
        if (runs.values().stream().mapToLong(this::count).sum() < MOST_NEW_SEGMENTS) {
            return 0;
        }
        Set<TimelineId> uninspected = new HashSet<>();
        for (Map.Entry<String, List<LogSpan>> run : runs.descendingMap().entrySet()) {
            TimelineId timeline = run.getValue().get(0).timeline();
            if (added.size() < most
                    && !uninspected.contains(timeline)
                    && !add(
                            run.getKey(),
                            run.getValue(),
                            run.getKey().equals(runs.lastKey()) ? MOST_NEW_SEGMENTS : 1)) {
                uninspected.add(timeline);
            }
        }
        runs.keySet().stream()
                .map(LogIndex::group)
                .distinct()
                .forEach(group -> group(group, runs.lastKey().startsWith(group) ? MOST_NEW_RUNS : 2));
        return added.size();
    }

    private long count(List<LogSpan> spans) {
        return spans.stream().mapToLong(span -> span.count(size)).sum();
    }

    /** Returns false if the directory was archived by a version that did not inspect segments. So were all older ones. */
    private boolean add(String run, List<LogSpan> spans, int leastNew) {
        Contents contents = await(log.index().of(spans.get(0).timeline()));
        Counted before = contents.runs().get(run);
        if (count(spans) - (before == null ? 0 : before.count()) < leastNew) {
            return true;
        }
        Map<WalSegmentName, IndexLine> segments =
                new TreeMap<>(awaitOptional(log.index().lines(contents, run)).orElse(Map.of()));
        Map<ObjectName, StoredObject> listed = await(
                ListedMetadata.listing(log.objects(), log.system(), spans.get(0).first()));
        // A segment may have expired since the listing. One that is corrupt is left out, and searches then meet it
        // themselves.
        List<Optional<IndexLine>> read = awaitList(Flux.fromIterable(LogSpan.names(spans, size)
                        .filter(name -> !segments.containsKey(name))
                        .toList())
                .transform(sideBySideInOrder(
                        name -> line(name, listed.get(ObjectNames.segment(log.system(), name)))
                                .singleOptional()
                                .onErrorComplete(Unreadable::isAboutOneObject),
                        REQUESTS_AT_ONCE,
                        1))
                .takeUntil(Optional::isEmpty));
        if (read.contains(Optional.<IndexLine>empty())) {
            return false;
        }
        read.stream()
                .map(Optional::orElseThrow)
                .forEach(one -> segments.put(one.log().segment(), one));
        if (segments.size() > (before == null ? 0 : before.count())) {
            awaitDone(log.index().keepRun(run, List.copyOf(segments.values())));
            forget(before);
            added.put(run, joined(run, segments));
        }
        return true;
    }

    /**
     * Emits the line about a segment; empty if the segment was never inspected.
     *
     * @param object has the segment's normal name; null if there is none
     */
    private Mono<IndexLine> line(WalSegmentName segment, @Nullable StoredObject object) {
        Mono<IndexLine> ofOtherForm = new StoredSegments(log.objects(), log.system())
                .find(segment)
                .filter(form -> !form.isEncrypted())
                .flatMap(form -> described(segment, form.facts()))
                .map(IndexLine::new);
        return object == null
                ? ofOtherForm
                : log.objects()
                        .exactly()
                        .facts(object)
                        .flatMap(facts -> described(segment, facts).map(found -> IndexLine.of(found, facts, object)))
                        .onErrorResume(Unreadable::isAboutOneObject, why -> ofOtherForm);
    }

    private Mono<SegmentLog> described(WalSegmentName segment, Facts facts) {
        return Mono.justOrEmpty(LogFactsField.of(facts))
                .switchIfEmpty(Mono.defer(() -> log.index().segment(segment)))
                .map(found -> new SegmentLog(segment, ArchivedLog.archived(segment, facts), found));
    }

    private static RunLog joined(String run, Map<WalSegmentName, IndexLine> lines) {
        return RunLog.of(run, lines.values().stream().map(IndexLine::log).toList());
    }

    /** Writes the object about 256 directories again, if enough of them are new. */
    private void group(String group, int leastNew) {
        Contents contents =
                await(log.index().of(WalSegmentName.parse(group + "0000000000").timeline()));
        Map<String, Integer> counts = new TreeMap<>();
        contents.runs().subMap(group, group + "~").forEach((run, object) -> counts.put(run, object.count()));
        added.values().stream()
                .filter(run -> run.run().startsWith(group))
                .forEach(run -> counts.put(run.run(), run.segments()));
        Counted before = contents.groups().get(group);
        int known = before == null ? 0 : before.count();
        if (counts.values().stream().mapToInt(count -> count).sum() - known
                <= (leastNew - 1) * size.segmentsPerLogId()) {
            return;
        }
        Map<String, RunLog> runs =
                new TreeMap<>(await(log.index().group(contents, group)).runs());
        runs.values().forEach(run -> counts.remove(run.run(), run.segments()));
        awaitEach(
                Flux.fromIterable(counts.keySet())
                        .transform(sideBySideInOrder(
                                run -> Mono.justOrEmpty(added.get(run))
                                        .switchIfEmpty(
                                                log.index().lines(contents, run).map(lines -> joined(run, lines))),
                                REQUESTS_AT_ONCE,
                                1)),
                run -> runs.put(run.run(), run));
        if (runs.values().stream().mapToInt(RunLog::segments).sum() > known) {
            awaitDone(log.index().keepGroup(group, List.copyOf(runs.values())));
            forget(before);
        }
    }

    private void forget(@Nullable Counted replaced) {
        if (replaced != null) {
            awaitDone(log.objects().forget(replaced.name()));
        }
    }
}
