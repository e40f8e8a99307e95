package io.tidemark.pipeline.repository.catalog.recovery;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The timelines of a cluster that a restore to the newest moment may end on.
 *
 * @param latest the newest timeline that is not abandoned
 * @param lines that one, and then those that were in use beside it; empty if there are none
 * @param parallel why each of the others is there; empty if a restore need not ask
 * @param abandoned the timelines that a person has abandoned
 * @param stillWritten for each abandoned timeline that was used afterwards, a sentence that says so
 * @param leftOut empty while a restore must ask
 */
public record TimelinesInUse(
        @Nullable TimelineId latest,
        List<Line> lines,
        List<ParallelTimelines.Parallel> parallel,
        SortedSet<TimelineId> abandoned,
        List<String> stillWritten,
        List<LeftOut> leftOut) {

    /** For a cluster that has only one timeline, or no backup. */
    public static final TimelinesInUse NO_CHOICE =
            new TimelinesInUse(null, List.of(), List.of(), Collections.emptySortedSet(), List.of(), List.of());

    /** A path through the timelines, and the period that a restore along it can reach. */
    public record Line(TimelinePath path, RecoveryWindow span) {}

    /** Archived commits of a timeline that lie after the position at which a standby was promoted. */
    public record LeftOut(TimelineId timeline, Lsn branch, long commits) {}

    public TimelinesInUse {
        leftOut = List.copyOf(leftOut);
        lines = List.copyOf(lines);
        parallel = List.copyOf(parallel);
        stillWritten = List.copyOf(stillWritten);
    }

    /** Whether a restore asks which timeline is meant. */
    public boolean isUndecided() {
        return !parallel.isEmpty();
    }

    /** Returns the newest timeline that is not abandoned; empty for {@link #NO_CHOICE}. */
    public Optional<TimelineId> newest() {
        return Optional.ofNullable(latest);
    }
}
