package io.tidemark.pipeline.repository.catalog.cluster;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow.LoggedFile;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.cluster.BackedUpFiles.Relation;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds a relation by its file, in the catalogs of a backup. It holds the rows of the database that it was last asked for. For one thread. */
final class RelationNames {
    /** The name of each relation in a relation map. */
    static final String BASIC = "a basic system catalog";

    private static final Pattern OF_TOAST = Pattern.compile("pg_toast_([0-9]{1,10})(?:_index)?");

    private final Header backup;
    private final BackupListing listing;
    private final ClusterFiles files;
    private final Set<FilePath> smallParts;
    private final Map<Long, CatalogRow> byOid = new HashMap<>();
    private final Map<Long, Row> byFile = new HashMap<>();
    private final Map<Long, String> schemas = new HashMap<>();
    private final Map<Long, String> databases = new HashMap<>();
    private Map<Long, Long> mapped = Map.of();
    private String directory = "";
    private long held = -1;

    private record Row(CatalogRow row, LoggedFile file, long creator) {}

    /** @param smallParts has the paths of the relation maps */
    RelationNames(Header backup, BackupListing listing, ClusterFiles files, Set<FilePath> smallParts) {
        this.backup = backup;
        this.listing = listing;
        this.files = files;
        this.smallParts = smallParts;
    }

    Optional<Relation> find(long database, long file) {
        if (held != database) {
            read(database);
        }
        if (mapped.containsValue(file)) {
            return Optional.of(new Relation(directory + "/" + file, BASIC, 0));
        }
        return Optional.ofNullable(byFile.get(file))
                .filter(found -> new TransactionLogs(backup, listing, files).hasCommitted(found.creator()))
                .map(found -> new Relation(
                        (found.file().tablespace() == 0
                                        ? directory
                                        : RequiredParts.directoryOf(
                                                        backup, found.file().tablespace()) + "/" + database)
                                + "/" + file,
                        name(found.row()),
                        found.file().pages()));
    }

    private String name(CatalogRow row) {
        CatalogRow.Relation relation = requireNonNull(row.relation());
        Matcher toast = OF_TOAST.matcher(row.name());
        CatalogRow owner =
                toast.matches() && relation.kind().isPart() ? byOid.get(Long.parseLong(toast.group(1))) : null;
        if (owner != null && !requireNonNull(owner.relation()).kind().isPart()) {
            return relation.kind() + " for the long values of " + name(owner);
        }
        // Backticks mark the commands in a message.
        return relation.kind() + " "
                + (databases.getOrDefault(held, Long.toString(held)) + "."
                                + schemas.getOrDefault(relation.schema(), Long.toString(relation.schema())) + "."
                                + row.name())
                        .replaceAll("[`\\p{Cc}]", "?");
    }

    private void read(long database) {
        if (held < 0) {
            names("global", map("global").get(NamingCatalog.DATABASE.table()), databases);
        }
        held = database;
        byOid.clear();
        byFile.clear();
        schemas.clear();
        directory = database == 0
                ? "global"
                : smallParts.stream()
                        .map(FilePath::toString)
                        .filter(path -> path.endsWith("/" + database + "/" + NamingCatalog.MAP))
                        .map(path -> path.substring(0, path.lastIndexOf('/')))
                        .min(Comparator.naturalOrder())
                        .orElse("");
        mapped = map(directory);
        rows(directory, mapped.get(NamingCatalog.RELATION.table()), this::add);
        CatalogRow pgNamespace = byOid.get(NamingCatalog.SCHEMA.table());
        names(
                directory,
                pgNamespace == null
                        ? null
                        : requireNonNull(pgNamespace.relation()).file(),
                schemas);
    }

    private void add(HeapRow stored) {
        int postgres = backup.cluster().postgres();
        LoggedFile.of(stored.columns(), postgres)
                .ifPresent(file -> CatalogRow.ofRelation(stored.columns(), postgres)
                        .ifPresent(row -> {
                            byOid.put(row.oid(), row);
                            byFile.put(file.number(), new Row(row, file, stored.openCreator()));
                        }));
    }

    private void names(String place, @Nullable Long file, Map<Long, String> into) {
        rows(
                place,
                file,
                stored -> CatalogRow.ofOther(stored.columns()).ifPresent(row -> into.put(row.oid(), row.name())));
    }

    private void rows(String place, @Nullable Long file, Consumer<HeapRow> rows) {
        if (file != null && listing.hasRows(place, file)) {
            files.rows(FilePath.of(place + "/" + file), rows);
        }
    }

    private Map<Long, Long> map(String place) {
        String path = place + "/" + NamingCatalog.MAP;
        return listing.hasFile(path)
                ? files.beginning(FilePath.of(path))
                        .map(ByteBuffer::wrap)
                        .map(NamingCatalog::allFilesIn)
                        .orElse(Map.of())
                : Map.of();
    }
}
