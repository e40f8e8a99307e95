package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.tde.Encryption;
import io.tidemark.pipeline.backup.tde.Opener;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The WAL that a copy of a stopped directory needs to start: from the redo point of the last checkpoint to the place where the
 * copy is consistent. The segments are backed up as files. Older segments are not needed, and later ones contain no WAL of this
 * server yet.
 *
 * @param redo where replay begins
 * @param stop end of the last record that is needed
 */
record WalSpan(Lsn redo, Lsn stop, WalSegmentSize size, TimelineId first, TimelineId last) {
    private static final int RECORD_HEADER_BYTES = 24;
    private static final int SHORT_PAGE_HEADER_BYTES = 24;
    private static final int LONG_PAGE_HEADER_BYTES = 40;
    private static final int ALIGNMENT = 8;
    private static final int MAX_CHECKPOINT_BYTES = 1024;

    /**
     * Length of a checkpoint record up to PostgreSQL 18: record header, two bytes before the data, and {@code
     * sizeof(CheckPoint)}.
     */
    private static final int CHECKPOINT_BYTES_BEFORE_19 = 114;

    private static final int CHECKPOINT_BYTES = 122;
    private static final int CONTROL_VERSION_OF_19 = 1900;

    /**
     * @param keys needed if pg_tde encrypts the WAL; lent
     * @throws IntegrityFailed if {@code pg_wal} lacks a needed segment, or if one does not have its full size
     */
    static WalSpan of(PgControl control, Path wal, SeenKeys keys) throws IOException {
        TimelineId timeline = control.timeline();
        boolean inRecovery = control.state() == DatabaseState.SHUT_DOWN_IN_RECOVERY;
        Lsn checkpointEnd = checkpointEnd(control, wal, keys);
        boolean replayedFurther = inRecovery && control.minRecoveryPoint().isAfter(checkpointEnd);
        WalSpan span = new WalSpan(
                control.redo(),
                replayedFurther ? control.minRecoveryPoint() : checkpointEnd,
                control.segmentSize(),
                timeline,
                replayedFurther && control.minRecoveryTimeline() > timeline.number()
                        ? TimelineId.of(control.minRecoveryTimeline())
                        : timeline);
        span.requireSegments(wal);
        return span;
    }

    /**
     * Whether a file in {@code pg_wal} belongs to the backup. Besides the needed segments, all history files of timelines do.
     */
    boolean belongs(String name) {
        if (name.matches("[0-9A-F]{8}\\.history")) {
            return true;
        }
        if (!WalSegmentName.isName(name)) {
            return false;
        }
        WalSegmentName segment = WalSegmentName.parse(name);
        return segment.fits(size)
                && segment.timeline().compareTo(first) >= 0
                && segment.timeline().compareTo(last) <= 0
                && segment.end(size).isAfter(redo)
                && segment.start(size).isBefore(stop);
    }

    private void requireSegments(Path wal) throws IOException {
        WalSegmentName segment = WalSegmentName.of(first, redo, size);
        for (; segment.start(size).isBefore(stop); segment = segment.next(size)) {
            requireSegment(wal, segment);
        }
    }

    private void requireSegment(Path wal, WalSegmentName segment) throws IOException {
        for (long timeline = last.number(); timeline >= first.number(); timeline--) {
            Path file =
                    wal.resolve(segment.withTimeline(TimelineId.of(timeline)).toString());
            if (Files.isRegularFile(file)) {
                if (Files.size(file) != size.bytes()) {
                    throw new IntegrityFailed(file + " has " + Files.size(file)
                            + " bytes, a segment of this cluster has " + size.bytes());
                }
                return;
            }
        }
        throw new IntegrityFailed(
                wal + " lacks segment " + segment + ", without which no copy of this directory starts",
                "start the server and stop it again");
    }

    private static Lsn checkpointEnd(PgControl control, Path wal, SeenKeys keys) throws IOException {
        WalSegmentSize size = control.segmentSize();
        Lsn start = control.checkpoint();
        WalSegmentName segment = WalSegmentName.of(control.timeline(), start, size);
        Path file = wal.resolve(segment.toString());
        if (!Files.isRegularFile(file)) {
            throw new IntegrityFailed(file + " is missing, and the last checkpoint is in it");
        }
        long offset = start.distanceFrom(segment.start(size));
        Encryption encryption = keys.of(segment, size);
        if (encryption == Encryption.CLOSED) {
            int length = control.version() < CONTROL_VERSION_OF_19 ? CHECKPOINT_BYTES_BEFORE_19 : CHECKPOINT_BYTES;
            return recordEnd(start, length, control.walBlockSize(), size);
        }
        ByteBuffer header = read(file, offset);
        if (encryption instanceof Encryption.OfWal opened) {
            try (Opener opener = new Opener()) {
                byte[] bytes = new byte[header.capacity()];
                header.get(0, bytes);
                opener.open(opened, offset, bytes, bytes.length);
                header.put(0, bytes);
            }
        }
        int length = header.getInt(0);
        if (length < RECORD_HEADER_BYTES || length > MAX_CHECKPOINT_BYTES) {
            throw new IntegrityFailed(
                    file + " has no checkpoint at " + start + ", where pg_control says that the last one is");
        }
        return recordEnd(start, length, control.walBlockSize(), size);
    }

    private static ByteBuffer read(Path file, long offset) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            while (header.hasRemaining()) {
                if (channel.read(header, offset + header.position()) < 0) {
                    throw new IntegrityFailed(file + " ends before the last checkpoint");
                }
            }
        }
        return header;
    }

    // A record continues after the header of the next page. Records start at multiples of eight bytes.
    static Lsn recordEnd(Lsn start, int length, int walBlockSize, WalSegmentSize size) {
        Lsn at = start;
        long left = length;
        while (true) {
            long room = walBlockSize - at.distanceFrom(at.alignedDown(walBlockSize));
            if (left <= room) {
                Lsn end = at.plus(left);
                return end.plus(ALIGNMENT - 1).alignedDown(ALIGNMENT);
            }
            left -= room;
            Lsn page = at.plus(room);
            boolean startsSegment = page.equals(page.alignedDown(size.bytes()));
            at = page.plus(startsSegment ? LONG_PAGE_HEADER_BYTES : SHORT_PAGE_HEADER_BYTES);
        }
    }
}
