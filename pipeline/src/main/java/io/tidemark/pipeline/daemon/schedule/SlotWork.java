package io.tidemark.pipeline.daemon.schedule;

import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Checks whether the backups that were due exist, and takes a missing one. */
interface SlotWork {
    /**
     * @param due the times at which backups were due, full backups first; one backup may satisfy all of them
     * @return the result for the first one that is missing. Fails as {@code tidemark backup} does. Cancelling it cancels the
     *     backup
     */
    Mono<Outcome> run(List<Slot> due);

    /** The result. */
    sealed interface Outcome {}

    /** No backup was missing. */
    record Kept() implements Outcome {}

    /**
     * Another node is taking the backup.
     *
     * @param where the node's name
     */
    record Elsewhere(String where) implements Outcome {}

    /**
     * A backup was taken.
     *
     * @param fault what is wrong with it although it is stored; null if it is good
     */
    record Taken(String label, @Nullable Throwable fault) implements Outcome {}
}
