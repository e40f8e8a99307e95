package io.tidemark.pipeline.catalog.names;

import io.tidemark.pipeline.wal.heap.CatalogChange;
import io.tidemark.pipeline.wal.heap.CatalogRow;
import io.tidemark.pipeline.wal.heap.CatalogRow.Relation;
import io.tidemark.pipeline.wal.heap.RelationKind;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The names of all objects of a cluster at one moment. Each change that is added moves that moment forward. For one thread. */
final class KnownNames {
    /** The transaction of rows that come from a backup. */
    private static final long BEFORE_ALL = 0;

    /** The OID of the schema {@code public}. */
    static final long PUBLIC = 2200;

    private final Map<Long, String> databases = new HashMap<>();
    private final Map<InDatabase, String> schemas = new HashMap<>();
    private final Map<InDatabase, Known> relations = new HashMap<>();
    private final Map<InDatabase, Known> owners = new HashMap<>();

    /** A number that is unique only within its database: an OID or a file number. */
    private record InDatabase(long database, long number) {}

    /**
     * A relation after a change.
     *
     * @param madeBy the transaction that created it; 0 if it existed before
     */
    record Known(CatalogRow row, Relation relation, long madeBy) {}

    /** Adds a row from a backup. */
    void add(CatalogChange change) {
        add(change, BEFORE_ALL);
    }

    void add(LogFacts.Named named) {
        add(named.change(), named.xid());
    }

    private void add(CatalogChange change, long xid) {
        CatalogRow row = change.row();
        switch (change.catalog()) {
            case DATABASE -> databases.put(row.oid(), row.name());
            case SCHEMA -> schemas.put(new InDatabase(change.database(), row.oid()), row.name());
            case RELATION -> relation(change.database(), row, xid);
        }
    }

    private void relation(long database, CatalogRow row, long xid) {
        Relation now = row.relation();
        if (now == null) {
            return;
        }
        InDatabase key = new InDatabase(database, row.oid());
        Known before = relations.get(key);
        Known known = new Known(row, now, xid);
        if (now.kind() == RelationKind.OTHER && before != null) {
            // The record of an update does not contain the relation's kind and its field for rewrites. Both never
            // change.
            known = new Known(
                    row,
                    new Relation(
                            now.schema(),
                            before.relation().kind(),
                            now.tablespace(),
                            now.file(),
                            before.relation().rewrites()),
                    before.madeBy());
        }
        relations.put(key, known);
        if (now.file() != 0) {
            owners.put(new InDatabase(database, now.file()), known);
        }
    }

    @Nullable
    String database(long oid) {
        return databases.get(oid);
    }

    @Nullable
    String schema(long database, long oid) {
        // A database that is newer than the backup has this schema from its template, without a row in the log.
        return schemas.getOrDefault(new InDatabase(database, oid), oid == PUBLIC ? "public" : null);
    }

    /** Returns the relation after its last change. */
    @Nullable
    Known relation(long database, long oid) {
        return relations.get(new InDatabase(database, oid));
    }

    /** Returns the relation that had a file last, as it was at that time. */
    @Nullable
    Known ownerOf(long database, long file) {
        return owners.get(new InDatabase(database, file));
    }
}
