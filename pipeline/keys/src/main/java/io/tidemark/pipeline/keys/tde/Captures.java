package io.tidemark.pipeline.keys.tde;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.tar.TarWriter;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Stores captures of one node's {@code pg_tde/} directory in repositories. A capture consists of the files as they were and, in
 * a second object, the internal keys that could be opened. With the second object, a restore does not need the principal key.
 */
public final class Captures {
    static final String KIND = "tde";
    static final String KEYS_KIND = "tde-keys";

    /** The fact of a capture that says whether its second object was stored. */
    static final String KEYS_KEPT = "keysKept";

    /** The fact of a capture that names the files of dropped databases. */
    private static final String LEFT_OVER = "leftOver";

    /**
     * The largest size of each of the two objects, expanded, because a reader holds the whole object in memory. That is enough
     * for the keys of about eight hundred thousand relations.
     */
    static final int MOST_BYTES = 256 << 20;

    /**
     * Bytes that a file needs in a tar archive besides its content: its header and the padding. The end of the archive needs as
     * many.
     */
    private static final int TAR_BYTES = 1024;

    /** Limits the size of the facts. The files contain all fingerprints. */
    private static final int MOST_FINGERPRINTS = 4096;

    private final SystemIdentifier system;
    private final Node node;
    private final String tool;
    private final Compress compress;
    private final CaptureMemory memory;
    private final Clock clock;

    /** Where the objects of a capture go: into one repository, or into all repositories of a backup at once. */
    @FunctionalInterface
    public interface Destination {
        /** Stores the object. Completes when it is durable; see {@link Captures#requireThere}. */
        Mono<Void> put(CatalogName name, Supplier<SealedBody> body);
    }

    /**
     * @param node the name of the data directory, which must be different for each one in the cluster
     * @param tool name and version of this program, for the objects' facts
     * @param memory remembers stored captures, so that archive-push does not store the same one with each segment
     */
    public Captures(
            SystemIdentifier system, Node node, String tool, Compress compress, CaptureMemory memory, Clock clock) {
        this.system = system;
        this.node = node;
        this.tool = tool;
        this.compress = compress;
        this.memory = memory;
        this.clock = clock;
    }

    /**
     * Returns a name that depends only on the files: the time of the newest file and the first digits of their fingerprint. So
     * the same files get the same name in every repository and at every attempt.
     */
    public static CaptureName nameOf(TdeFiles files) {
        int digits = Integer.parseInt(files.fingerprint().substring(0, 6), 16);
        return CaptureName.of(files.changed(), digits);
    }

    /**
     * Returns another name for the same files, if the first one is taken by something else. It sorts before the first one, so
     * that keys which are later stored with the first name are also found for this capture.
     *
     * @param attempt the same text gives the same name
     */
    public static CaptureName nameBeside(TdeFiles files, String attempt) {
        return CaptureName.of(files.changed().minusSeconds(1), (files.fingerprint() + attempt).hashCode());
    }

    /**
     * Returns the name for files whose keys were requested. It also depends on which files could not be opened, because their
     * keys may be available at the next attempt, and that is another capture. The same holds for the file of a database that was
     * dropped during a backup: only that backup opens it.
     */
    public static CaptureName nameOf(TdeFiles files, OpenedFiles opened) {
        Set<String> unusual = new TreeSet<>(opened.closed().keySet());
        for (String file : files.leftOver()) {
            PrincipalKeyUse use = opened.principals().get(file);
            if (use != null && use.check() != null) {
                unusual.add("+" + file);
            }
        }
        String closed = String.join(",", unusual);
        return closed.isEmpty()
                ? nameOf(files)
                : CaptureName.of(files.changed(), (files.fingerprint() + closed).hashCode());
    }

    /**
     * Stores a capture in a repository, unless this host remembers that it is there. Completes when it is durable.
     *
     * @param name from {@link #nameOf}, or a new one
     * @param files only the part that belongs to the scope is stored
     * @param opened lent; its internal keys are stored as far as they could be opened. Null if the internal keys must not be
     *     stored.
     */
    public Mono<Void> put(
            Repository repository, CaptureName name, TdeFiles files, Scope scope, @Nullable OpenedFiles opened) {
        return put((object, body) -> once(repository, object, body), name, files, scope, opened);
    }

