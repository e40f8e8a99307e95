package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.restore.tde.OriginFiles.Wanted;
import io.tidemark.sinks.ObjectMissing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The origin's internal keys that a restore needs. The repository keeps the decrypted keys of most captures. Keys that it does
 * not have are decrypted with the origin's principal keys. Must be closed, to wipe the keys.
 */
final class OriginKeys implements AutoCloseable {
    private final EncryptedFiles encrypted;
    private final OriginFiles files;
    private final TdeFiles restored;
    // filled capture after capture; each entry has keys that no other has
    private final List<InternalKeys> held = new ArrayList<>();
    private final Map<RelFileLocator, InternalKey> relations = new HashMap<>();
    private final Map<RelFileLocator, Wanted> missing;
    private final Set<RelFileLocator> damaged = new HashSet<>();
    private final Set<PrincipalKeyHeader.Info> asked = new HashSet<>();
    private final Map<String, KeysFailed> closed = new HashMap<>();
    private @Nullable WalRangeTable wal;

    private OriginKeys(EncryptedFiles encrypted, OriginFiles files, TdeFiles restored) {
        this.restored = restored;
        this.encrypted = encrypted;
        this.files = files;
        this.missing = new HashMap<>(files.wanted());
    }

    /** Returns the keys, which are given. Fails with {@link KeysFailed} if a needed key cannot be had, and says where it is.
     *
     * @param completion adds what the restored server needs to the files of the last capture
     */
    static OriginKeys read(
            CaptureReader reader,
            KeyOpening opening,
            EncryptedFiles encrypted,
            LongFunction<OriginFiles.Need> need,
            UnaryOperator<TdeFiles> completion) {
        OriginFiles files = new OriginFiles(encrypted, need);
        encrypted.captures().forEach(capture -> files.accept(capture, files(reader, capture)));
        OriginKeys keys = new OriginKeys(encrypted, files, completion.apply(files.newest()));
        try {
            keys.takeFromRepository(reader);
            keys.open(reader, opening);
            return keys.complete();
        } catch (RuntimeException | Error failed) {
            keys.close();
            throw failed;
        }
    }

    static TdeFiles files(CaptureReader reader, Capture capture) {
        return await(reader.files(capture.node(), capture.capture())
                .onErrorMap(
                        ObjectMissing.class,
                        missing -> new IntegrityFailed(
                                "capture " + capture.capture()
                                        + " of pg_tde's files is missing, which the backup names",
                                "if a rule of the bucket has deleted it, `tidemark init` with the same --set options puts it back from a spare. Another repository may have it too: --repository; `tidemark copy` fills this one",
                                missing)));
    }

    private void takeFromRepository(CaptureReader reader) {
        for (Capture capture : encrypted.captures()) {
            if (!hasAll()) {
                awaitOptional(reader.keys(capture.node(), capture.capture())).ifPresent(kept -> {
                    markDamaged(capture, kept);
                    take(kept);
                });
            }
        }
    }

    /**
     * Marks keys that were already damaged at the time of the capture. The repository keeps all keys of a database if its
     * principal key was there, so a missing one was damaged.
     */
    private void markDamaged(Capture capture, InternalKeys kept) {
        Set<Long> opened = new HashSet<>();
        kept.relations().forEach(relation -> opened.add(relation.database()));
        missing.forEach((relation, wanted) -> {
            if (wanted.capture().equals(capture)
                    && opened.contains(relation.database())
                    && kept.relation(relation).isEmpty()) {
                damaged.add(relation);
            }
        });
    }

    /**
     * Decrypts the keys that are still missing. A principal key that was changed during the backup is fetched in both versions,
     * one that stayed the same only once.
     */
    private void open(CaptureReader reader, KeyOpening opening) {
        for (int i = 0; i < encrypted.captures().size() && !hasAll(); i++) {
            if (mayOpenMore(files.headers().get(i))) {
                TdeFiles found = i == 0
                        ? files.newest()
                        : files(reader, encrypted.captures().get(i));
                take(found, await(opening.open(found, Scope.FULL)));
            }
        }
    }

    private boolean mayOpenMore(TdeFiles captured) {
        Set<String> wanted = new HashSet<>();
        missing.keySet().stream()
                .filter(this::isNeeded)
                .forEach(relation -> wanted.add(TdeFiles.relationKeysName(relation.database())));
        if (lacksWal()) {
            wanted.add(TdeFiles.WAL_KEYS);
        }
        return captured.headers().entrySet().stream()
                .anyMatch(header -> wanted.contains(header.getKey())
                        && !asked.contains(header.getValue().info()));
    }

