package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.util.Optional;

/** Finds a file of pg_wal in a repository, in any of the forms in which it may be stored. */
final class StoredFile {
    private StoredFile() {}

    /** Returns the object's name; empty if the repository does not have the file. Fails as the store does. */
    static Optional<ObjectName> find(ObjectStore store, SystemIdentifier system, WalFileName file) {
        if (file instanceof WalFileName.History history) {
            return exactly(store, ObjectNames.history(system, history.timeline()));
        }
        if (file instanceof WalFileName.BackupHistory label) {
            return exactly(store, ObjectNames.backupHistory(system, label.name(), label.offset()));
        }
        if (file instanceof WalFileName.Partial partial) {
            return first(store, ObjectNames.partialPrefix(system, partial.name()));
        }
        WalFileName.Segment segment = (WalFileName.Segment) file;
        return exactly(store, ObjectNames.segment(system, segment.name()))
                .or(() -> first(store, ObjectNames.asFoundPrefix(system, segment.name())));
    }

    /** Returns whether the store has the file; false if the store fails, which another probe reports. */
    static boolean isIn(ObjectStore store, SystemIdentifier system, WalFileName file) {
        try {
            return find(store, system, file).isPresent();
        } catch (RuntimeException failure) {
            return false;
        }
    }

    /** Returns whether the segment is still encrypted by pg_tde, because the key could not be reached when it was archived. */
    static boolean isAsFound(ObjectName name) {
        return ObjectNames.parse(name)
                .filter(parsed -> parsed.original() instanceof CatalogName.AsFound)
                .isPresent();
    }

    private static Optional<ObjectName> exactly(ObjectStore store, ObjectName name) {
        return awaitOptional(store.stat(name)).map(StoredObject::name);
    }

    private static Optional<ObjectName> first(ObjectStore store, String prefix) {
        return awaitOptional(store.list(prefix).next()).map(StoredObject::name);
    }
}
