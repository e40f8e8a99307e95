package io.tidemark.it.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.RecordName;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A WAL record as the extension pg_walinspect describes it, or as Tidemark's reader does. PostgreSQL has the extension from
 * version 15 on.
 */
record InspectedRecord(
        Lsn start,
        Lsn end,
        Lsn previous,
        long xid,
        String resourceManager,
        String type,
        int length,
        int mainData,
        int images,
        List<String> blocks) {
    private static final Pattern BLOCK = Pattern.compile("blkref (#\\d+: rel \\S+ fork \\w+ blk \\d+)( \\(FPW)?");
    private static final String QUESTION =
            "SELECT start_lsn, end_lsn, prev_lsn, xid, resource_manager, record_type, record_length, main_data_length, fpi_length, block_ref"
                    + " FROM pg_get_wal_records_info('%s', pg_current_wal_flush_lsn())";

    /** Returns all records from a position on, as pg_walinspect describes them. */
    static List<InspectedRecord> all(Connection session, Lsn from) throws SQLException {
        List<InspectedRecord> all = new ArrayList<>();
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(QUESTION.formatted(from))) {
            while (row.next()) {
                all.add(new InspectedRecord(
                        Lsn.parse(row.getString(1)),
                        Lsn.parse(row.getString(2)),
                        Lsn.parse(row.getString(3)),
                        Long.parseLong(row.getString(4)),
                        row.getString(5),
                        row.getString(6),
                        row.getInt(7),
                        row.getInt(8),
                        row.getInt(9),
                        blocks(row.getString(10))));
            }
        }
        return all;
    }

    static InspectedRecord of(WalRecord record) {
        return new InspectedRecord(
                record.start().lsn(),
                record.end(),
                record.previous(),
                record.xid(),
                record.resourceManager().toString(),
                RecordName.of(record),
                record.totalLength(),
                record.mainDataLength(),
                record.imageBytes(),
                record.blocks().stream().map(InspectedRecord::block).toList());
    }

    private static List<String> blocks(@Nullable String told) {
        return told == null
                ? List.of()
                : BLOCK.matcher(told)
                        .results()
                        .map(found -> found.group(1) + (found.group(2) == null ? "" : " with image"))
                        .toList();
    }

    private static String block(BlockReference block) {
        return "#" + block.id() + ": rel " + block.relation() + " fork "
                + block.fork().name().toLowerCase(Locale.ROOT) + " blk " + block.block()
                + (block.image() == null ? "" : " with image");
    }
}
