package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import java.time.Instant;

/**
 * The description of an archived segment.
 *
 * @param archived when it was archived; everything in it was committed before
 */
public record SegmentLog(WalSegmentName segment, Instant archived, LogFacts facts) {
    SegmentLog with(LogFacts other) {
        return new SegmentLog(segment, archived, other);
    }
}
