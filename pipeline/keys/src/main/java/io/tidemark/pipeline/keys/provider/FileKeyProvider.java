package io.tidemark.pipeline.keys.provider;

import io.tidemark.crypto.MalformedKey;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.KeyFile;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.KeyRingEntry;
import io.tidemark.pipeline.base.config.PrivateFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads keys from a file, anew for each fetch. The file is either a key file, with 32 raw bytes or 64 hexadecimal digits, or a
 * key ring of pg_tde, with many keys; the length tells which. A key file has one key, whatever name is asked for. In a key
 * ring, name and check value select the key. There are no unique identifiers. A file that other users can read or write is
 * refused, except if its group is that of the server that created it.
 */
public final class FileKeyProvider implements KeyProvider {
    /** The highest size in bytes. A key ring of this size has 3591 keys. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MOST_NAMED = 4;

    private final String name;
    private final Path file;
    private final Scheduler files;
    private final @Nullable Path dataDirectory;

    /** @param file absolute */
    public FileKeyProvider(String name, Path file, Scheduler files) {
        this(name, file, files, null);
    }

    /** @param dataDirectory of the PostgreSQL server whose key ring this may be; null for a file of Tidemark's own */
    public FileKeyProvider(String name, Path file, Scheduler files, @Nullable Path dataDirectory) {
        this.name = name;
        this.file = file;
        this.files = files;
        this.dataDirectory = dataDirectory;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Mono<FetchedKey> fetch(KeyReference reference) {
        return Mono.fromCallable(() -> read(reference))
                .subscribeOn(files)
                .doOnDiscard(FetchedKey.class, FetchedKey::close);
    }

    @Override
    public String toString() {
        return "key file of provider \"" + name + "\"";
    }

    private FetchedKey read(KeyReference reference) {
        byte[] content = PrivateFile.read("key provider \"" + name + "\": key file", file, MAX_BYTES, dataDirectory);
        try {
            if (content.length == 0) {
                throw new KeysFailed(
                        Reason.ABSENT,
                        place() + " is empty: it holds no key yet",
                        "pg_tde creates an empty file with the provider, and adds a key when one is created",
                        null);
            }
            return KeyRing.canHave(content.length) ? ofRing(content, reference) : ofKeyFile(content, reference);
        } catch (MalformedKey malformed) {
            throw new KeysFailed(place() + ": " + malformed.getMessage(), malformed);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    private FetchedKey ofKeyFile(byte[] content, KeyReference reference) {
        FetchedKey key = new FetchedKey(KeyFile.parse(content), reference.key(), null, KeyState.NOT_KEPT);
        CheckValue expected = reference.check();
        if (expected != null && !expected.equals(key.check())) {
            key.close();
            throw new KeysFailed(
                    Reason.WRONG,
                    place() + " holds the key with check value " + key.check() + ", expected " + expected,
                    "is it the key file of this cluster?",
                    null);
        }
        return key;
    }

    private FetchedKey ofRing(byte[] content, KeyReference reference) {
        try (KeyRing ring = KeyRing.read(content)) {
            String named = reference.key();
            List<KeyRingEntry> hits = named == null ? ring.entries() : ring.named(named);
            if (hits.isEmpty()) {
                throw new KeysFailed(
                        Reason.ABSENT,
                        place() + " holds no " + reference.described(),
                        "its keys are: " + names(ring.entries()),
                        null);
            }
            KeyRingEntry hit = decided(hits, reference);
            return new FetchedKey(hit.key().duplicate(), hit.name(), null, KeyState.NOT_KEPT);
        }
    }

    private KeyRingEntry decided(List<KeyRingEntry> hits, KeyReference reference) {
        CheckValue expected = reference.check();
        if (expected != null) {
            return hits.stream()
                    .filter(hit -> hit.check().equals(expected))
                    .findFirst()
                    .orElseThrow(() -> new KeysFailed(
                            Reason.WRONG,
                            place() + " holds " + reference.described() + " with check value " + checks(hits)
                                    + ", expected " + expected,
                            "is it the key ring of this cluster?",
                            null));
        }
        if (hits.size() > 1 && hits.stream().map(KeyRingEntry::check).distinct().count() > 1) {
            Optional<KeyRingEntry> proven = hits.stream()
                    .filter(hit -> reference.proof() != null && reference.isProvenBy(hit.key()))
                    .findFirst();
            if (proven.isPresent()) {
                return proven.get();
            }
            throw new KeysFailed(
                    Reason.AMBIGUOUS,
                    place() + " holds " + hits.size() + " keys"
                            + (reference.key() == null ? "" : " of the name \"" + reference.key() + "\"")
                            + ", with check values " + checks(hits) + ", and it is not known which one is meant",
                    reference.key() == null
                            ? "name one: " + names(hits)
                            : "pg_tde takes the first one; in a key ring that pg_tde has written, each name is used only once",
                    null);
        }
        return hits.get(0);
    }

    private String place() {
        return "key provider \"" + name + "\", " + file;
    }

    private static String names(List<KeyRingEntry> entries) {
        return entries.stream().limit(MOST_NAMED).map(KeyRingEntry::name).collect(Collectors.joining(", "))
                + (entries.size() > MOST_NAMED ? ", …" : "");
    }

    private static String checks(List<KeyRingEntry> entries) {
        return entries.stream()
                        .limit(MOST_NAMED)
                        .map(entry -> entry.check().hex())
                        .collect(Collectors.joining(", "))
                + (entries.size() > MOST_NAMED ? ", …" : "");
    }
}
