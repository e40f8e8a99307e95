package io.tidemark.pipeline.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.KeyCacheSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.cache.CachingKeyProvider;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyCreator;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeySource;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.keys.provider.KeyWrapper;
import io.tidemark.pipeline.keys.provider.PrincipalKeyStore;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.server.ServerSettings;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The key providers and recipients that the configuration names, as objects. */
public final class ConfiguredKeys {
    private final KeySettings settings;
    private final Map<String, String> environment;
    private final SecureRandom random;
    private final Scheduler files;
    private final KeyServers servers;
    private final Map<String, KeySource> sources = new LinkedHashMap<>();
    private final AtomicBoolean prepared = new AtomicBoolean();

    /**
     * @param environment for passphrases, and for the directory where this host keeps its memory
     * @param servers creates the providers
     */
    public ConfiguredKeys(
            KeySettings settings,
            Map<String, String> environment,
            SecureRandom random,
            Scheduler files,
            KeyServers servers) {
        this.settings = settings;
        this.environment = Map.copyOf(environment);
        this.random = random;
        this.files = files;
        this.servers = servers;
        settings.providers()
                .values()
                .forEach(provider -> sources.put(provider.name(), servers.source(provider, settings.cache())));
    }

    /** Returns the access to the cluster's sealing keysets, with every configured key. */
    public KeysetAccess access(ClusterSettings cluster, EventLog events) {
        RootExpectation root =
                cluster.root() == null ? RootExpectation.notConfigured() : RootExpectation.exactly(cluster.root());
        return new KeysetAccess(identities(), root, memory(events), events);
    }

    /** Takes the keys that an earlier configuration has in memory, provider by provider. They are used only while their server does not answer. */
    public void takeOver(ConfiguredKeys before) {
        sources.forEach((name, source) -> {
            KeySource earlier = before.sources.get(name);
            if (earlier != null
                    && earlier.provider() instanceof CachingKeyProvider old
                    && source.provider() instanceof CachingKeyProvider own) {
                own.takeOver(old);
            }
        });
        servers.takeOver(before.servers, settings.cache());
    }

    /** Returns whether a key of a configured server is in memory. */
    public boolean holdsKeyOfServer() {
        return sources.values().stream()
                .anyMatch(source -> source.provider() instanceof CachingKeyProvider cache && cache.hasKeys());
    }

    /** Returns whether a key of a server that pg_tde's files name is in memory. */
    public boolean holdsKeyOfPgTde() {
        return servers.holdsKeyOfPgTde();
    }

    /** Returns what this host remembers about repositories. */
    public MemoryDirectory memory(EventLog events) {
        return new MemoryDirectory(memoryDirectory(), files, events);
    }

    /**
     * Returns each key that should exist: those that {@code keys.recipients} names, and the only key of each file that it does
     * not name.
     */
    public List<WantedKey> wanted() {
        List<WantedKey> wanted = new ArrayList<>();
        Set<String> named = new HashSet<>();
        for (RecipientSettings recipient : settings.recipients()) {
            if (recipient instanceof RecipientSettings.OfProvider of) {
                named.add(of.provider());
                KeySource source = source(of.provider());
                wanted.add(new WantedKey(source.provider(), KeyReference.named(of.key()), wrapper(source, of)));
            }
        }
        sources.forEach((name, source) -> {
            if (!named.contains(name) && source.kind() == RecipientKind.FILE) {
                wanted.add(new WantedKey(source.provider(), KeyReference.ONLY, null));
            }
        });
        return wanted;
    }

    /**
     * A key that should exist, and the provider that should have it.
     *
     * @param wrapper encrypts with the key at the server; null if the key is fetched
     */
    public record WantedKey(
            KeyProvider provider,
            KeyReference key,
            @Nullable KeyWrapper wrapper) {
        private static final byte[] NO_SECRET = "tidemark check".getBytes(StandardCharsets.US_ASCII);

        /** Tries a key that never leaves its server: the server encrypts a text that is not secret, and decrypts it again. */
        public void tryAtServer() {
            KeyWrapper server = requireNonNull(wrapper);
            try (SecretBytes secret = SecretBytes.copyOf(NO_SECRET);
                    SecretBytes opened = await(server.wrap(key, secret, NO_SECRET)
                            .flatMap(wrapped ->
                                    server.unwrap(KeyReference.of(wrapped.key()), wrapped.bytes(), NO_SECRET)))) {
                if (!opened.matches(secret)) {
                    throw new KeysFailed(
                            "provider \"" + provider.name() + "\": " + key.described()
                                    + " does not decrypt to what was encrypted",
                            "the server is broken: do not encrypt under its keys");
                }
            }
        }
    }

