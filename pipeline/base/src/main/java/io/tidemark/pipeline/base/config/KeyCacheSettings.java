package io.tidemark.pipeline.base.config;

import java.time.Duration;

/**
 * How long keys of key servers are kept in memory: {@code keys.cache}.
 *
 * @param lifetime how long a key is used without asking the server again; zero switches the cache off
 * @param staleFor how much longer a key is used while the server does not answer
 */
public record KeyCacheSettings(Duration lifetime, Duration staleFor) {
    public boolean isOff() {
        return lifetime.isZero();
    }
}
