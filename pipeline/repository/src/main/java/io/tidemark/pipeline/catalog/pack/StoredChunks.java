package io.tidemark.pipeline.catalog.pack;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Reads the chunks of one backup: unsealed, expanded, and exactly as long as the manifest says. A frame that would expand to
 * more is refused before memory is allocated for it.
 */
public final class StoredChunks {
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
        long claimed = Zstd.getFrameContentSize(frames, at, chunk.storedLength());
        if (claimed != chunk.length()) {
            throw failed(
                    pack,
                    chunk,
                    claimed < 0 ? "is not a frame with a size" : "claims to be " + claimed + " bytes",
                    null);
        }
        ByteBuffer plain = memory.apply(chunk.length());
        try (ZstdDecompressCtx context = new ZstdDecompressCtx()) {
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
        return new IntegrityFailed(
                "chunk at " + chunk.offset() + "+" + chunk.storedLength() + " of " + pack + ", expected to have "
                        + chunk.length() + " bytes, " + what,
                cause);
    }
}
