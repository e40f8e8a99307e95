package io.tidemark.pipeline.repository.catalog.cluster;

import static io.tidemark.crypto.postgres.RelFileLocator.DEFAULT_TABLESPACE;
import static io.tidemark.crypto.postgres.RelFileLocator.GLOBAL_TABLESPACE;
import static io.tidemark.pipeline.repository.catalog.cluster.ReplayedChange.oid;

import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.HeapPage;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.cluster.ReplayedChange.Kind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a backup with what its cluster must have. The backup's own catalogs say which tablespaces and databases there are, and in which files
 * their basic catalogs are. It does no I/O of its own. One use.
 *
 * <p>Source: PostgreSQL 15 to 19, bin/initdb/initdb.c, catalog/pg_database.h, common/relpath.c.
 */
public final class RequiredParts {
    static final String VERSION = "PG_VERSION";

    /** These are the directories that initdb makes, without those that a server makes again or does not use. */
    private static final List<String> DIRECTORIES = List.of(
            "base",
            "global",
            "pg_commit_ts",
            "pg_dynshmem",
            "pg_logical",
            "pg_logical/mappings",
            "pg_logical/snapshots",
            "pg_multixact",
            "pg_multixact/members",
            "pg_multixact/offsets",
            "pg_notify",
            "pg_replslot",
            "pg_serial",
            "pg_snapshots",
            "pg_stat",
            "pg_subtrans",
            "pg_tblspc",
            "pg_twophase",
            "pg_wal",
            "pg_xact");

    /** An excerpt lacks files in each of these directories. A single accident takes files from only one of them, or the directory itself. */
    private static final List<String> OF_EXCERPTS =
            List.of("global/", "pg_multixact/members/", "pg_multixact/offsets/");

    private static final String GLOBAL = "global";

    /** The OID of {@code pg_tablespace}. */
    public static final long TABLESPACES = 1213;

    /** These catalogs are never empty: those of tablespaces, types, columns, functions, relations, roles and databases. */
    private static final Set<Long> WITH_ROWS = Set.of(TABLESPACES, 1247L, 1249L, 1255L, 1259L, 1260L, 1262L);

    private static final int CONNECTION_LIMIT_AT = 80;
    private static final int INVALID = -2;
    private static final int TABLESPACE_AT = 92;

    private final Header backup;
    private final BackupListing listing;
    private final ClusterFiles files;
    private final KnownKeyFiles keyFiles;
    private final TransactionLogs logs;
    private final List<MissingPart> missing = new ArrayList<>();
    private final Set<Long> databases = new HashSet<>();
    private boolean hasTablespaces;

    public RequiredParts(Header backup, BackupListing listing, ClusterFiles files, KnownKeyFiles keyFiles) {
        this.backup = backup;
        this.listing = listing;
        this.files = files;
        this.keyFiles = keyFiles;
        this.logs = new TransactionLogs(backup, listing, files);
    }

    /** Whether the backup has every part, as far as the content of the files is at hand. If not, its WAL may still explain that. */
    public boolean areThere() {
        return missing().isEmpty();
    }

    /**
     * Whether a stored backup is of a stopped directory in which somebody had left only chosen files. Earlier versions accepted that. No server can have
     * run in such a directory, and none starts from its restore, so it is no damage. It still replaces no other backup.
     *
     * @param missing the paths that the backup lacks
     */
    static boolean isExcerpt(Header backup, List<String> missing) {
        return backup.origin() == BackupOrigin.STOPPED
                && OF_EXCERPTS.stream()
                        .allMatch(directory -> missing.stream().anyMatch(path -> path.startsWith(directory)))
                && !missing.contains("base");
    }

    /** Returns the parts that each cluster has, and that the backup lacks. This reads no file. */
    List<MissingPart> missingByName() {
        return Stream.concat(
                        DIRECTORIES.stream().filter(path -> !listing.hasDirectory(path)),
                        Stream.of(VERSION, PgControl.PATH, GLOBAL + "/" + NamingCatalog.MAP)
                                .filter(path -> !listing.hasFile(path)))
                .map(MissingPart::of)
                .toList();
    }

    List<MissingPart> missing() {
        missing.addAll(missingByName());
        if (listing.hasFile(PgControl.PATH)) {
            files.beginning(FilePath.of(PgControl.PATH)).map(logs::missing).ifPresent(missing::addAll);
        }
        Map<Long, Long> shared = mappedCatalogs(GLOBAL, 0, missing);
        rows(GLOBAL, shared.get(TABLESPACES), this::tablespace);
        List<HeapRow> all = new ArrayList<>();
        rows(GLOBAL, shared.get(NamingCatalog.DATABASE.table()), row -> all.add(fixedColumns(row)));
        all.forEach(this::database);
        missing.addAll(new KeyFileParts(backup, listing, files, keyFiles).missing(databases));
        return missing;
    }

