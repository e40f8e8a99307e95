package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.pack.StoredChunks;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Reads layouts from packs. Those of small files are neighbours, and are read with one request. Can be used by any thread. */
final class LayoutReader {
    /** How many requests run at the same time; as many chunks ask at once. */
    private static final int AT_ONCE = 8;

    private final StoredChunks chunks;

    LayoutReader(SealedObjects objects, SystemIdentifier system, Map<Integer, ManifestLine.Pack> packs) {

        this.chunks =
                new StoredChunks(new PackReader(objects, new ReadingTurns(AT_ONCE)), system, packs, objects.cpu());
    }

    /** Returns a layout. Fails with {@link IntegrityFailed} if there is none at this place, or with the store's error. */
    Mono<Layout> read(ChunkReference reference) {
        return chunks.read(reference).map(line -> parsed(reference, line, LayoutLine::read));
    }

    /** Does the same for the layouts of several small files. */
    Mono<List<Layout>> readAll(List<ChunkReference> references) {
        return chunks.readAll(references, (reference, line) -> parsed(reference, line, LayoutLine::read));
    }

    /** Returns for each layout how many bytes of each pack its file needs. Fails in the same way. */
    Mono<List<Map<Integer, Long>>> packs(List<ChunkReference> references) {
        return chunks.readAll(references, (reference, line) -> parsed(reference, line, LayoutLine::packs));
    }

    private static <T> T parsed(ChunkReference reference, byte[] line, Function<byte[], T> parse) {
        try {
            return parse.apply(line);
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed("layout at " + reference.offset() + " of pack " + reference.pack() + ": " + e, e);
        }
    }
}
