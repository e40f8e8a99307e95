package io.tidemark.pipeline.restore.unarchived;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.keys.tde.UnwrittenPages;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.stage.FileSource;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import io.tidemark.pipeline.restore.tde.ReplayedSegment;
import io.tidemark.pipeline.restore.tde.RestoredKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Reads and copies WAL files on this host. What pg_tde has encrypted is decrypted in memory. Blocks.
 */
public final class WalFiles {
    /** Source: PostgreSQL 17, XLogLongPageHeaderData (xlog_internal.h). */
    static final int LONG_HEADER_BYTES = 40;

    private static final int TIMELINE = 4;
    private static final int ADDRESS = 8;
    private static final int BUFFER_BYTES = 1 << 16;

    private final WalSegmentSize size;
    private final Map<Path, WalKeys> keysOfDirectories = new HashMap<>();

    WalFiles(WalSegmentSize size) {
        this.size = size;
    }

    /** Says how the files in a directory are encrypted. Those in other directories count as plain. */
    void add(Path directory, WalKeys keys) {
        keysOfDirectories.put(directory, keys);
    }

    public WalKeys keysOf(Path file) {
        return keysOfDirectories.getOrDefault(file.getParent(), WalKeys.none());
    }

    boolean isEncrypted(Path file) {
        return keysOf(file).encrypts(segmentIn(file), size);
    }

    private static WalSegmentName segmentIn(Path file) {
        return WalFileName.parse(String.valueOf(file.getFileName()))
                .flatMap(WalFileName::segment)
                .orElseThrow();
    }

    /** Emits the decrypted content of a segment; the buffers are given. Does not block. */
    Flux<ByteBuf> content(Path file, Scheduler files) {
        Flux<ByteBuf> found = new FileSource(file, files).bytes();
        return isEncrypted(file)
                ? new WalCipherStage(keysOf(file).ranges(), segmentIn(file), size).decrypt(found)
                : found;
    }

    /**
     * Reads the records of segments that follow each other, up to the first one that PostgreSQL would not replay.
     *
     * @param first the name of the segment in the first file
     */
    public WalEnd read(WalSegmentName first, List<Path> segments, TimelineHistory history, Consumer<WalRecord> records)
            throws IOException {
        WalReader reader = new WalReader(first, history, records);
        for (Path segment : segments) {
            feed(segment, segment, reader::feed, () -> reader.end().isEmpty());
        }
        return reader.finish();
    }

    /**
     * Reads the records that begin in one segment.
     *
     * @param segments its file and those of later segments, which are read only as far as its last record goes
     */
    void recordsOf(WalSegmentName first, Collection<Path> segments, Consumer<WalRecord> records) throws IOException {
        Lsn end = first.end(size);
        WalReader reader = new WalReader(first, TimelineHistory.assumed(first.timeline()), record -> {
            if (record.start().lsn().isBefore(end)) {
                records.accept(record);
            }
        });
        BooleanSupplier goesOn = () -> reader.end().isEmpty() && !reader.isCompleteUpTo(end);
        for (Path segment : segments) {
            if (goesOn.getAsBoolean()) {
                feed(segment, segment, reader::feed, goesOn);
            }
        }
    }

    /**
     * Passes the decrypted content of a file on, in lent pieces.
     *
     * @param planned where the file was when the plan was made
     */
    private void feed(Path planned, Path now, Consumer<ByteBuffer> plain, BooleanSupplier goesOn) throws IOException {
        WalSegmentName segment = segmentIn(planned);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (InputStream in = Files.newInputStream(now);
                WalCipher cipher = new WalCipher(keysOf(planned).of(segment, size), size)) {
            Lsn at = segment.start(size);
            for (int read = in.read(buffer); read > 0 && goesOn.getAsBoolean(); read = in.read(buffer)) {
                ByteBuffer piece = ByteBuffer.wrap(buffer, 0, read);
                cipher.decrypt(new WalLocation(segment.timeline(), at), piece);
                plain.accept(piece);
                at = at.plus(read);
            }
        } finally {
            Arrays.fill(buffer, (byte) 0);
        }
    }

    /** Returns the beginning of a page as it is in the file. */
    static ByteBuffer found(Path file, long offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(LONG_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (header.hasRemaining() && channel.read(header, offset + header.position()) >= 0) {
                // Read until the header is complete.
            }
        }
        return header.clear();
    }

    /** Returns the decrypted beginning of a page. The keys of the segment must be there. */
    ByteBuffer header(Path file, long offset) throws IOException {
        WalSegmentName segment = segmentIn(file);
        ByteBuffer header = found(file, offset);
        if (isEncrypted(file)) {
            try (WalCipher cipher = new WalCipher(keysOf(file).of(segment, size), size)) {
                cipher.decrypt(
                        new WalLocation(segment.timeline(), segment.start(size).plus(offset)), header);
            }
        }
        return header;
    }

