package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * The origin's key files from all captures of a backup. The newest file of each database is restored. Of all other files only
 * the headers are kept in memory.
 */
final class OriginFiles {
    private final EncryptedFiles encrypted;
    private final LongFunction<Need> needs;
    private final Set<RelFileLocator> opened;
    // newest first; only the newest is complete
    private final List<TdeFiles> captured = new ArrayList<>();
    private final SortedMap<Long, RelationKeyFile> relationKeys = new TreeMap<>();
    private final Set<RelFileLocator> wrapped = new HashSet<>();
    private final Map<RelFileLocator, Wanted> wanted = new HashMap<>();

    /** Which keys a restore needs. */
    enum Need {
        /** The keys of the relations that are stored decrypted. All other keys are restored as they are, still wrapped. */
        OF_PLAIN_RELATIONS,
        /** All keys, because they are wrapped with another principal key. */
        ALL,
        /** The keys of the relations that are stored encrypted, because all relations get new keys. */
        OF_ENCRYPTED_RELATIONS
    }

    /** The key of a relation, as one capture has it. Other captures may have the same key. */
    record Wanted(Capture capture, RelationKeyFile.Entry entry) {}

    /** @param needs by database */
    OriginFiles(EncryptedFiles encrypted, LongFunction<Need> needs) {
        this.encrypted = encrypted;
        this.needs = needs;
        this.opened = encrypted.allOpened();
    }

    /**
     * Adds the files of a capture. A relation is encrypted with the key in the newest file of its database. An earlier capture
     * is needed only for relations that have no key there.
     *
     * @param capture must come in the order newest first
     */
    void accept(Capture capture, TdeFiles files) {
        captured.add(captured.isEmpty() ? files : files.within(Scope.WAL));
        Set<RelFileLocator> openedWithThis = encrypted.opened().getOrDefault(capture, Set.of()).stream()
                .filter(relation -> needs.apply(relation.database()) != Need.OF_ENCRYPTED_RELATIONS)
                .collect(Collectors.toSet());
        for (long database : files.databases()) {
            files.relationKeys(database).ifPresent(file -> {
                Need need = needs.apply(database);
                boolean comesBack = relationKeys.putIfAbsent(database, file) == null;
                for (RelationKeyFile.Entry entry : file.entries()) {
                    RelFileLocator relation = new RelFileLocator(entry.tablespace(), database, entry.relation());
                    if (comesBack) {
                        wrapped.add(relation);
                    }
                    if (need == Need.OF_ENCRYPTED_RELATIONS
                            ? encrypted.asFound().contains(relation)
                            : openedWithThis.contains(relation)
                                    || (comesBack && (need == Need.ALL || opened.contains(relation)))) {
                        // pg_tde uses the first of two entries for the same relation
                        wanted.putIfAbsent(relation, new Wanted(capture, entry));
                    }
                }
            });
        }
        List<RelFileLocator> without = openedWithThis.stream()
                .filter(relation -> !wanted.containsKey(relation))
                .sorted()
                .toList();
        if (!without.isEmpty()) {
            throw new IntegrityFailed("capture " + capture.capture() + " has no key for "
                    + Plural.of(without.size(), "encrypted relation") + ", " + without.get(0) + " first");
        }
    }

    /** The files of the last capture, which was made when the backup ended. */
    TdeFiles newest() {
        return captured.isEmpty() ? TdeFiles.none() : captured.get(0);
    }

    /** The files of all captures, newest first. Older ones may have only the headers of the relations' keys. */
    List<TdeFiles> headers() {
        return Collections.unmodifiableList(captured);
    }

    /** The relations' key files that are restored, by database. */
    SortedMap<Long, RelationKeyFile> relationKeys() {
        return Collections.unmodifiableSortedMap(relationKeys);
    }

    /** The relations that have a key in these files. */
    Set<RelFileLocator> wrapped() {
        return Collections.unmodifiableSet(wrapped);
    }

    /** The keys that may be needed. Relations without a file in the backup need none. */
    Map<RelFileLocator, Wanted> wanted() {
        return Collections.unmodifiableMap(wanted);
    }
}
