package io.tidemark.pipeline.search.rows;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Keeps the largest transactions whose rows may belong to the table that is searched for, and the newest one. For one thread. */
public final class UnsureChanges implements Consumer<CommittedRows> {
    private static final int MOST = 5;

    private final LargestChanges changes = new LargestChanges(UnsureChanges::rows, MOST);

    private static long rows(CommittedRows commit) {
        return commit.unsure().stream()
                .mapToLong(table -> Math.max(1, table.all()))
                .sum();
    }

    @Override
    public void accept(CommittedRows commit) {
        changes.accept(commit);
    }

    /** Returns the transactions that were kept, the newest first. */
    public List<CommittedRows> kept() {
        return Stream.concat(changes.largest(), Stream.ofNullable(changes.last()))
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
        if (changes.count() > doubts.size()) {
            doubts.add("of " + changes.count() + " such transactions, only the largest and the newest are named");
        }
        return doubts;
    }
}