    /** Requires the files that a relation map names, and returns the map. */
    private Map<Long, Long> mappedCatalogs(String directory, long database, List<MissingPart> into) {
        String path = directory + "/" + NamingCatalog.MAP;
        byte[] content =
                listing.hasFile(path) ? files.beginning(FilePath.of(path)).orElse(null) : new byte[0];
        if (content == null) {
            return Map.of();
        }
        Map<Long, Long> map = NamingCatalog.allFilesIn(ByteBuffer.wrap(content));
        ReplayedChange moved = Kind.DATABASE.of(database);
        ReplayedChange rewritten = Kind.RELATION_MAP.of(database);
        if (map.isEmpty()) {
            into.add(MissingPart.of(path, moved, rewritten));
        }
        map.forEach((catalog, file) -> {
            if (!(WITH_ROWS.contains(catalog)
                    ? listing.hasRows(directory, file)
                    : listing.hasRelation(directory, file))) {
                into.add(MissingPart.of(directory + "/" + file, moved, rewritten, Kind.RELATION.of(database, file)));
            }
        });
        return map;
    }

    /** Passes on the rows that no transaction has deleted, each lent during the call. */
    private void rows(String directory, @Nullable Long file, Consumer<HeapRow> rows) {
        if (file != null && listing.hasRows(directory, file)) {
            files.pages(
                    FilePath.of(directory + "/" + file),
                    page -> new HeapPage(page)
                            .rows().stream().filter(HeapRow::seemsCurrent).forEach(rows));
        }
    }

    private static ByteBuffer columns(HeapRow row) {
        return row.columns().slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns a copy of a row of {@code pg_database}, without its texts. */
    private static HeapRow fixedColumns(HeapRow row) {
        byte[] copy = new byte[Math.min(row.columns().remaining(), TABLESPACE_AT + Integer.BYTES)];
        columns(row).get(copy);
        return row.with(ByteBuffer.wrap(copy));
    }

    private void tablespace(HeapRow row) {
        long oid = row.columns().remaining() < Integer.BYTES ? DEFAULT_TABLESPACE : oid(columns(row), 0);
        if (oid == DEFAULT_TABLESPACE || oid == GLOBAL_TABLESPACE) {
            return;
        }
        hasTablespaces = true;
        if (!listing.hasDirectory(directoryOf(oid)) && logs.hasCommitted(row.madeBy())) {
            missing.add(MissingPart.of(directoryOf(oid), Kind.TABLESPACE.of(oid)));
        }
    }

    private String directoryOf(long tablespace) {
        return tablespace == DEFAULT_TABLESPACE
                ? "base"
                : "pg_tblspc/" + tablespace + "/" + backup.cluster().tablespaceDirectory();
    }

    /** An interrupted DROP DATABASE leaves an invalid database, with any rest of its files. */
    private void database(HeapRow row) {
        ByteBuffer columns = columns(row);
        if (columns.limit() < TABLESPACE_AT + Integer.BYTES || columns.getInt(CONNECTION_LIMIT_AT) == INVALID) {
            return;
        }
        long oid = oid(columns, 0);
        String directory = directoryOf(oid(columns, TABLESPACE_AT)) + "/" + oid;
        List<MissingPart> own = new ArrayList<>();
        if (listing.hasDirectory(directory)) {
            if (!listing.hasFile(directory + "/" + VERSION)) {
                own.add(MissingPart.of(directory + "/" + VERSION, Kind.DATABASE.of(oid)));
            }
            Long relations = mappedCatalogs(directory, oid, own).get(NamingCatalog.RELATION.table());
            rows(directory, hasTablespaces ? relations : null, relation -> relation(oid, relation, own));
        } else {
            own.add(MissingPart.of(directory, Kind.DATABASE.of(oid)));
        }
        // The row of a CREATE DATABASE that has failed, or that still runs, looks like any other.
        if (own.isEmpty() || logs.hasCommitted(row.madeBy())) {
            databases.add(oid);
            missing.addAll(own);
        }
    }

    /** A database has no fixed files in another tablespace. Only its relations show that it needs a directory there. */
    private void relation(long database, HeapRow row, List<MissingPart> into) {
        CatalogRow.Relation relation = inOtherTablespace(row, backup.cluster().postgres());
        if (relation == null) {
            return;
        }
        String directory = directoryOf(relation.tablespace()) + "/" + database;
        if (!listing.hasRelation(directory, relation.file()) && logs.hasCommitted(row.madeBy())) {
            into.add(MissingPart.of(
                    listing.hasDirectory(directory) ? directory + "/" + relation.file() : directory,
                    Kind.DATABASE.of(database),
                    Kind.RELATION.of(database, relation.file()),
                    Kind.MANY_RELATIONS.any()));
        }
    }

    /** Returns what a row of {@code pg_class} says about a file outside of its database's own tablespace; null for all other rows. */
    public static CatalogRow.@Nullable Relation inOtherTablespace(HeapRow row, int postgres) {
        return CatalogRow.ofRelation(row.columns(), postgres)
                .map(CatalogRow::relation)
                .filter(relation -> relation.file() != 0
                        && relation.tablespace() != 0
                        && relation.tablespace() != GLOBAL_TABLESPACE)
                .orElse(null);
    }
}
