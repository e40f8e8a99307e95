package io.tidemark.pipeline.base.config;

import java.time.Duration;

/**
 * The settings {@code daemon.*}.
 *
 * @param start whether a command starts a daemon if none answers
 * @param idle after how long without a call such a daemon ends
 * @param metrics the address where the service offers its metrics
 */
public record DaemonRules(Start start, Duration idle, MetricsAddress metrics) {
    /** Whether commands start a daemon. */
    public enum Start {
        AUTO,
        NEVER
    }
}
