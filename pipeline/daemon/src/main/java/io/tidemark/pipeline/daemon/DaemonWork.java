package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.daemon.protocol.CallHandler;
import java.util.List;
import reactor.core.publisher.Mono;

/** What the daemon does for PostgreSQL's commands. Its configuration can be replaced while it works. */
public interface DaemonWork extends CallHandler {
    /**
     * Uses this configuration from now on. The daemon calls this before the first call, and each time after it has read the
     * configuration again. That may happen because a certificate or another file has changed, so files must be read again even
     * if no value is different. Calls that are running may finish with the old configuration. May block.
     *
     * @throws TidemarkException if this configuration cannot be used; the old one then stays in force
     */
    void configure(EffectiveConfiguration configuration);

    /** Is called when a new configuration cannot be used. The commands read the same files, so they may fail now. */
    void configurationRefused();

    /** Returns the parts that this work adds to {@code daemon status}, in order. */
    List<StatusReport> reports();

    /** Returns whether a repository key is in memory that only a key server has otherwise. */
    boolean holdsKeyOfServer();

    /** Lets no more scheduled jobs begin, and returns whether all backups have ended. The daemon asks until they have. */
    boolean finishBackups();

    /** Ends background work. All calls have been cancelled before. The daemon waits for a few seconds. */
    Mono<Void> end();
}
