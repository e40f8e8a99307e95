package io.tidemark.pipeline.instant.pages;

import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.instant.pages.FillerMeans.Urgency;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.filling.PageMap;
import io.tidemark.pipeline.restore.files.ChunkReader;
import io.tidemark.pipeline.restore.files.FileParts;
import io.tidemark.pipeline.restore.files.FileRestorer;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.PageSink;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.history.CatalogReader;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.tde.FillingKeys;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The backup of a filling in one repository. Thread-safe. Must be closed, to wipe the keys. */
final class OpenedBackup implements AutoCloseable {
    private final List<StoredFile> files;
    private final FillingKeys keys;
    private final FillerMeans means;
    private final int pageBytes;
    private final Map<Urgency, FileRestorer> restorers = new EnumMap<>(Urgency.class);

    // Both are guarded by this object. The least recently used layout comes first.
    private final Map<Integer, FileParts> layouts = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);
    private long layoutBytes;

    private final Map<Integer, Mono<FileParts>> beingRead = new ConcurrentHashMap<>();

    /** Reads the manifest, and decrypts the filling's keys. Blocks, and fails with the errors of the repository. */
    OpenedBackup(RestoreSource source, ClaimName claim, PageMap map, byte[] encryptedKeys, FillerMeans means) {
        Map<FilePath, StoredFile> byPath = new HashMap<>();
        Set<FilePath> wanted =
                map.files().stream().map(PageMap.Deferred::inCluster).collect(Collectors.toSet());
        ManifestSurvey survey = ManifestSurvey.of(new CatalogReader(source)
                .manifest(claim.system(), claim.label())
                .doOnNext(line -> {
                    if (line instanceof StoredFile file && wanted.contains(file.path())) {
                        byPath.put(file.path(), file);
                    }
                }));
        this.pageBytes = map.pageBytes();
        this.means = means;
        this.files = map.files().stream()
                .map(file -> matching(file, byPath.get(file.inCluster()), claim))
                .toList();
        this.keys = FillingKeys.decrypted(
                source.objects(),
                claim,
                encryptedKeys,
                survey.header().cluster().relationSegmentBlocks());
        for (Urgency urgency : Urgency.values()) {
            RangeReading reading = means.readingFor(urgency);
            ChunkReader chunks = new ChunkReader(
                    new PackReader(source.objects(), new ReadingTurns(reading.parallel())),
                    claim.system(),
                    survey.packs(),
                    means.cpu());
            restorers.put(
                    urgency,
                    new FileRestorer(
                            chunks,
                            reading,
                            pageBytes,
                            source.pageDigests(),
                            means.cpu(),
                            means.files(),
                            Progress.silent(),
                            Long.MAX_VALUE));
        }
    }

    private StoredFile matching(PageMap.Deferred file, @Nullable StoredFile stored, ClaimName claim) {
        if (stored == null || stored.size() != (long) file.pages() * pageBytes) {
            throw new IntegrityFailed(
                    "backup " + claim.label() + " has no '" + file.inCluster() + "' of " + file.pages() + " pages");
        }
        return stored;
    }

    /** Delivers the pages of a range that are not here. Fails at the first damaged chunk. */
    Mono<Void> deliver(PageRange range, BitSet here, Urgency urgency, PageSink into) {
        return missing(range, here).flatMap(parts -> deliver(range, parts, urgency, into));
    }

    /** Does the same, and leaves out the chunks that are damaged. */
    Mono<Void> deliverWhatIsSound(PageRange range, BitSet here, Urgency urgency, PageSink into) {
        return missing(range, here)
                .flatMapIterable(FileParts::oneByOne)
                .transform(inTurn(
                        part -> deliver(range, part, urgency, into).onErrorComplete(Unreadable::isDamagedOrMissing)))
                .onErrorComplete(Unreadable::isDamagedOrMissing)
                .then();
    }

    private Mono<Void> deliver(PageRange range, FileParts parts, Urgency urgency, PageSink into) {
        return requireNonNull(restorers.get(urgency)).deliver(files.get(range.file()), parts, keys, into);
    }

    private Mono<FileParts> missing(PageRange range, BitSet here) {
        return layout(range.file())
                .map(all -> all.within((long) range.first() * pageBytes, (long) range.end() * pageBytes)
                        .without(here, pageBytes));
    }

    /** A read of the server may come to wait for any layout, so all of them are read as urgent. */
    private Mono<FileParts> layout(int file) {
        return Mono.fromSupplier(() -> remembered(file))
                .switchIfEmpty(Mono.defer(() -> beingRead.computeIfAbsent(
                        file,
                        any -> requireNonNull(restorers.get(Urgency.SERVER))
                                .parts(files.get(file))
                                .map(FileParts::forNewFile)
                                .doOnNext(parts -> remember(file, parts))
                                .doOnTerminate(() -> beingRead.remove(file))
                                .cache())));
    }

    private synchronized @Nullable FileParts remembered(int file) {
        return layouts.get(file);
    }

    private synchronized void remember(int file, FileParts parts) {
        if (layouts.put(file, parts) == null) {
            layoutBytes += parts.memoryBytes();
        }
        for (Iterator<FileParts> oldest = layouts.values().iterator();
                layoutBytes > means.layoutBytes() && layouts.size() > 1;
                oldest.remove()) {
            layoutBytes -= oldest.next().memoryBytes();
        }
    }

    @Override
    public void close() {
        keys.close();
    }
}
