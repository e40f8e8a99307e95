package io.tidemark.pipeline.keys.provider;

import java.time.Instant;
import reactor.core.publisher.Mono;

/**
 * A place that keeps keys: a file, a KMIP server, or Vault. Every implementation passes {@code KeyProviderContract}:
 * <ul>
 * <li>{@code fetch} does nothing until it is subscribed to. Each subscription asks again, so a key that was withdrawn or
 * replaced is not used any longer; a {@link io.tidemark.pipeline.keys.cache.CachingKeyProvider cache} may delay this. It may be
 * called from any thread and does not block it.
 * <li>It emits exactly one {@link FetchedKey}, which is given: the subscriber closes it. If the subscriber has cancelled, the
 * provider closes the key.
 * <li>If the reference has a check value, the result has the same check value, or there is an error. If it has a unique
 * identifier, the result is this object, whatever its name is now, or another one with the same check value. If several keys
 * fit, a proof in the reference can select one. Otherwise there is an error, and never the first key.
 * <li>{@code KeysFailed} (exit code 5) says by its {@code reason()} whether the key is missing, denied, wrong and so on, or the
 * server cannot be reached. {@code UsageError} (exit code 2) means that the configuration is wrong, for example if other users
 * can read a file. Messages name provider, place and key. They never contain key bytes, passwords or tokens, whatever a server
 * answers.
 * <li>Each fetch ends within a time limit of the provider, which also decides about retries and connections.
 * </ul>
 *
 * <p>Keys that may not leave their server are used through {@link KeyWrapper}.
 */
public interface KeyProvider {
    /** Returns the name in the configuration, {@code keys.provider.<name>}. */
    String name();

    /** Returns one key, as described above. */
    Mono<FetchedKey> fetch(KeyReference reference);

    /**
     * Emits when the server will delete or deactivate a key; nothing if it has no such date. Only the {@link #uncached} provider knows it.
     * Fails as {@link #fetch} does.
     */
    default Mono<End> endOf(KeyReference reference) {
        return Mono.empty();
    }

    /** When and how a server takes a key away. */
    record End(Instant date, How how) {
        public enum How {
            /** By Vault's {@code delete_version_after}. */
            DELETED,
            /** By KMIP's Deactivation Date. */
            DEACTIVATED
        }
    }

    /** Begins, in the background, what the first request would have to wait for. Makes no connection. */
    default void prepare() {}

    /** Returns the same provider without a cache, which would hide an outage. */
    default KeyProvider uncached() {
        return this;
    }
}
