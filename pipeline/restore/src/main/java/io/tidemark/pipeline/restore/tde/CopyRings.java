package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.MalformedKey;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import reactor.core.publisher.Mono;

/**
 * The key rings that a restored server reads in its own data directory. They come from the backup, so a principal key that was
 * made during the backup or later is not in them.
 *
 * <p>The plan looks for each key where the server will look. The restore then adds keys that are missing in the ring and were
 * found elsewhere. A key ring outside of the data directory is only read. Not thread-safe.
 */
public final class CopyRings {
    private final Path dataDirectory;
    private final Contents backup;
    private final Contents present;
    private final SortedMap<FilePath, Ring> looked = new TreeMap<>();

    /** Reads small files of a data directory. */
    @FunctionalInterface
    public interface Contents {
        /** Emits the content, which is given. Empty if there is no such file. */
        Mono<byte[]> file(FilePath path);
    }

    /** Where the key ring comes from. */
    public enum Origin {
        BACKUP,
        /** The directory that {@code --delta} writes over has it. It stays, because it may have keys that no backup has. */
        PRESENT,
        /** The backup has no such key ring, and the restore makes it. */
        NONE
    }

    /**
     * A key ring that the server will read.
     *
     * @param missing the keys that the restore adds to it
     */
    public record Ring(Origin origin, List<Missing> missing) {
        public Ring {
            missing = List.copyOf(missing);
        }
    }

    /**
     * A principal key that must be added. Not secret.
     *
     * @param check tells whether the key that is fetched later is the same
     */
    public record Missing(ProviderFile.Provider provider, String key, CheckValue check) {}

    /**
     * @param dataDirectory the data directory of the copy, absolute
     * @param present the files that stay in that directory
     */
    public CopyRings(Path dataDirectory, Contents backup, Contents present) {
        this.present = present;
        this.dataDirectory = dataDirectory;
        this.backup = backup;
    }

    /** Returns the same key providers, but a key ring in the copy is read before the origin's. */
    PrincipalKeys over(PrincipalKeys origins) {
        return origins.by(theirs -> provider -> {
            FilePath path = path(provider).orElse(null);
            return path == null ? theirs.of(provider) : new OfCopy(provider, path, theirs);
        });
    }

    /** Returns the keys as the restored server gets them. Its key rings in the copy get their missing keys from {@code origins}. */
    PrincipalKeys asServer(PrincipalKeys origins) {
        PrincipalKeys inCopy = over(origins);
        PrincipalKeys recorded = origins.asRecorded();
        return new PrincipalKeys(
                provider -> isInCopy(provider) ? inCopy.client(provider) : recorded.client(seenFromCopy(provider)));
    }

    /** A relative path that leads out of the data directory starts at the copy, and not at the origin. */
    private ProviderFile.Provider seenFromCopy(ProviderFile.Provider provider) {
        UnaryOperator<String> seen = text -> path(text).isPresent()
                ? text
                : dataDirectory.resolve(text).normalize().toString();
        ProviderFile.Options options = provider.options();
        if (options instanceof FileOptions ring) {
            options = new FileOptions(seen.apply(ring.path()));
        } else if (options instanceof ProviderFile.KmipOptions kmip) {
            options = new ProviderFile.KmipOptions(
                    kmip.host(),
                    kmip.port(),
                    seen.apply(kmip.certPath()),
                    seen.apply(kmip.keyPath()),
                    seen.apply(kmip.caPath()));
        } else if (options instanceof ProviderFile.VaultOptions vault) {
            String trust = vault.caPath();
            options = new ProviderFile.VaultOptions(
                    vault.url(),
                    vault.mountPath(),
                    seen.apply(vault.tokenPath()),
                    trust == null || trust.isEmpty() ? trust : seen.apply(trust),
                    vault.namespace());
        }
        return new ProviderFile.Provider(provider.id(), provider.name(), options);
    }

    boolean isInCopy(ProviderFile.Provider provider) {
        return path(provider).isPresent();
    }

    /** Returns false if a provider needs a certificate or a token in the data directory that the copy will not have. */
    boolean bringsFilesOf(ProviderFile.Provider provider) {
        return isInCopy(provider)
                || ofServer(TdeFiles.filesOf(provider)).stream()
                        .allMatch(file -> await(backup.file(file)
                                .doOnNext(content -> Arrays.fill(content, (byte) 0))
                                .hasElement()));
    }

    /**
     * Returns the path of a provider's key ring within the copy. Empty if it lies elsewhere, or if the provider is not a file.
     */
    private Optional<FilePath> path(ProviderFile.Provider provider) {
        return provider.options() instanceof FileOptions options ? path(options.path()) : Optional.empty();
    }

    /** Returns the key rings within the copy that any provider in these files names. */
    List<FilePath> namedIn(TdeFiles files) {
        return files.providerOwners().stream()
                .flatMap(owner -> files.providers(owner).stream())
                .flatMap(file -> file.providers().stream())
                .flatMap(provider -> path(provider).stream())
                .toList();
    }

