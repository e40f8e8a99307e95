package io.tidemark.pipeline.keys;

import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.pipeline.base.config.KeyCacheSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings.FromFile;
import io.tidemark.pipeline.base.config.KeyProviderSettings.InKmip;
import io.tidemark.pipeline.base.config.KeyProviderSettings.InVault;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.keys.cache.CacheBounds;
import io.tidemark.pipeline.keys.cache.CachingKeyProvider;
import io.tidemark.pipeline.keys.kmip.KmipClients;
import io.tidemark.pipeline.keys.kmip.KmipKeyProvider;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.vault.VaultKeyProvider;
import io.tidemark.pipeline.keys.vault.VaultPlace;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Creates the provider of each kind, and owns what the servers share: connections, timers and caches. A kind's classes are loaded only when it
 * is used, so archiving with key files loads none for connections.
 */
public final class KeyServers implements AutoCloseable {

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

    /** Returns a provider. A server gets a cache in front, for as long as the settings say. */
    synchronized KeySource source(KeyProviderSettings settings, KeyCacheSettings cache) {
        return switch (settings.kind()) {
            case FILE -> KeySource.file((FromFile) settings, files);
            case VAULT -> {
                VaultKeyProvider vault = vault((InVault) settings);
                yield cached(new KeySource(RecipientKind.VAULT, vault, null, vault, vault), cache);
            }
            case KMIP -> {
                KmipKeyProvider server =
                        new KmipKeyProvider((InKmip) settings, kmipClients(), timers(), random, events.get());
                yield cached(new KeySource(RecipientKind.KMIP, server, server, server, server), cache);
            }
        };
    }

    /** The servers whose certificates and tokens can expire. {@code check} and the daemon's metrics ask each of them. */
    public record Examined(List<KmipService> kmip, List<VaultKeyProvider> vaults) {}

    synchronized Examined examined(Collection<KeyProviderSettings> providers) {
        Examined all = new Examined(new ArrayList<>(), new ArrayList<>());
        for (KeyProviderSettings settings : providers) {
            // As an expression, the switch must name each kind.
            boolean unused = switch (settings.kind()) {
                case FILE -> false;
                case VAULT -> all.vaults().add(vault((InVault) settings));
                case KMIP -> all.kmip().add(new KmipService((InKmip) settings, kmipClients(), files));
            };
        }
        return all;
    }

    synchronized VaultKeyProvider vault(InVault settings) {
        ProxySettings through = proxy.get();
        return new VaultKeyProvider(
                settings.name(),
                VaultPlace.of(settings),
                () -> loops.get().connecting(),
                () -> through == null ? null : through.read(environment),
                files,
                timers(),
                random);
    }

    /**
     * Returns the client for a key server that pg_tde's own files name. Each call with the same settings returns the same one, so
     * that its connections and its cache serve all segments.
     */
    synchronized KeyProvider ofPgTde(KeyProviderSettings settings, KeyCacheSettings cache) {
        return ofPgTde.computeIfAbsent(
                settings, unknown -> source(settings, cache).provider());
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

    private KeySource cached(KeySource source, KeyCacheSettings settings) {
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