    private static @Nullable KeyWrapper wrapper(KeySource source, RecipientSettings.OfProvider recipient) {
        return recipient.how() == RecipientSettings.OfProvider.How.ENCRYPT ? source.wrapper() : null;
    }

    /** Returns the recipients for a new generation of the keyset. Reads the files of public keys. */
    public List<RecipientChoice> recipients() {
        return settings.recipients().stream().map(this::recipient).toList();
    }

    /** Returns the public recovery keys among the recipients. Leaves out one whose file cannot be read, which {@code check} reports. */
    public List<RecoveryPublicKey> publicRecoveryKeys() {
        List<RecoveryPublicKey> keys = new ArrayList<>();
        for (RecipientSettings recipient : settings.recipients()) {
            if (recipient instanceof RecipientSettings.Recovery recovery) {
                awaitOptional(RecoveryKeyFile.publicKey(recovery.publicKey(), files)
                                .onErrorComplete(TidemarkException.class))
                        .ifPresent(keys::add);
            }
        }
        return keys;
    }

    /** Returns the public half of {@code keys.recovery-key}; empty without that setting. */
    public Optional<RecoveryPublicKey> publicHalfOfRecoveryKey() {
        return Optional.ofNullable(settings.recoveryKey()).map(file -> {
            try (RecoveryPrivateKey key =
                    await(RecoveryKeyFile.privateKey(file, settings.recoveryPassphrase(), environment, files))) {
                return key.publicKey();
            }
        });
    }

    /**
     * Creates the keys of {@code keys.recipients} that do not exist yet, if their providers can do that. Fails as the providers fail.
     *
     * @param made gets each key as soon as it was created
     */
    public void create(Consumer<WantedKey> made) {
        for (RecipientSettings recipient : settings.recipients()) {
            if (recipient instanceof RecipientSettings.OfProvider of) {
                KeySource source = source(of.provider());
                KeyCreator creator = source.creator();
                String key = of.key();
                if (creator != null && key != null && creator.create(key) == KeyCreator.Outcome.MADE) {
                    made.accept(new WantedKey(source.provider(), KeyReference.named(key), wrapper(source, of)));
                }
            }
        }
    }

    /** Creates one key, unless its server has it. */
    public void create(String provider, String key) {
        var unused = requireNonNull(source(provider).creator()).create(key);
    }

    /**
     * Returns the provider with this name in {@code keys.provider}.
     *
     * @throws UsageError if there is none
     */
    public KeyProvider provider(String name) {
        KeySource source = sources.get(name);
        if (source == null) {
            throw new UsageError("there is no keys.provider." + name);
        }
        return source.provider();
    }

    /** Asks a provider for the state of a recipient's key. A key without a check value may not leave its server. */
    public Mono<KeyState> stateOf(String name, KeyReference key) {
        KeyProvider provider = provider(name);
        KeyWrapper server = source(name).wrapper();
        if (key.check() == null && key.uniqueIdentifier() != null && server != null) {
            return server.stateOf(key.uniqueIdentifier());
        }
        return provider.fetch(key).map(fetched -> {
            try (fetched) {
                return fetched.state();
            }
        });
    }

    /** Returns a provider by its settings, which may be those of pg_tde's own record. */
    public KeyProvider provider(KeyProviderSettings provider) {
        return sourceOf(provider).provider();
    }

    /** Stores a principal key of pg_tde, as {@link PrincipalKeyStore#store} says. */
    public void storePrincipalKey(KeyProviderSettings provider, String name, SecretBytes key) {
        sourceOf(provider).store().store(name, key);
    }

    private KeySource sourceOf(KeyProviderSettings provider) {
        return provider.equals(settings.providers().get(provider.name()))
                ? source(provider.name())
                : servers.source(provider, settings.cache());
    }

