package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The header of a WAL page, as it was written; nothing is checked. Little-endian:
 * <pre>
 * 0 magic (2) ‖ 2 flags (2) ‖ 4 timeline (4) ‖ 8 own address (8) ‖ 16 remaining bytes of a record begun before (4) ‖ pad (4)
 * long form, a segment's first page: ‖ 24 system identifier (8) ‖ 32 segment size (4) ‖ 36 WAL block size (4)
 * </pre>
 *
 * <p>Source: PostgreSQL 17 and 19, src/include/access/xlog_internal.h, XLogPageHeaderData, XLogLongPageHeaderData.
 *
 * @param timeline unsigned
 * @param remainingBytes unsigned
 */
public record WalPageHeader(int magic, int flags, int timeline, Lsn address, int remainingBytes) {
    public static final int PAGE_BYTES = 8192;
    static final int SHORT_BYTES = 24;
    public static final int LONG_BYTES = 40;

    private static final int NEWEST_MAGIC = 0xD122;

    static final int FIRST_IS_CONTINUATION = 0x1;
    static final int LONG_HEADER = 0x2;

    /**
     * The page begins after a record that was cut by a crash. Up to PostgreSQL 18 this flag is 0x8, and 0x4 says that the file
     * may be deleted.
     */
    private static final int RECORD_GIVEN_UP = 0x4;

    private static final int RECORD_GIVEN_UP_BEFORE_19 = 0x8;
    private static final int ALL_FLAGS = 0x7;
    private static final int ALL_FLAGS_BEFORE_19 = 0xF;

    /** @param page at least its first 24 bytes from index 0 on, lent */
    public static WalPageHeader read(ByteBuffer page) {
        ByteBuffer in = page.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        return new WalPageHeader(
                in.getShort(0) & 0xffff, in.getShort(2) & 0xffff, in.getInt(4), new Lsn(in.getLong(8)), in.getInt(16));
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Whether the server gave up the record that the previous page ends with, so that this page begins with another record. */
    boolean givesUpRecord() {
        return has(isBefore19() ? RECORD_GIVEN_UP_BEFORE_19 : RECORD_GIVEN_UP);
    }

    /** Returns false for an unknown magic number, because the flags of that version are unknown too. */
    boolean hasUnknownFlags() {
        return postgresMajor() != 0 && has(~(isBefore19() ? ALL_FLAGS_BEFORE_19 : ALL_FLAGS));
    }

    private boolean isBefore19() {
        int major = postgresMajor();
        return major != 0 && major < 19;
    }

    int headerBytes() {
        return has(LONG_HEADER) ? LONG_BYTES : SHORT_BYTES;
    }

    /** Returns the major version that writes this magic number; 0 if it is unknown. */
    int postgresMajor() {
        return switch (magic) {
            case 0xD110 -> 15;
            case 0xD113 -> 16;
            case 0xD116 -> 17;
            case 0xD118 -> 18;
            case NEWEST_MAGIC -> 19;
            default -> 0;
        };
    }

    /** Whether a later version may write this magic number: PostgreSQL increases it. */
    boolean isNewer() {
        return magic > NEWEST_MAGIC && magic < 0xD200;
    }

    /** Whether this looks like a magic number of any version of PostgreSQL. */
    boolean isPostgresMagic() {
        return (magic & 0xff00) == 0xD100 || (magic & 0xff00) == 0xD000;
    }

    static long systemIdentifier(ByteBuffer page) {
        return page.duplicate().order(ByteOrder.LITTLE_ENDIAN).getLong(24);
    }

    static int segmentBytes(ByteBuffer page) {
        return page.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt(32);
    }

    static int walBlockBytes(ByteBuffer page) {
        return page.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt(36);
    }
}
