package io.tidemark.pipeline.postgres.wal.heap;

import io.tidemark.pipeline.postgres.wal.BlockImage;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds the record with which DROP DATABASE marks a database as invalid before it removes the files: {@code datconnlimit}
 * becomes -2. This change is made in place, so it stays even if the transaction is rolled back.
 *
 * <p>Source: PostgreSQL 15 to 19, src/backend/commands/dbcommands.c, DATCONNLIMIT_INVALID_DB; heap_xlog_inplace
 * (heapam_xlog.c).
 */
final class InvalidDatabase {
    private static final int IN_PLACE = 0x70;
    private static final int CONNECTION_LIMIT_AT = 80;
    private static final int INVALID = -2;

    private InvalidDatabase() {}

    static OptionalLong of(WalRecord record) {
        if (!record.blockBytes().hasRemaining()
                || !record.resourceManager().equals(RmgrId.HEAP)
                || (record.operation() & IN_PLACE) != IN_PLACE
                || // Of the tables that all databases share, only pg_database is changed in place.
                record.blocks().get(0).relation().database() != 0) {
            return OptionalLong.empty();
        }
        return columns(record)
                .filter(row -> row.remaining() >= CONNECTION_LIMIT_AT + 4)
                .map(row -> row.slice().order(ByteOrder.LITTLE_ENDIAN))
                .filter(row -> row.getInt(CONNECTION_LIMIT_AT) == INVALID)
                .map(row -> OptionalLong.of(CatalogRow.oid(row, 0)))
                .orElse(OptionalLong.empty());
    }

    private static Optional<ByteBuffer> columns(WalRecord record) {
        BlockReference block = record.blocks().get(0);
        BlockImage image = block.image();
        ByteBuffer bytes = record.blockBytes();
        if (image == null || block.dataLength() > 0) {
            int from = image == null ? 0 : image.length();
            return Optional.of(bytes.slice(bytes.position() + from, block.dataLength()));
        }
        ByteBuffer main = record.mainData().order(ByteOrder.LITTLE_ENDIAN);
        return main.remaining() < 2
                ? Optional.empty()
                : PageImage.page(image, bytes.slice(bytes.position(), image.length()))
                        .flatMap(page -> new HeapPage(page).row(main.getShort(main.position()) & 0xffff))
                        .map(HeapRow::columns);
    }
}