    /**
     * Returns the same provider for use instead of one of pg_tde's. If it is a file, it may be the server's own key ring.
     *
     * @param dataDirectory of the server; null if it is not on this host
     */
    KeyProvider providerOfServer(String name, @Nullable Path dataDirectory) {
        return settings.providers().get(name) instanceof KeyProviderSettings.FromFile file
                ? new FileKeyProvider(file.name(), file.file(), files, dataDirectory)
                : provider(name);
    }

    /** Returns the providers that are servers, to ask them about themselves. Those with a token come last. */
    public List<ExaminedServer> examined() {
        return settings.providers().values().stream()
                .filter(ServerSettings.class::isInstance)
                .map(server -> servers.examined((ServerSettings) server))
                .sorted(Comparator.comparing(ExaminedServer::hasToken))
                .toList();
    }

    /** Lets the clients of key servers get ready beside other work. Only the first call has an effect, and none if a key file may spare them. */
    public void prepareServers() {
        if (prepared.getAndSet(true)
                || sources.values().stream().anyMatch(source -> source.kind() == RecipientKind.FILE)) {
            return;
        }
        sources.values().forEach(source -> source.provider().uncached().prepare());
    }

    /** Files come first, because they are fast. The recovery key comes last. */
    private List<Identity> identities() {
        List<Identity> identities = new ArrayList<>();
        sources.values().stream()
                .sorted(Comparator.comparing(source -> source.kind() == RecipientKind.FILE ? 0 : 1))
                .forEach(source -> identities.add(
                        source.kind() == RecipientKind.FILE
                                ? new FileIdentity(source.provider())
                                : new ServerIdentity(source.kind(), source.provider(), source.wrapper())));
        Path recoveryKey = settings.recoveryKey();
        if (recoveryKey != null) {
            identities.add(new RecoveryIdentity(
                    RecoveryKeyFile.privateKey(recoveryKey, settings.recoveryPassphrase(), environment, files)));
        }
        return identities;
    }

    private RecipientChoice recipient(RecipientSettings recipient) {
        if (recipient instanceof RecipientSettings.Recovery recovery) {
            RecoveryPublicKey key = await(RecoveryKeyFile.publicKey(recovery.publicKey(), files));
            return new RecipientChoice.OfRecovery(
                    isAlone(RecipientSettings.Recovery.class::isInstance) ? "recovery" : "recovery-" + key.id(), key);
        }
        return ofProvider((RecipientSettings.OfProvider) recipient);
    }

    private RecipientChoice ofProvider(RecipientSettings.OfProvider recipient) {
        KeySource source = source(recipient.provider());
        KeyReference key = KeyReference.named(recipient.key());
        if (source.kind() == RecipientKind.FILE) {
            return new RecipientChoice.OfFile(source.provider(), key, random);
        }
        boolean alone = isAlone(other -> other instanceof RecipientSettings.OfProvider of
                && of.provider().equals(recipient.provider()));
        String name = alone ? recipient.provider() : recipient.provider() + ":" + recipient.key();
        KeyWrapper wrapper = wrapper(source, recipient);
        if (wrapper != null) {
            return new RecipientChoice.AtServer(name, wrapper, key);
        }
        return new RecipientChoice.OfServer(source.kind(), name, source.provider(), key, random);
    }

    private boolean isAlone(Predicate<RecipientSettings> like) {
        return settings.recipients().stream().filter(like).count() == 1;
    }

    private KeySource source(String name) {
        KeySource source = sources.get(name);
        if (source == null) {
            throw new UsageError("keys.recipients: no provider \"" + name + "\"");
        }
        return source;
    }

    List<URI> tdeVaultNodes() {
        return settings.tdeVaultNodes();
    }

    List<String> tdeCiphers() {
        return settings.tdeCiphers();
    }

    KeyCacheSettings cache() {
        return settings.cache();
    }

    /** Returns {@code keys.memory}, or the directory for state of the XDG base directory specification. */
    public Path memoryDirectory() {
        Path configured = settings.memory();
        if (configured != null) {
            return configured;
        }
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        // The home directory comes from the system's user database, because PostgreSQL may run commands without HOME.
        Path base = state.startsWith("/") ? Path.of(state) : Path.of(System.getProperty("user.home"), ".local/state");
        return base.resolve("tidemark");
    }
}
