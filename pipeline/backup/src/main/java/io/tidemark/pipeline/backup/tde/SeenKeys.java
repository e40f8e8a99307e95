package io.tidemark.pipeline.backup.tde;

import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.keys.tde.KeyDamage;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.keys.tde.TdeSource;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Every key of pg_tde that existed at any time during a backup. Meanwhile relations are created, dropped and rewritten under
 * other keys, and principal keys are rotated. So a file is decrypted with the key that was valid when it was read, not with the
 * server's present one.
 *
 * <p>For one thread at a time, but any thread may use the keys that it lends. Closing this object wipes them.
 */
public final class SeenKeys implements AutoCloseable {
    private final TdeSource source;
    private final KeyOpening opening;
    private final Node node;
    private final Map<RelFileLocator, List<RelationKey>> relations = new HashMap<>();
    private final List<Capture> captures = new ArrayList<>();
    private final SortedMap<String, PrincipalKeyUse> principals = new TreeMap<>();
    // Relations whose keys exist but cannot be decrypted.
    private final Map<RelFileLocator, KeysFailed> closed = new HashMap<>();
    // Key files that no repository has yet, and the newest ones.
    private final Map<CaptureName, Look> held = new LinkedHashMap<>();
    private TdeFiles files = TdeFiles.none();
    private @Nullable Look newest;

    /** The databases that were dropped at each look so far. The backup may have files of any other one. */
    private @Nullable Set<Long> neverThere;

    private @Nullable Set<String> firstNames;

    /** A relation's key, and the stored key files that contain it. */
    record RelationKey(Capture capture, InternalKey key) {}

    private record Look(CaptureName name, TdeFiles files, OpenedFiles opened) {}

    /** @param node whose keys they are */
    public SeenKeys(TdeSource source, KeyOpening opening, Node node) {
        this.source = source;
        this.opening = opening;
        this.node = node;
    }

    /**
     * Reads the server's key files. Decrypts them if they have changed, or if some could not be decrypted the last time,
     * because the key server may be available again. Fails with {@code PostgresFailed} if the files cannot be read. A missing
     * principal key only makes the keys under it unavailable, and a damaged entry only the key of its relation.
     */
    public Mono<Void> look() {
        return looked(now -> !now.equals(files) || !closed().isEmpty());
    }

    /**
     * Does the same, but does not ask again for a principal key if the files have not changed. Waiting for a key server that
     * does not answer takes long.
     */
    public Mono<Void> lookForChanges() {
        return looked(now -> !now.equals(files));
    }

    private Mono<Void> looked(Predicate<TdeFiles> isWorthOpening) {
        return Mono.defer(() -> source.read(Scope.FULL))
                .flatMap(now -> {
                    if (firstNames == null) {
                        firstNames = now.headers().keySet();
                    }
                    TdeFiles needed = now.withDropped(neverThere(now));
                    if (!isWorthOpening.test(now)) {
                        return Mono.empty();
                    }
                    return now.hasKeys()
                            ? opening.open(needed, Scope.FULL).doOnNext(opened -> remember(now, opened))
                            : Mono.fromRunnable(() -> files = now);
                })
                .then();
    }

    private Set<Long> neverThere(TdeFiles now) {
        Set<Long> still = new HashSet<>(now.dropped());
        if (neverThere != null) {
            still.retainAll(neverThere);
        }
        neverThere = still;
        return still;
    }

    private void remember(TdeFiles now, OpenedFiles opened) {
        if (now.equals(files) && opened.closed().keySet().equals(closed().keySet())) {
            opened.close();
            return;
        }
        Look look = new Look(Captures.nameOf(now, opened), now, opened);
        Capture capture = new Capture(node, look.name());
        Look before = newest;
        if (before != null && !held.containsValue(before)) {
            before.opened().close();
        }
        files = now;
        newest = look;
        Look twin = held.put(look.name(), look);
        if (twin != null) {
            twin.opened().close();
        }
        captures.remove(capture);
        captures.add(capture);
        principals.putAll(opened.principals());
        requireNonNull(neverThere).forEach(database -> principals.remove(TdeFiles.relationKeysName(database)));
        for (RelFileLocator relation : opened.keys().relations()) {
            InternalKey key = opened.keys().relation(relation).orElseThrow();
            closed.remove(relation);
            List<RelationKey> known = relations.computeIfAbsent(relation, none -> new ArrayList<>(1));
            if (known.stream().noneMatch(one -> isSame(one.key(), key))) {
                known.add(0, new RelationKey(capture, key.duplicate()));
            }
        }
        for (long database : now.databases()) {
            if (now.unreadable().containsKey(TdeFiles.relationKeysName(database))) {
                continue;
            }
            opened.databaseClosed(database)
                    .ifPresent(why -> now.relationKeys(database)
                            .ifPresent(keys -> keys.entries()
                                    .forEach(entry -> closed.put(
                                            new RelFileLocator(entry.tablespace(), database, entry.relation()), why))));
        }
    }

