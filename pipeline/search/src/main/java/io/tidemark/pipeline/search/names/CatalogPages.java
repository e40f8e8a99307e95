package io.tidemark.pipeline.search.names;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.postgres.wal.heap.HeapPage;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.pack.StoredText;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads system catalogs and the logs of transactions from a backup. For one use; its requests may run side by side. */
final class CatalogPages {
    static final int AT_ONCE = 4;

    private static final Pattern FIRST_FILES = Pattern.compile("pg_xact/.*|pg_multixact/.*|.*/(?:"
            + Pattern.quote(NamingCatalog.MAP) + "|(?:1259|1262|2608|2611|2615)(?:\\.[0-9]+)?)");

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final Header backup;
    private final Map<Integer, ManifestLine.Pack> packs = new ConcurrentHashMap<>();

    /** By path: the files that are needed in almost every backup. The reading of one database may add to it while others are read. */
    private final NavigableMap<String, StoredFile> files = new ConcurrentSkipListMap<>();

    /** Is there when the manifest has been read once. */
    private final Mono<StoredText> text;

    CatalogPages(SealedObjects objects, SystemIdentifier system, Header backup, Scheduler cpu) {
        this.objects = objects;
        this.system = system;
        this.backup = backup;
        this.text = Mono.defer(() -> look(FIRST_FILES))
                .then(Mono.fromSupplier(() -> new StoredText(
                        new StoredChunks(new PackReader(objects, new ReadingTurns(AT_ONCE)), system, packs, cpu),
                        backup.cluster().blockSize())))
                .cache();
    }

    /** Emits {@code global} and the directory of each database. */
    Flux<String> directories() {
        return text.flatMapIterable(any -> files.keySet().stream()
                .filter(path -> path.endsWith("/" + NamingCatalog.MAP))
                .map(path -> path.substring(0, path.length() - NamingCatalog.MAP.length() - 1))
                .toList());
    }

    /** Returns a relation map, or a segment of {@code pg_xact} or {@code pg_multixact}; empty if the backup does not have it. */
    Mono<byte[]> bytes(String path) {
        return text.flatMap(reader -> Mono.justOrEmpty(files.get(path)).flatMap(reader::bytes));
    }

    /** Passes on the rows of a table in any order. They are lent, and come with the number of their page in its segment of 1 GiB. */
    Mono<Void> eachRow(String directory, long file, ObjLongConsumer<HeapRow> rows) {
        ObjLongConsumer<ByteBuffer> pages =
                (page, block) -> new HeapPage(page).rows().forEach(row -> rows.accept(row, block));
        return text.flatMapMany(reader ->
                        segments(directory + "/" + file).transform(inTurn(part -> reader.pages(part, pages), 1)))
                .then();
    }

    private Flux<StoredFile> segments(String path) {
        // A catalog has another file after VACUUM FULL, which is rare. Then read the manifest once more.
        Mono<Void> there =
                files.containsKey(path) ? Mono.empty() : look(Pattern.compile(Pattern.quote(path) + "(?:\\.[0-9]+)?"));
        return there.thenMany(Flux.defer(() ->
                Flux.fromIterable(List.copyOf(files.subMap(path, path + "/").values()))));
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
}
