package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.pipeline.postgres.wal.log.LogFacts;

/** A question about the log, which is asked about the facts of segments. */
@FunctionalInterface
public interface LogQuestion {
    /** Accepts every segment. */
    LogQuestion ANYTHING = facts -> true;

    /**
     * Whether the answer may be in the segments with these facts. The facts are those of one segment, or the joined facts of
     * many. Joined facts are often {@linkplain LogFacts#isCut cut}: then the missing entries could contain the answer.
     */
    boolean mayBeIn(LogFacts facts);
}
