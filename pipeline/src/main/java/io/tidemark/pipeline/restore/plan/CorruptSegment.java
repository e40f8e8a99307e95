package io.tidemark.pipeline.restore.plan;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.failure.IntegrityFailed;

/** An archived segment that a plan could not read, and the reason. */
public record CorruptSegment(WalSegmentName segment, WalSegmentSize size, RuntimeException why) {
    /**
     * Fails if recovery needs this segment.
     *
     * @param replayEnd the position after the last record that recovery reads
     */
    void requireBehind(Lsn replayEnd) {
        if (segment.start(size).isBefore(replayEnd)) {
            throw refusal();
        }
    }

    IntegrityFailed refusal() {
        return new IntegrityFailed(
                "WAL " + segment + " on the way to the target cannot be used: " + why.getMessage(),
                "tidemark verify --repair takes it from another repository, and tidemark archive-push from a pg_wal that still"
                        + " has it. You can restore to an earlier point: --lsn with a position before "
                        + segment.start(size),
                why);
    }
}
