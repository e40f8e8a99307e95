package io.tidemark.pipeline.keys.server;

import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * What the clients of all key servers share.
 *
 * @param loops to be called when the first connection is made
 * @param files reads files, resolves names and checks certificates
 * @param timers measure time limits. Their work must not block
 * @param environment for passwords
 * @param proxy returns null if none is configured
 */
public record ServerResources(
        Supplier<EventLoops> loops,
        Scheduler files,
        Supplier<Scheduler> timers,
        SecureRandom random,
        Map<String, String> environment,
        Supplier<EventLog> events,
        Supplier<@Nullable ProxySettings> proxy,
        Shared shared) {

    /** Keeps one object of each class for all servers, such as the owner of connections, and closes it at the end. */
    public interface Shared {
        <T extends Owner> T get(Class<T> type, Supplier<T> making);
    }

    public interface Owner extends AutoCloseable {
        @Override
        void close();
    }
}
