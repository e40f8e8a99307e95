package io.tidemark.pipeline.restore.holes;

import static io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding.mayBeGuessedAs;
import static io.tidemark.pipeline.search.names.BackupNames.FIRST_OF_USERS;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.search.names.WantedName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * All names, files and parts that relations have at any time between a backup and a target. Nothing is ever taken back, so an answer may
 * name too much. Databases are not told apart, because one that is made from a template has the template's OIDs. Pure; for one thread.
 */
final class Relations {
    private static final long RELATIONS = NamingCatalog.RELATION.table();
    private static final long CONSTRAINTS = 2606;

    // The columns of pg_depend.
    private static final int OBJECT_AT = 4;
    private static final int REFERENCED_CLASS_AT = 12;
    private static final int REFERENCED_AT = 16;
    private static final int TYPE_AT = 24;

    private final Set<CatalogRow> rows = new HashSet<>();
    private final Set<CatalogRow> schemas = new HashSet<>();

    /** By OID: the indexes, TOAST tables, partitions, children and constraints of a relation, and the index of a constraint. */
    private final Map<Long, Set<Long>> parts = new HashMap<>();

    /** Catalogs, sequences and the tables of extensions, which pg_dump or an extension may read for any table. */
    private final Set<Long> alwaysRead = new HashSet<>();

    private final Set<Long> storedFiles = new HashSet<>();

    /** Takes a version of a row in the backup. */
    void addStored(CatalogChange change) {
        add(change);
        CatalogRow.Relation relation = change.row().relation();
        if (relation != null && relation.file() >= FIRST_OF_USERS) {
            storedFiles.add(relation.file());
        }
    }

    /** Takes a row that the WAL writes. */
    void add(CatalogChange change) {
        CatalogRow row = change.row();
        CatalogRow.Relation relation = row.relation();
        if (change.catalog() == NamingCatalog.SCHEMA) {
            schemas.add(row);
        } else if (relation != null) {
            rows.add(row);
            if (row.oid() < FIRST_OF_USERS || relation.kind() == RelationKind.SEQUENCE) {
                alwaysRead.add(row.oid());
            }
            if (relation.rewrites() != 0) {
                addPart(relation.rewrites(), row.oid());
            }
        }
    }

    /** @param columns of a row of {@code pg_depend}, lent */
    void addDependency(ByteBuffer columns) {
        if (columns.remaining() <= TYPE_AT) {
            return;
        }
        long catalog = oid(columns, 0);
        long referencedCatalog = oid(columns, REFERENCED_CLASS_AT);
        byte type = columns.get(columns.position() + TYPE_AT);
        if (catalog == RELATIONS && type == 'e') {
            alwaysRead.add(oid(columns, OBJECT_AT));
        } else if ((catalog == RELATIONS && (referencedCatalog == RELATIONS || referencedCatalog == CONSTRAINTS))
                || (catalog == CONSTRAINTS && referencedCatalog == RELATIONS && type == 'a')) {
            addPart(oid(columns, REFERENCED_AT), oid(columns, OBJECT_AT));
        }
    }

    /** @param columns of a row of {@code pg_inherits}, lent */
    void addChild(ByteBuffer columns) {
        if (columns.remaining() >= 2 * Integer.BYTES) {
            addPart(oid(columns, Integer.BYTES), oid(columns, 0));
        }
    }

    private void addPart(long whole, long part) {
        parts.computeIfAbsent(whole, any -> new HashSet<>()).add(part);
    }

    private static long oid(ByteBuffer columns, int at) {
        return Integer.toUnsignedLong(
                columns.slice().order(ByteOrder.LITTLE_ENDIAN).getInt(at));
    }

    /** Returns the OIDs of the relations that have one of the names. The name of a schema stands for all its relations. */
    Set<Long> named(List<WantedName> names) {
        Set<Long> found = new HashSet<>();
        for (WantedName wanted : names) {
            Set<Long> inSchemas = schemas.stream()
                    .filter(schema -> mayBeGuessedAs(wanted.schema(), schema.name()))
                    .map(CatalogRow::oid)
                    .collect(Collectors.toSet());
            found.addAll(oids(row -> inSchemas.contains(relation(row).schema())
                    && (wanted.name() == null || mayBeGuessedAs(wanted.name(), row.name()))));
        }
        return found;
    }

    /** Returns the OIDs of the relations that have one of the files. */
    Set<Long> owning(Set<Long> files) {
        return oids(row -> files.contains(relation(row).file()));
    }

    private Set<Long> oids(Predicate<CatalogRow> which) {
        return rows.stream().filter(which).map(CatalogRow::oid).collect(Collectors.toSet());
    }

    /** Returns the numbers of the files that some relations have. */
    Set<Long> filesOf(LongPredicate oids) {
        return rows.stream()
                .filter(row -> oids.test(row.oid()))
                .map(row -> relation(row).file())
                .collect(Collectors.toSet());
    }

    /** Returns the files in the backup that are not needed to read some tables. A file whose relation is not known is needed. */
    Set<Long> filesBesides(Set<Long> tables) {
        Set<Long> read = new HashSet<>(tables);
        read.addAll(alwaysRead);
        Deque<Long> open = new ArrayDeque<>(read);
        while (!open.isEmpty()) {
            parts.getOrDefault(open.pop(), Set.of()).stream().filter(read::add).forEach(open::push);
        }
        Set<Long> others = new HashSet<>(storedFiles);
        others.removeAll(filesOf(read::contains));
        return others;
    }

    private static CatalogRow.Relation relation(CatalogRow row) {
        return requireNonNull(row.relation());
    }
}
