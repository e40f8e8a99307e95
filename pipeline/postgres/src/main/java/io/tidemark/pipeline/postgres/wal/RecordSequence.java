package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Finds all records in the pages of the WAL. It checks the CRC-32C of each record, and whether each page header agrees with the
 * record that continues on the page. No other class knows how records are arranged in pages; a {@link RecordTaker} receives the
 * records to read their content.
 *
 * <p>Source: PostgreSQL 15 to 19, xlogrecord.h, src/backend/access/transam/xlogreader.c.
 */
final class RecordSequence {
    /** Says what to do at a damaged record. */
    enum Damage {
        /** Stop: the log ends there, as it does for PostgreSQL. */
        ENDS_THE_LOG,
        /**
         * Continue with the next record. After a wrong CRC, the damaged record's length says where that is; after an impossible
         * length, the next page does. Archiving uses this: a damaged record in the archive is better than an archive that stops
         * for ever.
         */
        IS_PASSED
    }

    private enum State {
        /** No record is known. The next page says where one begins. */
        SEEKING,
        /** In the rest of a record that began before the first page. */
        TAIL,
        /** A record begins at the next aligned byte. */
        BETWEEN,
        HEADER,
        BODY,
        /** After a switch record. */
        SWITCHED
    }

    private static final int ALIGNMENT = 8;
    private static final int CRC = 20;

