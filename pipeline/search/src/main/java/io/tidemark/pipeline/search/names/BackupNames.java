package io.tidemark.pipeline.search.names;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.search.names.StoredCatalogs.Link;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads the names of databases, schemas and relations from a backup. They are in a few small files of each database. An object
 * that was renamed during the backup may have either name there, so the caller also needs the log from the beginning of the
 * backup. For one use. All methods fail with the store's errors, and if the backup is damaged.
 */
public final class BackupNames {
    /**
     * Relations with lower OIDs are PostgreSQL's own.
     *
     * <p>Source: PostgreSQL 17, access/transam.h.
     */
    public static final long FIRST_OF_USERS = 16_384;

    /** The OID of {@code pg_depend}. */
    private static final long DEPENDENCIES = 2608;

    private static final String GLOBAL = "global";
    private static final ByteBuffer NO_COLUMNS = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final CatalogPages files;
    private final StoredOutcomes outcomes;
    private final int postgres;

    /** What a row has, and its header. */
    private record Unjudged<T>(T content, HeapRow header) {}

    public BackupNames(SealedObjects objects, SystemIdentifier system, Header backup, Scheduler cpu) {
        this.files = new CatalogPages(objects, system, backup, cpu);
        this.postgres = backup.cluster().postgres();
        this.outcomes = new StoredOutcomes(files::bytes, backup.cluster().blockSize(), postgres);
    }

    /** Returns the names, without what open transactions have done to them. */
    public Mono<List<CatalogChange>> read() {
        return catalogs()
                .map(all -> all.names().stream()
                        .filter(version -> version.madeBy() == 0)
                        .map(StoredVersion::row)
                        .toList());
    }

    /** Judges a row that the caller has read from this backup. Returns empty if no later moment sees it. */
    public Mono<StoredVersion<HeapRow>> judged(HeapRow row) {
        return outcomes.of(row, row);
    }

    Mono<StoredCatalogs> catalogs() {
        return files.directories()
                .transform(sideBySideInOrder(this::directory, CatalogPages.AT_ONCE, 1))
                .collectList()
                .map(StoredCatalogs::of);
    }

    private Mono<StoredCatalogs> directory(String directory) {
        long database = database(directory);
        return map(directory).flatMap(map -> {
            Mono<StoredCatalogs> rows = database == 0
                    ? rows(GLOBAL, NamingCatalog.DATABASE, file(NamingCatalog.DATABASE, map), any -> {})
                            .map(databases -> new StoredCatalogs(databases, List.of()))
                    : rows(directory, NamingCatalog.RELATION, file(NamingCatalog.RELATION, map), any -> {})
                            .flatMap(relations -> withSchemasAndLinks(directory, relations));
            StoredCatalogs mapped = new StoredCatalogs(
                    mapped(database, map)
                            .map(row -> new StoredVersion<>(row, 0, 0))
                            .toList(),
                    List.of());
            return rows.map(found -> StoredCatalogs.of(List.of(found, mapped)));
        });
    }

    private Mono<StoredCatalogs> withSchemasAndLinks(String directory, List<StoredVersion<CatalogChange>> relations) {
        Stream<StoredVersion<CatalogChange>> needed =
                relations.stream().filter(version -> isNeeded(version.row().row()));
        return Mono.zip(
                rows(directory, NamingCatalog.SCHEMA, fileOf(NamingCatalog.SCHEMA.table(), relations), any -> {}),
                links(directory, fileOf(ChangedFiles.INHERITS, relations)),
                (schemas, links) -> new StoredCatalogs(
                        Stream.concat(schemas.stream(), needed).toList(), links));
    }

    /** After VACUUM FULL, the file of a system catalog has a number like that of any table. */
    private static boolean isNeeded(CatalogRow row) {
        return row.oid() >= FIRST_OF_USERS || requireNonNull(row.relation()).file() >= FIRST_OF_USERS;
    }

    /**
     * Reads all versions of rows that some databases have of their relations and schemas, also those of system catalogs.
     *
     * @param dependencies gets the columns of each row of {@code pg_depend}, lent
     */
    public Mono<Void> readVersions(
            Set<Long> databases, Consumer<CatalogChange> names, Consumer<ByteBuffer> dependencies) {
        return files.directories()
                .filter(directory -> databases.contains(database(directory)))
                .transform(inTurn(directory -> versions(directory, names, dependencies), 1))
                .then();
    }

