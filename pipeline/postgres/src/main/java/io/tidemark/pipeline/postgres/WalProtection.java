package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Whether pg_tde encrypts the WAL of a data directory, as its ranges and the bytes in pg_wal show. The setting {@code pg_tde.wal_encrypt} does not
 * tell: with it, pg_tde makes a key at each start, but uses that key only beyond its last range, by timeline and LSN. And a major upgrade returns
 * to timeline 1.
 *
 * <p>Source: pg_tde 2.2.1, {@code tde_ensure_xlog_key_location} (src/access/pg_tde_xlog_smgr.c).
 */
public enum WalProtection {
    /** The files cannot be read, or are those of a backup whose recovery has not begun. */
    UNKNOWN,
    /** The server made no key for encrypted WAL at its last start. */
    NOT_WANTED,
    /** The server has made a key, and will use it when it first writes WAL. */
    NOT_BEGUN,
    ENCRYPTED,
    /** WAL is encrypted, but no encrypted range covers timeline 1. */
    ENCRYPTED_UNTIL_UPGRADE,
    /** WAL is encrypted, but the server cannot use a new key. */
    ENCRYPTED_WITH_OLD_KEY,
    /** No encrypted range covers the server's timeline, and it cannot begin one. */
    PLAIN_BEFORE_RANGES,
    /** An encrypted range covers the last checkpoint, but its segment is plain. */
    PLAIN_DESPITE_RANGE;

    private static final WalLocation END_OF_FIRST_TIMELINE = new WalLocation(TimelineId.FIRST, new Lsn(Long.MAX_VALUE));

    /** Needs no key. Blocks. */
    public static WalProtection of(Path dataDirectory) {
        Path file = dataDirectory.resolve("pg_tde/wal_keys");
        if (Files.notExists(file)) {
            return NOT_WANTED;
        }
        try {
            WalKeyFile keys = WalKeyFile.read(ByteBuffer.wrap(WholeFile.KEYS.bytes(file)));
            List<WalKeyFile.Entry> entries = keys.entries();
            if (entries.isEmpty() || entries.get(entries.size() - 1).kind() != WalKeyFile.Kind.ENCRYPTED) {
                return NOT_WANTED;
            }
            return keys.hasTornStart() || Files.exists(dataDirectory.resolve("backup_label"))
                    ? UNKNOWN
                    : of(WalRangeTable.locked(keys), PgControl.read(dataDirectory), dataDirectory.resolve("pg_wal"));
        } catch (IOException | UncheckedIOException | CryptoException | TidemarkException unreadable) {
            return UNKNOWN;
        }
    }

    private static WalProtection of(WalRangeTable table, PgControl control, Path wal) throws IOException {
        if (table.ranges().isEmpty()) {
            return NOT_BEGUN;
        }
        WalSegmentSize size = control.segmentSize();
        WalSegmentName segment = WalSegmentName.of(control.timeline(), control.checkpoint(), size);
        if (contradicts(table, wal.resolve(segment.toString()), segment, size, control.systemIdentifier())) {
            return PLAIN_DESPITE_RANGE;
        }
        WalLocation last = table.ranges().get(table.ranges().size() - 1).start();
        TimelineId timeline =
                last.timeline().compareTo(control.timeline()) > 0 ? newestTimeline(control, wal) : control.timeline();
        if (last.timeline().compareTo(timeline) > 0) {
            return table.hasEncrypted(new WalLocation(timeline, control.checkpoint()), 1)
                    ? ENCRYPTED_WITH_OLD_KEY
                    : PLAIN_BEFORE_RANGES;
        }
        if (!table.hasEncrypted(last, 1)) {
            return NOT_BEGUN;
        }
        return table.hasEncrypted(END_OF_FIRST_TIMELINE, 1) ? ENCRYPTED : ENCRYPTED_UNTIL_UPGRADE;
    }

    /** A standby or a promoted server writes a new timeline long before it has a checkpoint there. */
    private static TimelineId newestTimeline(PgControl control, Path wal) throws IOException {
        try (Stream<Path> files = Files.list(wal)) {
            return files.flatMap(file ->
                            WalFileName.parse(file.getFileName().toString()).flatMap(WalFileName::segment).stream())
                    .map(WalSegmentName::timeline)
                    .reduce(control.timeline(), BinaryOperator.maxBy(TimelineId::compareTo));
        }
    }

    /** Returns whether a segment's file begins with a plain page although the ranges call that page encrypted. Blocks. */
    public static boolean contradicts(
            WalRangeTable table, Path file, WalSegmentName segment, WalSegmentSize size, long system)
            throws IOException {
        if (!table.hasEncrypted(new WalLocation(segment.timeline(), segment.start(size)), 1)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] header = in.readNBytes(WalPageHeader.LONG_BYTES);
            return header.length == WalPageHeader.LONG_BYTES
                    && SegmentCheck.mayBegin(ByteBuffer.wrap(header), segment, size, system);
        } catch (NoSuchFileException recycled) {
            return false;
        }
    }
}
