package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.log.LogIndex.Contents;
import io.tidemark.pipeline.repository.catalog.log.LogIndex.Counted;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds new and replaced segments to the index, so that later questions need not request each segment's facts. It adds only segments that were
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
    private int added;

    /** The directories that were read because their group does not describe them as they are. */
    private final NavigableMap<String, RunLog> changed = new TreeMap<>();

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
        for (String group :
                runs.descendingKeySet().stream().map(LogIndex::group).distinct().toList()) {
            runs.subMap(group, true, group + "~", false).descendingMap().forEach((run, spans) -> {
                TimelineId timeline = spans.get(0).timeline();
                if (added < most
                        && !uninspected.contains(timeline)
                        && !add(run, spans, run.equals(runs.lastKey()) ? MOST_NEW_SEGMENTS : 1)) {
                    uninspected.add(timeline);
                }
            });
            group(group, runs.lastKey().startsWith(group) ? MOST_NEW_RUNS : 2);
            changed.clear();
        }
        return added;
    }

    private long count(List<LogSpan> spans) {
        return spans.stream().mapToLong(span -> span.count(size)).sum();
    }

    /** Returns false if the directory was archived by a version that did not inspect segments. So were all older ones. */
    private boolean add(String run, List<LogSpan> spans, int leastNew) {
        Contents contents = await(log.index().of(spans.get(0).timeline()));
        ListedWal wal = await(log.listing(spans.get(0).timeline(), LogIndex.group(run)));
        GroupLog group = await(log.index().group(contents, LogIndex.group(run)));
        Counted before = contents.runs().get(run);
        if (before != null && (group.isCurrent(wal.versions()) || group.isCurrent(wal.versions(), run))) {
            return true;
        }
        Map<WalSegmentName, IndexLine> old =
                awaitOptional(log.index().lines(contents, run)).orElse(Map.of());
        Map<WalSegmentName, IndexLine> segments =
                new TreeMap<>(await(log.index().current(old, spans.get(0).first(), wal)));
        boolean isStale = segments.size() < old.size();
        if (!isStale && count(spans) - segments.size() < leastNew) {
            if (!segments.isEmpty()) {
                changed.put(run, RunLog.of(run, segments.values()));
            }
            return true;
        }
        Map<ObjectName, StoredObject> listed =
                await(log.index().objectsBeside(spans.get(0).first()));
        // A segment may have expired since the listing. Searches ask one that is corrupt or has a second name.
        List<Optional<IndexLine>> read = awaitList(Flux.fromIterable(LogSpan.names(spans, size)
                        .filter(name -> !segments.containsKey(name))
                        .toList())
                .transform(sideBySideInOrder(
                        name -> Mono.justOrEmpty(listed.get(ObjectNames.segment(log.system(), name)))
                                .flatMap(object -> line(name, object).singleOptional())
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
        if (!segments.isEmpty() && (isStale || !read.isEmpty())) {
            awaitDone(log.index().keepRun(run, List.copyOf(segments.values()), before));
            changed.put(run, RunLog.of(run, segments.values()));
            added++;
        }
        return true;
    }

    /** Emits the line about a segment; empty if the segment was never inspected. */
    private Mono<IndexLine> line(WalSegmentName segment, StoredObject object) {
        return log.objects().exactly().facts(object).flatMap(facts -> {
            Instant archived = ArchivedLog.archived(segment, facts);
            return Mono.justOrEmpty(LogFactsField.of(facts))
                    .switchIfEmpty(Mono.defer(() -> log.index().segment(segment, archived)))
                    .map(found -> IndexLine.of(new SegmentLog(segment, archived, found), facts, object));
        });
    }

    /** Writes the object about 256 directories again, if enough of them are new or have changed. */
    private void group(String group, int leastNew) {
        Contents contents =
                await(log.index().of(WalSegmentName.parse(group + "0000000000").timeline()));
        GroupLog before = await(log.index().group(contents, group));
        List<String> unknown = contents.runs().subMap(group, group + "~").keySet().stream()
                .filter(run -> !before.has(run) && !changed.containsKey(run))
                .toList();
        if (unknown.size() + changed.size() < leastNew) {
            return;
        }
        Map<String, RunLog> runs = new TreeMap<>(before.runs());
        runs.putAll(changed);
        awaitEach(
                Flux.fromIterable(unknown)
                        .transform(sideBySideInOrder(
                                run -> log.index().lines(contents, run).map(lines -> RunLog.of(run, lines.values())),
                                REQUESTS_AT_ONCE,
                                1)),
                run -> runs.put(run.run(), run));
        awaitDone(log.index()
                .keepGroup(group, List.copyOf(runs.values()), contents.groups().get(group)));
    }
}