    /** Stores a capture in the given destination. */
    public Mono<Void> put(
            Destination into, CaptureName name, TdeFiles files, Scope scope, @Nullable OpenedFiles opened) {
        TdeFiles kept = files.within(scope);
        CatalogName.Capture capture = new CatalogName.Capture(system, node, name);
        InternalKeys internal = keysToKeep(opened);
        Mono<Void> keys = internal == null ? Mono.empty() : putKeys(into, capture.keys(), internal);
        // Store the keys first, so that a reader who finds the capture also finds them.
        return Mono.<Void>fromRunnable(() -> requireReadable("pg_tde's files", archiveBytes(kept)))
                .then(keys)
                .then(into.put(
                        capture,
                        () -> SealedBody.ofBytes(
                                ByteBuffer.wrap(archive(kept)),
                                digest -> facts(
                                        Facts.of(KIND, digest, clock.instant(), tool)
                                                .with("node", node.toString())
                                                .with("taken", UtcTime.format(name.time())),
                                        kept,
                                        scope,
                                        opened),
                                compress)));
    }

    /** Returns null if the capture gets no second object. */
    private static @Nullable InternalKeys keysToKeep(@Nullable OpenedFiles opened) {
        return opened == null || !opened.closed().isEmpty() && isNothing(opened.keys()) ? null : opened.keys();
    }

    private static boolean isNothing(InternalKeys keys) {
        return keys.relations().isEmpty() && keys.wal().ranges().stream().allMatch(range -> range.key() == null);
    }

    /** Stores only the internal keys of a capture, which are lent. */
    public Mono<Void> putKeys(Repository repository, CaptureName name, InternalKeys keys) {
        return putKeys(
                (object, body) -> once(repository, object, body),
                new CatalogName.CaptureKeys(system, node, name),
                keys);
    }

    private Mono<Void> putKeys(Destination into, CatalogName name, InternalKeys keys) {
        return Mono.using(
                () -> new KeyText(keys),
                text -> into.put(
                        name,
                        () -> SealedBody.ofBytes(
                                ByteBuffer.wrap(text.lines()),
                                digest -> Facts.of(KEYS_KIND, digest, clock.instant(), tool)
                                        .with("node", node.toString()),
                                compress)),
                KeyText::close);
    }

    /**
     * The text of internal keys. It is written only if it has to be stored, which for most segments is not the case. Closing it
     * wipes the text.
     */
    private static final class KeyText implements AutoCloseable {
        private final InternalKeys keys;
        private byte @Nullable [] lines;

        KeyText(InternalKeys keys) {
            this.keys = keys;
        }

        synchronized byte[] lines() {
            byte[] written = lines;
            if (written == null) {
                written = InternalKeyLines.write(keys);
                lines = written;
                requireReadable("pg_tde's internal keys", written.length);
            }
            return written;
        }

        @Override
        public synchronized void close() {
            if (lines != null) {
                Arrays.fill(lines, (byte) 0);
            }
        }
    }

    /** Refuses keys that are too large, because a restore could not read them. */
    static void requireReadable(String what, long bytes) {
        if (bytes > MOST_BYTES) {
            throw new NotInThisVersion(
                    what + " take " + bytes + " bytes, and a capture of them may have " + MOST_BYTES,
                    "does the cluster have more than half a million encrypted relations? Nothing was stored of its keys");
        }
    }

    private Mono<Void> once(Repository repository, CatalogName name, Supplier<SealedBody> body) {
        return memory.knows(repository.marker(), name)
                .filter(known -> !known)
                .flatMap(unknown -> repository
                        .objects()
                        .put(name.objectName(), body.get())
                        .doOnNext(receipt -> requireThere(repository.toString(), receipt))
                        .then(memory.remember(repository.marker(), name)));
    }

