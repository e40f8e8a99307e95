package io.tidemark.pipeline.search.names;

import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a version of a row is. A record that deletes a row says only this about it.
 *
 * <p>Source: PostgreSQL 15 to 19, access/heapam_xlog.h: xl_heap_insert, xl_heap_delete, xl_heap_update.
 *
 * @param number in its page, from 1
 */
record RowPlace(long database, long file, long block, int number) {
    private static final int OLD_NUMBER_AT = 4;
    private static final int UPDATED_NUMBER_AT = 12;

    /** Returns the version that a record deletes or replaces; empty for other records. */
    static Optional<RowPlace> leftBy(WalRecord record) {
        RowChange.Kind kind = kind(record);
        // An update that moves the row to another page names the old page second.
        return kind == null || kind == RowChange.Kind.INSERTED
                ? Optional.empty()
                : of(record, Math.min(1, record.blocks().size() - 1), OLD_NUMBER_AT);
    }

    /** Returns the one version that a record inserts, or that an update makes; empty for other records. */
    static Optional<RowPlace> madeBy(WalRecord record) {
        RowChange.Kind kind = kind(record);
        return kind == null || kind == RowChange.Kind.DELETED
                ? Optional.empty()
                : of(record, 0, kind == RowChange.Kind.INSERTED ? 0 : UPDATED_NUMBER_AT);
    }

    private static RowChange.@Nullable Kind kind(WalRecord record) {
        return record.resourceManager().equals(RmgrId.HEAP) && !record.blocks().isEmpty()
                ? RowChange.Kind.of(RmgrId.HEAP.number(), record.operation())
                : null;
    }

    private static Optional<RowPlace> of(WalRecord record, int block, int numberAt) {
        ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
        BlockReference page = record.blocks().get(block);
        return main.limit() < numberAt + Short.BYTES
                ? Optional.empty()
                : Optional.of(new RowPlace(
                        page.relation().database(),
                        page.relation().relation(),
                        page.block(),
                        main.getShort(numberAt) & 0xffff));
    }
}
