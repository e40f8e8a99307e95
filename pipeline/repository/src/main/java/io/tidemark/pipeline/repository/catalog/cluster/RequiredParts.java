package io.tidemark.pipeline.repository.catalog.cluster;

import static io.tidemark.crypto.postgres.RelFileLocator.DEFAULT_TABLESPACE;
import static io.tidemark.crypto.postgres.RelFileLocator.GLOBAL_TABLESPACE;
import static io.tidemark.pipeline.repository.catalog.cluster.ReplayedChange.oid;

import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow.LoggedFile;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Compares a backup with what its cluster must have. The backup's own catalogs say which databases there are, and in which files
 * their logged relations are. It does no I/O of its own. One use.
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

    private static final long FIRST_OF_USERS = 16_384;

    /** These catalogs are never empty: those of tablespaces, types, columns, functions, relations, roles and databases. */
    private static final Set<Long> WITH_ROWS = Set.of(1213L, 1247L, 1249L, 1255L, 1259L, 1260L, 1262L);

    private static final int CONNECTION_LIMIT_AT = 80;
    private static final int INVALID = -2;
    private static final int FROZEN_XID_AT = 84;
    private static final int OLDEST_MULTI_AT = 88;
    private static final int TABLESPACE_AT = 92;

    private final Header backup;
    private final BackupListing listing;
    private final ClusterFiles files;
    private final KnownKeyFiles keyFiles;
    private final TransactionLogs logs;
    private final List<MissingPart> missing = new ArrayList<>();
    private final Set<Long> databases = new HashSet<>();
    private final Set<Long> settled;

    /** @param settled the databases that are known to have all their relations. This comparison skips their {@code pg_class}, and adds others */
    public RequiredParts(
            Header backup, BackupListing listing, ClusterFiles files, KnownKeyFiles keyFiles, Set<Long> settled) {
        this.settled = settled;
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
        return Stream.of(
                        DIRECTORIES.stream().filter(path -> !listing.hasDirectory(path)),
                        Stream.of(VERSION, PgControl.PATH, GLOBAL + "/" + NamingCatalog.MAP)
                                .filter(path -> !listing.hasFile(path)),
                        listing.hidden().stream())
                .flatMap(paths -> paths)
                .map(MissingPart::of)
                .toList();
    }

    List<MissingPart> missing() {
        missing.addAll(missingByName());
        Long pgDatabase = mappedCatalogs(GLOBAL, 0, missing).get(NamingCatalog.DATABASE.table());
        List<HeapRow> all = new ArrayList<>();
        if (pgDatabase != null && listing.hasRows(GLOBAL, pgDatabase)) {
            files.rows(FilePath.of(GLOBAL + "/" + pgDatabase), row -> all.add(fixedColumns(row)));
        }
        // An interrupted DROP DATABASE leaves an invalid database, with any rest of its files. VACUUM ignores it too.
        all.removeIf(row -> row.columns().remaining() < TABLESPACE_AT + Integer.BYTES
                || columns(row).getInt(CONNECTION_LIMIT_AT) == INVALID);
        if (listing.hasFile(PgControl.PATH)) {
            files.beginning(FilePath.of(PgControl.PATH))
                    .map(control -> logs.missing(control, column(all, FROZEN_XID_AT), column(all, OLDEST_MULTI_AT)))
                    .ifPresent(missing::addAll);
        }
        all.forEach(this::database);
        missing.addAll(new KeyFileParts(backup, listing, files, keyFiles).missing(databases));
        return missing;
    }

    private static List<Long> column(List<HeapRow> rows, int at) {
        return rows.stream().map(row -> oid(columns(row), at)).toList();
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

    private static ByteBuffer columns(HeapRow row) {
        return row.columns().slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns a copy of a row of {@code pg_database}, without its texts. */
    private static HeapRow fixedColumns(HeapRow row) {
        byte[] copy = new byte[Math.min(row.columns().remaining(), TABLESPACE_AT + Integer.BYTES)];
        columns(row).get(copy);
        return row.with(ByteBuffer.wrap(copy));
    }

    static String directoryOf(Header backup, long tablespace) {
        return tablespace == DEFAULT_TABLESPACE
                ? "base"
                : "pg_tblspc/" + tablespace + "/" + backup.cluster().tablespaceDirectory();
    }

    private void database(HeapRow row) {
        long oid = oid(columns(row), 0);
        String directory = directoryOf(backup, oid(columns(row), TABLESPACE_AT)) + "/" + oid;
        List<MissingPart> own = new ArrayList<>();
        if (listing.hasDirectory(directory)) {
            if (!listing.hasFile(directory + "/" + VERSION)) {
                own.add(MissingPart.of(directory + "/" + VERSION, Kind.DATABASE.of(oid)));
            }
            Long pgClass = mappedCatalogs(directory, oid, own).get(NamingCatalog.RELATION.table());
            if (pgClass != null && listing.hasRows(directory, pgClass) && !settled.contains(oid)) {
                relations(oid, directory, pgClass, own);
            }
        } else {
            own.add(MissingPart.of(directory, Kind.DATABASE.of(oid)));
        }
        // The row of a CREATE DATABASE that has failed, or that still runs, looks like any other.
        if (own.isEmpty() || logs.hasCommitted(row.openCreator())) {
            databases.add(oid);
            missing.addAll(own);
        }
    }

    /**
     * Requires the first file of each logged relation. A tablespace is needed only for the relations in it: one for temporary files may be empty. An
     * extension's access method may keep its rows elsewhere, so it counts only if it has a file for any relation, or if it may be pg_tde's.
     */
    private void relations(long database, String own, long pgClass, List<MissingPart> into) {
        Set<Long> methodsWithFiles = new HashSet<>();
        Map<LoggedFile, Long> absent = new LinkedHashMap<>();
        LongFunction<String> directory =
                tablespace -> tablespace == 0 ? own : directoryOf(backup, tablespace) + "/" + database;
        boolean isRead = files.relations(
                FilePath.of(own + "/" + pgClass), backup.cluster().postgres(), (file, creator) -> {
                    if (listing.hasRelation(directory.apply(file.tablespace()), file.number())) {
                        methodsWithFiles.add(file.method());
                    } else if (file.tablespace() != GLOBAL_TABLESPACE) {
                        absent.put(file, creator);
                    }
                });
        boolean hasKeys = listing.hasFile(KeyFileParts.DIRECTORY + "/" + database + "_keys");
        absent.keySet()
                .removeIf(file ->
                        file.method() >= FIRST_OF_USERS && !hasKeys && !methodsWithFiles.contains(file.method()));
        if (isRead && absent.isEmpty()) {
            settled.add(database);
        }
        absent.forEach((file, creator) -> {
            String place = directory.apply(file.tablespace());
            if (logs.hasCommitted(creator)) {
                into.add(MissingPart.of(
                        listing.hasDirectory(place) ? place + "/" + file.number() : place,
                        Kind.DATABASE.of(database),
                        Kind.RELATION.of(database, file.number()),
                        Kind.MANY_RELATIONS.any()));
            }
        });
    }
}
