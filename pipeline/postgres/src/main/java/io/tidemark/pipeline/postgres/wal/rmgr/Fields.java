package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.LongEnd;
import io.tidemark.pipeline.postgres.wal.Subtransactions;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the fields of a C struct, one after the other, little-endian. Each method gets the name of the field for error
 * messages. Numbers are unsigned where PostgreSQL's are.
 */
final class Fields {
    /** The start of PostgreSQL's timestamps, 2000-01-01. */
    private static final long EPOCH_SECONDS = 946_684_800;

    private static final long MICROSECONDS = 1_000_000;

    private final ByteBuffer in;

    /** How many bytes follow those that are held. They can only be skipped. */
    private int notHeld;

    /** The bytes do not fit the struct. */
    static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final String detail;

        /** Without a stack trace, so that forged records cost no more time than real ones. */
        Malformed(String detail) {
            super(detail, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
            this.detail = detail;
        }

        String detail() {
            return detail;
        }
    }

    Fields(ByteBuffer bytes) {
        this.in = bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the fields of a record's main data, or of its short form. */
    static Fields of(WalRecord record) {
        LongEnd shortened = record.longEnd();
        if (shortened != null) {
            return new Fields(shortened.mainData());
        }
        Fields fields = new Fields(record.mainData());
        fields.notHeld = record.mainDataLength() - fields.remaining();
        return fields;
    }

    int remaining() {
        return in.remaining() + notHeld;
    }

    void requireEnd() {
        if (remaining() > 0) {
            throw new Malformed(remaining() + " bytes more than expected");
        }
    }

    int number(String what) {
        require(what, Integer.BYTES);
        return in.getInt();
    }

    long unsigned(String what) {
        return Integer.toUnsignedLong(number(what));
    }

    long wide(String what) {
        require(what, Long.BYTES);
        return in.getLong();
    }

    int shortNumber(String what) {
        require(what, Short.BYTES);
        return in.getShort() & 0xffff;
    }

    boolean flag(String what) {
        require(what, 1);
        return switch (in.get()) {
            case 0 -> false;
            case 1 -> true;
            default -> throw new Malformed(what + " is neither true nor false");
        };
    }

    Lsn lsn(String what) {
        return new Lsn(wide(what));
    }

    TimelineId timeline(String what) {
        int value = number(what);
        if (value == 0) {
            throw new Malformed(what + " is 0");
        }
        return new TimelineId(value);
    }

    /** Reads a TimestampTz, which has microseconds. */
    Instant timestamp(String what) {
        long microseconds = wide(what);
        return Instant.ofEpochSecond(
                EPOCH_SECONDS + Math.floorDiv(microseconds, MICROSECONDS),
                Math.floorMod(microseconds, MICROSECONDS) * 1000);
    }

    /** Reads a pg_time_t or the seconds of a timeval, which count from 1970. */
    Instant seconds(String what) {
        long seconds = wide(what);
        if (seconds < Instant.MIN.getEpochSecond() || seconds > Instant.MAX.getEpochSecond()) {
            throw new Malformed(what + " is not a time: " + seconds);
        }
        return Instant.ofEpochSecond(seconds);
    }

    RelFileLocator relation(String what) {
        long tablespace = unsigned(what);
        long database = unsigned(what);
        long number = unsigned(what);
        if (tablespace == 0 || number == 0) {
            throw new Malformed(what + " is " + tablespace + "/" + database + "/" + number);
        }
        return new RelFileLocator(tablespace, database, number);
    }

    /** Reads a counted array. The count is first compared with the bytes that are left. */
    List<RelFileLocator> relations(String what) {
        int number = count(what, 12);
        List<RelFileLocator> found = new ArrayList<>(number);
        for (int i = 0; i < number; i++) {
            found.add(relation(what));
        }
        return found;
    }

    /** Reads a counted array. The count is first compared with the bytes that are left. */
    Subtransactions subtransactions(String what) {
        int number = count(what, Integer.BYTES);
        Subtransactions.Builder found = new Subtransactions.Builder();
        for (int i = 0; i < number; i++) {
            found.add(number(what));
        }
        return found.build();
    }

    /**
     * Reads a counted array of kind (4), database (4) and object number, which has 4 bytes up to PostgreSQL 17 and 8 since 18.
     */
    List<XactData.Statistics> statistics(String what, int postgresMajor) {
        boolean wide = postgresMajor >= 18;
        int number = count(what, wide ? 16 : 12);
        List<XactData.Statistics> found = new ArrayList<>(number);
        for (int i = 0; i < number; i++) {
            found.add(new XactData.Statistics(number(what), unsigned(what), wide ? wide(what) : unsigned(what)));
        }
        return found;
    }

    /** Skips a counted array and returns the number of its elements. */
    int passArray(String what, int bytesEach) {
        int number = count(what, bytesEach);
        skip(what, (long) number * bytesEach);
        return number;
    }

    /** Reads a number of elements, and checks that all of them are there. */
    int count(String what, int bytesEach) {
        int number = number("number of " + what);
        if (number < 0 || (long) number * bytesEach > remaining()) {
            throw new Malformed(Integer.toUnsignedString(number) + " " + what + " in " + remaining() + " bytes");
        }
        return number;
    }

    /** Reads a text that ends with a NUL within so many bytes. */
    String text(String what, int bytes) {
        require(what, bytes);
        int end = in.position();
        while (end < in.position() + bytes && in.get(end) != 0) {
            end++;
        }
        if (end == in.position() + bytes) {
            throw new Malformed(what + " does not end within " + bytes + " bytes");
        }
        // The encoding is that of the database. Bytes that are no UTF-8 are replaced.
        String text = StandardCharsets.UTF_8
                .decode(in.slice(in.position(), end - in.position()))
                .toString();
        in.position(in.position() + bytes);
        return text;
    }

    /** Reads a text up to its NUL. */
    String text(String what) {
        int end = in.position();
        while (end < in.limit() && in.get(end) != 0) {
            end++;
        }
        return text(what, Math.min(end + 1, in.limit()) - in.position());
    }

    void skip(String what, long bytes) {
        long held = bytes > remaining() ? bytes : Math.min(bytes, in.remaining());
        require(what, held);
        in.position(in.position() + (int) held);
        notHeld -= (int) (bytes - held);
    }

    private void require(String what, long bytes) {
        if (bytes > in.remaining()) {
            throw new Malformed(what + " is cut off");
        }
    }
}
