package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads WAL record by record, like PostgreSQL's own reader. Takes the bytes of consecutive segments in pieces of any size, with
 * any segment size and WAL block size. Skips the rest of a record that began before the first segment, records that the server
 * gave up after a crash, and the rest of a segment after a switch record.
 *
 * <p>Any input ends in a {@link WalEnd}, and never in an exception. The consumer receives only records with a correct CRC-32C.
 * In memory are the headers of one record and its main data up to a limit, but never a page image.
 *
 * <p>Source: PostgreSQL 15 to 19, src/backend/access/transam/xlogreader.c.
 */
public final class WalReader {
    /** Longer main data is cut. Of a commit or an abort, a {@link LongEnd} then has the content. */
    public static final int MAIN_DATA_BYTES = 1 << 20;

    private final PageSequence pages;
    private final RecordSequence records;
    private final ByteBuffer header = ByteBuffer.allocate(WalPageHeader.LONG_BYTES);
    /** Position of the next byte. */
    private Lsn position = Lsn.INVALID;
    /** End of the current page; the same as {@link #position} within a page header. */
    private Lsn bodyEnd = Lsn.INVALID;
    /** Everything before this position is skipped. */
    private Lsn resume = Lsn.INVALID;

    private @Nullable WalEnd end;

    /**
     * @param first the segment whose first byte comes first
     * @param history of the timeline that is read; segments before its beginning belong to its ancestors
     * @param mainDataLimit the largest number of bytes of a record's main data that are held; longer main data is cut
     * @param records receives each record as soon as it is complete; {@link #feed} throws what it throws
     */
    public WalReader(WalSegmentName first, TimelineHistory history, int mainDataLimit, Consumer<WalRecord> records) {
        this(first, history, mainDataLimit, records, file -> false);
    }

    /** @param movedCatalogs further files whose records keep their {@linkplain WalRecord#blockBytes block bytes} */
    public WalReader(
            WalSegmentName first,
            TimelineHistory history,
            int mainDataLimit,
            Consumer<WalRecord> records,
            LongPredicate movedCatalogs) {
        this(first, history, new RecordAssembler(history, mainDataLimit, SelectiveReading.of(records, movedCatalogs)));
    }

    WalReader(WalSegmentName first, TimelineHistory history, RecordTaker taker) {
        this.pages = new PageSequence(first, history);
        this.records = new RecordSequence(RecordSequence.Damage.ENDS_THE_LOG, pages::segmentStartFrom, taker);
    }

    /** Uses {@link #MAIN_DATA_BYTES} as the limit. */
    public WalReader(WalSegmentName first, TimelineHistory history, Consumer<WalRecord> records) {
        this(first, history, MAIN_DATA_BYTES, records);
    }

    /**
     * Makes a new reader begin in the middle of its first segment.
     *
     * @param firstBytes of that segment, lent; they say how long a page is
     * @return the start of the page that holds {@code wanted}, from which the caller feeds the bytes. Empty if that is the first page, or the
     *     first bytes are no header; this reader cannot be used then
     */
    public Optional<Lsn> beginAt(Lsn wanted, ByteBuffer firstBytes) {
        if (firstBytes.remaining() < WalPageHeader.LONG_BYTES) {
            return Optional.empty();
        }
        header.put(firstBytes.slice(firstBytes.position(), WalPageHeader.LONG_BYTES));
        if (pages.take(WalPageHeader.read(header), header) != null || wanted.isBefore(pages.address())) {
            return Optional.empty();
        }
        header.clear();
        pages.skipTo(wanted.alignedDown(pages.blockBytes()));
        return Optional.of(pages.address());
    }

    /** Takes the next bytes, lent. They are consumed even if the records have already ended. */
    public void feed(ByteBuffer bytes) {
        while (bytes.hasRemaining() && end == null) {
            if (position.isBefore(resume)) {
                pass(bytes);
            } else if (position.isBefore(bodyEnd)) {
                body(bytes);
            } else {
                header(bytes);
            }
        }
        bytes.position(bytes.limit());
    }

    /** Returns where and why the records have ended; empty while more records may come. */
    public Optional<WalEnd> end() {
        return Optional.ofNullable(end);
    }

    /** Returns whether the input has reached this position, and has completed each record that begins in it before the position. */
    public boolean isCompleteUpTo(Lsn lsn) {
        return !position.isBefore(lsn) && !records.isInsideOneBefore(lsn);
    }

    /** Returns the cluster's system identifier, unsigned; 0 until the first page header has been read. */
    public long systemIdentifier() {
        return pages.systemIdentifier();
    }

    /** Says that nothing more comes. */
    public WalEnd finish() {
        WalEnd found = end;
        if (found == null) {
            Lsn at = records.isInside() ? records.recordStart() : position;
            found = new WalEnd(
                    WalEnd.Kind.INPUT,
                    at,
                    records.recordsEnd(),
                    records.isInside()
                            ? "record at " + at + ": the input ends within it"
                            : "the input ends at " + position);
            end = found;
        }
        return found;
    }

    private void pass(ByteBuffer bytes) {
        int length = (int) Math.min(resume.distanceFrom(position), bytes.remaining());
        bytes.position(bytes.position() + length);
        position = position.plus(length);
    }

    private void body(ByteBuffer bytes) {
        int length = (int) Math.min(bodyEnd.distanceFrom(position), bytes.remaining());
        ByteBuffer body = bytes.slice(bytes.position(), length);
        records.take(body, position);
        bytes.position(bytes.position() + body.position());
        position = position.plus(body.position());
        end = records.end();
        if (records.isSwitched()) {
            records.leaveSegment();
            resume = records.recordsEnd();
            bodyEnd = resume;
            pages.skipTo(resume);
        }
    }

    private void header(ByteBuffer bytes) {
        int needed = pages.headerBytes();
        int length = Math.min(needed - header.position(), bytes.remaining());
        header.put(bytes.slice(bytes.position(), length));
        bytes.position(bytes.position() + length);
        if (header.position() == needed) {
            page(WalPageHeader.read(header), needed);
            header.clear();
        }
    }

    private void page(WalPageHeader found, int headerBytes) {
        if (isZero(headerBytes)) {
            String where = pages.blockBytes() == 0 ? "no first page" : "no page at " + pages.address();
            end = ended(WalEnd.Kind.UNWRITTEN, pages.address(), where + ": zeros");
            return;
        }
        PageSequence.Objection objection = pages.take(found, header);
        if (objection != null) {
            end = ended(objection.kind(), pages.address(), objection.why());
            return;
        }
        String contradiction = records.enter(found);
        if (contradiction != null) {
            end = ended(
                    WalEnd.Kind.PAGE_HEADER,
                    found.address(),
                    "page header at " + found.address() + ": " + contradiction);
            return;
        }
        position = found.address().plus(headerBytes);
        bodyEnd = found.address().plus(pages.blockBytes());
    }

    private boolean isZero(int length) {
        for (int i = 0; i < length; i++) {
            if (header.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    private WalEnd ended(WalEnd.Kind kind, Lsn at, String why) {
        return new WalEnd(kind, at, records.recordsEnd(), why);
    }
}
