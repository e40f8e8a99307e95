package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a file is the complete segment that its name says. Each page must have the right magic number, address, timeline
 * and flags, and the first page the right system identifier and sizes. Zeros, or the old pages of a recycled file, may follow only after a switch record. In a
 * partial segment, anything may follow after the last written page. Takes the bytes of one file in pieces of any size.
 *
 * <p>The pages of a server that is newer than this version of Tidemark are checked in the same way, and its records as far as
 * they have the known format.
 *
 * <p>It refuses a file with {@link IntegrityFailed}, which names the offset, or with {@link NotInThisVersion} for an unknown
 * PostgreSQL.
 */
public final class SegmentCheck {

    public enum Extent {
        /** The server has written every byte of the segment. */
        WHOLE,
        /** The server has written only the beginning. */
        PARTIAL
    }

    private static final int PARAMETER_CHANGE = 0x60;

    /** Every old page has at least this many bytes that are not zero. Fewer are damage in a page of zeros. */
    private static final int LEAST_LEFT_OVER_BYTES = 8;

    private final WalSegmentName name;
    private final Extent extent;
    private final @Nullable Long expectedSystem;
    private final int serverMajor;
    private final PageTimelines timelines;
    private final ByteBuffer page = ByteBuffer.allocate(WalPageHeader.PAGE_BYTES);
    private final List<WalRecord> tdeRecords = new ArrayList<>();
    private final List<WalRecord> parameterChanges = new ArrayList<>();
    private final @Nullable SelectiveReading reading;
    private final HeldRecords held;
    private final RecordSequence records;
    private final NewerRecords newerRecords;
    private @Nullable WalSegmentSize segmentSize;
    private int magic;
    private int postgresMajor;
    private long systemIdentifier;
    private Lsn start = Lsn.INVALID;
    private long offset;
    /** After the last written page of a partial segment. */
    private boolean unwritten;
    /** The first page of zeros in a whole segment of a newer server. */
    private Lsn zerosFrom = Lsn.INVALID;

    /**
     * @param systemIdentifier of the cluster that the file must belong to
     * @param history of the segment's timeline; with {@link TimelineHistory#none}, no page of an earlier timeline is accepted
     */
    public SegmentCheck(WalSegmentName name, Extent extent, long systemIdentifier, TimelineHistory history) {
        this(name, extent, history, systemIdentifier, 0, null);
    }

    private SegmentCheck(
            WalSegmentName name,
            Extent extent,
            TimelineHistory history,
            @Nullable Long expectedSystem,
            int serverMajor,
            @Nullable SelectiveReading reading) {
        this.serverMajor = serverMajor;
        this.name = name;
        this.extent = extent;
        this.expectedSystem = expectedSystem;
        this.timelines = new PageTimelines(history);
        this.reading = reading;
        this.held = new HeldRecords(this::keep, SegmentCheck::isParameterChange, this::isOfInterest);
        this.records = new RecordSequence(
                RecordSequence.Damage.IS_PASSED,
                this::segmentEnd,
                reading == null
                        ? held
                        : new BothTakers(held, new RecordAssembler(history, WalReader.MAIN_DATA_BYTES, reading)));
        this.newerRecords = new NewerRecords(records);
    }

    /** Returns a check for a segment of an unknown cluster. The report says which cluster it is. */
    public static SegmentCheck ofAnySystem(WalSegmentName name, Extent extent, TimelineHistory history) {
        return new SegmentCheck(name, extent, history, null, 0, null);
    }

    /**
     * Returns a check for a segment that comes from its own server, which may be newer than the known versions.
     *
     * @param serverMajor the server's major version according to its data directory; 0 if that does not say it. An unknown
     *     magic number is accepted only if this version is newer than the known ones. Otherwise the file is encrypted, or no
     *     WAL.
     * @param reading receives the records; null if nobody needs them
     */
    public static SegmentCheck ofServer(
            WalSegmentName name,
            Extent extent,
            long systemIdentifier,
            TimelineHistory history,
            int serverMajor,
            @Nullable SelectiveReading reading) {
        return new SegmentCheck(name, extent, history, systemIdentifier, serverMajor, reading);
    }

    /** Whether some bytes, lent, may be the beginning of a segment. Only the address and the system identifier count, which all versions have. */
    public static boolean mayBegin(ByteBuffer bytes, WalSegmentName name, WalSegmentSize size, long systemIdentifier) {
        return bytes.remaining() < WalPageHeader.LONG_BYTES
                || WalPageHeader.read(bytes.slice()).address().equals(name.start(size))
                        && WalPageHeader.systemIdentifier(bytes.slice()) == systemIdentifier;
    }

    /** Takes the next bytes, lent; consumed. */
    public void feed(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            int length = Math.min(page.remaining(), bytes.remaining());
            page.put(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
            if (!page.hasRemaining()) {
                checkPage();
                page.clear();
                offset += WalPageHeader.PAGE_BYTES;
            }
        }
    }

