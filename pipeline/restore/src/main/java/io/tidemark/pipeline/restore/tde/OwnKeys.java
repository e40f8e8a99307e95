package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The principal keys that a restored server has instead of the origin's, and its global providers with theirs among them. Must be
 * closed, to wipe the keys.
 */
final class OwnKeys implements AutoCloseable {
    /** How many providers the WAL may add after the backup. More than this are not expected; the record of a further one would be lost. */
    private static final int PROVIDERS_TO_COME = 32;

    private static final String SPARE = "tidemark-spare";
    private static final int SPARE_BYTES = 16;

    private final List<KeyChange> changes;
    private final List<NewPrincipalKey> held = new ArrayList<>();
    private final Map<Long, Own> ofDatabases = new TreeMap<>();
    private final Set<Long> places = new TreeSet<>();
    private final Map<String, byte[]> rings = new TreeMap<>();
    private ProviderFile providers;
    private @Nullable Own ofAll;

    /** A key with its provider among the global ones. */
    record Own(NewPrincipalKey key, Provider provider) {
        /** Returns the header of a database's key file. */
        PrincipalKeyHeader header(KeyFileVersion version, long database, Instant now, SecureRandom random) {
            return PrincipalKeyHeader.signed(
                    version,
                    new PrincipalKeyHeader.Info(
                            database, provider.id(), key.named().key(), now),
                    key.fetched().bytes(),
                    random);
        }
    }

    private OwnKeys(TdeFiles files, List<KeyChange> changes) {
        this.changes = changes;
        this.providers = files.providers(PrincipalKeyHeader.Info.SERVER)
                .orElseGet(() -> ProviderFile.read(ByteBuffer.allocate(0)));
    }

    /**
     * Returns the keys, which are given. Fails with {@link UsageError} if pg_tde could not use one, and with {@code KeysFailed} if one
     * cannot be had.
     *
     * @param redo tells the key ring of this restore from those of earlier ones, which the backup may have
     */
    static OwnKeys fetch(
            KeyChoice choice,
            KeyRouting routing,
            TdeFiles files,
            List<KeyChange> changes,
            Lsn redo,
            KeySources sources) {
        OwnKeys keys = new OwnKeys(files, changes);
        try {
            Map<KeyChoice.Named, Own> known = new HashMap<>();
            KeyChoice.Named all = choice.principalKey();
            if (all != null) {
                // Under this key no record of the WAL may write its provider, so any equal one will do.
                keys.ofAll = keys.placed(NewPrincipalKey.fetch(all, sources, files), any -> true);
                known.put(all, keys.ofAll);
            }
            new TreeMap<>(routing.named())
                    .forEach((database, named) -> keys.ofDatabases.put(
                            database,
                            known.computeIfAbsent(
                                    named,
                                    unused -> keys.placed(
                                            NewPrincipalKey.fetch(named, sources, files), keys::isUnchanged))));
            if (!routing.spared().isEmpty()) {
                String file = routing.spare();
                Own spare = keys.placed(
                        file == null ? keys.inNewRing(redo, sources.random()) : spare(file, files, sources),
                        keys::isUnchanged);
                routing.spared().forEach(database -> keys.ofDatabases.put(database, spare));
            }
            return keys;
        } catch (RuntimeException | Error failed) {
            keys.close();
            throw failed;
        }
    }

    private static NewPrincipalKey spare(String file, TdeFiles files, KeySources sources) {
        PrincipalKeyHeader header = requireNonNull(files.headers().get(file), file);
        return new NewPrincipalKey(
                new KeyChoice.Named(SPARE, header.info().name()),
                files.provider(header.info()).orElseThrow().options(),
                await(sources.origins().fetch(header, files)));
    }

    private NewPrincipalKey inNewRing(Lsn redo, SecureRandom random) {
        SecretBytes key = SecretBytes.random(SPARE_BYTES, random);
        String name = SPARE + "-" + Long.toHexString(redo.value()) + ".keyring";
        rings.put(name, KeyRing.record(SPARE, key));
        return new NewPrincipalKey(
                new KeyChoice.Named(SPARE, SPARE),
                new ProviderFile.FileOptions(TdeFiles.DIRECTORY + "/" + name),
                new FetchedKey(key, SPARE, null, KeyState.NOT_KEPT));
    }

    private boolean isUnchanged(Provider provider) {
        return changes.stream().noneMatch(change -> !change.needsKey() && change.provider() == provider.id());
    }

    /**
     * Finds the provider of a key, which is given. If none fits, one is added under a new name, and at a place that the providers in the
     * origin's WAL do not need.
     */
    private Own placed(NewPrincipalKey key, Predicate<Provider> usable) {
        held.add(key);
        for (Provider provider : providers.providers()) {
            if (provider.options().equals(key.options()) && usable.test(provider)) {
                return new Own(key, provider);
            }
        }
        String wanted = key.named().provider();
        String name = wanted;
        for (int i = 2; isTaken(name); i++) {
            name = wanted + "-" + i;
        }
        ProviderFile roomy = places.isEmpty() ? providers.withRoom(PROVIDERS_TO_COME) : providers;
        Provider provider = new Provider(roomy.unusedGlobalId(), name, key.options());
        try {
            providers = roomy.with(provider);
        } catch (IllegalArgumentException tooLong) {
            throw new UsageError(
                    "key provider \"" + wanted + "\" cannot be one of pg_tde's: " + tooLong.getMessage(), tooLong);
        }
        places.add((long) providers.place(provider));
        return new Own(key, provider);
    }

    /** Replay may add a provider of this name too. */
    private boolean isTaken(String name) {
        return providers.providers().stream()
                        .anyMatch(provider -> provider.name().equals(name))
                || changes.stream()
                        .anyMatch(change -> change.what() == KeyChange.What.WRITE_PROVIDER
                                && change.provider() < 0
                                && change.name().equals(name));
    }

    /** Returns the key of a database, of the server or the default key; empty if it stays the origin's. */
    Optional<Own> of(long database) {
        return Optional.ofNullable(ofDatabases.getOrDefault(database, ofAll));
    }

    /** The key of all that have no other one; empty if they keep the origin's. */
    Optional<Own> ofAll() {
        return Optional.ofNullable(ofAll);
    }

    Map<Long, Own> ofDatabases() {
        return Collections.unmodifiableMap(ofDatabases);
    }

    /** Returns the lengths of the keys, by their names. Keys that the restore creates get the right length, and are left out. */
    Map<String, Integer> bits(Set<String> toCreate) {
        return held.stream()
                .filter(key -> !toCreate.contains(key.named().provider()))
                .collect(Collectors.toMap(
                        key -> key.named().key(), key -> key.fetched().bytes().length() * Byte.SIZE, Math::min));
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** All global providers. */
    ProviderFile providers() {
        return providers;
    }

    /** The offsets of the providers that were added. */
    Set<Long> places() {
        return Collections.unmodifiableSet(places);
    }

    /** The key rings that the restore makes in {@code pg_tde/}, by name. */
    Map<String, byte[]> rings() {
        return Collections.unmodifiableMap(rings);
    }

    @Override
    public void close() {
        held.forEach(NewPrincipalKey::close);
    }
}
