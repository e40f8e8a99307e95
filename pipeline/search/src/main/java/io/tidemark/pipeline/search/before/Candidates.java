package io.tidemark.pipeline.search.before;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.RemovedObjects;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that may be the statement that a user wants to undo. The WAL does not contain statements, so only a person
 * can tell the accident from the application's own work.
 *
 * @param listed the newest first; never empty. For a DELETE or an UPDATE, these are the largest ones and the newest one
 * @param count how many there are in all, without those whose table is in doubt. Drops and truncations are counted to one more than are listed
 * @param doubts why the WAL may not show all of them, each as the end of a sentence
 * @param timeline that a restore must name to reach them; null if there is no choice
 * @param position gives the last position before one of them, and may read WAL for that
 */
public record Candidates(
        UndoneStatement statement,
        List<RemovedObjects> listed,
        long count,
        List<String> doubts,
        @Nullable TimelineId timeline,
        Function<RemovedObjects, Lsn> position) {
    static final int MOST_LISTED = 10;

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
                        : "--lsn " + position.apply(transaction) + " --exclusive")
                + (timeline == null ? "" : " --timeline " + timeline.number());
    }

    private String matching() {
        if (count == 0) {
            return "no transaction is known to match";
        }
        return count == 1 ? "one transaction matches" : counted() + " transactions match";
    }

    private String counted() {
        return statement.rows().isEmpty() && count > listed.size()
                ? "more than " + listed.size()
                : Long.toString(count);
    }

    /** Says which ones are listed; empty if all are. */
    public Optional<String> selection() {
        return Optional.of("These are the " + (statement.rows().isEmpty() ? "" : "largest and the ") + "newest of "
                        + counted() + " transactions. --since leaves out earlier ones.")
                .filter(any -> count > listed.size());
    }

    /** A transaction is named only if it stands out, because a harmless one may look like the accident. */
    private String example() {
        long most = listed.stream().mapToLong(Candidates::rows).max().orElseThrow();
        List<RemovedObjects> largest =
                listed.stream().filter(one -> rows(one) == most).toList();
        if (largest.size() > 1) {
            return statement.rows().isEmpty()
                    ? ", as the list shows"
                    : ", as the list shows. For many small ones, extract --undo takes a period: --table NAME --from TIME --to TIME";
        }
        RemovedObjects one = largest.get(0);
        return statement.rows().isEmpty()
                ? ": " + options(one)
                : ". The largest is transaction " + one.xid() + " with " + Plural.of(most, "row") + ": " + options(one);
    }

    /** Returns the refusal for the case that nobody chooses. */
    public RefusedForSafety undecided() {

        return new RefusedForSafety(
                "nothing was restored: " + matching() + " the "
                        + statement
                        + (doubts.isEmpty()
                                ? ", and the WAL does not say which one is meant"
                                : ", and there may be more: " + doubts.get(0)),
                "run it at a terminal, without --yes, to choose one; or give its "
                        + (isForUndoScript() ? "ID" : "position") + " instead of --before"
                        + (statement.since().equals(Instant.MIN) ? "" : " and --since")
                        + example());
    }
}
