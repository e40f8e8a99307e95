package io.tidemark.pipeline.postgres;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Decides whether bytes can be a page of a relation. Checks the same parts of the header as PostgreSQL does before it uses a
 * page, and also the page version, which has not changed since 8.3. One in 2^40 random pages passes.
 *
 * <p>Source: PostgreSQL 17, {@code PageIsVerifiedExtended} (src/backend/storage/page/bufpage.c) and bufpage.h.
 */
public final class PageHeader {
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int FLAGS = 10;
    private static final int LOWER = 12;
    private static final int UPPER = 14;
    private static final int SPECIAL = 16;
    private static final int SIZE_AND_VERSION = 18;

    private static final int VALID_FLAGS = 7;
    private static final int VERSION = 4;
    private static final int ALIGNMENT = 8;

    private PageHeader() {}

    /** Must not be used for pages of zeros, which have no header. */
    public static boolean isSane(byte[] page, int offset, int pageBytes) {
        int upper = unsigned(page, offset + UPPER);
        int special = unsigned(page, offset + SPECIAL);
        return (unsigned(page, offset + FLAGS) & ~VALID_FLAGS) == 0
                && unsigned(page, offset + LOWER) <= upper
                && upper <= special
                && special <= pageBytes
                && special % ALIGNMENT == 0
                && unsigned(page, offset + SIZE_AND_VERSION) == (pageBytes | VERSION);
    }

    private static int unsigned(byte[] page, int at) {
        return Short.toUnsignedInt((short) SHORT.get(page, at));
    }
}
