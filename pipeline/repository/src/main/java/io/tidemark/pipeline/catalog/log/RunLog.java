package io.tidemark.pipeline.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.List;

/**
 * Joined facts of the segments in one directory.
 *
 * @param run name of the directory, 16 hexadecimal digits
 * @param segments number of segments that were joined
 */
record RunLog(String run, int segments, LogFacts facts) {
    /** The longest list that is kept. If there is more, the segments' own facts are needed. */
    private static final int MOST = 32;

    static RunLog of(String run, List<SegmentLog> segments) {
        LogFacts all = LogFacts.NONE;
        for (SegmentLog segment : segments) {
            all = all.and(segment.facts().withoutCheckpoints().shortened(MOST), MOST);
        }
        return new RunLog(run, segments.size(), all);
    }

    RunLog and(RunLog next) {
        return new RunLog(run, segments + next.segments, facts.and(next.facts, MOST));
    }

    /** Whether the directory is complete, so that this description stays true: objects never change. */
    boolean isComplete(WalSegmentSize size) {
        return segments == size.segmentsPerLogId();
    }
}
