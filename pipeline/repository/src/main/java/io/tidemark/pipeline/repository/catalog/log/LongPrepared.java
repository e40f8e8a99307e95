package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Part;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.Comparator;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Says where metadata of releases up to 1.4.0 may lack a COMMIT PREPARED of more than 1 MiB. That record leaves no sign in its own segment. But
 * its PREPARE TRANSACTION is at least as long and does leave one, so each later segment of those releases is in doubt.
 *
 * @param from the start of the segment with the first such PREPARE TRANSACTION
 */
record LongPrepared(Lsn from) {
    static final LongPrepared NONE = new LongPrepared(LogSpan.END);

    /**
     * Blocks. Makes one request for a path that a later release has archived from its beginning.
     *
     * @param ways the spans of each path, the oldest first
     */
    static LongPrepared on(ArchivedLog log, StoredSegments segments, List<List<LogSpan>> ways) {
        return ways.stream()
                .filter(way -> !way.isEmpty() && mayBeOld(segments, way.get(0).first()))
                .flatMap(way -> awaitOptional(first(log, way)).stream())
                .map(found -> found.segment().start(log.segmentSize()))
                .min(Comparator.naturalOrder())
                .map(LongPrepared::new)
                .orElse(NONE);
    }

    /** Reads only the segments that have the sign of a long record. One that cannot be read may have such a PREPARE TRANSACTION. */
    private static Mono<SegmentLog> first(ArchivedLog log, List<LogSpan> way) {
        return log.ofInspected()
                .forwards(way, facts -> facts.isCut(Part.LONG_PREPARE) || facts.isCut(Part.LONG_ENDS))
                .transform(inTurn(
                        marked -> log.of(marked.segment())
                                .filter(read -> read.facts().isCut(Part.LONG_PREPARE))
                                .onErrorReturn(marked),
                        1))
                .next();
    }

    private static boolean mayBeOld(StoredSegments segments, WalSegmentName segment) {
        return await(segments.find(segment)
                .map(form -> LogFactsField.of(form.facts())
                        .filter(facts -> facts.seam() != null)
                        .isEmpty())
                .onErrorReturn(true));
    }

    /** Whether the metadata of WAL that ends at a position may lack such a commit. */
    boolean doubts(LogFacts facts, Lsn end) {
        return end.isAfter(from) && facts.lacksSeam();
    }

    /** Returns the facts, with the mark for long ends if they are in doubt. */
    LogFacts marked(LogFacts facts, Lsn end) {
        return doubts(facts, end) ? facts.with(Part.LONG_ENDS) : facts;
    }
}