    private void take(TdeFiles captured, OpenedFiles opened) {
        captured.headers().values().forEach(header -> asked.add(header.info()));
        opened.closed().forEach(closed::putIfAbsent);
        missing.keySet().stream()
                .filter(relation -> opened.damageOf(relation).isPresent())
                .forEach(damaged::add);
        take(opened.keys());
    }

    /**
     * Takes the keys that are still missing and wipes the others, because the captures of a backup mostly have the same keys.
     * The argument is given.
     */
    private void take(InternalKeys found) {
        Set<RelFileLocator> taken = new HashSet<>();
        missing.forEach((relation, wanted) -> found.relation(relation)
                .filter(wanted.entry()::isOf)
                .ifPresent(key -> {
                    relations.put(relation, key);
                    taken.add(relation);
                }));
        missing.keySet().removeAll(taken);
        found.retain(taken);
        boolean opensWal = lacksWal()
                && found.wal().isOpen()
                && !found.missingOf(files.newest().within(Scope.WAL)).contains(TdeFiles.WAL_KEYS);
        if (opensWal) {
            wal = found.wal();
        }
        if (opensWal || !taken.isEmpty()) {
            held.add(found);
        } else {
            found.close();
        }
    }

    private boolean hasAll() {
        return !lacksWal() && missing.keySet().stream().noneMatch(this::isNeeded);
    }

    private boolean lacksWal() {
        return encrypted.walAsFound() > 0 && wal == null;
    }

    /**
     * Returns whether the restore needs this relation's key. It does not if the backup has no file of the relation: the
     * relation was dropped, or replay creates it with a new key. If the key was damaged on the origin, the relation is lost,
     * but the others can still be restored.
     */
    private boolean isNeeded(RelFileLocator relation) {
        boolean isLost = damaged.contains(relation) && encrypted.asFound().contains(relation);
        return encrypted.hasFileOf(relation) && !isLost;
    }

    private OriginKeys complete() {
        List<RelFileLocator> without =
                missing.keySet().stream().filter(this::isNeeded).sorted().toList();
        if (without.isEmpty()) {
            return this;
        }
        RelFileLocator first = without.get(0);
        String which = Plural.of(without.size(), "encrypted relation") + ", " + first + " first";
        String capture =
                "capture " + requireNonNull(files.wanted().get(first)).capture().capture();
        KeysFailed why = closed.get(TdeFiles.relationKeysName(first.database()));
        if (why == null) {
            throw new IntegrityFailed(capture + " has no key for " + which);
        }
        throw new KeysFailed(
                why.reason(),
                "the keys of " + which + ", are not kept in the repository (" + capture
                        + "), and the principal key that would decrypt them is not available: " + why.getMessage(),
                "say where it is: cluster.<name>.tde.providers, or --repository for one that keeps them"
                        + (encrypted.asFound().contains(first)
                                ? "; this backup was taken without that key, so choose an earlier one with --backup, or leave the database out with --database"
                                : "; --new-internal-keys does without them"),
                why);
    }

    /** The files of the last capture, which was made when the backup ended, with what was added to them. */
    TdeFiles files() {
        return restored;
    }

    /** The headers in the files of all captures, newest first, with the providers of their keys. */
    List<TdeFiles> allHeaders() {
        return Stream.concat(Stream.of(restored), files.headers().stream()).toList();
    }

    /** The relations' key files that are restored: the newest of each database. */
    SortedMap<Long, RelationKeyFile> relationKeys() {
        return files.relationKeys();
    }

    /** The relations that have a key in these files. */
    Set<RelFileLocator> wrapped() {
        return files.wrapped();
    }

    /**
     * Returns whether a relation that is stored encrypted has no entry in any capture, not even a damaged one. It was dropped or
     * rewritten before the backup could read its key, so the backup's own WAL removes its files.
     */
    boolean wasNeverSeen(RelFileLocator relation) {
        RelationKeyFile file = files.relationKeys().get(relation.database());
        return !files.wanted().containsKey(relation)
                && file != null
                && file.faults().isEmpty();
    }

    boolean hasKey(RelFileLocator relation) {
        return relations.containsKey(relation);
    }

    /** The key is lent. */
    Optional<InternalKey> relation(RelFileLocator relation) {
        return Optional.ofNullable(relations.get(relation));
    }

    /** The origin's WAL keys, lent. Empty if the backup has no WAL that is encrypted with them, or if they could not be had. */
    Optional<WalRangeTable> wal() {
        return Optional.ofNullable(wal);
    }

    @Override
    public void close() {
        held.forEach(InternalKeys::close);
    }
}
