package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Segments of one directory, with what the index knows about the objects that are there now.
 *
 * @param mayExist false for a segment that need not be asked, because a listing lacks it
 */
record KnownRun(LogSpan span, Map<WalSegmentName, IndexLine> segments, Predicate<WalSegmentName> mayExist) {
    static KnownRun unknown(LogSpan span) {
        return new KnownRun(span, Map.of(), any -> true);
    }

    /** Returns what the index says about a segment; null if it does not know the segment. */
    @Nullable
    SegmentLog log(WalSegmentName segment, WalSegmentSize size) {
        IndexLine own = segments.get(segment);
        if (own == null || !own.log().facts().isCut(LogFacts.Part.LONG_ENDS)) {
            return own == null ? null : own.log();
        }
        IndexLine next = segments.get(segment.next(size));
        return next == null ? own.log() : LongEnds.before(next.log().facts(), own.log());
    }

    /**
     * Empty if none of the segments can contain the answer.
     *
     * @param listed the directory or the group that is listed if the log has no listing
     */
    static Mono<KnownRun> of(ArchivedLog log, LogSpan span, LogQuestion question, String listed) {
        LogIndex index = log.index();
        WalSegmentSize size = log.segmentSize();
        String run = span.first().run();
        return index.of(span.timeline()).flatMap(contents -> {
            if (!contents.runs().containsKey(run) && !contents.groups().containsKey(LogIndex.group(run))) {
                return Mono.just(unknown(span));
            }
            return log.listing(span.timeline(), listed)
                    .filter(wal -> wal.hasAny(span, size))
                    .flatMap(wal -> index.group(contents, LogIndex.group(run))
                            .filter(group -> !(group.isCurrent(wal.versions()) && group.isWithout(question, size)))
                            .filter(group -> {
                                RunLog known = group.run(run);
                                return known == null
                                        || known.version() != wal.versions().of(run)
                                        || !known.isComplete(size)
                                        || question.mayBeIn(known.facts());
                            })
                            .flatMap(group -> index.lines(contents, run).defaultIfEmpty(Map.of()))
                            .flatMap(lines -> index.current(lines, span.first(), wal))
                            .map(lines -> new KnownRun(span, lines, one -> wal.hasAny(new LogSpan(one, one), size))));
        });
    }
}