    private final Damage damage;
    private final UnaryOperator<Lsn> segmentEnd;
    private final RecordTaker taker;
    private final ByteBuffer header = ByteBuffer.allocate(RecordHeader.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final CRC32C crc = new CRC32C();
    private final List<Lsn> badRecords = new ArrayList<>();

    /** How many of the bad records cannot be old bytes after the end of the WAL. */
    private int certainlyBad;

    private State state = State.SEEKING;
    private @Nullable WalPageHeader page;
    private @Nullable WalPageHeader startPage;
    private RecordTaker.Interest interest = RecordTaker.Interest.END;
    private Lsn recordStart = Lsn.INVALID;
    /** Number of bytes of the current record that have not come yet. */
    private long remaining;

    private @Nullable Lsn firstPrevious;
    private Lsn lastStart = Lsn.INVALID;
    private Lsn lastEnd = Lsn.INVALID;
    private @Nullable WalEnd end;

    /** @param segmentEnd returns the end of the segment that contains the byte before a position */
    RecordSequence(Damage damage, UnaryOperator<Lsn> segmentEnd, RecordTaker taker) {
        this.damage = damage;
        this.segmentEnd = segmentEnd;
        this.taker = taker;
    }

    /** Returns why no more records can follow: zeros, or damage that ends the log. Returns null while records can follow. */
    @Nullable
    WalEnd end() {
        return end;
    }

    /** Returns the end of the last sound record; 0/0 if there was none. */
    Lsn recordsEnd() {
        return lastEnd;
    }

    /** Returns the positions of the first few records that were skipped because of a wrong length or CRC. */
    List<Lsn> badRecords() {
        return badRecords;
    }

    /**
     * Returns the bad records of WAL that may end anywhere. A standby leaves old bytes of a recycled file in its last page. They count as
     * a record only if they link to the last sound one, or if a sound record or another page follows.
     */
    List<Lsn> badRecordsBeforeTheEnd() {
        return badRecords.subList(0, certainlyBad);
    }

    /** Returns how the records so far link to their neighbours. They must be those of one segment, and all sound. */
    Seam seam(Lsn from, Lsn to) {
        boolean isUnfinished = state == State.HEADER || state == State.BODY;
        return new Seam(
                from, to, firstPrevious, lastStart, isUnfinished ? recordStart : Lsn.INVALID, /* isBroken= */ false);
    }

    /** Whether the last record was a switch record. */
    boolean isSwitched() {
        return state == State.SWITCHED;
    }

    /** Continues with the next segment after a switch record. */
    void leaveSegment() {
        state = State.BETWEEN;
    }

    /** Whether a record has begun and is not complete. */
    boolean isInside() {
        return switch (state) {
            case SEEKING, BETWEEN, SWITCHED -> false;
            case TAIL, HEADER, BODY -> true;
        };
    }

    /** Whether a record is not complete whose start was seen, and is before this position. */
    boolean isInsideOneBefore(Lsn lsn) {
        return isInside() && state != State.TAIL && recordStart.isBefore(lsn);
    }

    /** Returns the start of the current record, or of the last one. */
    Lsn recordStart() {
        return recordStart;
    }

    /**
     * Begins a page.
     *
     * @return how its header contradicts the record that continues on it, or null
     */
    @Nullable
    String enter(WalPageHeader next) {
        boolean continues = next.has(WalPageHeader.FIRST_IS_CONTINUATION);
        long claimed = Integer.toUnsignedLong(next.remainingBytes());
        page = next;
        certainlyBad = badRecords.size();
        return switch (state) {
            case SEEKING -> continues ? resume(next, claimed) : begin();
            case BETWEEN ->
                continues ? "continues a record with " + claimed + " bytes, but the one before it was complete" : null;
            case SWITCHED -> "is written although a switch record comes before it";
            case TAIL, HEADER, BODY -> {
                if (next.givesUpRecord()) {
                    // The server crashed after it had written the beginning of the record, and gave the record up. So
                    // the record before it is still the last one.
                    taker.forget();
                    yield begin();
                }
                yield continues && claimed == remaining
                        ? null
                        : (continues ? "continues a record with " + claimed + " bytes" : "continues no record")
                                + ", but the one at " + recordStart + " lacks " + remaining;
            }
        };
    }

    private @Nullable String begin() {
        state = State.BETWEEN;
        return null;
    }

    private @Nullable String resume(WalPageHeader next, long claimed) {
        if (claimed == 0) {
            return "continues a record with no bytes";
        }
        state = State.TAIL;
        recordStart = next.address();
        remaining = claimed;
        interest = taker.reaches(next, claimed);
        return null;
    }

    /**
     * Takes a whole page.
     *
     * @param bytes from index 0 on, lent
     * @throws IntegrityFailed if the page contradicts the record that continues on it, or has bytes after a switch record
     */
    void page(WalPageHeader next, ByteBuffer bytes) {
        String contradiction = enter(next);
        if (contradiction != null) {
            throw new IntegrityFailed("page " + next.address() + " " + contradiction);
        }
        ByteBuffer body = bytes.duplicate().position(next.headerBytes()).limit(WalPageHeader.PAGE_BYTES);
        take(body, next.address().plus(next.headerBytes()));
        while (isSwitched() && body.hasRemaining()) {
            if (body.get() != 0) {
                throw new IntegrityFailed(
                        "page " + next.address() + " has bytes after the switch record at " + recordStart);
            }
        }
    }

    /**
     * Takes bytes of a page without its header. It leaves some of them only if the records end, after a switch record, or if
     * the next page says where a record begins.
     */
    void take(ByteBuffer body, Lsn at) {
        int base = body.position();
        while (body.hasRemaining() && end == null && state != State.SWITCHED && state != State.SEEKING) {
            switch (state) {
                case BETWEEN -> between(body, at.plus(body.position() - base));
                case HEADER -> header(body);
                default -> pass(body);
            }
            if (remaining == 0 && (state == State.BODY || state == State.TAIL)) {
                complete(at.plus(body.position() - base));
            }
        }
    }

    private void between(ByteBuffer body, Lsn at) {
        int padding = (int) (-at.value() & ALIGNMENT - 1);
        if (padding > 0) {
            body.position(body.position() + Math.min(padding, body.remaining()));
            return;
        }
        recordStart = at;
        startPage = page;
        state = State.HEADER;
        header.clear();
        crc.reset();
    }

    private void header(ByteBuffer body) {
        int there = header.position();
        int length = Math.min(header.remaining(), body.remaining());
        header.put(there, body, body.position(), length).position(there + length);
        body.position(body.position() + length);
        if (there >= Integer.BYTES) {
            remaining -= length;
        } else if (header.position() >= Integer.BYTES) {
            // What follows depends only on the length. A page never ends within the length, because records are
            // aligned.
            judgeLength(header.getInt(0));
        }
        if (!header.hasRemaining() && state == State.HEADER && end == null) {
            judgeHeader();
        }
    }

    private void judgeLength(int length) {
        remaining = (long) length - header.position();
        if (length == 0) {
            end = new WalEnd(WalEnd.Kind.UNWRITTEN, recordStart, lastEnd, "no record at " + recordStart + ": zeros");
        } else if (!RecordHeader.isPossibleLength(length)) {
            damaged(WalEnd.Kind.RECORD_HEADER, "a length of " + Integer.toUnsignedString(length) + " bytes cannot be");
            state = State.SEEKING;
        }
    }

    private void judgeHeader() {
        WalPageHeader beganOn = startPage;
        if (beganOn == null) {
            throw new IllegalStateException("a record without a page at " + recordStart);
        }
        if (damage == Damage.ENDS_THE_LOG) {
            String objection = objection(RecordHeader.read(header));
            if (objection != null) {
                damaged(WalEnd.Kind.RECORD_HEADER, objection);
                return;
            }
        }
        if (firstPrevious == null) {
            firstPrevious = RecordHeader.read(header).previous();
        }
        state = State.BODY;
        interest = taker.begins(beganOn, recordStart, header);
    }

    private @Nullable String objection(RecordHeader found) {
        Lsn previous = found.previous();
        if (!RmgrId.isPossible(found.resourceManager())) {
            return "no resource manager has number " + found.resourceManager();
        }
        boolean known = lastStart.isValid();
        if (known ? previous.equals(lastStart) : previous.isBefore(recordStart)) {
            return null;
        }
        return "says that the record before it is at " + previous + (known ? ", but that is at " + lastStart : "");
    }

    private void pass(ByteBuffer body) {
        int from = body.position();
        int length = (int) Math.min(remaining, body.remaining());
        int limit = body.limit();
        body.limit(from + length);
        if (interest == RecordTaker.Interest.BYTES) {
            taker.take(body);
            body.position(from);
        }
        if (state == State.BODY) {
            crc.update(body);
        }
        body.limit(limit).position(from + length);
        remaining -= length;
    }

    private void complete(Lsn at) {
        Lsn after = at.plus(-at.value() & ALIGNMENT - 1);
        if (state == State.TAIL) {
            state = State.BETWEEN;
            String ignored = taker.ends(after);
            assert ignored == null;
            return;
        }
        state = State.BETWEEN;
        // PostgreSQL computes the CRC first over the data, then over the header up to the CRC itself.
        crc.update(header.array(), 0, CRC);
        if ((int) crc.getValue() != header.getInt(CRC)) {
            taker.forget();
            damaged(WalEnd.Kind.RECORD_CRC, "CRC-32C differs");
            return;
        }
        boolean isSwitch = RecordHeader.isSwitch(header);
        Lsn behind = isSwitch ? segmentEnd.apply(after) : after;
        String problem = taker.ends(behind);
        if (problem != null && damage == Damage.ENDS_THE_LOG) {
            damaged(WalEnd.Kind.RECORD_PARTS, problem);
            return;
        }
        certainlyBad = badRecords.size();
        lastStart = recordStart;
        lastEnd = behind;
        state = isSwitch ? State.SWITCHED : State.BETWEEN;
    }

    /** Says that nothing more comes. */
    void cut() {
        if (end == null && (state == State.HEADER && header.position() >= 2 * Integer.BYTES || state == State.BODY)) {
            taker.cut(header.getInt(0), header.getInt(Integer.BYTES));
        }
    }

    private void damaged(WalEnd.Kind kind, String why) {
        if (damage == Damage.ENDS_THE_LOG) {
            end = new WalEnd(kind, recordStart, lastEnd, "record at " + recordStart + ": " + why);
        } else if (badRecords.size() < SegmentReport.MAX_BAD_RECORDS) {
            badRecords.add(recordStart);
            if (!lastStart.isValid()
                    || !header.hasRemaining()
                            && RecordHeader.read(header).previous().equals(lastStart)) {
                certainlyBad = badRecords.size();
            }
        }
    }
}
