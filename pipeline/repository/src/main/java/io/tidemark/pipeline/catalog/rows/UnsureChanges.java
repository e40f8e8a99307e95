package io.tidemark.pipeline.catalog.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the largest transactions whose rows may belong to the table that is searched for, and the newest one. For one thread. */
public final class UnsureChanges implements Consumer<CommittedRows> {
    private static final int MOST = 5;

    private final PriorityQueue<CommittedRows> largest =
            new PriorityQueue<>(Comparator.comparingLong(UnsureChanges::rows).thenComparing(CommittedRows::lsn));
    private @Nullable CommittedRows last;
    private long count;

    private static long rows(CommittedRows commit) {
        return commit.unsure().stream().mapToLong(TableRows::all).sum();
    }

    @Override
    public void accept(CommittedRows commit) {
        if (!commit.unsure().isEmpty()) {
            count++;
            last = commit;
            largest.add(commit);
            if (largest.size() > MOST) {
                largest.remove();
            }
        }
    }

    /** Returns the transactions that were kept, the newest first. */
    public List<CommittedRows> kept() {
        return Stream.concat(largest.stream(), Stream.ofNullable(last))
                .distinct()
                .sorted(Comparator.comparing(CommittedRows::lsn).reversed())
                .toList();
    }

    /** Describes the transactions, each as the end of a sentence. */
    public List<String> doubts() {
        List<String> doubts = new ArrayList<>();
        for (CommittedRows commit : kept()) {
            TableRows first = commit.unsure().get(0);
            int more = commit.unsure().size() - 1;
            doubts.add("transaction " + commit.xid() + ", committed at " + commit.lsn()
                    + ", has changed rows that may belong to this table: " + TableRows.counts(first::of) + " in "
                    + first.table() + (more == 0 ? "" : ", and rows in " + more + " more"));
        }
        if (count > doubts.size()) {
            doubts.add("of " + count + " such transactions, only the largest and the newest are named");
        }
        return doubts;
    }
}
