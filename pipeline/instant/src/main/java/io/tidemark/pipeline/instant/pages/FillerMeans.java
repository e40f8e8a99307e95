package io.tidemark.pipeline.instant.pages;

import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.restore.files.RangeReading;
import java.time.Clock;
import reactor.core.scheduler.Scheduler;

/**
 * The threads and the memory of a filler.
 *
 * @param reading as an ordinary restore would read with all of the memory
 */
public record FillerMeans(
        RangeReading reading, long memoryBytes, Scheduler cpu, Scheduler files, Clock clock, EventLog events) {
    private static final int MOST_READS_AT_ONCE = 32;

    /** Who needs a page. Each has requests of its own, so that a read of the server never waits behind the filling. */
    enum Urgency {
        SERVER,
        BACKGROUND
    }

    RangeReading readingFor(Urgency urgency) {
        return urgency == Urgency.SERVER
                ? RangeReading.within(memoryBytes / 4, ChunkReference.MAX_CHUNK_BYTES, MOST_READS_AT_ONCE)
                : RangeReading.within(memoryBytes / 4 * 3, reading.rangeBytes(), reading.parallel());
    }

    long layoutBytes() {
        return memoryBytes / 8;
    }
}
