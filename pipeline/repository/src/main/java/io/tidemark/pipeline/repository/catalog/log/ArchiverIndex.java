package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import java.util.List;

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
        awaitDone(new LogIndex(objects, system).requireAccess());
        long earlier = Math.min(number(newest), 2 * EVERY - 1);
        WalSegmentName first =
                WalSegmentName.of(newest.timeline(), newest.start(size).plus(-earlier * size.bytes()), size);
        List<String> directories = new LogSpan(first, newest)
                .runs(size, LogSpan.Order.OLDEST_FIRST)
                .map(run -> ObjectNames.runPrefix(system, run.first()))
                .toList();
        ListedWal wal = await(ListedWal.of(objects.store(), directories, new StreamedWal()));
        wal.segments().leaveOut(size);
        return new IndexKeeper(new ArchivedLog(objects, new StoredSegments(objects, system), size, wal))
                .update(wal.segments().spans(size), Integer.MAX_VALUE);
    }
}
