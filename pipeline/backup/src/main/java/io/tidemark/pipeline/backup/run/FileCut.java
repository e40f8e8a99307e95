package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Cuts one file, whose bytes arrive in parts of any length, into chunks. For one thread at a time. */
public final class FileCut {
    private final FileProgress progress;
    private final int pageBytes;
    private final ConcurrentLinkedQueue<ChunkSlot> slots;
    private final CRC32C crc = new CRC32C();
    private @Nullable ChunkSlot slot;
    private int length;
    private int filled;
    private long position;

    /** @param file must not be empty */
    public FileCut(
            SourceFile file, ClusterShape shape, @Nullable TornPages torn, ConcurrentLinkedQueue<ChunkSlot> slots) {
        this.progress = FileProgress.of(file, shape.blockSize(), shape.relationSegmentBlocks(), shape.pages(), torn);
        this.pageBytes = shape.blockSize();
        this.slots = slots;
    }

    public FilePath path() {
        return progress.file().path();
    }

    public boolean isWhole() {
        return position == size();
    }

    /**
     * Takes the next bytes of the file, at most as many as complete the chunk.
     *
     * @param in lent; its position moves behind the bytes that were taken
     * @return the chunk if it is complete, otherwise null
     */
    @Nullable
    public Chunk take(ByteBuffer in) {
        ChunkSlot into = slot;
        if (into == null) {
            into = ChunkSlot.from(slots);
            slot = into;
            length = Chunk.nextLength(size() - position, pageBytes);
            filled = 0;
        }
        int part = Math.min(length - filled, in.remaining());
        in.get(into.plain(), filled, part);
        filled += part;
        return filled == length ? ended(into) : null;
    }

    /** Returns how many bytes to read next for the present chunk, at most {@code most}. */
    public int nextRead(int most) {
        long left = slot == null ? Chunk.nextLength(size() - position, pageBytes) : length - filled;
        return (int) Math.min(most, left);
    }

    private Chunk ended(ChunkSlot full) {
        crc.update(full.plain(), 0, length);
        long firstPage = position / pageBytes;
        position += length;
        slot = null;
        if (isWhole()) {
            progress.ended(new Evidence.Sent(size(), (int) crc.getValue()));
        }
        return Chunk.read(progress, full, firstPage, length, isWhole() ? ChunkEnd.OF_FILE : ChunkEnd.NOT_YET);
    }

    private long size() {
        return progress.file().stat().size();
    }
}
