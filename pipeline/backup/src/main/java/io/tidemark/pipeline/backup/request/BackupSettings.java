package io.tidemark.pipeline.backup.request;

import io.tidemark.pipeline.repository.catalog.manifest.BackupFormat;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.stage.Compress;
import java.nio.file.Path;
import java.util.List;

/**
 * Settings for speed and memory, and the paths that a backup leaves out.
 *
 * @param level compression level of Zstandard, 1 to 19
 * @param chunksInFlight how many chunks are read, checked and compressed at the same time; each takes 2 MiB
 * @param packBytes size at which a pack is finished
 * @param uploads how many packs are uploaded at the same time; they and one more are in memory, outside the heap
 * @param sortBytes how many bytes of a manifest are sorted at a time, on the heap; ours and the server's each take that much
 * @param spillDirectory where the rest of a long manifest waits, encrypted under a key that only this process has
 * @param tool name and version of this program, stored with each object
 * @param format of the manifest, and so of new page lists
 */
public record BackupSettings(
        int level,
        int chunksInFlight,
        long packBytes,
        int uploads,
        int sortBytes,
        Path spillDirectory,
        String tool,
        BackupFormat format,
        Exclusions excluded) {
    /** The memory for one chunk, as it was read and compressed. */
    public static final int SLOT_BYTES = 2 * ChunkReference.MAX_CHUNK_BYTES + (16 << 10);

    /** The usual size of a pack. */
    public static final long PACK_BYTES = 64L << 20;

    /** One upload keeps up with this many workers. */
    private static final int FEW_WORKERS = 2;

    private static final int MOST_SORT_BYTES = 8 << 20;
    private static final long LEAST_PACK_BYTES = 4L << 20;

    public BackupSettings {
        if (level < 1 || level > 19 || chunksInFlight < 1 || packBytes < 1 || uploads < 1 || sortBytes < 1) {
            throw new IllegalArgumentException("invalid settings for a backup: level " + level + ", " + chunksInFlight
                    + " chunks in flight, packs of " + packBytes + " bytes");
        }
    }

    /** Settings for the first format. */
    public BackupSettings(
            int level,
            int chunksInFlight,
            long packBytes,
            int uploads,
            int sortBytes,
            Path spillDirectory,
            String tool) {
        this(
                level,
                chunksInFlight,
                packBytes,
                uploads,
                sortBytes,
                spillDirectory,
                tool,
                BackupFormat.FIRST,
                Exclusions.NONE);
    }

    /**
     * Returns settings that fit into a memory budget. In sixteenths of it, the packs get eight, the chunks three, sorting one, and the index of
     * the earlier backup one. The other three are for the parts of uploads.
     *
     * @param memoryBytes for all buffers together
     */
    public static BackupSettings within(long memoryBytes, int workers, int level, Path spillDirectory, String tool) {
        // For two chunks that are worked on, a third one is being read.
        long chunkBytes = SLOT_BYTES * 3L / 2 + Compress.extraBytes(level);
        long chunks = Math.max(2, memoryBytes / 16 * 3 / chunkBytes);
        long ofPacks = memoryBytes / 2;
        // With many workers, smaller packs are better than waiting for one upload.
        long packBytes = Math.max(LEAST_PACK_BYTES, Math.min(PACK_BYTES, ofPacks / (workers > FEW_WORKERS ? 4 : 2)));
        return new BackupSettings(
                level,
                (int) Math.min(2L * workers, chunks),
                packBytes,
                (int) Math.max(1, Math.min(2L * workers, ofPacks / packBytes - 1)),
                (int) Math.min(MOST_SORT_BYTES, memoryBytes / 32),
                spillDirectory,
                tool);
    }

    public BackupSettings in(BackupFormat other) {
        return new BackupSettings(
                level, chunksInFlight, packBytes, uploads, sortBytes, spillDirectory, tool, other, excluded);
    }

    public BackupSettings excluding(List<String> paths) {
        return new BackupSettings(
                level,
                chunksInFlight,
                packBytes,
                uploads,
                sortBytes,
                spillDirectory,
                tool,
                format,
                Exclusions.of(paths));
    }

    /** Returns how large the index of the earlier backup's files may be on the heap. */
    public long indexBytes() {
        return 2L * sortBytes;
    }

    /** Returns how large the list of blocks that WAL summaries name may be on the heap: a quarter of what the packs take outside of it. */
    public long changeListBytes() {
        return packBytes * (uploads + 1) / 4;
    }
}
