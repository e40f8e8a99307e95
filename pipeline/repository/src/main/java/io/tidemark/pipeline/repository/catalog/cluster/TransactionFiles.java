package io.tidemark.pipeline.repository.catalog.cluster;

import java.util.Locale;

/**
 * Says where {@code pg_xact} and {@code pg_multixact} keep an entry.
 *
 * <p>Source: PostgreSQL 15 to 19, access/transam/clog.c, multixact.c and slru.c.
 */
public record TransactionFiles(int pageBytes, int postgresMajor) {
    public static final String XACT = "pg_xact";
    public static final String OFFSETS = "pg_multixact/offsets";
    public static final String MEMBERS = "pg_multixact/members";
    public static final int COMMITTED = 1;
    public static final int ABORTED = 2;

    /** Four members of multixacts share a group: their four statuses, and then their four IDs. */
    public static final int GROUP_BYTES = 20;

    static final int PAGES_IN_SEGMENT = 32;

    /** Since this version an offset has eight bytes, and the files of the members have longer names. */
    private static final int WIDE_OFFSETS_SINCE = 19;

    /** Returns the two bits of a transaction, from the byte that it shares with three others. */
    public static int status(byte bits, long xid) {
        return bits >> (int) (xid % 4 * 2) & 3;
    }

    public long segmentBytes() {
        return (long) PAGES_IN_SEGMENT * pageBytes;
    }

    public int offsetBytes() {
        return postgresMajor >= WIDE_OFFSETS_SINCE ? Long.BYTES : Integer.BYTES;
    }

    public String path(String directory, long segment) {
        boolean isLong = directory.equals(MEMBERS) && postgresMajor >= WIDE_OFFSETS_SINCE;
        return String.format(Locale.ROOT, isLong ? "%s/%015X" : "%s/%04X", directory, segment);
    }
}
