package io.tidemark.pipeline.catalog.names;

import static io.tidemark.pipeline.wal.encoding.ServerEncoding.mayBeGuessedAs;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.wal.heap.CatalogChange;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells to which table a file belongs, and how the table is called, while a stretch of WAL is read in order. For one thread. */
public final class TableNames {

    private final List<CatalogChange> stored;
    private final List<LogFacts.Named> logged;
    private final KnownNames names = new KnownNames();
    private int next;

    /** A number that is unique only within its database: an OID or a file number. */
    public record Id(long database, long number) {}

    /**
     * A table with its name at one moment. Each part of the name is null if it is not known.
     *
     * @param id has the number of the file instead of the OID if the name is not known
     */
    public record Table(
            Id id,
            @Nullable String database,
            @Nullable String schema,
            @Nullable String name) {

        /** Returns the name as SQL spells it, with the database. */
        @Override
        public String toString() {
            return name == null
                    ? "file " + id.database() + "/" + id.number() + " (its name is not known)"
                    : new WantedName(WantedName.What.RELATION, schema == null ? null : database, schema, name)
                            .toString();
        }
    }

    /**
     * @param stored the rows of the backup at the beginning
     * @param logged the rows that the WAL writes, in its order
     */
    TableNames(List<CatalogChange> stored, List<LogFacts.Named> logged) {
        this.stored = stored;
        this.logged = logged;
        stored.forEach(names::add);
    }

    /** Returns whether any names have come from a backup. */
    public boolean hasStoredNames() {
        return !stored.isEmpty();
    }

    /** Returns the same names, for another reading from the beginning. */
    public TableNames fromTheStart() {
        return new TableNames(stored, logged);
    }

    /**
     * Returns the table whose rows a record changes. Null for a system catalog, for a TOAST table, and for the rows that a command such as
     * ALTER TABLE only copies into a new file.
     *
     * @param at where the record begins; not before that of the last call
     */
    public @Nullable Table of(RelFileLocator file, Lsn at) {
        advanceTo(at);
        long database = file.database();
        if (database == 0 || file.relation() < BackupNames.FIRST_OF_USERS) {
            return null;
        }
        KnownNames.Known owner = names.ownerOf(database, file.relation());
        if (owner == null) {
            return new Table(new Id(database, file.relation()), names.database(database), null, null);
        }
        long rewritten = owner.relation().rewrites();
        if (rewritten != 0 && file.relation() == owner.row().oid()) {
            return null;
        }
        // The copy gets the table's old file just before the commit. After a rollback that file is still the table's.
        KnownNames.Known table =
                names.relation(database, rewritten == 0 ? owner.row().oid() : rewritten);
        if (table == null || table.relation().kind().isPart() || table.row().oid() < BackupNames.FIRST_OF_USERS) {
            return null;
        }
        return new Table(
                new Id(database, table.row().oid()),
                names.database(database),
                names.schema(database, table.relation().schema()),
                table.row().name());
    }

    /** Returns the name of a database; null if it is not known. The position must not be before that of the last call. */
    @Nullable
    String database(long oid, Lsn at) {
        advanceTo(at);
        return names.database(oid);
    }

    private void advanceTo(Lsn at) {
        while (next < logged.size() && logged.get(next).lsn().isBefore(at)) {
            names.add(logged.get(next++));
        }
    }

    /** Returns the relations that have a name at any time in the stretch, so that a rename hides nothing. */
    public Set<Id> named(WantedName wanted) {
        Set<Long> databases = rows(NamingCatalog.DATABASE)
                .filter(one -> mayBeGuessedAs(wanted.database(), one.row().name()))
                .map(one -> one.row().oid())
                .collect(Collectors.toSet());
        Set<Id> schemas = rows(NamingCatalog.SCHEMA)
                .filter(one -> mayBeGuessedAs(wanted.schema(), one.row().name()))
                .map(TableNames::id)
                .collect(Collectors.toSet());
        return rows(NamingCatalog.RELATION)
                .filter(one -> mayBeGuessedAs(wanted.name(), one.row().name())
                        && (wanted.database() == null || databases.contains(one.database())))
                .filter(one -> {
                    long schema = requireNonNull(one.row().relation()).schema();
                    return wanted.schema() == null
                            || schemas.contains(new Id(one.database(), schema))
                            || (schema == KnownNames.PUBLIC && "public".equals(wanted.schema()));
                })
                .map(TableNames::id)
                .collect(Collectors.toSet());
    }

    /** Returns the files that some relations have at any time in the stretch. */
    public Set<Id> filesOf(Predicate<Id> relations) {
        return rows(NamingCatalog.RELATION)
                .filter(one -> relations.test(id(one)))
                .map(one -> new Id(
                        one.database(), requireNonNull(one.row().relation()).file()))
                .filter(file -> file.number() != 0)
                .collect(Collectors.toSet());
    }

    private Stream<CatalogChange> rows(NamingCatalog catalog) {
        return Stream.concat(stored.stream(), logged.stream().map(LogFacts.Named::change))
                .filter(one -> one.catalog() == catalog
                        && (catalog != NamingCatalog.RELATION || one.row().relation() != null));
    }

    private static Id id(CatalogChange change) {
        return new Id(change.database(), change.row().oid());
    }
}
