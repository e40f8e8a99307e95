package io.tidemark.pipeline.search.names;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.search.names.CatalogVersions.Key;
import io.tidemark.pipeline.search.names.CatalogVersions.Version;
import io.tidemark.pipeline.search.names.StoredCatalogs.Link;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells to which table a file belongs in one stretch of WAL, and how the table is called. For one thread. */
public final class TableNames {
    private final CatalogVersions versions;
    private final List<StoredVersion<Link>> links;
    private final Set<Long> backedUp;
    private final Set<Long> fileNumbers;
    private final Map<Long, Set<Id>> byRelation = new HashMap<>();

    /** A number that is unique only within its database: an OID or a file number. */
    public record Id(long database, long number) {}

    /**
     * The table that has a file.
     *
     * @param id has the number of the file instead of the OID if the table is not known
     */
    public record Owner(Id id, boolean isKnown) {}

    /**
     * A table with its name at one moment. Each part of the name is null if it is not known.
     *
     * @param id as in {@link Owner}
     */
    public record Table(
            Id id,
            @Nullable String database,
            @Nullable String schema,
            @Nullable String name) {

        /** Returns whether it is certain that this is the table of that name. */
        public boolean has(WantedName wanted) {
            return wanted.fit(database, schema, name) == WantedName.Fit.YES;
        }

        /** Returns the name as SQL spells it, with the database. */
        @Override
        public String toString() {
            return name == null
                    ? "file " + id.database() + "/" + id.number() + " (its name is not known)"
                    : new WantedName(WantedName.What.RELATION, schema == null ? null : database, schema, name)
                            .toString();
        }
    }

    /** @param backedUp the databases whose rows have come from the backup at the beginning */
    TableNames(CatalogVersions versions, List<StoredVersion<Link>> links, Set<Long> backedUp) {
        this.versions = versions;
        this.links = links;
        this.backedUp = backedUp;
        this.fileNumbers = versions.files().keySet().stream().map(Id::number).collect(Collectors.toSet());
    }

    /** Returns whether any names have come from the backup at the beginning. */
    public boolean hasStoredNames() {
        return !backedUp.isEmpty();
    }

    /** Returns whether a database may have tables that nothing names, such as those from its template. */
    public boolean mayLackTablesOf(long database) {
        return !backedUp.contains(database);
    }

    /** Returns whether that is so for one of some databases. */
    public boolean mayLackTables(LongPredicate databases) {
        return backedUp.isEmpty() || versions.newDatabases(backedUp).anyMatch(databases);
    }

    /** Returns whether any database has a file of this number. */
    public boolean knowsFile(long number) {
        return fileNumbers.contains(number);
    }

    /**
     * Returns the table whose rows a record changes. Null for a system catalog, for a TOAST table, and for the rows that a command such as
     * ALTER TABLE only copies into a new file. A file belongs to the same table even after a rollback, so this method
     * needs no outcome of a transaction, and never blocks.
     *
     * @param at where the record begins
     */
    public @Nullable Owner ownerOf(RelFileLocator file, Lsn at) {
        if (file.database() == 0 || file.relation() < BackupNames.FIRST_OF_USERS) {
            return null;
        }
        Id id = new Id(file.database(), file.relation());
        Version last = null;
        for (Version one : versions.files().getOrDefault(id, List.of())) {
            if (one.lsn().isBefore(at) && (last == null || one.relation().rewrites() == 0)) {
                last = one;
            }
        }
        if (last == null) {
            return new Owner(id, /* isKnown= */ false);
        }
        long rewritten = last.relation().rewrites();
        long table = last.table();
        // When the copy is gone, its file is the table's. The metadata of earlier releases may lack the row that says
        // so.
        boolean isCopied = rewritten != 0 && last.row().oid() == file.relation() && !versions.isDropped(id, at);
        return isCopied || last.relation().kind().isPart() || table < BackupNames.FIRST_OF_USERS
                ? null
                : new Owner(new Id(file.database(), table), /* isKnown= */ true);
    }

    /** Returns how a table is called at a position. Blocks. */
    public Table table(Owner owner, Lsn at) {
        long database = owner.id().database();
        Version version = owner.isKnown() ? versions.at(Key.ofRelation(owner.id()), at) : null;
        return version == null
                ? new Table(owner.id(), database(database, at), null, null)
                : new Table(
                        owner.id(),
                        database(database, at),
                        versions.schema(database, version.relation().schema(), at),
                        version.row().name());
    }

    /** Returns the name of a database; null if it is not known. Blocks. */
    @Nullable
    String database(long oid, Lsn at) {
        return versions.database(oid, at);
    }

    /** Returns the relations that have a name at some time in the stretch, or may have it. Blocks. */
    public NamedTables named(WantedName wanted) {
        return new NamedTables(versions, wanted);
    }

    /** Returns the partitions and children in the backup of the stretch. The caller gives it the WAL from there on. */
    public Inheritance inheritance(NameSources.Stretch stretch) {
        return new Inheritance(links, filesOf(ChangedFiles.INHERITS), stretch.from());
    }

    /** Returns the files that the relations with an OID have at any time in the stretch, in any database. */
    public Set<Id> filesOf(long relation) {
        if (byRelation.isEmpty()) {
            versions.files()
                    .forEach((file, all) -> all.forEach(one -> byRelation
                            .computeIfAbsent(one.table(), first -> new HashSet<>())
                            .add(file)));
        }
        return byRelation.getOrDefault(relation, Set.of());
    }
}
