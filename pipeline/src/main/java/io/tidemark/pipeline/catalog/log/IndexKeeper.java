package io.tidemark.pipeline.catalog.log;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.awaitEach;
import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.pipeline.control.Await.awaitOptional;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.log.LogIndex.Contents;
import io.tidemark.pipeline.catalog.log.LogIndex.Counted;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import reactor.core.publisher.Flux;

/**
 * Adds new segments to the index, so that later questions need not request each segment's facts. It adds only directories that
 * are complete, and only segments that were inspected when they were archived, so it never reads a segment.
 */
public final class IndexKeeper {
    private static final int REQUESTS_AT_ONCE = 32;

    /** The object about 256 directories is written again only after so many new ones. */
    private static final int MOST_NEW = 16;

    private final ArchivedLog log;
    private final WalSegmentSize size;

    public IndexKeeper(ArchivedLog log) {
        this.log = log;
        this.size = log.segmentSize();
    }

    /** Updates the index of the newest system in a repository. Does nothing if the repository has no WAL. */
    public static int update(Repository repository, int most) {
        return awaitOptional(ArchivedLog.of(repository, null))
                .map(log -> new IndexKeeper(log).update(most))
                .orElse(0);
    }

    /**
     * Adds some directories, the newest first.
     *
     * @param most the largest number of directories to add
     * @return how many were added; fails with the store's errors
     */
    public int update(int most) {
        List<LogSpan> spans = await(log.archivedSpans());
        List<RunLog> added = new ArrayList<>();
        for (int i = spans.size() - 1; i >= 0 && added.size() < most; i--) {
            add(spans.get(i), added, most);
        }
        added.stream().map(run -> LogIndex.group(run.run())).distinct().forEach(group -> group(group, added));
        return added.size();
    }

    private void add(LogSpan span, List<RunLog> added, int most) {
        Contents contents = await(log.index().of(span.timeline()));
        // The last directory may still grow.
        for (Iterator<LogSpan> runs =
                        span.runs(size, LogSpan.Order.NEWEST_FIRST).skip(1).iterator();
                runs.hasNext() && added.size() < most; ) {
            WalSegmentName first = runs.next().first();
            int known = Optional.ofNullable(contents.runs().get(first.run()))
                    .map(Counted::count)
                    .orElse(0);
            List<WalSegmentName> names = known >= size.segmentsPerLogId()
                    ? List.of()
                    : awaitList(log.objects()
                            .names(ObjectNames.runPrefix(log.system(), first))
                            .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                            .ofType(CatalogName.Segment.class)
                            .map(CatalogName.Segment::segment));
            if (names.size() <= known) {
                continue;
            }
            List<SegmentLog> segments = awaitOptional(log.stored(names.get(0))).isEmpty()
                    ? List.of()
                    : awaitList(
                            Flux.fromIterable(names).transform(sideBySideInOrder(log::stored, REQUESTS_AT_ONCE, 1)));
            if (segments.size() < names.size()) {
                // The directory was archived by a version that did not inspect segments, and so were all older ones.
                return;
            }
            awaitDone(log.index().keepRun(first.run(), segments));
            added.add(RunLog.of(first.run(), segments));
        }
    }

    /** Writes the object about 256 directories again, if enough of them are new. */
    private void group(String group, List<RunLog> added) {
        Contents contents =
                await(log.index().of(WalSegmentName.parse(group + "0000000000").timeline()));
        Map<String, RunLog> known = await(log.index().group(contents, group)).runs();
        Map<String, RunLog> runs = new TreeMap<>(known);
        added.stream().filter(run -> LogIndex.group(run.run()).equals(group)).forEach(run -> runs.put(run.run(), run));
        List<String> others =
                new ArrayList<>(contents.runs().subMap(group, group + "~").keySet());
        others.removeAll(runs.keySet());
        if (runs.size() + others.size() - known.size() >= MOST_NEW) {
            awaitEach(
                    Flux.fromIterable(others)
                            .transform(sideBySideInOrder(
                                    run -> log.index()
                                            .segments(contents, run)
                                            .map(segments -> RunLog.of(run, List.copyOf(segments.values()))),
                                    REQUESTS_AT_ONCE,
                                    1)),
                    run -> runs.put(run.run(), run));
            awaitDone(log.index().keepGroup(group, List.copyOf(runs.values())));
        }
    }
}
