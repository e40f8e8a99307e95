package io.tidemark.pipeline.backup.parent;

import com.github.luben.zstd.Zstd;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.catalog.manifest.Layout;
import io.tidemark.pipeline.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.pack.PackReader;
import io.tidemark.pipeline.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.sinks.ByteRange;
import java.util.Map;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Reads layouts from packs. Those of small files are neighbours, and are read with one request. Can be used by any thread. */
final class LayoutReader {
    /** How many requests run at the same time; as many chunks ask at once. */
    private static final int AT_ONCE = 8;

    private final PackReader reader;
    private final SystemIdentifier system;
    private final Map<Integer, ManifestLine.Pack> packs;

    LayoutReader(SealedObjects objects, SystemIdentifier system, Map<Integer, ManifestLine.Pack> packs) {
        this.reader = new PackReader(objects, new ReadingTurns(AT_ONCE));
        this.system = system;
        this.packs = packs;
    }

    /** Returns a layout. Fails with {@link IntegrityFailed} if there is none at this place, or with the store's error. */
    Mono<Layout> read(ChunkReference reference) {
        return line(reference).map(line -> parsed(reference, line, LayoutLine::read));
    }

    /** Returns how many bytes of each pack the file needs. Fails in the same way. */
    Mono<Map<Integer, Long>> packs(ChunkReference reference) {
        return line(reference).map(line -> parsed(reference, line, LayoutLine::packs));
    }

    private Mono<byte[]> line(ChunkReference reference) {
        return Mono.defer(() -> {
            ManifestLine.Pack pack = packs.get(reference.pack());
            if (pack == null) {
                throw new IntegrityFailed("pack " + reference.pack() + " is not one that the earlier backup names");
            }
            return reader.read(
                            ObjectNames.pack(system, pack.label(), pack.number()),
                            ByteRange.of(reference.offset(), reference.storedLength()),
                            pack.objectLength())
                    .map(frame -> expanded(reference, frame));
        });
    }

    private static byte[] expanded(ChunkReference reference, byte[] frame) {
        byte[] line = new byte[reference.length()];
        long length = Zstd.decompressByteArray(line, 0, line.length, frame, 0, frame.length);
        if (Zstd.isError(length) || length != line.length) {
            throw new IntegrityFailed("no layout at " + reference.offset() + " of pack " + reference.pack());
        }
        return line;
    }

    private static <T> T parsed(ChunkReference reference, byte[] line, Function<byte[], T> parse) {
        try {
            return parse.apply(line);
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed("layout at " + reference.offset() + " of pack " + reference.pack() + ": " + e, e);
        }
    }
}