    /** Returns those of a server's paths that are within the copy. */
    List<FilePath> ofServer(Collection<String> paths) {
        return paths.stream().flatMap(path -> path(path).stream()).toList();
    }

    private Optional<FilePath> path(String ofServer) {
        Path ring = dataDirectory.resolve(ofServer).normalize();
        return ring.startsWith(dataDirectory) && !ring.equals(dataDirectory)
                ? Optional.of(FilePath.of(dataDirectory.relativize(ring).toString()))
                : Optional.empty();
    }

    /** Forgets what was found so far. All that is looked up after this is what the restored server will ask for. */
    void forget() {
        looked.clear();
    }

    /** The key rings that were read since {@link #forget}, by their paths. */
    SortedMap<FilePath, Ring> ringsRead() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(looked));
    }

    /** Returns the records that must be added to each key ring. They are given and secret. Fails with {@link KeysFailed} if a key cannot be had any more. */
    SortedMap<FilePath, byte[]> records(SortedMap<FilePath, Ring> rings, PrincipalKeys origins) {
        SortedMap<FilePath, byte[]> all = new TreeMap<>();
        rings.forEach((path, ring) -> {
            ByteArrayOutputStream records = new ByteArrayOutputStream();
            for (Missing one : ring.missing()) {
                try (FetchedKey key = await(keyIn(backup, path, one.key())
                        .filter(found -> found.check().equals(one.check()))
                        .doOnDiscard(FetchedKey.class, FetchedKey::close)
                        .switchIfEmpty(origins.fetch(
                                one.provider(), KeyReference.named(one.key()).withCheck(one.check()))))) {
                    byte[] record = KeyRing.record(one.key(), key.bytes());
                    records.writeBytes(record);
                    Arrays.fill(record, (byte) 0);
                }
            }
            all.put(path, records.toByteArray());
        });
        return all;
    }

    private static Mono<FetchedKey> keyIn(Contents files, FilePath ring, String name) {
        return files.file(ring).flatMap(content -> Mono.justOrEmpty(found(ring, content, name)));
    }

    /**
     * Returns the first key of this name, as the server does. Ignores half a record at the end, which pg_tde was adding
     * while the backup read the ring.
     */
    private static Optional<FetchedKey> found(FilePath path, byte[] content, String name) {
        byte[] whole = Arrays.copyOf(content, KeyRing.wholeBytes(content.length));
        try (KeyRing ring = KeyRing.read(whole)) {
            return ring.named(name).stream()
                    .findFirst()
                    .map(hit -> new FetchedKey(hit.key().duplicate(), hit.name(), null, KeyState.NOT_KEPT));
        } catch (MalformedKey damaged) {
            throw new KeysFailed("the key ring '" + path + "' is damaged: " + damaged.getMessage(), damaged);
        } finally {
            Arrays.fill(whole, (byte) 0);
            Arrays.fill(content, (byte) 0);
        }
    }

    /** Gets keys as the copy will: from the key ring in the copy, and only then from where the origin's keys come. */
    private final class OfCopy implements KeyProvider {
        private final ProviderFile.Provider provider;
        private final FilePath path;
        private final PrincipalKeys.Providers origins;

        OfCopy(ProviderFile.Provider provider, FilePath path, PrincipalKeys.Providers origins) {
            this.provider = provider;
            this.path = path;
            this.origins = origins;
        }

        @Override
        public String name() {
            return provider.name();
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            String name = Objects.requireNonNull(reference.key());
            return present.file(path)
                    .doOnNext(content -> looked.putIfAbsent(path, new Ring(Origin.PRESENT, List.of())))
                    .switchIfEmpty(Mono.defer(() -> backup.file(path)
                            .doOnSuccess(content -> looked.putIfAbsent(
                                    path, new Ring(content == null ? Origin.NONE : Origin.BACKUP, List.of())))))
                    .flatMap(content -> Mono.justOrEmpty(found(path, content, name)))
                    .switchIfEmpty(Mono.defer(() -> elsewhere(reference)));
        }

        private Mono<FetchedKey> elsewhere(KeyReference reference) {
            return keyIn(backup, path, String.valueOf(reference.key()))
                    .switchIfEmpty(Mono.defer(() -> origins.of(provider).fetch(reference)))
                    .doOnNext(key -> add(new Missing(provider, String.valueOf(reference.key()), key.check())))
                    .onErrorMap(KeysFailed.class, why -> {
                        return new KeysFailed(
                                why.reason(),
                                "the copy will look for principal " + reference.described() + " in its own key ring '"
                                        + path
                                        + "', which is as old as the backup and has no such key; nor is it available elsewhere: "
                                        + why.getMessage(),
                                "say where the key is, and the restore adds it: cluster.<name>.tde.providers;"
                                        + " --principal-key PROVIDER:NAME does without it",
                                why);
                    });
        }

        private void add(Missing key) {
            Ring ring = Objects.requireNonNull(looked.get(path));
            if (ring.missing().stream().noneMatch(known -> known.key().equals(key.key()))) {
                List<Missing> more = new ArrayList<>(ring.missing());
                more.add(key);
                looked.put(path, new Ring(ring.origin(), more));
            }
        }
    }
}