    /** @throws IntegrityFailed if something else has the name */
    public static void requireThere(String repository, PutReceipt receipt) {
        if (receipt instanceof PutReceipt.Foreign foreign) {
            throw new IntegrityFailed(
                    foreign.name() + " in " + repository + " is damaged or forged: " + foreign.why(),
                    "another program writes to the repository, or its disk is failing; pg_tde's keys cannot be kept there");
        }
        if (receipt instanceof PutReceipt.Conflict conflict) {
            throw new IntegrityFailed(
                    conflict.name() + " in " + repository + " holds other keys than pg_tde has now",
                    "do two data directories have the same cluster.<name>.node?");
        }
    }

    /** Returns an upper limit for the length of the archive. */
    private static long archiveBytes(TdeFiles files) {
        return TAR_BYTES
                + files.names().stream()
                        .mapToLong(name ->
                                TAR_BYTES + files.content(name).orElseThrow().remaining())
                        .sum();
    }

    private static byte[] archive(TdeFiles files) {
        SortedMap<String, byte[]> members = new TreeMap<>();
        for (String name : files.names()) {
            ByteBuffer content = files.content(name).orElseThrow();
            byte[] bytes = new byte[content.remaining()];
            content.get(bytes);
            members.put(name, bytes);
        }
        return TarWriter.write(members, files.changed());
    }

    private static Facts facts(Facts common, TdeFiles files, Scope scope, @Nullable OpenedFiles opened) {
        Map<String, PrincipalKeyUse> known = opened == null ? Map.of() : opened.principals();
        JsonObject principal = new JsonObject();
        BiConsumer<String, PrincipalKeyHeader> add = (file, header) -> {
            PrincipalKeyUse use = known.get(file);
            principal.add(file, (use == null ? PrincipalKeyUse.of(header.info(), files, null) : use).json());
        };
        JsonArray fingerprints = new JsonArray();
        try {
            files.walKeys().ifPresent(wal -> {
                wal.header().ifPresent(header -> add.accept(TdeFiles.WAL_KEYS, header));
                wal.entries()
                        .forEach((WalKeyFile.Entry entry) ->
                                add(fingerprints, TdeFiles.WAL_KEYS, entry.offset(), entry.fingerprint()));
            });
        } catch (IntegrityFailed | NotInThisVersion unreadable) {
            // Ignore the file, as below.
        }
        for (long database : files.databases()) {
            String file = TdeFileName.relationKeys(database);
            try {
                files.relationKeys(database).ifPresent(keys -> {
                    keys.header().ifPresent(header -> add.accept(file, header));
                    keys.entries()
                            .forEach((RelationKeyFile.Entry entry) ->
                                    add(fingerprints, file, entry.offset(), entry.fingerprint()));
                });
            } catch (IntegrityFailed | NotInThisVersion unreadable) {
                // The capture contains the file as it is, and a later version may be able to read it.
            }
        }
        Facts facts = common.with("complete", new JsonPrimitive(scope == Scope.FULL))
                .with(KEYS_KEPT, new JsonPrimitive(keysToKeep(opened) != null))
                .with("principal", principal)
                .with("internal", fingerprints);
        if (!files.dropped().isEmpty()) {
            JsonArray names = new JsonArray();
            files.leftOver().forEach(names::add);
            facts = facts.with(LEFT_OVER, names);
        }
        if (fingerprints.size() < MOST_FINGERPRINTS) {
            return facts;
        }
        JsonArray truncated = new JsonArray();
        truncated.add("internal");
        return facts.with("truncated", truncated);
    }

    /** Returns the files of a capture whose databases were dropped at its time. Captures of earlier builds name none. */
    public static Set<String> leftOver(Facts capture) {
        Set<String> names = new TreeSet<>();
        if (capture.json().get(LEFT_OVER) instanceof JsonArray files) {
            files.forEach(file -> names.add(file.getAsString()));
        }
        return names;
    }

    private static void add(JsonArray fingerprints, String file, long offset, String fingerprint) {
        if (fingerprints.size() < MOST_FINGERPRINTS) {
            JsonArray one = new JsonArray();
            one.add(file);
            one.add(offset);
            one.add(fingerprint);
            fingerprints.add(one);
        }
    }
}
