package io.tidemark.pipeline.postgres.wal.heap;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the rows in a page of a table, or the entries in a page of an index. All offsets in the page are checked. */
public final class HeapPage {
    private static final int HEADER_BYTES = 24;
    private static final int NORMAL = 1;

    private final ByteBuffer page;

    /** @param page the whole page, lent as long as the rows are used */
    public HeapPage(ByteBuffer page) {
        this.page = page.slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns all rows, also old versions that a deletion or an update has left. */
    public List<HeapRow> rows() {
        List<HeapRow> rows = new ArrayList<>();
        for (int number = 1; number <= lines(); number++) {
            row(number).ifPresent(rows::add);
        }
        return rows;
    }

    /** @param number from 1 */
    Optional<HeapRow> row(int number) {
        return item(number).flatMap(tuple -> HeapRow.of(number, tuple));
    }

    int lines() {
        if (page.limit() < HEADER_BYTES) {
            return 0;
        }
        int lower = page.getShort(12) & 0xffff;
        return Math.max(0, (Math.min(lower, page.limit()) - HEADER_BYTES) / Integer.BYTES);
    }

    Optional<ByteBuffer> item(int number) {
        if (number < 1 || number > lines()) {
            return Optional.empty();
        }
        int pointer = page.getInt(HEADER_BYTES + Integer.BYTES * (number - 1));
        int offset = pointer & 0x7fff;
        int length = pointer >>> 17;
        return (pointer >>> 15 & 3) == NORMAL && offset + length <= page.limit()
                ? Optional.of(page.slice(offset, length).order(ByteOrder.LITTLE_ENDIAN))
                : Optional.empty();
    }
}
