package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.config.KeyCacheSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings.FromFile;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.keys.cache.CacheBounds;
import io.tidemark.pipeline.keys.cache.CachingKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeySource;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.server.ServerResources;
import io.tidemark.pipeline.keys.server.ServerSettings;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Opens the providers, and owns what the servers share: connections, timers and caches. A kind's client is loaded only when it
 * is used, so archiving with key files loads none for connections.
 */
public final class KeyServers implements AutoCloseable {
    /**
     * The highest number of keys that are kept for one server. A repository may name more, because anybody who can write there
     * can add generations.
     */
    private static final int MOST_KEYS = 64;

    private final ServerResources resources;
    private final Clock clock;
    private final List<CachingKeyProvider> caches = new ArrayList<>();
    private final Map<KeyProviderSettings, KeyProvider> ofPgTde = new HashMap<>();
    private final Map<Class<?>, ServerResources.Owner> shared = new HashMap<>();
    private @Nullable Scheduler timers;

    /**
     * @param loops called when the first connection is made
     * @param environment for passwords
     * @param events called when the first server is used
     * @param proxy called when a client is made; returns null if none is configured
     */
    public KeyServers(
            Supplier<EventLoops> loops,
            Scheduler files,
            SecureRandom random,
            Map<String, String> environment,
            Supplier<EventLog> events,
            Clock clock,
            Supplier<@Nullable ProxySettings> proxy) {
        this.resources = new ServerResources(
                loops, files, this::timers, random, Map.copyOf(environment), events, proxy, this::shared);
        this.clock = clock;
    }

    /** Returns a provider. A server gets a cache in front, for as long as the settings say. */
    synchronized KeySource source(KeyProviderSettings settings, KeyCacheSettings cache) {
        return settings instanceof FromFile file
                ? KeySource.file(file, resources.files())
                : cached(((ServerSettings) settings).open(resources), cache);
    }

    /** Returns a server itself, to ask it about its certificates and tokens. Each call reads its files anew. */
    public ExaminedServer examined(ServerSettings settings) {
        return settings.examined(resources);
    }

    /**
     * Returns the client for a key server that pg_tde's own files name. Each call with the same settings returns the same one, so
     * that its connections and its cache serve all segments.
     */
    synchronized KeyProvider ofPgTde(KeyProviderSettings settings, KeyCacheSettings cache) {
        return ofPgTde.computeIfAbsent(
                settings, unknown -> source(settings, cache).provider());
    }

    synchronized boolean holdsKeyOfPgTde() {
        return ofPgTde.values().stream()
                .anyMatch(provider -> provider instanceof CachingKeyProvider cache && cache.hasKeys());
    }

    /** Lets the clients of pg_tde's providers begin with the keys that those of an earlier configuration have. */
    void takeOver(KeyServers before, KeyCacheSettings cache) {
        Map<KeyProviderSettings, KeyProvider> earlier;
        synchronized (before) {
            earlier = Map.copyOf(before.ofPgTde);
        }
        earlier.forEach((settings, provider) -> {
            if (provider instanceof CachingKeyProvider old
                    && old.hasKeys()
                    && ofPgTde(settings, cache) instanceof CachingKeyProvider own) {
                own.takeOver(old);
            }
        });
    }

    private synchronized <T extends ServerResources.Owner> T shared(Class<T> type, Supplier<T> making) {
        return type.cast(shared.computeIfAbsent(type, unknown -> making.get()));
    }

    /** Timers have a thread of their own, so that they work even if all threads for files hang. */
    private synchronized Scheduler timers() {
        Scheduler known = timers;
        if (known == null) {
            known = Schedulers.newSingle("key-timers", /* daemon= */ true);
            timers = known;
        }
        return known;
    }

    private KeySource cached(KeySource source, KeyCacheSettings settings) {
        if (settings.isOff()) {
            return source;
        }
        CachingKeyProvider cache = new CachingKeyProvider(
                source.provider(),
                new CacheBounds(settings.lifetime(), settings.staleFor(), MOST_KEYS),
                clock,
                timers(),
                resources.random(),
                resources.events().get());
        caches.add(cache);
        return source.with(cache);
    }

    /** Overwrites the cached keys and closes the connections. The event loops belong to somebody else and stay. */
    @Override
    public synchronized void close() {
        caches.forEach(CachingKeyProvider::close);
        shared.values().forEach(ServerResources.Owner::close);
        if (timers != null) {
            timers.dispose();
        }
    }
}
