package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;

/**
 * A restore point that was created, and its place in the WAL.
 *
 * @param segment that contains the whole record
 */
record RestorePoint(String name, WalSegmentName segment, WalSegmentSize size) {
    /**
     * The size of its record: header 24, data header 2, time 8, name 64, and alignment. Source: PostgreSQL 17,
     * xl_restore_point.
     */
    private static final int RECORD_BYTES = 104;

    private static final int WAL_BLOCK_BYTES = 8192;
    private static final int ATTEMPTS = 8;

    /**
     * Creates a restore point, and repeats this until the whole record is on one page. If the record crossed a page border, the
     * header of the second page would be in the middle of the name, and a search could not find the name.
     *
     * @param name letters, digits and hyphens
     */
    static RestorePoint set(PostgresConnection connection, String name, ServerState state) {
        WalSegmentSize size =
                new WalSegmentSize((int) state.number("wal_segment_size").orElse(WalSegmentSize.DEFAULT.bytes()));
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            QueryResult.Row row = await(connection.query(
                            "SELECT lsn, pg_catalog.pg_walfile_name(lsn) AS file FROM pg_catalog.pg_create_restore_point('"
                                    + name + "') AS lsn"))
                    .single();
            Lsn end = Lsn.parse(requireNonNull(row.text("lsn")));
            TimelineId timeline =
                    WalSegmentName.parse(requireNonNull(row.text("file"))).timeline();
            if (isOnOnePage(end)) {
                return new RestorePoint(name, WalSegmentName.of(timeline, end.plus(-1), size), size);
            }
        }
        throw new PostgresFailed("no restore point of " + ATTEMPTS + " fits on one page of WAL");
    }

    static boolean isOnOnePage(Lsn end) {
        return end.plus(-1)
                .alignedDown(WAL_BLOCK_BYTES)
                .equals(end.plus(-RECORD_BYTES).alignedDown(WAL_BLOCK_BYTES));
    }
}
