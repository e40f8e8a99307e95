package io.tidemark.pipeline.search.find;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.search.rows.CommittedRows;
import io.tidemark.pipeline.search.rows.TableRows;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A committed transaction that changed rows of the table that was searched for.
 *
 * @param at where its commit record begins, on the timeline that wrote it
 * @param along the timeline that a restore must follow to reach it; null if there is only one possible timeline
 * @param mostOf the kinds of change of which it has more than each other transaction
 */
public record TableChange(
        CommittedRows rows, WalLocation at, @Nullable TimelineId along, Set<RowChange.Kind> mostOf) {

    /** The same as JSON shows it among events. */
    public record Shown(String event, Instant time, long timeline, Lsn lsn, long xid, List<TableRows.Shown> tables) {}

    public Shown shown() {
        return new Shown(
                "rows",
                rows.time(),
                at.timeline().number(),
                at.lsn(),
                rows.xid(),
                rows.tables().stream().map(TableRows::shown).toList());
    }
}
