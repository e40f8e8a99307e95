package io.tidemark.pipeline.postgres.wal;

import io.tidemark.pipeline.base.failure.NotInThisVersion;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The IDs of the subtransactions that end with a transaction, in PostgreSQL's ascending order. They are held as ranges, so a loop with
 * millions of them takes a few bytes. If other sessions have divided them into too many ranges, the later ones are not held. A question
 * about those fails with {@link NotInThisVersion}, and never gets a wrong answer.
 */
public final class Subtransactions extends AbstractList<Long> {
    /** They take 4 MiB. */
    static final int MOST_RANGES = 1 << 19;

    public static final Subtransactions NONE = new Builder().build();

    /** The first ID of each range. */
    private final int[] firsts;

    /** The index of that ID in this list. */
    private final int[] indexes;

    private final int held;
    private final int size;
    private final int last;

    private Subtransactions(int[] firsts, int[] indexes, int held, int size, int last) {
        this.firsts = firsts;
        this.indexes = indexes;
        this.held = held;
        this.size = size;
        this.last = last;
    }

    /** Collects the IDs in the order of the record. */
    public static final class Builder {
        private int[] firsts = new int[1];
        private int[] indexes = new int[1];
        private int ranges;
        private int held;
        private int size;
        private int last;

        public void add(int xid) {
            if (size > 0 && xid == last + 1) {
                held += held == size ? 1 : 0;
            } else if (ranges < MOST_RANGES) {
                if (ranges == firsts.length) {
                    firsts = Arrays.copyOf(firsts, 2 * ranges);
                    indexes = Arrays.copyOf(indexes, 2 * ranges);
                }
                firsts[ranges] = xid;
                indexes[ranges++] = held++;
            }
            last = xid;
            size++;
        }

        public Subtransactions build() {
            return new Subtransactions(Arrays.copyOf(firsts, ranges), Arrays.copyOf(indexes, ranges), held, size, last);
        }
    }

    /** Returns the IDs that are held. No question to the result fails. */
    public Subtransactions held() {
        return held == size ? this : new Subtransactions(firsts, indexes, held, held, idAt(held - 1));
    }

    /** Returns a transaction's own ID, followed by these. */
    public List<Long> after(long xid) {
        return new AbstractList<>() {
            @Override
            public Long get(int index) {
                return index == 0 ? Long.valueOf(xid) : Subtransactions.this.get(index - 1);
            }

            @Override
            public int size() {
                return size + 1;
            }
        };
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Long get(int index) {
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException(index);
        }
        if (index >= held) {
            throw notHeld();
        }
        return Integer.toUnsignedLong(idAt(index));
    }

    private int idAt(int index) {
        int found = Arrays.binarySearch(indexes, index);
        int range = found >= 0 ? found : -found - 2;
        return firsts[range] + index - indexes[range];
    }

    /** IDs wrap around, so they are compared by their difference. */
    @Override
    public boolean contains(@Nullable Object wanted) {
        if (size == 0 || !(wanted instanceof Long xid) || xid.intValue() - last > 0) {
            return false;
        }
        int low = 0;
        int high = held;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int difference = idAt(middle) - xid.intValue();
            if (difference == 0) {
                return true;
            }
            low = difference < 0 ? middle + 1 : low;
            high = difference < 0 ? high : middle;
        }
        if (low == held && held < size) {
            throw notHeld();
        }
        return false;
    }

    private NotInThisVersion notHeld() {
        return new NotInThisVersion(
                "a transaction has " + size + " subtransactions in more than " + MOST_RANGES
                        + " ranges of IDs, which is too many to follow",
                "a restore to a --time or an --lsn does not need them");
    }
}
