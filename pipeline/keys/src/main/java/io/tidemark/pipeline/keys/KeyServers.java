package io.tidemark.pipeline.keys;

import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.pipeline.base.config.KeyCacheSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.keys.cache.CacheBounds;
import io.tidemark.pipeline.keys.cache.CachingKeyProvider;
import io.tidemark.pipeline.keys.kmip.KmipClients;
import io.tidemark.pipeline.keys.kmip.KmipKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.vault.VaultKeyProvider;
import io.tidemark.pipeline.keys.vault.VaultPlace;
import io.tidemark.pipeline.keys.vault.VaultReport;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Creates the providers that are servers. It is separate from {@link ConfiguredKeys}, so that archiving with key files does not
 * load classes for connections.
 */
public final class KeyServers implements AutoCloseable {
    /** The time limit for a request to Vault, the same as in pg_tde. */
    private static final Duration VAULT_DEADLINE = Duration.ofSeconds(10);

    /**
     * The highest number of keys that are kept for one server. A repository may name more, because anybody who can write there
     * can add generations.
     */
    private static final int MOST_KEYS = 64;

    private final Supplier<EventLoops> loops;
    private final Scheduler files;
    private final SecureRandom random;
    private final Map<String, String> environment;
    private final Supplier<EventLog> events;
    private final Clock clock;
    private final Supplier<@Nullable ProxySettings> proxy;
    private final List<CachingKeyProvider> caches = new ArrayList<>();
    private final Map<KeyProviderSettings, KeyProvider> ofPgTde = new HashMap<>();
    private @Nullable KmipClients kmip;
    private @Nullable Scheduler timers;

    /**
     * @param loops called when the first connection is made
     * @param environment for passwords
     * @param events called when the first server is used
     */
    public KeyServers(
            Supplier<EventLoops> loops,
            Scheduler files,
            SecureRandom random,
            Map<String, String> environment,
            Supplier<EventLog> events,
            Clock clock) {
        this(loops, files, random, environment, events, clock, () -> null);
    }

    /** @param proxy called when a client of Vault is made; returns null if none is configured */
    public KeyServers(
            Supplier<EventLoops> loops,
            Scheduler files,
            SecureRandom random,
            Map<String, String> environment,
            Supplier<EventLog> events,
            Clock clock,
            Supplier<@Nullable ProxySettings> proxy) {
        this.proxy = proxy;
        this.loops = loops;
        this.files = files;
        this.random = random;
        this.environment = Map.copyOf(environment);
        this.events = events;
        this.clock = clock;
    }

    private KeySource kmip(KeyProviderSettings.InKmip settings) {
        KmipKeyProvider provider = new KmipKeyProvider(settings, kmipClients(), timers(), random, events.get());
        return new KeySource(RecipientKind.KMIP, provider, provider, provider, provider);
    }

    private KeySource vault(KeyProviderSettings.InVault settings) {
        VaultPlace place = new VaultPlace(
                settings.address(),
                settings.mount(),
                settings.tokenFile(),
                settings.namespace(),
                settings.trust(),
                VAULT_DEADLINE,
                settings.dataDirectory(),
                settings.nodes());
        ProxySettings through = proxy.get();
        VaultKeyProvider provider = new VaultKeyProvider(
                settings.name(),
                place,
                () -> loops.get().connecting(),
                () -> through == null ? null : through.read(environment),
                files,
                timers(),
                random);
        return new KeySource(RecipientKind.VAULT, provider, null, provider, provider);
    }

    /**
     * Returns the client for a key server that pg_tde's own files name. Each call with the same settings returns the same one, so
     * that its connections and its cache serve all segments.
     */
    synchronized KeyProvider ofPgTde(KeyProviderSettings settings, KeyCacheSettings cache) {
        return ofPgTde.computeIfAbsent(
                settings, unknown -> cached(settings, cache).provider());
    }

    /** Returns what a Vault server shows that pg_tde's own files name. */
    synchronized Mono<VaultReport> examine(KeyProviderSettings.InVault settings) {
        return ((VaultKeyProvider) vault(settings).provider()).examine();
    }

    /** Returns access to the KMIP servers themselves, for code that does not only fetch keys. */
    public synchronized KmipClients kmipClients() {
        KmipClients known = kmip;
        if (known == null) {
            known = new KmipClients(loops, files, random, environment);
            kmip = known;
        }
        return known;
    }

    /** Timers have a thread of their own, so that they work even if all threads for files hang. */
    private Scheduler timers() {
        Scheduler known = timers;
        if (known == null) {
            known = Schedulers.newSingle("key-timers", /* daemon= */ true);
            timers = known;
        }
        return known;
    }

    /** Returns the client of a KMIP or Vault server with a cache in front, for as long as the settings say. */
    synchronized KeySource cached(KeyProviderSettings server, KeyCacheSettings settings) {
        KeySource source = server instanceof KeyProviderSettings.InVault vault
                ? vault(vault)
                : kmip((KeyProviderSettings.InKmip) server);
        if (settings.isOff()) {
            return source;
        }
        CachingKeyProvider cache = new CachingKeyProvider(
                source.provider(),
                new CacheBounds(settings.lifetime(), settings.staleFor(), MOST_KEYS),
                clock,
                timers(),
                random,
                events.get());
        caches.add(cache);
        return source.with(cache);
    }

    /** Overwrites the cached keys and closes the connections. The event loops belong to somebody else and stay. */
    @Override
    public synchronized void close() {
        caches.forEach(CachingKeyProvider::close);
        if (kmip != null) {
            kmip.close();
        }
        if (timers != null) {
            timers.dispose();
        }
    }
}
