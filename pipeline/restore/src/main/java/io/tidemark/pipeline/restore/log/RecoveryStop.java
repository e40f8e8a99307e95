package io.tidemark.pipeline.restore.log;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where recovery to a target stops, and whether that is inside a DROP DATABASE. That statement marks its database as invalid
 * before it commits, and no rollback takes the mark back.
 *
 * @param reached the first record that the target does not include; null if it includes all the WAL that was read
 * @param avoided a mark without a commit after it, so that recovery can stop before it; null if there is none
 * @param invalid a mark that recovery must replay; null if there is none
 */
public record RecoveryStop(
        @Nullable Lsn reached,
        @Nullable Mark avoided,
        @Nullable Mark invalid) {

    /** For WAL that cannot be read, or that the plan does not have. */
    public static final RecoveryStop UNKNOWN = new RecoveryStop(null, null, null);

    /** The record with which DROP DATABASE has marked a database as invalid. */
    public record Mark(long database, Lsn lsn) {

        private String text() {
            return "the target is inside the drop of a database, which has made the one with OID " + database
                    + " invalid at " + lsn + ", and has not committed yet";
        }
    }

    /** Returns the position that replaces the target; null if the target stays as it is. */
    public @Nullable Lsn instead() {
        return avoided == null ? null : avoided.lsn();
    }

    /** Returns the first record that is not replayed; empty if recovery replays all the WAL that was read. */
    public Optional<Lsn> position() {
        return Optional.ofNullable(avoided == null ? reached : avoided.lsn());
    }

    /** Returns the position after the last record that recovery reads, which is not later than the limit. */
    public Lsn replayEnd(Lsn limit) {
        return position()
                .map(position -> position.plus(1))
                .filter(limit::isAfter)
                .orElse(limit);
    }

    /** Returns the stop at the target itself, because no backup ends before the mark. */
    public RecoveryStop withoutGoingBack() {
        return new RecoveryStop(reached, null, invalid == null ? avoided : invalid);
    }

    /** Returns the request with the target that PostgreSQL gets; empty if the target stays as it is. */
    public Optional<RecoveryGoal> replacing(RecoveryGoal goal) {
        return Optional.ofNullable(instead())
                .map(lsn -> goal.withTarget(new RecoveryTarget.Position(lsn))
                        .withInclusion(RecoveryGoal.Inclusion.EXCLUSIVE));
    }

    /** Returns what the user should know. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (avoided != null) {
            notes.add(
                    "a database was being dropped at the target, and was invalid already: recovery stops before that, at "
                            + avoided.lsn() + ". No commit is in between");
        }
        if (invalid != null) {
            notes.add(invalid.text() + ". That database can only be dropped; --lsn " + invalid.lsn()
                    + " --exclusive restores it intact");
        }
        return notes;
    }

    /** Refuses a target at which a database is invalid, although the statement that drops it has not committed. */
    public void requireValidDatabases() {
        if (invalid != null) {
            throw new RefusedForSafety(
                    invalid.text(),
                    "--lsn " + invalid.lsn()
                            + " --exclusive restores the database, without what others committed after that;"
                            + " --allow-invalid-database restores to the target, and the database can then only be dropped");
        }
    }
}
