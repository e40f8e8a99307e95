package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What pg_tde encrypts in a backup, collected while the manifest is read. Memory grows with the number of encrypted relations.
 * A backup that names no capture of key files is restored as if there were no pg_tde.
 */
public final class EncryptedFiles {
    private final List<Capture> captures = new ArrayList<>();
    private final Map<Capture, Set<RelFileLocator>> opened = new LinkedHashMap<>();
    private final Set<RelFileLocator> asFound = new HashSet<>();
    private final StoredRelations stored;
    private final Set<Long> databases = new HashSet<>();
    private final Map<Long, FilePath> undecryptable = new LinkedHashMap<>();
    private int walAsFound;

    public EncryptedFiles() {
        this(new StoredRelations());
    }

    private EncryptedFiles(StoredRelations stored) {
        this.stored = stored;
    }

    /** Returns the same as if the backup had no files of some databases. */
    EncryptedFiles without(Set<Long> gone) {
        if (gone.isEmpty()) {
            return this;
        }
        EncryptedFiles less = new EncryptedFiles(stored);
        less.captures.addAll(captures);
        opened.forEach((capture, relations) -> less.opened.put(capture, new HashSet<>(relations)));
        less.opened.values().forEach(relations -> relations.removeIf(relation -> gone.contains(relation.database())));
        less.asFound.addAll(asFound);
        less.asFound.removeIf(relation -> gone.contains(relation.database()));
        less.databases.addAll(databases);
        less.databases.removeAll(gone);
        less.undecryptable.putAll(undecryptable);
        less.undecryptable.keySet().removeAll(gone);
        less.walAsFound = walAsFound;
        return less;
    }

    /** Adds a capture. The manifest names them in the order in which they were made, and before the files. */
    public void accept(Capture capture) {
        captures.add(0, capture);
    }

    public void accept(StoredFile file) {
        RelationSegment relation = file.relation();
        Capture key = file.tdeKey();
        if (relation != null && isKnown()) {
            stored.add(relation.locator());
            databases.add(relation.locator().database());
        }
        if (relation != null && key != null) {
            opened.computeIfAbsent(key, capture -> new HashSet<>()).add(relation.locator());
        } else if (relation != null && file.state() == FileState.AS_FOUND) {
            asFound.add(relation.locator());
            if (file.checksums().badBlocks() > 0) {
                undecryptable.putIfAbsent(relation.locator().database(), file.path());
            }
        } else if (file.state() == FileState.AS_FOUND) {
            walAsFound++;
        }
    }

    /**
     * Returns whether the backup has a file of the relation. pg_tde also has keys of relations that were dropped, or that are
     * newer than the backup.
     */
    boolean hasFileOf(RelFileLocator relation) {
        return hasFilesOf(relation.database()) && stored.has(relation);
    }

    boolean hasFilesOf(long database) {
        return databases.contains(database);
    }

    /** Returns the first file that is stored encrypted because its key does not open its pages. */
    Optional<FilePath> firstUndecryptable() {
        return undecryptable.values().stream().findFirst();
    }

    /** Returns whether the backup has key files of pg_tde, so that the server gets new ones. */
    public boolean isKnown() {
        return !captures.isEmpty();
    }

    /** Returns whether no relation and no segment in the backup was encrypted. */
    public boolean isEmpty() {
        return opened.isEmpty() && asFound.isEmpty() && walAsFound == 0;
    }

    /** Newest first. */
    List<Capture> captures() {
        return Collections.unmodifiableList(captures);
    }

    /** The relations that are stored decrypted, by the capture that has their keys. */
    Map<Capture, Set<RelFileLocator>> opened() {
        return Collections.unmodifiableMap(opened);
    }

    /** The relations that are stored as they were, still encrypted. */
    Set<RelFileLocator> asFound() {
        return Collections.unmodifiableSet(asFound);
    }

    /** How many WAL segments in the backup are stored still encrypted with the origin's keys. */
    int walAsFound() {
        return walAsFound;
    }

    /** The relations that are stored decrypted. */
    Set<RelFileLocator> allOpened() {
        Set<RelFileLocator> all = new HashSet<>();
        opened.values().forEach(all::addAll);
        return all;
    }

    /** The relations that will be encrypted on the restored server. */
    Set<RelFileLocator> all() {
        Set<RelFileLocator> all = allOpened();
        all.addAll(asFound);
        return all;
    }
}
