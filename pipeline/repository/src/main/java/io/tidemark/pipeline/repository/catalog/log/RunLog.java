package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import java.util.Collection;

/**
 * Joined facts of the segments in one directory.
 *
 * @param run name of the directory, 16 hexadecimal digits
 * @param segments number of segments that were joined
 * @param version as {@link WalVersions} has it for those segments
 */
record RunLog(String run, int segments, LogFacts facts, long version) {
    /** The version of a description that does not name one. It fits no listing. */
    static final long UNBOUND = 1;

    /** The longest list that is kept. If there is more, the segments' own facts are needed. */
    private static final int MOST = 32;

    static RunLog of(String run, Collection<IndexLine> segments) {
        LogFacts all = LogFacts.NONE;
        for (IndexLine line : segments) {
            all = all.and(line.log().facts().withoutCheckpoints().shortened(MOST), MOST);
        }
        return new RunLog(run, segments.size(), all, WalVersions.of(segments));
    }

    RunLog and(RunLog next) {
        return new RunLog(run, segments + next.segments, facts.and(next.facts, MOST), version + next.version);
    }

    /** Whether this describes every segment that the directory can have. */
    boolean isComplete(WalSegmentSize size) {
        return segments == size.segmentsPerLogId();
    }
}
