package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.util.List;
import java.util.Optional;

/** The part of a restore that depends on who starts its server. The methods block. */
public interface ServerSteps {
    /** Returns whether the restore's own process starts the server for clients. */
    default boolean startsServer() {
        return false;
    }

    /** Returns the port for the server's command line; empty if its configuration decides. */
    default Optional<Integer> port(RestorePlan plan) {
        return Optional.empty();
    }

    /** Fails if the server could not be started after this plan, as far as that is known before anything is written. */
    default void requirePossible(RestorePlan plan) {}

    /**
     * Closes the server unless it is proved to need no correction. The files are complete, but {@code pg_control} still has its temporary name, so the server cannot start.
     *
     * @return what the user should know
     */
    List<String> prepareFirstStart(RestorePlan plan);
}
