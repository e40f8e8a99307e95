package io.tidemark.pipeline.postgres.wal.heap;

import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns.Changed;
import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns.Layout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * A copy of a row's bytes. Input that is too short for its header causes an {@link IndexOutOfBoundsException}.
 *
 * <p>Source: PostgreSQL 15 to 19, access/htup_details.h, access/tupmacs.h and varatt.h.
 */
final class StoredRow {
    /** A record has only the last part of a row's header: two masks, and the length of the whole header. */
    static final int HEADER_IN_RECORD = 5;

    private static final int HEADER_IN_PAGE = 23;
    private static final int COLUMNS = 0x07FF;
    private static final int HAS_NULLS = 1;

    /** The pointer to a value in the TOAST table has two bytes of header, and four numbers. */
    private static final int TOAST_POINTER = 18;

    private static final ByteBuffer NULL = ByteBuffer.allocate(0);

    private final int columns;

    /** A bit for each column that has a value. */
    private final BitSet present;

    private final byte[] data;

    private StoredRow(int columns, BitSet present, byte[] data) {
        this.columns = columns;
        this.present = present;
        this.data = data;
    }

    static StoredRow inPage(ByteBuffer tuple) {
        int from = HEADER_IN_PAGE - HEADER_IN_RECORD;
        return inRecord(tuple.slice(from, tuple.limit() - from));
    }

    static StoredRow inRecord(ByteBuffer row) {
        ByteBuffer in = row.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        int columns = in.getShort(0) & COLUMNS;
        ByteBuffer bitmap = in.slice(HEADER_IN_RECORD, (in.get(4) & 0xff) - HEADER_IN_PAGE);
        BitSet present = new BitSet();
        if ((in.getShort(2) & HAS_NULLS) == 0) {
            present.set(0, columns);
        } else {
            present.or(BitSet.valueOf(bitmap));
        }
        int from = HEADER_IN_RECORD + bitmap.limit();
        byte[] data = new byte[in.limit() - from];
        in.get(from, data);
        return new StoredRow(columns, present, data);
    }

    /** Returns the whole row, of which this one has only the middle. So many bytes at each end are those of the old row. */
    StoredRow within(StoredRow old, int prefix, int suffix) {
        return new StoredRow(
                columns,
                present,
                ByteBuffer.allocate(prefix + data.length + suffix)
                        .put(old.data, 0, prefix)
                        .put(data)
                        .put(old.data, old.data.length - suffix, suffix)
                        .array());
    }

    /** See {@link UpdatedColumns.Update#changed}. */
    Optional<Changed> differences(StoredRow later, List<Layout> layouts) {
        try {
            List<ByteBuffer> own = values(layouts);
            List<ByteBuffer> others = later.values(layouts);
            Changed changed = new Changed(new BitSet(), new BitSet());
            for (int i = 0; i < later.columns; i++) {
                if (i >= columns && layouts.get(i).hasMissingValue()) {
                    changed.possible().set(i);
                } else {
                    changed.certain().set(i, !others.get(i).equals(i < columns ? own.get(i) : NULL));
                }
            }
            return Optional.of(changed);
        } catch (IndexOutOfBoundsException otherLayout) {
            return Optional.empty();
        }
    }

    private List<ByteBuffer> values(List<Layout> layouts) {
        ByteBuffer in = ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
        List<ByteBuffer> values = new ArrayList<>(columns);
        int at = 0;
        for (int i = 0; i < columns; i++) {
            if (!present.get(i)) {
                values.add(NULL);
                continue;
            }
            Layout layout = layouts.get(i);
            // A short value of variable length is not aligned. Its first byte is never 0, and padding always is.
            if (layout.length() > 0 || in.get(at) == 0) {
                at += Math.floorMod(-at, layout.alignment());
            }
            int length = layout.length() > 0 ? layout.length() : variableLength(in, at);
            values.add(in.slice(at, length));
            at += length;
        }
        if (at != data.length) {
            throw new IndexOutOfBoundsException("the columns end at " + at + " of " + data.length);
        }
        return values;
    }

    private static int variableLength(ByteBuffer in, int at) {
        int first = in.get(at) & 0xff;
        if (first == 1) {
            return TOAST_POINTER;
        }
        return (first & 1) == 1 ? first >>> 1 : in.getInt(at) >>> 2;
    }
}
