package io.tidemark.pipeline.catalog.log;

import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.layout.CatalogName;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.spans.LogSpan;
import java.util.List;
import reactor.core.publisher.Flux;

/**
 * Lets the archiver keep the index up to date. A day's WAL that is not indexed would cost each plan of a restore thousands of requests, and
 * the next backup as many.
 */
public record ArchiverIndex(SystemIdentifier system, WalSegmentSize size) {
    /** The index is updated after so many segments. */
    public static final int EVERY = 64;

    /** Whether the index is to be updated when this segment is stored. The name decides, so that no process has to count. */
    public boolean isDueAfter(WalSegmentName segment) {
        return segment.fits(size) && number(segment) % EVERY == EVERY - 1;
    }

    private long number(WalSegmentName segment) {
        return Long.divideUnsigned(segment.start(size).value(), size.bytes());
    }

    /**
     * Adds the directories of the last segments up to this one. That makes up for one earlier update that has failed.
     *
     * @return how many directories were added; fails with the store's errors
     */
    public int update(SealedObjects objects, WalSegmentName newest) {
        ArchivedLog log = new ArchivedLog(objects, system, size);
        awaitDone(log.index().requireAccess());
        long earlier = Math.min(number(newest), 2 * EVERY - 1);
        WalSegmentName first =
                WalSegmentName.of(newest.timeline(), newest.start(size).plus(-earlier * size.bytes()), size);
        return new IndexKeeper(log).update(spans(objects, new LogSpan(first, newest)), Integer.MAX_VALUE);
    }

    /** Returns the segments in the directories of a span, each as a span of its own. */
    private List<LogSpan> spans(SealedObjects objects, LogSpan span) {
        return awaitList(Flux.fromStream(span.runs(size, LogSpan.Order.OLDEST_FIRST))
                .transform(inTurn(run -> objects.names(ObjectNames.runPrefix(system, run.first())), 1))
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(CatalogName.Segment.class)
                .map(name -> new LogSpan(name.segment(), name.segment())));
    }
}
