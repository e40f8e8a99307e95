package io.tidemark.pipeline.repository.catalog.pack;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.Extent;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads small files from a backup, such as configuration files and system catalogs. */
public final class StoredText {
    private static final int MOST_CHUNKS = 4;
    private static final int MOST_BYTES = MOST_CHUNKS << 20;
    private static final int CHUNKS_AT_ONCE = 4;

    private final StoredChunks chunks;
    private final int blockSize;

    /** @param blockSize size of a page in the cluster, in bytes */
    public StoredText(StoredChunks chunks, int blockSize) {
        this.chunks = chunks;
        this.blockSize = blockSize;
    }

    /**
     * Returns the beginning of a file, decoded as Latin-1, which keeps every byte. For a configuration file that is the whole
     * file.
     */
    public Mono<String> read(StoredFile file) {
        return beginning(file).map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1));
    }

    /** Returns the content of a small file, given. */
    public Mono<byte[]> bytes(StoredFile file) {
        if (file.size() > MOST_BYTES) {
            return Mono.error(new IntegrityFailed("'" + file.path() + "' has " + file.size()
                    + " bytes, but must be read into memory, where the limit is " + MOST_BYTES));
        }
        return beginning(file);
    }

    /** Reads the pages of a table's file in any order. Pages of zeros are left out. Each buffer is lent during the call, and comes with its number. */
    public Mono<Void> pages(StoredFile file, ObjLongConsumer<ByteBuffer> pages) {
        ChunkReference layout = file.layout();
        return layout == null
                ? Mono.empty()
                : chunks.read(layout)
                        .flatMapIterable(
                                line -> byChunk(extents(file, line).stream()).entrySet())
                        .transform(sideBySideInOrder(
                                one -> chunks.read(one.getKey()).map(bytes -> Map.entry(bytes, one.getValue())),
                                CHUNKS_AT_ONCE,
                                1))
                        .doOnNext(one -> one.getValue().forEach(extent -> eachPage(one.getKey(), extent, pages)))
                        .then();
    }

    /** The chunk of an earlier backup may also have pages that were replaced since. */
    private void eachPage(byte[] chunk, Extent extent, ObjLongConsumer<ByteBuffer> pages) {
        for (long at = 0; at + blockSize <= extent.length(); at += blockSize) {
            pages.accept(
                    ByteBuffer.wrap(chunk, (int) (extent.offsetInChunk() + at), blockSize),
                    (extent.offset() + at) / blockSize);
        }
    }

    private static Map<ChunkReference, List<Extent>> byChunk(Stream<Extent> all) {
        Map<ChunkReference, List<Extent>> extents = new LinkedHashMap<>();
        all.forEach(extent -> {
            if (extent.chunk() instanceof LayoutChunk.Stored stored) {
                extents.computeIfAbsent(stored.reference(), chunk -> new ArrayList<>())
                        .add(extent);
            }
        });
        return extents;
    }

    /** Emits a file of any size in order, in parts of whole pages. */
    public Flux<byte[]> parts(StoredFile file) {
        return Flux.range(0, Math.toIntExact((file.size() + MOST_BYTES - 1) / MOST_BYTES))
                .transform(inTurn(number -> part(file, (long) number * MOST_BYTES), 1));
    }

    private Mono<byte[]> beginning(StoredFile file) {
        return part(file, 0);
    }

    /** Returns the content of a file from a position on, up to 4 MiB. */
    public Mono<byte[]> part(StoredFile file, long from) {
        ChunkReference layout = file.layout();
        if (layout == null) {
            return Mono.just(new byte[0]);
        }
        return chunks.read(layout).flatMap(line -> {
            byte[] all = new byte[(int) Math.min(file.size() - from, MOST_BYTES)];
            Map<ChunkReference, List<Extent>> extents = byChunk(extents(file, line).stream()
                    .filter(extent -> extent.offset() < from + all.length && extent.offset() + extent.length() > from));
            return Flux.fromIterable(extents.entrySet())
                    .transform(inTurn(part ->
                            chunks.read(part.getKey()).doOnNext(bytes -> place(bytes, part.getValue(), from, all))))
                    .then(Mono.just(all));
        });
    }

    private List<Extent> extents(StoredFile file, byte[] line) {
        try {
            return LayoutLine.read(line).extents(file.size(), blockSize);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IntegrityFailed("layout of '" + file.path() + "': " + e.getMessage(), e);
        }
    }

    /** Copies the parts of a file out of a chunk and wipes the chunk, which may contain keys. */
    private static void place(byte[] chunk, List<Extent> extents, long from, byte[] all) {
        for (Extent extent : extents) {
            long before = Math.max(0, from - extent.offset());
            int to = (int) (extent.offset() + before - from);
            int length = (int) Math.min(extent.length() - before, all.length - to);
            System.arraycopy(chunk, (int) (extent.offsetInChunk() + before), all, to, length);
        }
        Arrays.fill(chunk, (byte) 0);
    }
}
