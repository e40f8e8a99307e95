package io.tidemark.pipeline.base.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster's WAL is streamed: {@code cluster.<name>.receive}.
 *
 * @param connection null for that of the cluster
 * @param slot the name of the replication slot, and the application name of the connection
 * @param interval how long WAL may wait in memory, unless commits wait for it
 */
public record ReceiveRules(
        Runner runner, @Nullable String connection, String slot, Commits commits, Duration interval) {
    public static final ReceiveRules STANDARD =
            new ReceiveRules(Runner.COMMAND, null, "tidemark", Commits.GO_ON, Duration.ofSeconds(1));

    /** Who streams the WAL. */
    public enum Runner {
        /** {@code tidemark receive}, if somebody runs it. */
        COMMAND,
        SERVICE
    }

    /** Whether the server's commits wait until their WAL is stored. */
    public enum Commits {
        GO_ON,
        WAIT
    }

    public ReceiveRules with(String otherSlot, Commits otherCommits) {
        return new ReceiveRules(runner, connection, otherSlot, otherCommits, interval);
    }
}
