package io.tidemark.pipeline.backup.run;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.pack.PackIndex;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.StoreException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the index at the end of each pack, which says to which files its chunks belong. */
final class PackIndexes {
    private static final int AT_ONCE = 8;
    private static final int AHEAD = 256;

    private final SealedObjects objects;
    private final SystemIdentifier system;

    PackIndexes(SealedObjects objects, SystemIdentifier system) {
        this.objects = objects;
        this.system = system;
    }

    /** @param layout null for a chunk of the file's content. A layout is written after the file's last chunk, so the file is complete */
    private record Found(long hash, @Nullable ChunkReference layout) {}

    /**
     * Adds the layouts in these packs to the index; later packs replace earlier ones. Emits the number of layouts. An index that
     * cannot be read is skipped: then there is nothing to build on.
     */
    Mono<Long> into(FileIndex files, IndexRoom room, List<Pack> packs) {
        return Flux.fromIterable(packs)
                .transform(sideBySideInOrder(
                        pack -> lines(pack)
                                .filter(found -> found.layout() != null)
                                .onErrorComplete(PackIndexes::isExpected),
                        AT_ONCE))
                .publishOn(room.files(), AHEAD)
                .doOnNext(found -> files.put(found.hash(), FileIndex.Entry.of(requireNonNull(found.layout())), room))
                .count();
    }

    /** Makes the new backup read all files that have chunks in these packs. If an index cannot be read, it reads every file. */
    Mono<Void> readAgain(FileIndex files, IndexRoom room, Collection<Pack> packs) {
        return Flux.fromIterable(packs)
                .transform(sideBySideInOrder(this::lines, AT_ONCE))
                .publishOn(room.files(), AHEAD)
                .doOnNext(found -> files.forgetStamp(found.hash()))
                .then()
                .onErrorResume(PackIndexes::isExpected, unreadable -> Mono.fromRunnable(files::forgetStamps));
    }

    private Flux<Found> lines(Pack pack) {
        return PackIndex.read(objects, system, pack)
                .flatMapIterable(PackIndex::lines)
                .map(line -> new Found(FileIndex.hash(line.path()), line.isLayout() ? line.in(pack.number()) : null));
    }

    static boolean isExpected(Throwable error) {
        return error instanceof TidemarkException || error instanceof StoreException;
    }
}
