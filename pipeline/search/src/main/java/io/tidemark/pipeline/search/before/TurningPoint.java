package io.tidemark.pipeline.search.before;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.search.find.SearchEnd;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last position before an object was dropped or truncated, or lost rows, and what was committed after it.
 *
 * @param repository the repository whose WAL was searched
 * @param position where recovery must end; no record from here on is replayed
 * @param along the timeline that recovery follows
 * @param later number of other transactions that were committed after the position, in the archived WAL
 * @param laterUntil when the last of them was committed; null if there are none
 * @param others earlier transactions that removed an object of the same name, the newest first
 * @param searched where the search has ended
 */
public record TurningPoint(
        String repository,
        SystemIdentifier system,
        RemovedObjects removed,
        Lsn position,
        TimelineId along,
        long later,
        @Nullable Instant laterUntil,
        List<Other> others,
        SearchEnd searched) {
    /** Another transaction that matches the statement. */
    public record Other(RemovedObjects removed, Lsn position) {}

    public TurningPoint {
        others = List.copyOf(others);
    }
}
