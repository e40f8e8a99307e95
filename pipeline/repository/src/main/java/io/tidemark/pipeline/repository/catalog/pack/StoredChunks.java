package io.tidemark.pipeline.repository.catalog.pack;

import static io.tidemark.sinks.SideBySide.sideBySide;
import static java.util.Objects.requireNonNull;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads the chunks of one backup: unsealed, expanded, and exactly as long as the manifest says. A frame that would expand to
 * more is refused before memory is allocated for it.
 */
public final class StoredChunks {
    /** The order in which chunks lie in the repository. */
    public static final Comparator<ChunkReference> IN_PACKS = (one, other) -> one.pack() == other.pack()
            ? Long.compare(one.offset(), other.offset())
            : Integer.compare(one.pack(), other.pack());

    private static final int RANGES_AT_ONCE = 4;

    private final PackReader packs;
    private final SystemIdentifier system;
    private final Map<Integer, ManifestLine.Pack> named;
    private final Scheduler cpu;

    /** @param named the packs in the manifest, by number */
    public StoredChunks(
            PackReader packs, SystemIdentifier system, Map<Integer, ManifestLine.Pack> named, Scheduler cpu) {
        this.packs = packs;
        this.system = system;
        this.named = named;
        this.cpu = cpu;
    }

    /**
     * Returns the bytes of a chunk, which the receiver may keep, on the CPU scheduler. Fails with {@link IntegrityFailed} and
     * the store's errors.
     */
    public Mono<byte[]> read(ChunkReference chunk) {
        return Mono.defer(() -> {
            ManifestLine.Pack pack = pack(chunk.pack());
            ObjectName name = nameOf(pack);
            return packs.read(name, ByteRange.of(chunk.offset(), chunk.storedLength()), pack.objectLength())
                    .publishOn(cpu)
                    .map(frame -> arrayOf(expanded(name, chunk, frame, 0, ByteBuffer::allocate)));
        });
    }

    /**
     * Reads many chunks. Neighbours are read with one request, and expanded in one task on the CPU scheduler. Fails as {@link #read} does.
     *
     * @param use makes the result for a chunk from its bytes, which it may keep; called for several chunks at once
     * @return the results, in the order of the chunks
     */
    public <T> Mono<List<T>> readAll(List<ChunkReference> chunks, BiFunction<ChunkReference, byte[], T> use) {
        return Mono.defer(() -> {
            Map<ChunkReference, T> results = new ConcurrentHashMap<>();
            return Flux.fromIterable(neighbours(chunks))
                    .transform(sideBySide(
                            near -> read(near, (chunk, bytes) -> results.put(chunk, use.apply(chunk, bytes))),
                            RANGES_AT_ONCE))
                    .then(Mono.fromSupplier(() -> chunks.stream()
                            .map(chunk -> requireNonNull(results.get(chunk)))
                            .toList()));
        });
    }

    /** Groups the chunks so that {@link PackReader} cuts each group out of its windows, unless it is a single large chunk. */
    private static List<List<ChunkReference>> neighbours(List<ChunkReference> chunks) {
        List<ChunkReference> sorted = new ArrayList<>(chunks);
        sorted.sort(IN_PACKS);
        List<List<ChunkReference>> groups = new ArrayList<>();
        int from = 0;
        for (int i = 1; i <= sorted.size(); i++) {
            ChunkReference first = sorted.get(from);
            if (i == sorted.size()
                    || sorted.get(i).pack() != first.pack()
                    || first.storedLength() >= PackReader.LARGE_BYTES
                    || sorted.get(i).end() - first.offset() >= PackReader.LARGE_BYTES) {
                groups.add(sorted.subList(from, i));
                from = i;
            }
        }
        return groups;
    }

    private Mono<Void> read(List<ChunkReference> near, BiConsumer<ChunkReference, byte[]> use) {
        ManifestLine.Pack pack = pack(near.get(0).pack());
        ObjectName name = nameOf(pack);
        long start = near.get(0).offset();
        long end = near.stream().mapToLong(ChunkReference::end).max().orElseThrow();
        return packs.read(name, ByteRange.of(start, end - start), pack.objectLength())
                .publishOn(cpu)
                .doOnNext(frames -> {
                    try (ZstdDecompressCtx context = new ZstdDecompressCtx()) {
                        for (ChunkReference chunk : near) {
                            int at = Math.toIntExact(chunk.offset() - start);
                            use.accept(
                                    chunk, arrayOf(expanded(context, name, chunk, frames, at, ByteBuffer::allocate)));
                        }
                    }
                })
                .then();
    }

    public ManifestLine.Pack pack(int number) {
        ManifestLine.Pack pack = named.get(number);
        if (pack == null) {
            throw new IntegrityFailed("pack " + number + " is not in the manifest");
        }
        return pack;
    }

    public ObjectName nameOf(ManifestLine.Pack pack) {
        return ObjectNames.pack(system, pack.label(), pack.number());
    }

    /**
     * Expands a chunk that was read already.
     *
     * @param at offset of the chunk in {@code frames}
     * @param memory returns a buffer of the given size; if the buffer has an array, it must begin at the array's start
     */
    public static ByteBuffer expanded(
            ObjectName pack, ChunkReference chunk, byte[] frames, int at, IntFunction<ByteBuffer> memory) {
        try (ZstdDecompressCtx context = new ZstdDecompressCtx()) {
            return expanded(context, pack, chunk, frames, at, memory);
        }
    }

    private static ByteBuffer expanded(
            ZstdDecompressCtx context,
            ObjectName pack,
            ChunkReference chunk,
            byte[] frames,
            int at,
            IntFunction<ByteBuffer> memory) {
        long claimed = Zstd.getFrameContentSize(frames, at, chunk.storedLength());
        if (claimed != chunk.length()) {
            throw failed(
                    pack,
                    chunk,
                    claimed < 0 ? "is not a frame with a size" : "claims to be " + claimed + " bytes",
                    null);
        }
        ByteBuffer plain = memory.apply(chunk.length());
        try {
            int expanded = plain.isDirect()
                    ? context.decompressByteArrayToDirectByteBuffer(
                            plain, 0, chunk.length(), frames, at, chunk.storedLength())
                    : context.decompressByteArray(arrayOf(plain), 0, chunk.length(), frames, at, chunk.storedLength());
            if (expanded != chunk.length()) {
                throw failed(pack, chunk, "expands to " + expanded + " bytes", null);
            }
        } catch (ZstdException e) {
            throw failed(pack, chunk, "does not expand: " + e.getMessage(), e);
        }
        return plain;
    }

    private static byte[] arrayOf(ByteBuffer plain) {
        if (plain.arrayOffset() != 0) {
            throw new IllegalArgumentException("a part of an array");
        }
        return plain.array();
    }

    private static IntegrityFailed failed(
            ObjectName pack, ChunkReference chunk, String what, @Nullable Throwable cause) {
        IntegrityFailed failure = new IntegrityFailed(
                "chunk at " + chunk.offset() + "+" + chunk.storedLength() + " of " + pack + ", expected to have "
                        + chunk.length() + " bytes, " + what,
                cause);
        failure.blame(pack);
        return failure;
    }
}
