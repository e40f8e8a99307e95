package io.tidemark.pipeline.base.config;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code notify.*}. Each receiver is null if it is not configured.
 *
 * @param trust the certificates that must have signed those of the two URLs; null for those that Java trusts
 * @param patience how long archiving may be stuck before a message is sent
 */
public record NotifyRules(
        @Nullable SecretReference webhook,
        @Nullable Path program,
        @Nullable SecretReference heartbeat,
        @Nullable Path trust,
        Duration patience) {
    public boolean hasReceiver() {
        return webhook != null || program != null || heartbeat != null;
    }
}
