package io.tidemark.pipeline.backup.run;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.ByteBufAllocator;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.PackIndexLine;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import java.io.ByteArrayOutputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects compressed chunks in packs. A pack is full when the next chunk would exceed its size, or when its index is long
 * enough, so that neither grows with the cluster. For one thread at a time.
 */
final class PackBuilder {
    private static final int MAX_INDEX_BYTES = 4 << 20;

    private final BackupLabel label;
    private final long packBytes;
    private final String tool;
    private final Clock clock;
    private final ByteBufAllocator allocator;
    private final ZstdCompressCtx zstd;
    private final List<NewPack> ready = new ArrayList<>();
    private @Nullable NewPack filling;
    private final ByteArrayOutputStream index = new ByteArrayOutputStream();
    private long plainBytes;
    private int number = 1;

    /** @param zstd lent, for the indexes */
    PackBuilder(
            BackupLabel label,
            long packBytes,
            String tool,
            Clock clock,
            ByteBufAllocator allocator,
            ZstdCompressCtx zstd) {
        this.label = label;
        this.packBytes = packBytes;
        this.tool = tool;
        this.clock = clock;
        this.allocator = allocator;
        this.zstd = zstd;
    }

    /**
     * Starts with the number after {@code taken}, because earlier backups have packs with the lower numbers. Called before the
     * first chunk.
     */
    void beginAbove(int taken) {
        number = taken + 1;
    }

    /**
     * Appends one Zstandard frame to the pack.
     *
     * @param packed its first {@code packedLength} bytes are the frame; lent
     * @param length of the content before compression
     */
    ChunkReference append(byte[] packed, int packedLength, int length, FilePath path, PackIndexLine.Part what) {
        NewPack into = room(packedLength);
        ChunkReference reference = new ChunkReference(number, into.length(), packedLength, length);
        into.append(packed, packedLength);
        plainBytes += length;
        index.writeBytes(new PackIndexLine(reference.offset(), packedLength, length, path, what).write());
        return reference;
    }

    /** Returns the packs that were completed since the last call. The caller releases them. */
    List<NewPack> takeReady() {
        List<NewPack> taken = List.copyOf(ready);
        ready.clear();
        return taken;
    }

    /** Ends the last pack, if there is one. */
    void end() {
        NewPack last = filling;
        if (last != null) {
            close(last);
        }
    }

    /** Releases all packs that nobody has taken. */
    void release() {
        NewPack last = filling;
        filling = null;
        if (last != null) {
            last.release();
        }
        takeReady().forEach(NewPack::release);
    }

    private NewPack room(int packedLength) {
        NewPack current = filling;
        boolean full =
                current != null && (current.length() + packedLength > packBytes || index.size() > MAX_INDEX_BYTES);
        if (current != null && full) {
            close(current);
            current = null;
        }
        if (current == null) {
            current = new NewPack(number, allocator);
            filling = current;
        }
        return current;
    }

    private void close(NewPack full) {
        byte[] lines = index.toByteArray();
        long indexOffset = full.length();
        byte[] packed = new byte[(int) Zstd.compressBound(lines.length)];
        int packedLength = zstd.compressByteArray(packed, 0, packed.length, lines, 0, lines.length);
        full.append(packed, packedLength);
        long expanded = plainBytes + lines.length;
        Instant written = clock.instant();
        full.end(sha256 -> Facts.of("pack", new ContentDigest(sha256, expanded), written, tool)
                .digestOfFrames()
                .with("label", label.value())
                .with("number", full.number())
                .with("index", indexOffset));
        ready.add(full);
        filling = null;
        number++;
        plainBytes = 0;
        index.reset();
    }
}