    /** Says that the file ends here, and returns the result. */
    public SegmentReport finish() {
        WalSegmentSize size = segmentSize;
        if (size == null) {
            throw refused("has only " + page.position() + " bytes, not even one page");
        }
        long length = offset + page.position();
        if (length != size.bytes()) {
            throw refused("has " + length + " bytes, but a segment of this cluster has " + size.bytes());
        }
        boolean newer = KnownPostgres.isNewer(postgresMajor);
        if (extent == Extent.WHOLE && (newer ? newerRecords.areUnfinished(zerosFrom.isValid()) : isEnded())) {
            throw incomplete(isEnded() ? records.recordStart() : zerosFrom);
        }
        records.cut();
        return new SegmentReport(
                postgresMajor,
                systemIdentifier,
                size,
                start,
                start.plus(size.bytes()),
                newer
                        ? List.of()
                        : unwritten && extent == Extent.PARTIAL
                                ? records.badRecordsBeforeTheEnd()
                                : records.badRecords(),
                tdeRecords,
                held.firstOfTde(),
                parameterChanges,
                newer ? unreadFrom() : null,
                newer || !records.badRecords().isEmpty() ? null : records.seam(start, start.plus(size.bytes())));
    }

    private Lsn segmentEnd(Lsn before) {
        WalSegmentSize size = segmentSize;
        return size == null ? before : start.plus(size.bytes());
    }

    private boolean isEnded() {
        return records.end() != null;
    }

    private @Nullable Lsn unreadFrom() {
        return extent == Extent.WHOLE || records.badRecords().isEmpty()
                ? newerRecords.unreadFrom()
                : records.badRecords().get(0);
    }

    /** Whether this is XLOG_PARAMETER_CHANGE, by the record's first 24 bytes. */
    private static boolean isParameterChange(ByteBuffer header) {
        return header.get(17) == 0 && (header.get(16) & 0xf0) == PARAMETER_CHANGE;
    }

    private boolean isOfInterest(ByteBuffer header) {
        int resourceManager = header.get(17) & 0xff;
        return reading != null
                && RmgrId.isPossible(resourceManager)
                && reading.wants(resourceManager, header.get(16) & 0xf0) == SelectiveReading.Wanted.ALL;
    }

    private void keep(HeldRecord record) {
        if (isParameterChange(record.bytes())) {
            if (parameterChanges.size() < SegmentReport.MAX_PARAMETER_CHANGES) {
                parameterChanges.add(record.described());
            }
        } else if (RecordHeader.read(record.bytes()).resourceManager() != RmgrId.TDE.number()) {
            tell(record.described());
        } else if (tdeRecords.size() < SegmentReport.MAX_TDE_RECORDS) {
            tdeRecords.add(record.described());
        }
    }

    private void tell(WalRecord reaching) {
        if (reading != null) {
            reading.accept(reaching);
        }
    }

    private void checkPage() {
        if (offset == 0) {
            checkFirstPage();
            return;
        }
        WalSegmentSize size = segmentSize;
        if (size == null || offset >= size.bytes()) {
            throw refused("is longer than the " + (size == null ? 0 : size.bytes()) + " bytes of a segment");
        }
        if (unwritten) {
            return;
        }
        WalPageHeader header = WalPageHeader.read(page);
        Lsn address = start.plus(offset);
        if (extent == Extent.WHOLE && KnownPostgres.isNewer(postgresMajor)) {
            checkPageOfNewer(header, address);
            return;
        }
        if (records.isSwitched()) {
            unwritten = extent == Extent.PARTIAL || isLeftOver();
            if (!isZero() && !unwritten) {
                throw refused("has bytes at offset " + offset + " after a switch record");
            }
            return;
        }
        if (extent == Extent.PARTIAL && !isOwnPage(header, address)) {
            unwritten = true;
            return;
        }
        if (isEnded() || isZero()) {
            throw incomplete(isEnded() ? records.recordStart() : address);
        }
        checkShortHeader(header, address);
        walk(header);
    }

    /** An old page of a recycled file may even have the right address, if it was written on a timeline that was abandoned. */
    private boolean isOwnPage(WalPageHeader header, Lsn address) {
        return header.magic() == magic
                && header.address().equals(address)
                && timelines.objection(header.timeline(), address, "") == null;
    }

    /** Checks a page of a newer server. Zeros may follow records in an unknown format, but nothing may follow the zeros. */
    private void checkPageOfNewer(WalPageHeader header, Lsn address) {
        if (isZero()) {
            zerosFrom = zerosFrom.isValid() ? zerosFrom : address;
            return;
        }
        if (zerosFrom.isValid()) {
            throw refused("has bytes at offset " + offset + " after pages of zeros");
        }
        checkShortHeader(header, address);
        walk(header);
    }

