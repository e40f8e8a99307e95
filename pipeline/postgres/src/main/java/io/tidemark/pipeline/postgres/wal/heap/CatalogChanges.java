package io.tidemark.pipeline.postgres.wal.heap;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds new rows of the system catalogs that contain the names of objects. Takes the log's records in order, in one thread.
 * Records without block bytes cost nothing.
 *
 * <p>If an update puts the new row into the same page, its record contains only the differences to the old row: neither its OID
 * nor the whole new name. But OIDs, names and file numbers are all indexed, so the missing values are in the new index entries
 * that point to the row. If an update makes no new index entries, it has not changed any of these values.
 */
public final class CatalogChanges {
    private static final int INSERT = 0x00;
    private static final int UPDATE = 0x20;
    private static final int OPERATIONS = 0x70;

    /** XLOG_BTREE_INSERT_POST: a new entry goes into one that several rows share. Its place in their list comes first. */
    private static final int INSERT_INTO_LIST = 0x50;

    private static final int UPDATE_BYTES = 14;
    private static final int ONLY_DIFFERENCE = 0x20 | 0x40;

    /** Length of a row's header in the log: two masks and the length that the header has in a page. */
    private static final int HEADER_IN_LOG = 5;

    private static final int HEADER_IN_PAGE = 23;

    /** The largest number of transactions that change these catalogs at the same time. */
    private static final int MOST_MOVED = 64;

    /** After so many transactions, those that have begun in earlier records are long over. */
    private static final int MOST_WRITING = 4096;

    private final Map<Long, MovedRow> moved = new LinkedHashMap<>();

    /** The transactions that have changed a row of these catalogs. */
    private final Set<Long> writing = new HashSet<>();

    private boolean lacksRow;

    /** @return empty for a record that names nothing, or contains only a part of the new row */
    public Optional<CatalogChange> of(WalRecord record) {
        if (!record.blockBytes().hasRemaining()
                || !(record.resourceManager().equals(RmgrId.HEAP)
                        || record.resourceManager().equals(RmgrId.BTREE))) {
            return Optional.empty();
        }
        List<BlockBytes> parts = BlockBytes.of(record);
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        if (record.resourceManager().equals(RmgrId.HEAP)) {
            if (writing.size() < MOST_WRITING) {
                writing.add(record.xid());
            }
            return row(record, parts.get(0));
        }
        lacksRow |= record.xid() != 0
                && writing.size() < MOST_WRITING
                && !writing.contains(record.xid())
                && NamingCatalog.isIndex(parts.get(0).block().relation().relation());
        return entry(record, parts);
    }

    /** Returns whether a row still waits for its index entries. */
    public boolean lacksEntries() {
        return !moved.isEmpty();
    }

    /** Returns whether an index entry has come without its row. The row is then in earlier records, and neither part gives a name alone. */
    public boolean lacksRow() {
        return lacksRow;
    }

    /** Returns the OID of the database that the record marks as invalid; empty for any other record. */
    public static OptionalLong invalidatedDatabase(WalRecord record) {
        return InvalidDatabase.of(record);
    }

    /** Returns the columns of the one row that a record inserts; empty for other records, and for one without block bytes. */
    public static Optional<ByteBuffer> insertedRow(WalRecord record) {
        ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
        if (!record.resourceManager().equals(RmgrId.HEAP)
                || (record.operation() & OPERATIONS) != INSERT
                || main.limit() < 2) {
            return Optional.empty();
        }
        return BlockBytes.of(record).stream().findFirst().flatMap(part -> columns(part, main.getShort(0) & 0xffff));
    }

    private Optional<CatalogChange> row(WalRecord record, BlockBytes part) {
        NamingCatalog catalog =
                NamingCatalog.ofTable(part.block().relation().relation()).orElse(null);
        ByteBuffer main = record.mainData().order(ByteOrder.LITTLE_ENDIAN);
        int operation = record.operation() & OPERATIONS;
        boolean update = operation == UPDATE && main.remaining() >= UPDATE_BYTES;
        if (catalog == null || !update && (operation != INSERT || main.remaining() < 2)) {
            return Optional.empty();
        }
        int number = (update ? main.getShort(main.position() + 12) : main.getShort(main.position())) & 0xffff;
        if (part.data().hasRemaining() && update && (main.get(main.position() + 7) & ONLY_DIFFERENCE) != 0) {
            remember(record.xid(), new MovedRow(catalog, part.block(), number));
            return Optional.empty();
        }
        return columns(part, number)
                .flatMap(row -> catalog == NamingCatalog.RELATION
                        ? CatalogRow.ofRelation(row, record.postgresMajor())
                        : CatalogRow.ofOther(row))
                .map(row -> new CatalogChange(catalog, part.block().relation().database(), row));
    }

    private static Optional<ByteBuffer> columns(BlockBytes part, int number) {
        ByteBuffer data = part.data();
        if (data.remaining() > HEADER_IN_LOG) {
            int from = HEADER_IN_LOG + (data.get(data.position() + 4) & 0xff) - HEADER_IN_PAGE;
            return from < HEADER_IN_LOG || from > data.remaining()
                    ? Optional.empty()
                    : Optional.of(data.slice(data.position() + from, data.remaining() - from));
        }
        return Optional.ofNullable(pageWithoutData(part))
                .flatMap(page -> new HeapPage(page).row(number))
                .map(HeapRow::columns);
    }

    private void remember(long xid, MovedRow row) {
        moved.put(xid, row);
        if (moved.size() > MOST_MOVED) {
            moved.remove(moved.keySet().iterator().next());
        }
    }

    private Optional<CatalogChange> entry(WalRecord record, List<BlockBytes> parts) {
        MovedRow row = moved.get(record.xid());
        if (row == null || !row.isIndexed(parts.get(0).block().relation())) {
            return Optional.empty();
        }
        for (BlockBytes part : parts) {
            ByteBuffer page = pageWithoutData(part);
            ByteBuffer data = part.data();
            if (record.operation() == INSERT_INTO_LIST && data.remaining() > Short.BYTES) {
                data = data.slice(Short.BYTES, data.remaining() - Short.BYTES).order(data.order());
            }
            if (row.isIn(part.block().relation(), data)
                    || page != null && row.isIn(part.block().relation(), new HeapPage(page))) {
                break;
            }
        }
        Optional<CatalogChange> change = row.change();
        if (change.isPresent()) {
            moved.remove(record.xid());
        }
        return change;
    }

    private static @Nullable ByteBuffer pageWithoutData(BlockBytes part) {
        return part.data().hasRemaining() ? null : part.page();
    }
}
