package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the page headers of consecutive segments. Each page must have the address after the previous one. The first page of
 * each segment also contains the system identifier, segment size and block size, and all pages must agree in these.
 *
 * <p>Source: PostgreSQL 15 to 19, src/backend/access/transam/xlogreader.c, XLogReaderValidatePageHeader.
 */
final class PageSequence {
    private static final int MIN_BLOCK_BYTES = 1 << 10;
    private static final int MAX_BLOCK_BYTES = 1 << 16;

    private final WalSegmentName firstSegment;
    private final PageTimelines timelines;
    private Lsn address = Lsn.INVALID;
    private @Nullable WalSegmentSize segmentSize;
    private int blockBytes;
    private int magic;
    private int postgresMajor;
    private long systemIdentifier;

    /** The reason why a page is not accepted. */
    record Objection(WalEnd.Kind kind, String why) {}

    PageSequence(WalSegmentName first, TimelineHistory history) {
        this.firstSegment = first;
        this.timelines = new PageTimelines(history);
    }

    /** Returns the address of the next page; invalid before the first page. */
    Lsn address() {
        return address;
    }

    /** Returns the length of the next page's header. */
    int headerBytes() {
        return startsSegment() ? WalPageHeader.LONG_BYTES : WalPageHeader.SHORT_BYTES;
    }

    /** Returns the length of a page with its header; 0 before the first page. */
    int blockBytes() {
        return blockBytes;
    }

    /** Returns the system identifier, unsigned; 0 before the first page. */
    long systemIdentifier() {
        return systemIdentifier;
    }

    /** Continues with a later page. */
    void skipTo(Lsn pageStart) {
        address = pageStart;
    }

    /** Returns the start of the first segment that begins at or after {@code position}. */
    Lsn segmentStartFrom(Lsn position) {
        WalSegmentSize size = segmentSize;
        if (size == null) {
            throw new IllegalStateException("a position before the first page");
        }
        return position.plus(size.bytes() - 1L).alignedDown(size.bytes());
    }

    private boolean startsSegment() {
        WalSegmentSize size = segmentSize;
        return size == null || address.alignedDown(size.bytes()).equals(address);
    }

    /**
     * Checks the header of the next page and moves on to the page after it.
     *
     * @param bytes of the header, from index 0 on, lent
     * @return the reason why the page is not accepted, or null
     */
    @Nullable
    Objection take(WalPageHeader header, ByteBuffer bytes) {
        boolean first = segmentSize == null;
        boolean expectsLong = startsSegment();
        if (header.has(WalPageHeader.LONG_HEADER) != expectsLong && !first) {
            return page(expectsLong ? "has no long header, though a segment begins there" : "has a long header");
        }
        Objection objection = expectsLong ? longHeader(header, bytes) : null;
        if (objection == null) {
            objection = shortHeader(header);
        }
        if (objection == null) {
            address = address.plus(blockBytes);
        }
        return objection;
    }

    private @Nullable Objection longHeader(WalPageHeader header, ByteBuffer bytes) {
        WalSegmentSize known = segmentSize;
        if (known == null) {
            return firstHeader(header, bytes);
        }
        long system = WalPageHeader.systemIdentifier(bytes);
        if (system != systemIdentifier) {
            return page("has system identifier " + Long.toUnsignedString(system) + ", the earlier ones have "
                    + Long.toUnsignedString(systemIdentifier));
        }
        if (WalPageHeader.segmentBytes(bytes) != known.bytes() || WalPageHeader.walBlockBytes(bytes) != blockBytes) {
            return page("has a different segment size or block size than those before");
        }
        return null;
    }

    private @Nullable Objection firstHeader(WalPageHeader header, ByteBuffer bytes) {
        magic = header.magic();
        postgresMajor = header.postgresMajor();
        if (postgresMajor == 0) {
            String found = "first page has magic 0x" + Integer.toHexString(magic);
            return header.isPostgresMagic()
                    ? new Objection(
                            WalEnd.Kind.NOT_SUPPORTED, found + ", which none of " + KnownPostgres.RANGE + " writes")
                    : new Objection(WalEnd.Kind.PAGE_HEADER, found + ", which is not WAL");
        }
        if (!header.has(WalPageHeader.LONG_HEADER)) {
            return new Objection(WalEnd.Kind.PAGE_HEADER, "first page has no long header");
        }
        int segmentBytes = WalPageHeader.segmentBytes(bytes);
        if (!WalSegmentSize.isPossible(segmentBytes) || !firstSegment.fits(new WalSegmentSize(segmentBytes))) {
            return new Objection(
                    WalEnd.Kind.PAGE_HEADER,
                    "first page of " + firstSegment + " says that a segment has "
                            + Integer.toUnsignedString(segmentBytes) + " bytes");
        }
        int block = WalPageHeader.walBlockBytes(bytes);
        if (block < MIN_BLOCK_BYTES || block > MAX_BLOCK_BYTES || Integer.bitCount(block) != 1) {
            return new Objection(
                    WalEnd.Kind.NOT_SUPPORTED,
                    "first page says that a WAL block has " + Integer.toUnsignedString(block) + " bytes");
        }
        WalSegmentSize size = new WalSegmentSize(segmentBytes);
        systemIdentifier = WalPageHeader.systemIdentifier(bytes);
        segmentSize = size;
        blockBytes = block;
        address = firstSegment.start(size);
        return null;
    }

    private @Nullable Objection shortHeader(WalPageHeader header) {
        if (header.magic() != magic) {
            return page("has magic 0x" + Integer.toHexString(header.magic()) + ", those before have 0x"
                    + Integer.toHexString(magic));
        }
        if (!header.address().equals(address)) {
            return page("says that it is that of " + header.address());
        }
        if (header.hasUnknownFlags()) {
            return page("has unknown flags 0x" + Integer.toHexString(header.flags()));
        }
        String timeline = timelines.objection(header.timeline(), address, "stands there");
        return timeline == null ? null : page(timeline);
    }

    private Objection page(String why) {
        return new Objection(WalEnd.Kind.PAGE_HEADER, "page header at " + address + ": " + why);
    }
}