    private static boolean isSame(InternalKey one, InternalKey other) {
        return one.baseIvHigh() == other.baseIvHigh()
                && one.baseIvLow() == other.baseIvLow()
                && one.key().matches(other.key());
    }

    /** Stores the key files that no repository has yet. Completes when they are durable. */
    public Mono<Void> put(Captures into, Captures.Destination destination, TdeSettings.InternalKeys internalKeys) {
        return Flux.defer(() -> Flux.fromIterable(List.copyOf(held.values())))
                .transform(inTurn(look -> into.put(
                                destination,
                                look.name(),
                                look.files(),
                                Scope.FULL,
                                internalKeys == TdeSettings.InternalKeys.KEPT ? look.opened() : null)
                        .then(Mono.fromRunnable(() -> release(look)))))
                .then();
    }

    private void release(Look look) {
        held.remove(look.name());
        if (look != newest) {
            look.opened().close();
        }
    }

    /** Whether pg_tde has no keys at all. Then no file is encrypted. */
    public boolean isEmpty() {
        return captures.isEmpty();
    }

    /** Returns pg_tde's files as they were at the last look. */
    public TdeFiles files() {
        return files;
    }

    /** Returns the names of the files that had a principal key at the first look. */
    public Set<String> firstNames() {
        return firstNames == null ? Set.of() : Set.copyOf(firstNames);
    }

    /** Whether pg_tde has any files, with keys or without. */
    public boolean hasFiles() {
        return !files.names().isEmpty();
    }

    /**
     * Returns the versions of the key files, in the order in which they were seen. The last one has the keys as they were at
     * the end.
     */
    public List<Capture> captures() {
        return List.copyOf(captures);
    }

    /** Returns the principal key that each key file needs, by the file's name. */
    public SortedMap<String, PrincipalKeyUse> principals() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(principals));
    }

    /** Returns the key files that cannot be decrypted, with the reason, by name. */
    public Map<String, KeysFailed> closed() {
        return newest == null ? Map.of() : newest.opened().closed();
    }

    /** Returns all keys that the relation had, the newest first. */
    List<RelationKey> of(RelFileLocator relation) {
        return relations.getOrDefault(relation, List.of());
    }

    /** Whether the relation has or had a key that could be decrypted. */
    public boolean has(RelFileLocator relation) {
        return relations.containsKey(relation);
    }

    /** Returns why the relation's key cannot be decrypted; empty if that never happened. */
    public Optional<KeysFailed> whyClosed(RelFileLocator relation) {
        Look look = newest;
        return Optional.ofNullable(closed.get(relation))
                .or(() -> look == null ? Optional.empty() : look.opened().damaged(relation));
    }

    /** Returns the damaged entries in the newest key files, which nobody can decrypt. */
    public List<KeyDamage> damage() {
        return newest == null ? List.of() : newest.opened().damage();
    }

    /** Returns how a segment in {@code pg_wal} is encrypted. */
    public Encryption of(WalSegmentName segment, WalSegmentSize size) {
        Look look = newest;
        WalLocation start = new WalLocation(segment.timeline(), segment.start(size));
        if (look == null) {
            return Encryption.NONE;
        }
        if (look.files().unreadable().containsKey(TdeFiles.WAL_KEYS)) {
            return Encryption.CLOSED;
        }
        WalRangeTable part = look.opened().keys().wal().part(start, size.bytes());
        if (!part.hasEncrypted(start, size.bytes())) {
            return Encryption.NONE;
        }
        return look.opened().walClosed().isPresent() || !part.isOpen()
                ? Encryption.CLOSED
                : new Encryption.OfWal(new Capture(node, look.name()), part, start, size);
    }

    @Override
    public void close() {
        held.values().forEach(look -> look.opened().close());
        if (newest != null) {
            newest.opened().close();
        }
        relations.values().forEach(keys -> keys.forEach(known -> known.key().close()));
    }

    @Override
    public String toString() {
        return "SeenKeys[" + captures.size() + " captures of " + node + ", keys of " + relations.size() + " relations]";
    }
}
