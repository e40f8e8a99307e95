package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Checks whether the work that was due has been done, and does what is missing. */
interface SlotWork {
    /**
     * @param due the times at which the job was due, full backups first; one run may satisfy all of them
     * @return the result for the first one that is missing. Fails as the command does by hand. Cancelling it cancels the work
     */
    Mono<Outcome> run(List<Slot> due);

    /** The result. */
    sealed interface Outcome {}

    /** Nothing was missing. */
    record Kept() implements Outcome {}

    /**
     * Another node is taking the backup.
     *
     * @param where the node's name
     */
    record Elsewhere(String where) implements Outcome {}

    /**
     * The work was done, and is not repeated before the next time.
     *
     * @param label that of a backup; for other jobs the result in a few words
     * @param fault what is wrong with the backup, or what the job has found; null if all is good
     */
    record Taken(String label, @Nullable Throwable fault) implements Outcome {}
}