    /** Returns whether the page at an offset was written as a part of the segment that the file is named after. */
    public boolean isOwnPage(Path file, long offset) throws IOException {
        return header(file, offset).getLong(ADDRESS)
                        == segmentIn(file).start(size).value() + offset
                && !isLeftByOlderTimeline(file, offset);
    }

    /**
     * At a promotion, PostgreSQL recycles the later segments of older timelines, and one may get the name of its own position. Its
     * pages then have the right address, and the number of a timeline that had ended before them. Source: PostgreSQL 17, {@code
     * RemoveNonParentXlogFiles}. If pg_tde has encrypted such a page, {@link UnwrittenPages} recognizes it.
     */
    boolean isLeftByOlderTimeline(Path file, long offset) throws IOException {
        WalSegmentName segment = segmentIn(file);
        Lsn position = segment.start(size).plus(offset);
        ByteBuffer header = found(file, offset);
        long timeline = Integer.toUnsignedLong(header.getInt(TIMELINE));
        if (header.getLong(ADDRESS) != position.value()
                || timeline == 0
                || timeline >= segment.timeline().number()) {
            return false;
        }
        // The first segment of a timeline begins with real pages of its parent.
        StoredHistory begun = history(
                segment.timeline(), file.resolveSibling(new WalFileName.History(segment.timeline()).toString()));
        return begun != null && begun.history().ownerOf(position).equals(segment.timeline());
    }

    /** Returns whether the page at an offset has only zeros, or content from before the file was recycled. */
    public boolean isUnwritten(Path file, long offset) throws IOException {
        try (UnwrittenPages pages = new UnwrittenPages(keysOf(file).ranges(), size)) {
            return isLeftByOlderTimeline(file, offset)
                    || pages.isUnwritten(segmentIn(file), offset, found(file, offset));
        }
    }

    /**
     * Copies a segment for a restored server, under that server's own WAL key.
     *
     * @param planned where the file was when the plan was made
     * @param extent whether the old server has finished the segment
     */
    void copyFor(RestoredKeys keys, Path planned, Path now, Path to, SegmentCheck.Extent extent) throws IOException {
        WalSegmentName segment = segmentIn(planned);
        Lsn end = segment.end(size);
        if (extent == SegmentCheck.Extent.PARTIAL) {
            WalReader reader = new WalReader(segment, TimelineHistory.assumed(segment.timeline()), record -> {});
            feed(planned, now, reader::feed, () -> reader.end().isEmpty());
            end = WrittenEnd.of(reader.finish());
        }
        Lsn written = end;
        write(now, to, out -> {
            try (ReplayedSegment replayed = keys.replayed(segment, written, out)) {
                feed(planned, now, replayed::feed, () -> true);
                replayed.finish();
            } catch (UncheckedIOException e) {
                throw new IOException(e.getMessage(), e.getCause());
            }
        });
    }

    /** Copies a file as it is. The caller makes the directory durable. */
    public static void copy(Path from, Path to) throws IOException {
        write(from, to, out -> {
            try (FileChannel in = FileChannel.open(from, StandardOpenOption.READ)) {
                long size = in.size();
                for (long at = 0; at < size; ) {
                    at += in.transferTo(at, size - at, out);
                }
            }
        });
    }

    private interface Content {
        void writeTo(FileChannel out) throws IOException;
    }

    /**
     * Writes a copy with the time of its original, which tells a later restore until when the server ran. The copy has its name
     * only when it is complete.
     */
    private static void write(Path original, Path to, Content content) throws IOException {
        // PostgreSQL removes files with such names when it starts.
        Path unfinished = to.resolveSibling("xlogtemp.tidemark");
        Files.deleteIfExists(unfinished);
        try (FileChannel out = FileChannel.open(
                unfinished,
                Set.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            content.writeTo(out);
            Files.setLastModifiedTime(unfinished, Files.getLastModifiedTime(original));
            out.force(true);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(unfinished);
            throw e;
        }
        Files.move(unfinished, to, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Gives a file a second name if the file system allows it, and copies it otherwise. Nobody may write to it afterwards. */
    public static void linkOrCopy(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from.toRealPath());
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (IOException | UnsupportedOperationException e) {
            copy(from, to);
        }
    }

    /** Returns null for a damaged file. The server writes the file when the timeline begins. */
    public static @Nullable StoredHistory history(TimelineId timeline, Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > TimelineHistory.MAX_BYTES) {
            return null;
        }
        try {
            TimelineHistory history = TimelineHistory.parse(timeline, WholeFile.SMALL.text(file));
            return history.ancestors().isEmpty()
                    ? null
                    : new StoredHistory(history, Files.getLastModifiedTime(file).toInstant());
        } catch (IllegalArgumentException damaged) {
            return null;
        }
    }
}