    private void checkShortHeader(WalPageHeader header, Lsn address) {
        checkHeader(header, address);
        if (header.has(WalPageHeader.LONG_HEADER)) {
            throw refused("has a long page header at offset " + offset);
        }
    }

    private void checkFirstPage() {
        WalPageHeader header = WalPageHeader.read(page);
        postgresMajor = writer(header);
        magic = header.magic();
        if (!header.has(WalPageHeader.LONG_HEADER)) {
            throw refused("has no long header on its first page");
        }
        systemIdentifier = WalPageHeader.systemIdentifier(page);
        if (expectedSystem != null && systemIdentifier != expectedSystem) {
            throw refused("has system identifier " + Long.toUnsignedString(systemIdentifier) + ", but this cluster is "
                    + Long.toUnsignedString(expectedSystem));
        }
        int bytes = WalPageHeader.segmentBytes(page);
        if (!WalSegmentSize.isPossible(bytes)) {
            throw refused("says that a segment has " + Integer.toUnsignedString(bytes) + " bytes");
        }
        if (WalPageHeader.walBlockBytes(page) != WalPageHeader.PAGE_BYTES) {
            throw new NotInThisVersion(name + " has WAL blocks of "
                    + Integer.toUnsignedString(WalPageHeader.walBlockBytes(page)) + " bytes, but Tidemark supports "
                    + WalPageHeader.PAGE_BYTES);
        }
        WalSegmentSize size = new WalSegmentSize(bytes);
        if (!name.fits(size)) {
            throw refused("is not a name for a segment of " + bytes + " bytes");
        }
        segmentSize = size;
        start = name.start(size);
        checkHeader(header, start);
        walk(header);
    }

    private int writer(WalPageHeader header) {
        int known = header.postgresMajor();
        if (known != 0) {
            return known;
        }
        if (header.isNewer() && KnownPostgres.isNewer(serverMajor)) {
            return serverMajor;
        }
        String found = "begins with magic 0x" + Integer.toHexString(header.magic());
        if (header.isPostgresMagic()) {
            throw new NotInThisVersion(name + " " + found + ", which none of " + KnownPostgres.RANGE + " writes");
        }
        throw refused(found + ", which is not WAL");
    }

    private void checkHeader(WalPageHeader header, Lsn address) {
        if (header.magic() != magic) {
            throw refused("has magic 0x" + Integer.toHexString(header.magic()) + " at offset " + offset
                    + ", its first page has 0x" + Integer.toHexString(magic));
        }
        if (!header.address().equals(address)) {
            throw refused("has the page of " + header.address() + " at offset " + offset + ", where that of " + address
                    + " belongs");
        }
        if (header.hasUnknownFlags()) {
            throw refused("has unknown flags 0x" + Integer.toHexString(header.flags()) + " at offset " + offset);
        }
        checkTimeline(header.timeline(), address);
    }

    private void checkTimeline(int timeline, Lsn address) {
        String objection = timelines.objection(timeline, address, "at offset " + offset);
        if (objection != null) {
            throw refused("has " + objection);
        }
    }

    private void walk(WalPageHeader header) {
        if (extent == Extent.WHOLE && KnownPostgres.isNewer(postgresMajor)) {
            newerRecords.page(header, page);
            return;
        }
        try {
            records.page(header, page);
        } catch (IntegrityFailed e) {
            if (extent == Extent.WHOLE) {
                throw refused("is inconsistent: " + e.getMessage());
            }
            // A server can leave an old page after the last one that it flushed.
            unwritten = true;
        }
        if (isEnded() && extent == Extent.PARTIAL) {
            unwritten = true;
        }
    }

    /**
     * Returns whether a page after a switch record has old content. The server writes zeros there, but does not finish that if it crashes
     * meanwhile. Recovery never reads these pages, and the segment has to be archived as it is.
     */
    private boolean isLeftOver() {
        int used = 0;
        for (int at = isZero() ? WalPageHeader.PAGE_BYTES : 0; at < WalPageHeader.PAGE_BYTES; at++) {
            used += page.get(at) == 0 ? 0 : 1;
        }
        return used >= LEAST_LEFT_OVER_BYTES;
    }

    private boolean isZero() {
        return page.slice(0, WalPageHeader.PAGE_BYTES).mismatch(ZEROS.duplicate()) < 0;
    }

    private static final ByteBuffer ZEROS =
            ByteBuffer.allocate(WalPageHeader.PAGE_BYTES).asReadOnlyBuffer();

    private IntegrityFailed incomplete(Lsn at) {
        return refused("is not complete: no record at " + at + " and no switch record before it");
    }

    private IntegrityFailed refused(String why) {
        return new IntegrityFailed(name + " " + why);
    }

    /** Returns the damaged records so far. */
    public List<Lsn> badRecords() {
        return List.copyOf(records.badRecords());
    }
}
