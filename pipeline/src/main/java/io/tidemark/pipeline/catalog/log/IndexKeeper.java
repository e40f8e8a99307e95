package io.tidemark.pipeline.catalog.log;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.log.LogIndex.Contents;
import io.tidemark.pipeline.catalog.log.LogIndex.Counted;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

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
    public static Mono<Integer> update(Repository repository, int most) {
        return ArchivedLog.of(repository, null)
                .flatMap(log -> new IndexKeeper(log).update(most))
                .defaultIfEmpty(0);
    }

    /**
     * Adds some directories, the newest first.
     *
     * @param most the largest number of directories to add
     * @return how many were added; fails with the store's errors
     */
    public Mono<Integer> update(int most) {
        return log.spans()
                .flatMapMany(spans -> Flux.range(1, spans.size()).map(i -> spans.get(spans.size() - i)))
                .transform(inTurn(
                        span -> log.index().of(span.timeline()).flatMapMany(contents -> added(span, contents)), 1))
                .take(most)
                .collectList()
                .flatMap(added -> Flux.fromStream(added.stream()
                                .map(run -> LogIndex.group(run.run()))
                                .distinct())
                        .transform(inTurn(group -> group(group, added), 1))
                        .then(Mono.just(added.size())));
    }

    private record Step(Found found, @Nullable RunLog added) {}

    private enum Found {
        NEW,
        KNOWN,
        /** The directory was archived by a version that did not inspect segments, and so were all older ones. */
        NOT_INSPECTED
    }

    private Flux<RunLog> added(LogSpan span, Contents contents) {
        return Flux.fromStream(() -> span.runs(size, LogSpan.Order.NEWEST_FIRST))
                // The last directory may still grow.
                .filter(run -> run.last().compareTo(span.last()) < 0)
                .filter(run -> count(contents, run) < size.segmentsPerLogId())
                .transform(inTurn(run -> run(run, count(contents, run)), 1))
                .takeWhile(step -> step.found() != Found.NOT_INSPECTED)
                .mapNotNull(Step::added);
    }

    private static int count(Contents contents, LogSpan run) {
        Counted known = contents.runs().get(run.first().run());
        return known == null ? 0 : known.count();
    }

    private Mono<Step> run(LogSpan span, int known) {
        return log.objects()
                .names(ObjectNames.runPrefix(log.system(), span.first()))
                .filter(name -> ObjectNames.parse(name)
                        .filter(parsed -> parsed.kind() == CatalogName.Kind.SEGMENT)
                        .isPresent())
                .map(name ->
                        WalSegmentName.parse(name.value().substring(name.value().lastIndexOf('/') + 1)))
                .collectList()
                .flatMap(names -> names.size() <= known
                        ? Mono.just(new Step(Found.KNOWN, null))
                        : log.stored(names.get(0))
                                .flatMap(first -> kept(span.first().run(), names))
                                .defaultIfEmpty(new Step(Found.NOT_INSPECTED, null)));
    }

    private Mono<Step> kept(String run, List<WalSegmentName> names) {
        return Flux.fromIterable(names)
                .flatMapSequential(log::stored, REQUESTS_AT_ONCE, 1)
                .collectList()
                .filter(segments -> segments.size() == names.size())
                .flatMap(segments ->
                        log.index().keepRun(run, segments).thenReturn(new Step(Found.NEW, RunLog.of(run, segments))));
    }

    /** Writes the object about 256 directories again, if enough of them are new. */
    private Mono<Void> group(String group, List<RunLog> added) {
        WalSegmentName any = WalSegmentName.parse(group + "0000000000");
        return log.index()
                .of(any.timeline())
                .flatMap(contents -> log.index()
                        .group(contents, group)
                        .map(GroupLog::runs)
                        .flatMap(known -> {
                            Map<String, RunLog> runs = new TreeMap<>(known);
                            added.stream()
                                    .filter(run -> LogIndex.group(run.run()).equals(group))
                                    .forEach(run -> runs.put(run.run(), run));
                            List<String> others = new ArrayList<>(
                                    contents.runs().subMap(group, group + "~").keySet());
                            others.removeAll(runs.keySet());
                            if (runs.size() + others.size() - known.size() < MOST_NEW) {
                                return Mono.empty();
                            }
                            return Flux.fromIterable(others)
                                    .flatMapSequential(
                                            run -> log.index()
                                                    .segments(contents, run)
                                                    .map(segments -> RunLog.of(run, List.copyOf(segments.values()))),
                                            REQUESTS_AT_ONCE,
                                            1)
                                    .doOnNext(run -> runs.put(run.run(), run))
                                    .then(Mono.defer(() -> log.index().keepGroup(group, List.copyOf(runs.values()))));
                        }));
    }
}
