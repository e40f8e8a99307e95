package io.tidemark.pipeline.postgres.wal.heap;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A new version of a row, of which the update's record contains only the differences. The missing values come from the entries
 * that the catalog's indexes get for the row.
 */
final class MovedRow {
    private static final int ENTRY_HEADER = 8;
    private static final int LENGTH = 0x1fff;
    private static final int PLACE_BYTES = 6;

    // Source: PostgreSQL 15 to 19, access/nbtree.h: INDEX_ALT_TID_MASK, BT_IS_POSTING and BT_OFFSET_MASK.
    private static final int NO_PLACE = 0x2000;
    private static final int HAS_LIST = 0x2000;
    private static final int LIST_LENGTH = 0x0fff;

    private final NamingCatalog catalog;
    private final long database;
    private final long block;
    private final int number;
    private long oid;
    private @Nullable String name;
    private long schema;
    private boolean hasFile;
    private long tablespace;
    private long file;

    /** @param number of the row in its page */
    MovedRow(NamingCatalog catalog, BlockReference block, int number) {
        this.catalog = catalog;
        this.database = block.relation().database();
        this.block = block.block();
        this.number = number;
    }

    boolean isIndexed(RelFileLocator index) {
        long file = index.relation();
        return index.database() == database
                && (file == catalog.indexOfOids() || file == catalog.indexOfNames() || file == catalog.indexOfFiles());
    }

    /**
     * Searches the entries for the one that points to this row, and takes its values.
     *
     * @param entries one after the other
     * @return whether it was there
     */
    boolean isIn(RelFileLocator index, ByteBuffer entries) {
        int at = entries.position();
        while (at + ENTRY_HEADER <= entries.limit()) {
            int length = entries.getShort(at + 6) & LENGTH;
            if (length < ENTRY_HEADER || at + length > entries.limit()) {
                return false;
            }
            if (take(index, entries.slice(at, length).order(entries.order()))) {
                return true;
            }
            at += (length + 7) / 8 * 8;
        }
        return false;
    }

    boolean isIn(RelFileLocator index, HeapPage page) {
        return IntStream.rangeClosed(1, page.lines())
                .mapToObj(page::item)
                .flatMap(Optional::stream)
                .anyMatch(entry -> take(index, entry));
    }

    private boolean take(RelFileLocator index, ByteBuffer entry) {
        if (entry.limit() < ENTRY_HEADER || !pointsHere(entry)) {
            return false;
        }
        long file = index.relation();
        if (file == catalog.indexOfOids() && entry.limit() >= ENTRY_HEADER + 4) {
            oid = CatalogRow.oid(entry, ENTRY_HEADER);
        } else if (file == catalog.indexOfNames()) {
            takeName(entry);
        } else if (entry.limit() >= ENTRY_HEADER + 8) {
            hasFile = true;
            tablespace = CatalogRow.oid(entry, ENTRY_HEADER);
            this.file = CatalogRow.oid(entry, ENTRY_HEADER + 4);
        }
        return true;
    }

    /** Since PostgreSQL 15, rows of a catalog with the same key may share one entry, which has a list of their places after the key. */
    private boolean pointsHere(ByteBuffer entry) {
        if ((entry.getShort(6) & NO_PLACE) == 0) {
            return isHere(entry, 0);
        }
        int count = (entry.getShort(4) & HAS_LIST) == 0 ? 0 : entry.getShort(4) & LIST_LENGTH;
        long list = block(entry, 0);
        return list + (long) count * PLACE_BYTES <= entry.limit()
                && IntStream.range(0, count).anyMatch(i -> isHere(entry, (int) list + i * PLACE_BYTES));
    }

    private boolean isHere(ByteBuffer entry, int at) {
        return block(entry, at) == block && (entry.getShort(at + 4) & 0xffff) == number;
    }

    private static long block(ByteBuffer entry, int at) {
        return (entry.getShort(at) & 0xffffL) << 16 | entry.getShort(at + 2) & 0xffff;
    }

    /** Reads an index entry with a name, which contains the name, a NUL and, aligned, the schema. */
    private void takeName(ByteBuffer entry) {
        int end = ENTRY_HEADER;
        while (end < entry.limit() && entry.get(end) != 0) {
            end++;
        }
        int behind = (end + 4) / 4 * 4;
        byte[] bytes = new byte[end - ENTRY_HEADER];
        entry.get(ENTRY_HEADER, bytes);
        name = ServerEncoding.guess(bytes);
        schema = behind + 4 <= entry.limit() ? CatalogRow.oid(entry, behind) : 0;
    }

    /** Returns the row; empty until all values are known. */
    Optional<CatalogChange> change() {
        if (oid == 0 || name == null || catalog == NamingCatalog.RELATION && !hasFile) {
            return Optional.empty();
        }
        CatalogRow.Relation relation = catalog == NamingCatalog.RELATION
                ? new CatalogRow.Relation(schema, RelationKind.OTHER, tablespace, file, 0)
                : null;
        return Optional.of(new CatalogChange(catalog, database, new CatalogRow(oid, name, relation)));
    }
}
