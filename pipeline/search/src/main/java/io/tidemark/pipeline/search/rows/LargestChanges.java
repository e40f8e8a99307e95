package io.tidemark.pipeline.search.rows;

import io.tidemark.pipeline.postgres.wal.RowChange;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the transactions that changed the most rows of some kind. Of equally large ones it keeps the newest. For one thread. */
public final class LargestChanges implements Consumer<CommittedRows> {

    private final ToLongFunction<CommittedRows> rows;
    private final int most;
    private final PriorityQueue<CommittedRows> kept;
    private @Nullable CommittedRows last;
    private long count;
    private long mostRows;
    private long withMostRows;

    public LargestChanges(RowChange.Kind kind, int most) {
        this(one -> one.of(kind), most);
    }

    LargestChanges(ToLongFunction<CommittedRows> rows, int most) {
        this.rows = rows;
        this.most = most;
        this.kept = new PriorityQueue<>(Comparator.comparingLong(rows).thenComparing(CommittedRows::lsn));
    }

    @Override
    public void accept(CommittedRows transaction) {
        if (rows.applyAsLong(transaction) > 0) {
            long own = rows.applyAsLong(transaction);
            withMostRows = own > mostRows ? 1 : withMostRows + (own == mostRows ? 1 : 0);
            mostRows = Math.max(mostRows, own);
            count++;
            last = transaction;
            kept.add(transaction);
            if (kept.size() > most) {
                kept.remove();
            }
        }
    }

    /** Returns the transactions that were kept, in no order. */
    public Stream<CommittedRows> largest() {
        return kept.stream();
    }

    public boolean isLargerThanAllOthers(CommittedRows transaction) {
        return withMostRows == 1 && rows.applyAsLong(transaction) == mostRows;
    }

    /** Returns the last transaction with such a change, however small; null if there was none. */
    public @Nullable CommittedRows last() {
        return last;
    }

    /** Returns how many transactions had such a change. */
    public long count() {
        return count;
    }
}
