package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.run.ChunkEnd;
import io.tidemark.pipeline.backup.run.ChunkSlot;
import io.tidemark.pipeline.backup.run.ClusterShape;
import io.tidemark.pipeline.backup.run.EarlierPages;
import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.backup.run.FileProgress;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.PagePatch;
import io.tidemark.pipeline.backup.run.PagePlan;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.run.Piece.Chunk;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.backup.run.TornPages;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads the files of a running server in chunks, with several threads at once. The server writes meanwhile: bytes that it
 * appends after a file was opened are not read, bytes that it cuts off are read as zeros, and half of a page may be old. Replay
 * of the backup's WAL repairs all of this, as for the server's own base backups. Blocks on files.
 */
final class LiveReading implements AutoCloseable {
    /** As in PostgreSQL's own programs. Source: PostgreSQL 17, get_controlfile (src/common/controldata_utils.c). */
    private static final int CONTROL_TRIES = 10;

    private static final Duration CONTROL_PAUSE = Duration.ofMillis(10);

    private static final Set<OpenOption> READING = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);

    /** Relation files up to this size are read in batches. */
    private static final int SMALL_BYTES = 64 << 10;

    /** A batch is full with this many entries, or with this many bytes to read. So it needs less memory than the slot of a chunk. */
    private static final int BATCH_ENTRIES = 256;

    private static final int BATCH_BYTES = 512 << 10;

    private static final int JOINED_CHUNKS = 128;

    private final SourceWalk walk;
    private final ClusterShape shape;
    private final TornPages torn;
    private final ConcurrentLinkedQueue<ChunkSlot> slots;
    private final Earlier earlier;
    private final Set<OpenFile> open = ConcurrentHashMap.newKeySet();
    private @Nullable OpenFile current;
    private long position;

    /** A file that was found while a batch was filled, and that comes after it. */
    private SourceWalk.@Nullable Found waiting;

    private volatile boolean closed;

    /** Knows the files and chunks that have not changed since an earlier backup. */
    @FunctionalInterface
    interface Earlier {
        /** Returns what the earlier backup has; null if the file must be read. */
        EarlierPages.@Nullable Untouched untouched(SourceFile file);

        /** Returns where the earlier backup has stored all pages of a chunk; null if a page may have to be read. It never waits. */
        default @Nullable PagePatch unchanged(FileProgress file, long position, int length) {
            return null;
        }
    }

    /**
     * @param walk given
     * @param slots free memory for chunks
     */
    LiveReading(
            SourceWalk walk,
            ClusterShape shape,
            TornPages torn,
            ConcurrentLinkedQueue<ChunkSlot> slots,
            Earlier earlier) {
        this.walk = walk;
        this.shape = shape;
        this.torn = torn;
        this.slots = slots;
        this.earlier = earlier;
    }

    /** Something to read. Any thread may read it, once. */
    sealed interface Part {
        /** An entry without content, an unchanged file, or unchanged chunks: there is nothing to read. */
        record Known(Piece piece) implements Part {}

        /** A small file that is not open yet. */
        record Small(SourceFile file, Path onDisk) implements Part {}

        /** Parts that are {@link Known} or {@link Small}. */
        record Batch(List<Part> parts) implements Part {}

        /** A chunk of a file. */
        record Stretch(OpenFile file, long position, int length, ChunkEnd end) implements Part {}
    }

    /** Returns the next part; a file's parts follow each other. Empty at the end. For one thread at a time. */
    synchronized Optional<Part> next() throws IOException {
        if (closed) {
            return Optional.empty();
        }
        OpenFile file = current;
        if (file != null) {
            return Optional.of(unchanged(file).orElseGet(() -> stretch(file)));
        }
        List<Part> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < BATCH_ENTRIES && bytes < BATCH_BYTES) {
            SourceWalk.Found found = waiting == null ? walk.next().orElse(null) : waiting;
            waiting = null;
            if (found == null) {
                break;
            }
            Part light = light(found);
            if (light != null) {
                batch.add(light);
                bytes += bytesToRead(light);
            } else if (!batch.isEmpty()) {
                waiting = found;
                break;
            } else {
                try {
                    return Optional.of(opened((SourceFile) found.entry(), found.onDisk()));
                } catch (NoSuchFileException vanished) {
                    // The file was deleted meanwhile. Replay deletes it from a copy too.
                }
            }
        }
        return batch.isEmpty() ? Optional.empty() : Optional.of(new Part.Batch(batch));
    }

    /**
     * Returns the part for an entry that fits into a batch; otherwise null. Only a relation may be read with the size that it had before
     * it was opened. The server replaces other files as a whole, and replay does not repair them.
     */
    private @Nullable Part light(SourceWalk.Found found) {
        if (!(found.entry() instanceof SourceFile file)
                || file.relation() != null && file.stat().size() == 0) {
            return new Part.Known(new Piece.Bare(found.entry(), Evidence.Sent.NOTHING));
        }
        EarlierPages.Untouched untouched = earlier.untouched(file);
        if (untouched != null) {
            return new Part.Known(new Piece.Untouched(file, untouched, Map.of()));
        }
        long size = file.stat().size();
        return file.relation() != null && size <= SMALL_BYTES && size % shape.blockSize() == 0
                ? new Part.Small(file, found.onDisk())
                : null;
    }

    /** Of an unchanged file, the layout is read. */
    private static long bytesToRead(Part part) {
        if (part instanceof Part.Known known && known.piece() instanceof Piece.Untouched untouched) {
            return untouched.earlier().layout().length();
        }
        return part instanceof Part.Small small ? small.file().stat().size() : 0;
    }

    private Part opened(SourceFile entry, Path onDisk) throws IOException {
        FileChannel channel = FileChannel.open(onDisk, READING);
        SourceFile file = new SourceFile(entry.path(), entry.stat().withSize(channel.size()), entry.relation());
        if (file.stat().size() == 0) {
            channel.close();
            return new Part.Known(new Piece.Bare(file, Evidence.Sent.NOTHING));
        }
        OpenFile opened = new OpenFile(channel, progress(file));
        open.add(opened);
        current = opened;
        position = 0;
        return stretch(opened);
    }

    private FileProgress progress(SourceFile file) {
        return FileProgress.of(file, shape.blockSize(), shape.relationSegmentBlocks(), shape.pages(), torn);
    }

    /** Joins the next chunks of which nothing has to be read, because handing each one from thread to thread would take most of the time. */
    private Optional<Part> unchanged(OpenFile file) throws IOException {
        long start = position;
        List<PagePatch> patches = new ArrayList<>();
        while (position < file.size() && patches.size() < JOINED_CHUNKS) {
            int length = Chunk.nextLength(file.size() - position, shape.blockSize());
            PagePatch patch = earlier.unchanged(file.progress, position, length);
            if (patch == null) {
                break;
            }
            patches.add(patch);
            position += length;
        }
        if (patches.isEmpty()) {
            return Optional.empty();
        }
        Part.Stretch all = stretch(file, start);
        return Optional.of(new Part.Known(done(ChunkSlot.forSmall(0), all).only(PagePatch.joined(patches))));
    }

    private Part stretch(OpenFile file) {
        long start = position;
        position += Chunk.nextLength(file.size() - start, shape.blockSize());
        return stretch(file, start);
    }

    /** Returns the bytes from a start to the present position. */
    private Part.Stretch stretch(OpenFile file, long start) {
        boolean isLast = position == file.size();
        if (isLast) {
            current = null;
        }
        return new Part.Stretch(file, start, (int) (position - start), isLast ? ChunkEnd.OF_FILE : ChunkEnd.NOT_YET);
    }

    /** Reads a part. May be called by any thread. */
    Piece read(Part part) throws IOException {
        if (part instanceof Part.Known known) {
            return known.piece();
        }
        if (part instanceof Part.Small small) {
            return read(small);
        }
        if (part instanceof Part.Batch batch) {
            return read(batch);
        }
        Part.Stretch stretch = (Part.Stretch) part;
        ChunkSlot slot = ChunkSlot.from(slots);
        fill(slot, stretch, 0, stretch.length());
        return done(slot, stretch);
    }

    private Piece read(Part.Batch batch) throws IOException {
        List<Piece> pieces = new ArrayList<>(batch.parts().size());
        for (Part part : batch.parts()) {
            try {
                pieces.add(read(part));
            } catch (NoSuchFileException vanished) {
                // The file was deleted meanwhile. Replay deletes it from a copy too.
            }
        }
        return new Piece.Batch(pieces);
    }

    private Piece read(Part.Small small) throws IOException {
        int length = (int) small.file().stat().size();
        ChunkSlot slot = ChunkSlot.forSmall(length);
        try (FileChannel channel = FileChannel.open(small.onDisk(), READING)) {
            ByteBuffer into = ByteBuffer.wrap(slot.plain(), 0, length);
            while (into.hasRemaining() && channel.read(into) >= 0) {
                // Bytes that the server has cut off stay zeros.
            }
        }
        return Chunk.read(progress(small.file()), slot, 0, length, ChunkEnd.OF_FILE);
    }

    /** Reads only the changed pages of a chunk, and leaves the rest of the slot as it is. May be called by any thread. */
    Piece read(Part.Stretch stretch, PagePatch patch) throws IOException {
        ChunkSlot slot = ChunkSlot.from(slots);
        for (PagePlan.Changed run : patch.plan().changedRuns()) {
            fill(slot, stretch, run.first() * shape.blockSize(), run.count() * shape.blockSize());
        }
        return done(slot, stretch).only(patch);
    }

    private static void fill(ChunkSlot slot, Part.Stretch stretch, int offset, int length) throws IOException {
        ByteBuffer into = ByteBuffer.wrap(slot.plain(), offset, length);
        while (into.hasRemaining() && stretch.file().read(into, stretch.position() + into.position())) {
            // Everything happens in the condition.
        }
        Arrays.fill(slot.plain(), into.position(), offset + length, (byte) 0);
    }

    private Chunk done(ChunkSlot slot, Part.Stretch stretch) throws IOException {
        if (stretch.file().isDone(stretch.length())) {
            open.remove(stretch.file());
            stretch.file().close();
        }
        return Chunk.read(
                stretch.file().progress, slot, stretch.position() / shape.blockSize(), stretch.length(), stretch.end());
    }

    /**
     * Reads the whole control file, again if the server is just writing it.
     *
     * @throws IntegrityFailed if it stays damaged
     */
    Chunk control(Path root) throws IOException {
        Path onDisk = root.resolve(PgControl.PATH);
        for (int tries = 1; ; tries++) {
            FileStat stat = FileStat.of(onDisk);
            byte[] content = WholeFile.SMALL.bytes(onDisk);
            try {
                PgControl.parse(ByteBuffer.wrap(content), onDisk.toString());
                ChunkSlot slot = ChunkSlot.from(slots);
                System.arraycopy(content, 0, slot.plain(), 0, content.length);
                FilePath path = HeaderFiles.CONTROL;
                FileProgress progress = progress(new SourceFile(path, stat.withSize(content.length), null));
                return Chunk.read(progress, slot, 0, content.length, ChunkEnd.OF_FILE);
            } catch (IntegrityFailed e) {
                if (tries == CONTROL_TRIES) {
                    throw e;
                }
                LockSupport.parkNanos(CONTROL_PAUSE.toNanos());
            }
        }
    }

    /** May be called from any thread at any time. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        for (OpenFile file : open) {
            file.close();
        }
        walk.close();
    }

    /** A file that has not been read to its end. */
    static final class OpenFile implements AutoCloseable {
        private final FileChannel channel;
        private final FileProgress progress;
        private final AtomicLong left;

        private OpenFile(FileChannel channel, FileProgress progress) {
            this.channel = channel;
            this.progress = progress;
            this.left = new AtomicLong(size());
        }

        /** Returns false at the end of the file. Also after a cancellation, when nobody waits for the bytes. */
        private boolean read(ByteBuffer into, long position) throws IOException {
            try {
                return channel.read(into, position) >= 0;
            } catch (ClosedChannelException cancelled) {
                return false;
            }
        }

        FileProgress progress() {
            return progress;
        }

        private long size() {
            return progress.file().stat().size();
        }

        private boolean isDone(int read) {
            return left.addAndGet(-read) == 0;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
