package io.tidemark.pipeline.postgres.wal.heap;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which columns each update in some pages has changed. The record of an update may have only the differences to the old row. So this class keeps the
 * rows of these pages, from the page image that follows a checkpoint. It compares bytes, and decodes no value. For one thread.
 *
 * <p>Source: PostgreSQL 15 to 19, access/heapam_xlog.h; access/heap/heapam.c, log_heap_update.
 */
public final class UpdatedColumns {
    private static final int OLD_PAGE = 1;
    private static final int OLD_LINE_AT = 4;
    private static final int FLAGS_AT = 7;
    private static final int NEW_LINE_AT = 12;
    private static final int LINES_AT = 4;
    private static final int HAS_PREFIX = 0x20;
    private static final int HAS_SUFFIX = 0x40;

    private final Map<Page, Map<Integer, StoredRow>> pages = new HashMap<>();

    /** A page of a table's main fork. */
    public record Page(RelFileLocator file, long number) {}

    /**
     * How a column is stored, as in {@code pg_attribute}.
     *
     * @param length -1 if it varies
     * @param alignment in bytes
     * @param hasMissingValue whether a row from before ADD COLUMN has a value for it, and not NULL
     */
    public record Layout(int length, int alignment, boolean hasMissingValue) {}

    /**
     * The positions of columns, from 0.
     *
     * @param possible those for which the old row has no value of its own, because they were added later
     */
    public record Changed(BitSet certain, BitSet possible) {}

    /**
     * An update whose old and new row are both known.
     *
     * @param line where the new row is in its page
     */
    public static final class Update {
        private final Page page;
        private final int line;
        private final StoredRow old;
        private final StoredRow made;

        private Update(Page page, int line, StoredRow old, StoredRow made) {
            this.page = page;
            this.line = line;
            this.old = old;
            this.made = made;
        }

        public Page page() {
            return page;
        }

        public int line() {
            return line;
        }

        /**
         * Returns the columns that differ; empty if the rows do not fit the layouts.
         *
         * @param layouts of all columns, also of dropped ones
         */
        public Optional<Changed> changed(List<Layout> layouts) {
            return old.differences(made, layouts);
        }
    }

    /** @param wanted only the rows of these are kept */
    public UpdatedColumns(Set<Page> wanted) {
        wanted.forEach(page -> pages.put(page, new HashMap<>()));
    }

    /** Takes the next record, which must have its {@linkplain WalRecord#blockBytes block bytes} if it changes one of the pages. */
    public Optional<Update> take(WalRecord record) {
        if (record.blocks().stream().allMatch(block -> rowsOf(block) == null)) {
            return Optional.empty();
        }
        List<BlockBytes> parts = BlockBytes.of(record);
        try {
            if (!parts.isEmpty()) {
                return take(record, parts);
            }
        } catch (IndexOutOfBoundsException | BufferUnderflowException | IllegalArgumentException malformed) {
            // The rows of these pages are forgotten below, because this record may have replaced some.
        }
        record.blocks().forEach(block -> Optional.ofNullable(rowsOf(block)).ifPresent(Map::clear));
        return Optional.empty();
    }

    private Optional<Update> take(WalRecord record, List<BlockBytes> parts) {
        parts.forEach(this::takeImage);
        RowChange change = RowChange.of(record);
        BlockBytes first = parts.get(0);
        Map<Integer, StoredRow> rows = rowsOf(first.block());
        if (change == null || rows == null || change.isMove() || change.rows() < 0) {
            return Optional.empty();
        }
        ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
        if (change.kind() == RowChange.Kind.UPDATED) {
            return update(main, parts, rows);
        }
        if (change.kind() == RowChange.Kind.INSERTED && first.block().image() == null) {
            if (record.resourceManager().equals(RmgrId.HEAP)) {
                rows.put((int) main.getShort(0), StoredRow.inRecord(first.data()));
            } else {
                insertMany(main, first, change.rows(), rows);
            }
        }
        return Optional.empty();
    }

    private void takeImage(BlockBytes part) {
        Map<Integer, StoredRow> rows = rowsOf(part.block());
        if (rows == null || part.block().image() == null) {
            return;
        }
        rows.clear();
        ByteBuffer image = part.page();
        if (image != null) {
            HeapPage page = new HeapPage(image);
            for (int line = 1; line <= page.lines(); line++) {
                ByteBuffer tuple = page.item(line).orElse(null);
                if (tuple != null) {
                    rows.put(line, StoredRow.inPage(tuple));
                }
            }
        }
    }

    /** Each row has its length and a header of five bytes, and begins at an even position. */
    private static void insertMany(ByteBuffer main, BlockBytes part, int count, Map<Integer, StoredRow> rows) {
        boolean isNewPage = part.block().initialization() == BlockReference.Initialization.MADE_ANEW;
        int at = 0;
        for (int i = 0; i < count; i++) {
            int length = StoredRow.HEADER_IN_RECORD + (part.data().getShort(at) & 0xffff);
            rows.put(
                    isNewPage ? i + 1 : main.getShort(LINES_AT + i * Short.BYTES),
                    StoredRow.inRecord(part.data().slice(at + Short.BYTES, length)));
            at += Short.BYTES + length + length % 2;
        }
    }

    private Optional<Update> update(ByteBuffer main, List<BlockBytes> parts, Map<Integer, StoredRow> rows) {
        BlockBytes first = parts.get(0);
        Map<Integer, StoredRow> oldRows = rowsOf(parts.stream()
                .map(BlockBytes::block)
                .filter(block -> block.id() == OLD_PAGE && block.fork() == ForkNumber.MAIN)
                .findFirst()
                .orElse(first.block()));
        StoredRow old = oldRows == null ? null : oldRows.get((int) main.getShort(OLD_LINE_AT));
        int line = main.getShort(NEW_LINE_AT);
        if (first.block().image() == null) {
            ByteBuffer data = first.data();
            int prefix = (main.get(FLAGS_AT) & HAS_PREFIX) == 0 ? 0 : data.getShort() & 0xffff;
            int suffix = (main.get(FLAGS_AT) & HAS_SUFFIX) == 0 ? 0 : data.getShort() & 0xffff;
            StoredRow logged = StoredRow.inRecord(data.slice());
            if (prefix + suffix == 0) {
                rows.put(line, logged);
            } else if (old != null) {
                rows.put(line, logged.within(old, prefix, suffix));
            } else {
                rows.remove(line);
            }
        }
        StoredRow made = rows.get(line);
        return old == null || made == null
                ? Optional.empty()
                : Optional.of(new Update(
                        new Page(first.block().relation(), first.block().block()), line, old, made));
    }

    private @Nullable Map<Integer, StoredRow> rowsOf(BlockReference block) {
        return block.fork() == ForkNumber.MAIN ? pages.get(new Page(block.relation(), block.block())) : null;
    }
}