    private Mono<Void> versions(String directory, Consumer<CatalogChange> names, Consumer<ByteBuffer> dependencies) {
        return map(directory)
                .doOnNext(map -> mapped(database(directory), map).forEach(names))
                .flatMap(map -> rows(directory, NamingCatalog.RELATION, file(NamingCatalog.RELATION, map), names))
                .flatMap(relations -> rows(
                                directory, NamingCatalog.SCHEMA, fileOf(NamingCatalog.SCHEMA.table(), relations), names)
                        .then(files.eachRow(
                                directory,
                                fileOf(DEPENDENCIES, relations),
                                (row, block) -> dependencies.accept(row.columns()))));
    }

    private Mono<byte[]> map(String directory) {
        return files.bytes(directory + "/" + NamingCatalog.MAP);
    }

    private static long database(String directory) {
        return directory.equals(GLOBAL)
                ? 0
                : Long.parseLong(FilePath.parse(directory).name());
    }

    /** Returns a row for each catalog that has got another file in the relation map. {@code pg_class} does not name these files. */
    private static Stream<CatalogChange> mapped(long database, byte[] map) {
        Set<Long> naming = NamingCatalog.filesIn(ByteBuffer.wrap(map)).keySet();
        return NamingCatalog.allFilesIn(ByteBuffer.wrap(map)).entrySet().stream()
                .filter(one -> naming.contains(one.getKey()) || one.getValue() >= FIRST_OF_USERS)
                .map(one -> new CatalogRow(
                        one.getKey(), "", new CatalogRow.Relation(0, RelationKind.OTHER, 0, one.getValue(), 0)))
                .map(row -> new CatalogChange(NamingCatalog.RELATION, database, row));
    }

    private static long file(NamingCatalog catalog, byte[] map) {
        return catalog.fileIn(map).orElse(catalog.table());
    }

    /** Returns the file of a catalog that has no entry in the relation map. It is found like that of any other relation. */
    private static long fileOf(long catalog, List<StoredVersion<CatalogChange>> relations) {
        return relations.stream()
                .filter(version -> version.row().row().oid() == catalog)
                .min(Comparator.comparing(version -> version.madeBy() != 0))
                .map(version -> requireNonNull(version.row().row().relation()).file())
                .orElse(catalog);
    }

    /** Returns the versions that may count, and passes on all that may ever have counted. */
    private Mono<List<StoredVersion<CatalogChange>>> rows(
            String directory, NamingCatalog catalog, long file, Consumer<CatalogChange> versions) {
        long database = database(directory);
        List<Unjudged<CatalogChange>> all = new ArrayList<>();
        ObjLongConsumer<HeapRow> take = (row, block) -> (catalog == NamingCatalog.RELATION
                        ? CatalogRow.ofRelation(row.columns(), postgres)
                        : CatalogRow.ofOther(row.columns()))
                .filter(content -> row.creation() != HeapRow.Counts.NO)
                .map(content -> new CatalogChange(catalog, database, content))
                .ifPresent(change -> {
                    versions.accept(change);
                    all.add(new Unjudged<>(change, row.with(NO_COLUMNS)));
                });
        return files.eachRow(directory, file, take).then(judged(all));
    }

    private Mono<List<StoredVersion<Link>>> links(String directory, long file) {
        long database = database(directory);
        List<Unjudged<Link>> all = new ArrayList<>();
        return files.eachRow(
                        directory,
                        file,
                        (row, block) -> Link.of(new RowPlace(database, file, block, row.number()), row.columns())
                                .ifPresent(link -> all.add(new Unjudged<>(link, row.with(NO_COLUMNS)))))
                .then(judged(all));
    }

    /** @param rows read only at the subscription */
    private <T> Mono<List<StoredVersion<T>>> judged(List<Unjudged<T>> rows) {
        return Flux.fromIterable(rows)
                .transform(inTurn(row -> outcomes.of(row.content(), row.header()), 1))
                .collectList();
    }
}
