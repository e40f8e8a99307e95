package io.tidemark.pipeline.backup.parent;

import com.github.luben.zstd.ZstdInputStream;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the index at the end of each pack to find out which files were stored completely. */
final class PackIndexes {
    private static final int AT_ONCE = 8;
    private static final int AHEAD = 256;

    private final SealedObjects objects;
    private final SystemIdentifier system;

    PackIndexes(SealedObjects objects, SystemIdentifier system) {
        this.objects = objects;
        this.system = system;
    }

    /** A file's layout. It is written after the file's last chunk, so the file is complete. */
    private record Found(long hash, ChunkReference layout) {}

    /** Adds the layouts in these packs to the index; later packs replace earlier ones. Emits the number of layouts. */
    Mono<Long> into(FileIndex files, IndexRoom room, List<Pack> packs) {
        return Flux.fromIterable(packs)
                .flatMapSequential(this::layouts, AT_ONCE)
                .publishOn(room.files(), AHEAD)
                .doOnNext(found -> files.put(found.hash(), FileIndex.Entry.of(found.layout()), room))
                .count();
    }

    /** An index that cannot be read is skipped: then there is nothing to build on. */
    private Flux<Found> layouts(Pack pack) {
        ObjectName name = ObjectNames.pack(system, pack.label(), pack.number());
        long length = SealGeometry.plainLength(pack.objectLength());
        return objects.facts(name)
                .map(facts -> facts.whole("index").orElse(length))
                .flatMap(offset -> Buffers.bytes(
                        objects.content(name, ByteRange.of(offset, length - offset), pack.objectLength())))
                .flatMapIterable(end -> layouts(pack, end))
                .onErrorResume(PackIndexes::isExpected, unreadable -> Flux.empty());
    }

    private static List<Found> layouts(Pack pack, byte[] end) {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(new ZstdInputStream(new ByteArrayInputStream(end)), StandardCharsets.UTF_8))) {
            return lines.lines()
                    .map(line -> PackIndexLine.read(line.getBytes(StandardCharsets.UTF_8)))
                    .filter(line -> line.what() instanceof PackIndexLine.Part.FileLayout)
                    .map(line -> new Found(
                            FileIndex.hash(line.path()),
                            new ChunkReference(pack.number(), line.offset(), line.storedLength(), line.length())))
                    .toList();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            throw new IntegrityFailed("the index of pack " + pack.label() + "/" + pack.number() + ": " + e, e);
        }
    }

    static boolean isExpected(Throwable error) {
        return error instanceof TidemarkException || error instanceof StoreException;
    }
}
