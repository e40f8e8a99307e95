package io.tidemark.pipeline.search.before;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that may be the DELETE or the UPDATE that a user wants to undo. The WAL does not contain statements, so only a person
 * can tell the accident from the application's own work.
 *
 * @param listed the largest ones and the newest one, the newest first; never empty
 * @param count how many there are in all, without those whose table is in doubt
 * @param doubts why the WAL may not show all of them, each as the end of a sentence
 * @param timeline that a restore must name to reach them; null if there is no choice
 */
public record Candidates(
        UndoneStatement statement,
        List<RemovedObjects> listed,
        long count,
        List<String> doubts,
        @Nullable TimelineId timeline) {

    /** Decides between candidates. */
    @FunctionalInterface
    public interface Choice {

        /** For a command that cannot ask. */
        Choice NOBODY = candidates -> {
            throw candidates.undecided();
        };

        /** Returns one of the listed transactions, or throws. */
        RemovedObjects of(Candidates candidates);
    }

    public Candidates {
        listed = List.copyOf(listed);
        doubts = List.copyOf(doubts);
    }

    /** Returns whether there is exactly one, and nothing was hidden from the search. */
    boolean isCertain() {
        return count == 1 && doubts.isEmpty();
    }

    /** Returns how many rows a transaction has deleted or updated. */
    public static long rows(RemovedObjects transaction) {
        return transaction.objects().stream().mapToLong(RemovedObject::rows).sum();
    }

    /** Returns whether the user wants a script that reverses the transaction, and not the moment before it. */
    public boolean isForUndoScript() {
        return statement.remedy() == UndoneStatement.Remedy.UNDO_SCRIPT;
    }

    /** Returns the options that name a transaction instead of {@code --before}. */
    public String options(RemovedObjects transaction) {
        String database = transaction.databaseName();
        return (isForUndoScript()
                        ? "--xid " + transaction.xid()
                                + (database == null ? "" : " --database " + ShellWord.of(database))
                        : "--lsn " + transaction.lsn() + " --exclusive")
                + (timeline == null ? "" : " --timeline " + timeline.number());
    }

    private String matching() {
        if (count == 0) {
            return "no transaction is known to match";
        }
        return count == 1 ? "one transaction matches" : count + " transactions match";
    }

    /** Returns the refusal for the case that nobody chooses. */
    public RefusedForSafety undecided() {
        RemovedObjects largest =
                listed.stream().max(Comparator.comparingLong(Candidates::rows)).orElseThrow();
        return new RefusedForSafety(
                "nothing was restored: " + matching() + " the "
                        + statement
                        + (doubts.isEmpty()
                                ? ", and the WAL does not say which one is meant"
                                : ", and there may be more: " + doubts.get(0)),
                "run it at a terminal, without --yes, to choose one; or give its "
                        + (isForUndoScript() ? "ID" : "position") + " instead of --before"
                        + (statement.since().equals(Instant.MIN) ? "" : " and --since")
                        + ". The largest is transaction "
                        + largest.xid() + " with " + rows(largest) + (rows(largest) == 1 ? " row: " : " rows: ")
                        + options(largest));
    }
}
