package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Recognizes pages of a WAL file that the server has not written yet. Such a page holds zeros, or what the file held before
 * PostgreSQL recycled it. In the first segment of a timeline it may also hold a copy of the page in which the timeline begins.
 * Source: PostgreSQL 17, {@code XLogFileCopy}, which fills the rest of the file from the buffer that it has read last.
 *
 * <p>With pg_tde, all of that decrypts to noise, and so does new WAL whose key is not known. This class tells them apart: it tries
 * the earlier keys, and the names that the file may have had. For one thread at a time; closing it wipes the keystream.
 */
public final class UnwrittenPages implements AutoCloseable {
    /** How much of a page is looked at. It ends with the page's address. */
    public static final int BYTES = 16;

    private static final int ADDRESS = 8;
    /** The second byte of {@code XLOG_PAGE_MAGIC} in all versions of PostgreSQL that Tidemark supports. */
    private static final byte MAGIC = (byte) 0xD1;
    /** Pages of WAL have at least this size, and begin at a multiple of it. */
    private static final int SMALLEST_PAGE = 1024;
    /** PostgreSQL recycles at most {@code max_wal_size}. This is 1 TiB of segments of the usual size. */
    private static final int MOST_EARLIER = 1 << 16;
    /** At a promotion, PostgreSQL also recycles the later segments of the old timeline. */
    private static final int MOST_LATER = 1 << 8;

    private static final int MOST_TIMELINES = 16;
    /** A search that finds nothing takes seconds. After this many, the keys count as wrong, and no other file is searched. */
    private static final int MOST_IN_VAIN = 2;

    private final WalRangeTable ranges;
    private final WalSegmentSize size;
    private final WalCipher cipher;
    private final ByteBuffer tried = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private long lastDistance;
    private int inVain;

    /** @param ranges the WAL keys of the server that had the files, lent. Ranges without a key are not tried */
    public UnwrittenPages(WalRangeTable ranges, WalSegmentSize size) {
        this.ranges = ranges;
        this.size = size;
        this.cipher = new WalCipher(
                WalRangeTable.of(ranges.ranges().stream()
                        .map(range -> range.key() == null ? WalEncryptionRange.plain(range.start()) : range)
                        .toList()),
                size);
    }

    /**
     * Returns whether a page holds nothing that was written as a part of this segment.
     *
     * @param offset of the page in the file
     * @param found the first {@link #BYTES} of the page as they are in the file, lent
     */
    public boolean isUnwritten(WalSegmentName segment, long offset, ByteBuffer found) {
        long own = segment.start(size).value() + offset;
        load(found);
        // A recycled file has a page of the same offset here, and a promotion copies one of a lower offset.
        if (isZero() || (isOtherPageThan(own) && tried.getLong(ADDRESS) % size.bytes() <= offset)) {
            return true;
        }
        if (ranges.ranges().isEmpty() || inVain >= MOST_IN_VAIN) {
            return false;
        }
        // Files that follow each other were mostly recycled together.
        if (wasAt(segment, lastDistance, offset, found) || isFilledUnderAnEarlierKey(segment, offset, found)) {
            return true;
        }
        long before = Math.min(MOST_EARLIER, Long.divideUnsigned(own, size.bytes()));
        for (long distance = -MOST_LATER; distance <= before; distance++) {
            if (wasAt(segment, distance, offset, found)) {
                lastDistance = distance;
                return true;
            }
        }
        inVain++;
        return false;
    }

    /**
     * At a promotion, the server fills the segment to its end. After a restart, another key is in charge of that part. The file
     * may have been recycled since, so each key is also tried in the segment in which the next one took over.
     */
    private boolean isFilledUnderAnEarlierKey(WalSegmentName segment, long offset, ByteBuffer found) {
        List<WalEncryptionRange> all = ranges.ranges();
        WalLocation own =
                new WalLocation(segment.timeline(), segment.start(size).plus(offset));
        for (int i = 0; i < all.size(); i++) {
            WalLocation next = all.get(Math.min(i + 1, all.size() - 1)).start();
            WalLocation last = new WalLocation(
                    next.timeline(), next.lsn().alignedDown(size.bytes()).plus(offset));
            if (all.get(i).key() != null && (isFilled(all.get(i), own, found) || isFilled(all.get(i), last, found))) {
                return true;
            }
        }
        return false;
    }

    private boolean isFilled(WalEncryptionRange range, WalLocation page, ByteBuffer found) {
        try (WalCipher earlier = new WalCipher(WalRangeTable.of(List.of(range)), size)) {
            earlier.decrypt(page, load(found));
        }
        return isZero() || isEarlierPageOfSegment(page.lsn().value());
    }

    /** Returns whether the page is of the segment that is so many segments earlier, on this timeline or a recent one. */
    private boolean wasAt(WalSegmentName segment, long distance, long offset, ByteBuffer found) {
        long address = segment.start(size).value() - distance * size.bytes() + offset;
        long newest = segment.timeline().number();
        for (long timeline = newest; timeline > Math.max(0, newest - MOST_TIMELINES); timeline--) {
            cipher.decrypt(new WalLocation(TimelineId.of(timeline), new Lsn(address)), load(found));
            // The server writes zeros after a switch record.
            if (isZero()
                    || isEarlierPageOfSegment(address)
                    || (tried.getLong(ADDRESS) == address && (distance != 0 || timeline != newest))) {
                return true;
            }
        }
        return false;
    }

    private ByteBuffer load(ByteBuffer found) {
        return tried.put(0, found, found.position(), BYTES);
    }

    /** Returns whether the bytes are the header of a page that is not at this position. */
    private boolean isOtherPageThan(long own) {
        long address = tried.getLong(ADDRESS);
        return tried.get(1) == MAGIC && address != own && address % SMALLEST_PAGE == 0 && address >>> 56 == 0;
    }

    private boolean isEarlierPageOfSegment(long own) {
        long address = tried.getLong(ADDRESS);
        return isOtherPageThan(own) && address < own && address / size.bytes() == own / size.bytes();
    }

    private boolean isZero() {
        return tried.getLong(0) == 0 && tried.getLong(ADDRESS) == 0;
    }

    @Override
    public void close() {
        cipher.close();
    }
}
