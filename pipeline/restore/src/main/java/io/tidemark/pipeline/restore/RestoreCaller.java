package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.restore.saved.SavedRepository;
import io.tidemark.pipeline.search.before.Candidates;

/** The person or the program that has asked for a restore. The methods may block. */
public interface RestoreCaller {
    void warn(String text);

    boolean accepts(Objection objection);

    /** Whether a repository that a backup names may be contacted. Any node can have forged its address. */
    default boolean trusts(SavedRepository repository) {
        return false;
    }

    /** Returns who decides if it is not certain which transaction ran a statement. */
    default Candidates.Choice choice() {
        return candidates -> {
            throw new UsageError("several transactions match the statement");
        };
    }
}
