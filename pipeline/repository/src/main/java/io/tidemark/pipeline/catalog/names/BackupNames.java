package io.tidemark.pipeline.catalog.names;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.FilePath;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.catalog.pack.PackReader;
import io.tidemark.pipeline.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.catalog.pack.StoredChunks;
import io.tidemark.pipeline.catalog.pack.StoredText;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.wal.heap.CatalogChange;
import io.tidemark.pipeline.wal.heap.CatalogRow;
import io.tidemark.pipeline.wal.heap.HeapPage;
import io.tidemark.pipeline.wal.heap.HeapRow;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import io.tidemark.pipeline.wal.heap.RelationKind;
import io.tidemark.pipeline.wal.log.ChangedFiles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads the names of databases, schemas and relations from a backup. They are in three small files of each database. An object
 * that was renamed during the backup may have either name there, so the caller also needs the log from the beginning of the
 * backup.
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

    private static final int DATABASES_AT_ONCE = 4;
    private static final String GLOBAL = "global";
    private static final Pattern FIRST_FILES = Pattern.compile(
            ".*/(?:" + Pattern.quote(NamingCatalog.MAP) + "|(?:1259|1262|2608|2611|2615)(?:\\.[0-9]+)?)");

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final Header backup;
    private final Scheduler cpu;

    private final Map<Integer, ManifestLine.Pack> packs = new ConcurrentHashMap<>();
    /** By path: the relation maps, and the files that the catalogs have in almost every database. The reading of one database may add to it while others are read. */
    private final Map<String, StoredFile> files = new ConcurrentSkipListMap<>();

    public BackupNames(SealedObjects objects, SystemIdentifier system, Header backup, Scheduler cpu) {
        this.objects = objects;
        this.system = system;
        this.backup = backup;
        this.cpu = cpu;
    }

    /** Returns the names. For one subscription. Fails with the store's errors, and if the backup is damaged. */
    public Mono<List<CatalogChange>> read() {
        return look(FIRST_FILES).then(Mono.defer(() -> {
            StoredText text = text();
            return Flux.fromIterable(directories())
                    .transform(sideBySideInOrder(directory -> directory(text, directory), DATABASES_AT_ONCE, 1))
                    .collect(ArrayList::new, List::addAll);
        }));
    }

    /** Reads {@code pg_inherits} of some databases. For one subscription, and fails as {@link #read} does. */
    Mono<Inheritance> inheritance(Set<Long> databases) {
        Inheritance found = new Inheritance();
        return look(FIRST_FILES).then(Mono.defer(() -> {
            StoredText text = text();
            return Flux.fromIterable(directories())
                    .filter(directory -> databases.contains(database(directory)))
                    .transform(inTurn(directory -> inheritance(text, directory, found), 1))
                    .then(Mono.just(found));
        }));
    }

    private Mono<Void> inheritance(StoredText text, String directory, Inheritance found) {
        long database = database(directory);
        return text.bytes(requireNonNull(files.get(directory + "/" + NamingCatalog.MAP)))
                .flatMap(map -> rows(text, directory, NamingCatalog.RELATION, file(NamingCatalog.RELATION, map)))
                .map(relations -> fileOf(ChangedFiles.INHERITS, relations))
                .doOnNext(file -> found.addFile(new TableNames.Id(database, file)))
                .flatMap(file -> eachRow(text, directory, file, row -> {
                    if (row.state() != HeapRow.State.NEVER_VALID) {
                        found.add(database, row.columns());
                    }
                }));
    }

    /**
     * Reads all versions of rows that some databases have of their relations and schemas, also those of system catalogs. For one
     * subscription, and fails as {@link #read} does.
     *
     * @param dependencies gets the columns of each row of {@code pg_depend}, lent
     */
    public Mono<Void> readVersions(
            Set<Long> databases, Consumer<CatalogChange> names, Consumer<ByteBuffer> dependencies) {
        return look(FIRST_FILES).then(Mono.defer(() -> {
            StoredText text = text();
            return Flux.fromIterable(directories())
                    .filter(directory -> databases.contains(database(directory)))
                    .transform(inTurn(directory -> versions(text, directory, names, dependencies), 1))
                    .then();
        }));
    }

    private Mono<Void> versions(
            StoredText text, String directory, Consumer<CatalogChange> names, Consumer<ByteBuffer> dependencies) {
        long database = database(directory);
        Function<NamingCatalog, Consumer<CatalogRow>> into =
                catalog -> row -> names.accept(new CatalogChange(catalog, database, row));
        return text.bytes(requireNonNull(files.get(directory + "/" + NamingCatalog.MAP)))
                .doOnNext(map -> mapped(database, map).forEach(names))
                .flatMap(map -> rows(
                        text,
                        directory,
                        NamingCatalog.RELATION,
                        file(NamingCatalog.RELATION, map),
                        into.apply(NamingCatalog.RELATION)))
                .flatMap(relations -> rows(
                                text,
                                directory,
                                NamingCatalog.SCHEMA,
                                fileOf(NamingCatalog.SCHEMA.table(), relations),
                                into.apply(NamingCatalog.SCHEMA))
                        .then(Mono.defer(() -> eachRow(
                                text,
                                directory,
                                fileOf(DEPENDENCIES, relations),
                                row -> dependencies.accept(row.columns())))));
    }

    private StoredText text() {
        return new StoredText(
                new StoredChunks(new PackReader(objects, new ReadingTurns(DATABASES_AT_ONCE)), system, packs, cpu),
                backup.cluster().blockSize());
    }

    private List<String> directories() {
        return files.keySet().stream()
                .filter(path -> path.endsWith("/" + NamingCatalog.MAP))
                .map(path -> path.substring(0, path.length() - NamingCatalog.MAP.length() - 1))
                .toList();
    }

    private static long database(String directory) {
        return directory.equals(GLOBAL)
                ? 0
                : Long.parseLong(FilePath.parse(directory).name());
    }

    private Mono<Void> look(Pattern wanted) {
        return ManifestReader.lines(
                        objects.file(ObjectNames.manifest(system, backup.label())),
                        backup.label().toString())
                .doOnNext(line -> {
                    if (line instanceof ManifestLine.Pack pack) {
                        packs.put(pack.number(), pack);
                    } else if (line instanceof StoredFile file
                            && wanted.matcher(file.path().toString()).matches()) {
                        files.put(file.path().toString(), file);
                    }
                })
                .then();
    }

    private Mono<List<CatalogChange>> directory(StoredText text, String directory) {
        StoredFile map = files.get(directory + "/" + NamingCatalog.MAP);
        if (map == null) {
            return Mono.just(List.of());
        }
        long database = database(directory);
        return text.bytes(map)
                .flatMap(bytes -> (database == 0 ? databases(text, bytes) : relations(text, directory, database, bytes))
                        .doOnNext(all -> all.addAll(mapped(database, bytes))));
    }

    private Mono<List<CatalogChange>> databases(StoredText text, byte[] map) {
        return rows(text, GLOBAL, NamingCatalog.DATABASE, file(NamingCatalog.DATABASE, map))
                .map(rows -> changes(NamingCatalog.DATABASE, 0, rows));
    }

    private Mono<List<CatalogChange>> relations(StoredText text, String directory, long database, byte[] map) {
        return rows(text, directory, NamingCatalog.RELATION, file(NamingCatalog.RELATION, map))
                .flatMap(relations -> rows(
                                text, directory, NamingCatalog.SCHEMA, fileOf(NamingCatalog.SCHEMA.table(), relations))
                        .map(schemas -> {
                            List<CatalogChange> all = changes(NamingCatalog.SCHEMA, database, schemas);
                            relations.keySet().removeIf(oid -> oid < FIRST_OF_USERS && !NamingCatalog.SCHEMA.has(oid));
                            all.addAll(changes(NamingCatalog.RELATION, database, relations));
                            return all;
                        }));
    }

    /** Returns a row for each catalog in the relation map, so that {@link CatalogFiles} knows its file. */
    private static List<CatalogChange> mapped(long database, byte[] map) {
        return NamingCatalog.filesIn(ByteBuffer.wrap(map)).entrySet().stream()
                .map(one -> new CatalogRow(
                        one.getKey(), "", new CatalogRow.Relation(0, RelationKind.OTHER, 0, one.getValue(), 0)))
                .map(row -> new CatalogChange(NamingCatalog.RELATION, database, row))
                .toList();
    }

    private static long file(NamingCatalog catalog, byte[] map) {
        OptionalLong file = catalog.fileIn(map);
        return file.orElse(catalog.table());
    }

    /** Returns the file of a catalog that has no entry in the relation map. It is found like that of any other relation. */
    private static long fileOf(long catalog, Map<Long, StoredRow> relations) {
        StoredRow row = relations.get(catalog);
        CatalogRow.Relation relation = row == null ? null : row.content().relation();
        return relation == null ? catalog : relation.file();
    }

    private static List<CatalogChange> changes(NamingCatalog catalog, long database, Map<Long, StoredRow> rows) {
        List<CatalogChange> changes = new ArrayList<>(rows.size());
        rows.values().forEach(row -> changes.add(new CatalogChange(catalog, database, row.content())));
        return changes;
    }

    private Mono<Map<Long, StoredRow>> rows(StoredText text, String directory, NamingCatalog catalog, long file) {
        return rows(text, directory, catalog, file, any -> {});
    }

    /** Returns the newest version of each row, and passes all versions on. */
    private Mono<Map<Long, StoredRow>> rows(
            StoredText text, String directory, NamingCatalog catalog, long file, Consumer<CatalogRow> versions) {
        int major = backup.cluster().postgres();
        return Mono.defer(() -> {
            Map<Long, StoredRow> rows = new TreeMap<>();
            Consumer<StoredRow> take = found -> {
                versions.accept(found.content());
                rows.merge(found.content().oid(), found, StoredRow::newer);
            };
            return eachRow(
                            text,
                            directory,
                            file,
                            row -> StoredRow.of(row, catalog, major).ifPresent(take))
                    .then(Mono.just(rows));
        });
    }

    private Mono<Void> eachRow(StoredText text, String directory, long file, Consumer<HeapRow> rows) {
        String path = directory + "/" + file;
        // A catalog has another file after VACUUM FULL, which is rare. Then read the manifest once more.
        Mono<Void> there =
                files.containsKey(path) ? Mono.empty() : look(Pattern.compile(Pattern.quote(path) + "(?:\\.[0-9]+)?"));
        return there.thenMany(Flux.fromStream(() -> files.entrySet().stream()
                        .filter(one -> one.getKey().equals(path) || one.getKey().startsWith(path + "."))
                        .map(Map.Entry::getValue)
                        .toList()
                        .stream()))
                .transform(inTurn(
                        part -> text.pages(
                                part, page -> new HeapPage(page).rows().forEach(rows)),
                        1))
                .then();
    }
}
