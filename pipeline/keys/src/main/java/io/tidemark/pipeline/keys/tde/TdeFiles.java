package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.UnknownTdeVersion;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalEncryptionRange.Encryption;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.stage.DigestStage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files in one server's {@code pg_tde/} directory at one moment. Immutable. The keys in them are encrypted, but the options
 * of key providers are not. So these files must be sealed wherever they are stored.
 *
 * <p>If a file cannot be read, the method that needs it fails with {@link IntegrityFailed}, or with {@link NotInThisVersion}
 * for an unknown format. If single entries of a file are damaged, the others can be read, and the file's {@code faults()} lists
 * the damaged ones.
 */
public final class TdeFiles {
    /** Name of the directory in the data directory. */
    public static final String DIRECTORY = "pg_tde";

    public static final String WAL_KEYS = "wal_keys";
    public static final String VERSION = "keys_version";

    private final SortedMap<String, byte[]> contents;
    private final Instant changed;
    private final Set<Long> dropped;

    /** How much of the directory is read. */
    public enum Scope {
        /** What is needed for WAL: its keys, the headers of the other key files, and the providers. */
        WAL,
        /** Everything, the keys of relations included. */
        FULL
    }

    private TdeFiles(SortedMap<String, byte[]> contents, Instant changed, Set<Long> dropped) {
        this.contents = contents;
        this.changed = changed;
        this.dropped = Set.copyOf(dropped);
    }

    /**
     * @param contents by file name, copied; temporary files are left out
     * @param changed when the newest file was written
     */
    public static TdeFiles of(Map<String, byte[]> contents, Instant changed) {
        SortedMap<String, byte[]> kept = new TreeMap<>();
        contents.forEach((name, bytes) -> {
            if (TdeFileName.parse(name).isPresent()) {
                kept.put(name, bytes.clone());
            }
        });
        return new TdeFiles(Collections.unmodifiableSortedMap(kept), changed, Set.of());
    }

    /** Returns the files of a server without pg_tde. */
    public static TdeFiles none() {
        return of(Map.of(), Instant.EPOCH);
    }

    /**
     * Whether there is a principal key. The directory alone does not prove it, because pg_tde creates it as soon as it is
     * loaded.
     */
    public boolean hasKeys() {
        return contents.entrySet().stream()
                .anyMatch(file -> file.getValue().length > 0
                        && TdeFileName.parse(file.getKey())
                                .filter(name -> name.kind() == TdeFileName.Kind.WAL_KEYS
                                        || name.kind() == TdeFileName.Kind.RELATION_KEYS)
                                .isPresent());
    }

    public SortedSet<String> names() {
        return new TreeSet<>(contents.keySet());
    }

    /** Returns the content of a file, read-only; empty if there is no such file. */
    public Optional<ByteBuffer> content(String name) {
        return Optional.ofNullable(contents.get(name))
                .map(bytes -> ByteBuffer.wrap(bytes).asReadOnlyBuffer());
    }

    /** Returns when the newest file was written, by the server's clock. */
    public Instant changed() {
        return changed;
    }

    /** Returns the keys of WAL; empty if the file is missing or has no bytes. */
    public Optional<WalKeyFile> walKeys() {
        return parsed(WAL_KEYS, WalKeyFile::readUndamaged);
    }

    /** Returns the key that the server has made last for its WAL; empty if it never has encrypted any. */
    public Optional<WalKeyFile.Entry> lastWalKey() {
        return walKeys().stream()
                .flatMap(keys -> keys.entries().stream())
                .filter(range -> range.kind() != WalKeyFile.Kind.INVALID)
                .reduce((earlier, later) -> later);
    }

    /** Returns whether the server encrypts the WAL that it writes now. */
    public boolean encryptsWal() {
        return lastWalKey()
                .filter(last -> last.kind() == WalKeyFile.Kind.ENCRYPTED)
                .isPresent();
    }

    /** Returns the same files with one more, or with another content for one of them. */
    public TdeFiles with(String name, byte[] content) {
        Map<String, byte[]> all = new TreeMap<>(contents);
        all.put(name, content);
        return of(all, changed).withDropped(dropped);
    }

    /** Returns the same files, and notes that these databases no longer exist. */
    public TdeFiles withDropped(Set<Long> databases) {
        return new TdeFiles(contents, changed, databases);
    }

    /** Returns the databases that are known to be dropped. A capture has them in its facts, not in its files. */
    public Set<Long> dropped() {
        return dropped;
    }

    /** Returns the names of the files that dropped databases have left behind. */
    public SortedSet<String> leftOver() {
        SortedSet<String> names = names();
        names.removeIf(
                name -> !dropped.contains(TdeFileName.parse(name).orElseThrow().database()));
        return names;
    }

    /** Returns the files that a server reads, which are all but those of dropped databases. */
    public TdeFiles inUse() {
        SortedMap<String, byte[]> used = new TreeMap<>(contents);
        used.keySet().removeAll(leftOver());
        return new TdeFiles(used, changed, Set.of());
    }

    /**
     * Returns the base IVs, in hex, of the keys that WAL is encrypted with now. If another version of the same {@code wal_keys}
     * file has these IVs, it has the same keys, even if another principal key encrypts them. Not secret.
     */
    public Set<String> walBaseIvs() {
        WalKeyFile file = walKeys().orElse(null);
        if (file == null) {
            return Set.of();
        }
        Map<WalLocation, String> known = new HashMap<>();
        for (WalKeyFile.Entry entry : file.entries()) {
            if (entry.kind() != WalKeyFile.Kind.INVALID) {
                // If two ranges have the same start, the later entry is valid.
                entry.start().ifPresent(start -> known.put(start, HexFormat.of().formatHex(entry.baseIv())));
            }
        }
        return WalRangeTable.locked(file).ranges().stream()
                .filter(range -> range.encryption() == Encryption.ENCRYPTED)
                .map(range -> String.valueOf(known.get(range.start())))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the keys of a database's relations; empty if the file is missing or has no bytes. */
    public Optional<RelationKeyFile> relationKeys(long database) {
        return parsed(TdeFileName.relationKeys(database), RelationKeyFile::readUndamaged);
    }

    /** Returns the format versions that the server has noted for its key files; empty before pg_tde 2.2. */
    public Optional<KeyFileVersion.Marker> version() {
        return parsed(VERSION, KeyFileVersion.Marker::read);
    }

    /** Returns the name of a database's key file. */
    public static String relationKeysName(long database) {
        return TdeFileName.relationKeys(database);
    }

    /** Returns the name of a file with key providers. */
    public static String providersName(long database) {
        return TdeFileName.providers(database);
    }

    /** Whether this is the name of a permanent file of pg_tde. */
    public static boolean isName(String name) {
        return TdeFileName.parse(name).isPresent();
    }

    /** Returns the databases that have a key file, with {@code 1663} for the default key. */
    public SortedSet<Long> databases() {
        return databases(TdeFileName.Kind.RELATION_KEYS);
    }

    /** Returns the databases that have key providers, with {@link PrincipalKeyHeader.Info#SERVER} for the global ones. */
    public SortedSet<Long> providerOwners() {
        return databases(TdeFileName.Kind.PROVIDERS);
    }

    private SortedSet<Long> databases(TdeFileName.Kind kind) {
        SortedSet<Long> databases = new TreeSet<>();
        contents.keySet()
                .forEach(name -> TdeFileName.parse(name)
                        .filter(parsed -> parsed.kind() == kind)
                        .ifPresent(parsed -> databases.add(parsed.database())));
        return databases;
    }

    /** Returns the headers of all key files that are not {@linkplain #unreadable unreadable}, by file name. */
    public Map<String, PrincipalKeyHeader> headers() {
        Map<String, PrincipalKeyHeader> headers = new LinkedHashMap<>();
        lookAtHeaders(headers, new TreeMap<>());
        return headers;
    }

    /**
     * Returns the key files that cannot be read at all, with the reasons: {@link IntegrityFailed} for a damaged file, {@link
     * NotInThisVersion} for an unknown format.
     */
    public SortedMap<String, TidemarkException> unreadable() {
        SortedMap<String, TidemarkException> unreadable = new TreeMap<>();
        lookAtHeaders(new LinkedHashMap<>(), unreadable);
        return unreadable;
    }

    private void lookAtHeaders(Map<String, PrincipalKeyHeader> headers, Map<String, TidemarkException> unreadable) {
        List<String> names = new ArrayList<>(List.of(WAL_KEYS));
        databases().forEach(database -> names.add(TdeFileName.relationKeys(database)));
        for (String name : names) {
            try {
                header(name).ifPresent(header -> headers.put(name, header));
            } catch (IntegrityFailed | NotInThisVersion why) {
                unreadable.put(name, why);
            }
        }
    }

    private Optional<PrincipalKeyHeader> header(String name) {
        return name.equals(WAL_KEYS)
                ? walKeys().flatMap(WalKeyFile::header)
                : relationKeys(TdeFileName.parse(name).orElseThrow().database()).flatMap(RelationKeyFile::header);
    }

    /** Returns the key providers of a database, or the global ones for {@link PrincipalKeyHeader.Info#SERVER}. */
    public Optional<ProviderFile> providers(long database) {
        return parsed(TdeFileName.providers(database), ProviderFile::readUndamaged);
    }

    /**
     * Returns the database whose provider has a principal key, or {@link PrincipalKeyHeader.Info#SERVER} if that provider is
     * global.
     */
    public static long providerOwner(PrincipalKeyHeader.Info key) {
        return key.provider() < 0 ? PrincipalKeyHeader.Info.SERVER : key.database();
    }

    /** Returns the provider of a principal key; empty if no provider file describes it. */
    public Optional<ProviderFile.Provider> provider(PrincipalKeyHeader.Info key) {
        return providers(providerOwner(key)).flatMap(file -> file.provider(key.provider()));
    }

    /** Returns the part of the files that belongs to the scope. */
    public TdeFiles within(Scope scope) {
        if (scope == Scope.FULL) {
            return this;
        }
        SortedMap<String, byte[]> less = new TreeMap<>(contents);
        less.replaceAll((name, bytes) -> isCutForWal(name) && bytes.length > PrincipalKeyHeader.BYTES
                ? Arrays.copyOf(bytes, PrincipalKeyHeader.BYTES)
                : bytes);
        return new TdeFiles(Collections.unmodifiableSortedMap(less), changed, dropped);
    }

    private static boolean isCutForWal(String name) {
        return TdeFileName.parse(name)
                .filter(parsed -> parsed.kind() == TdeFileName.Kind.RELATION_KEYS)
                .isPresent();
    }

    /** Returns the SHA-256, in hex, of all names and contents, and of the dropped databases. Not secret. */
    public String fingerprint() {
        MessageDigest digest = DigestStage.newSha256();
        contents.forEach((name, bytes) -> {
            digest.update((name + "\0" + bytes.length + "\0").getBytes(StandardCharsets.UTF_8));
            digest.update(bytes);
        });
        digest.update(String.join("\0", leftOver()).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.digest());
    }

    private <T> Optional<T> parsed(String name, Function<ByteBuffer, T> reader) {
        ByteBuffer content = content(name).filter(ByteBuffer::hasRemaining).orElse(null);
        return content == null ? Optional.empty() : Optional.of(read(name, content, reader));
    }

    /** Reads a file of pg_tde, or an entry of one. Errors get the file's name. */
    public static <S, T> T read(String name, S content, Function<S, T> reader) {
        try {
            return reader.apply(content);
        } catch (DamagedTdeFile damaged) {
            throw new IntegrityFailed(DIRECTORY + "/" + name + ": " + damaged.getMessage(), damaged);
        } catch (UnknownTdeVersion unknown) {
            throw new NotInThisVersion(
                    DIRECTORY + "/" + name + ": " + unknown.getMessage(),
                    "this version knows the key files of pg_tde 1.0 to 2.2");
        }
    }

    /**
     * Returns the files that the used key providers need, which are key rings, certificates and tokens: their paths as pg_tde
     * has them, with the provider's name.
     */
    public SortedMap<String, String> filesOfProviders() {
        SortedMap<String, String> paths = new TreeMap<>();
        headers().values().stream()
                .flatMap(header -> provider(header.info()).stream())
                .forEach(provider -> filesOf(provider).forEach(path -> paths.put(path, provider.name())));
        return paths;
    }

    /** Returns the paths of the files that one provider needs, as pg_tde has them. */
    public static List<String> filesOf(ProviderFile.Provider provider) {
        return provider.options().fields().entrySet().stream()
                .filter(option -> option.getKey().equals("path")
                        || (option.getKey().endsWith("Path") && !option.getKey().equals("mountPath")))
                .map(Map.Entry::getValue)
                .filter(path -> !path.isEmpty())
                .toList();
    }

    /** Returns whether a copy finds the same keys there, also without the origin's data directory. */
    public static boolean canServeACopy(ProviderFile.Provider provider, @Nullable Path dataDirectory) {
        return filesOf(provider).stream()
                .map(Path::of)
                .allMatch(file -> file.isAbsolute()
                        && (dataDirectory == null || !file.normalize().startsWith(dataDirectory)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TdeFiles files
                && files.dropped.equals(dropped)
                && files.contents.keySet().equals(contents.keySet())
                && contents.entrySet().stream()
                        .allMatch(file -> Arrays.equals(file.getValue(), files.contents.get(file.getKey())));
    }

    @Override
    public int hashCode() {
        return contents.keySet().hashCode();
    }

    @Override
    public String toString() {
        return "TdeFiles" + contents.keySet();
    }
}
