package io.tidemark.pipeline.postgres.wal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The record of {@code CREATE TABLESPACE}. Its main data consists of the tablespace's OID (4 bytes) and its location, a C
 * string at the end of the record.
 *
 * <p>If the location is empty, replay makes the directory {@code pg_tblspc/OID}, or uses an existing link there.
 *
 * <p>Source: PostgreSQL 15 to 18, src/include/commands/tablespace.h, {@code xl_tblspc_create_rec}; {@code
 * create_tablespace_directories} (tablespace.c).
 */
final class TablespaceRecord {
    private static final int CREATE = 0x00;
    private static final int RESOURCE_MANAGER = 17;
    private static final int INFO = 16;

    private final HeldRecord held;
    /** Index of the location's first byte. */
    private final int location;

    TablespaceRecord(HeldRecord held) {
        this.held = held;
        this.location = held.totalLength() - held.described().mainDataLength() + Integer.BYTES;
    }

    /** @param header the first 24 bytes of a record, from index 0 on, lent */
    static boolean matches(ByteBuffer header) {
        return (header.get(RESOURCE_MANAGER) & 0xff) == RmgrId.TABLESPACE.number()
                && (header.get(INFO) & 0xf0) == CREATE;
    }

    /**
     * Whether the segment contains the first byte of the location. That is the only byte that must change to make the location
     * empty.
     */
    boolean hasLocation() {
        return location < held.bytes().limit();
    }

    /** Asks {@link CreatedTablespaces} where this tablespace belongs. */
    CreatedTablespaces.Place place(CreatedTablespaces tablespaces) {
        if (!held.isWhole() || !hasLocation()) {
            return tablespaces.of(0, new byte[0]);
        }
        ByteBuffer bytes = held.bytes();
        byte[] path = new byte[bytes.limit() - location];
        bytes.get(location, path);
        int end = 0;
        while (end < path.length && path[end] != 0) {
            end++;
        }
        long tablespace = Integer.toUnsignedLong(bytes.getInt(location - Integer.BYTES));
        return tablespaces.of(tablespace, Arrays.copyOf(path, end));
    }

    /**
     * Returns the record in full length, with zeros for the bytes in other segments. That is enough to correct the CRC, because
     * its change depends only on the changed bits and their positions.
     */
    HeldRecord padded() {
        ByteBuffer whole = ByteBuffer.allocate(held.totalLength())
                .put(held.bytes().duplicate().rewind());
        return new HeldRecord(held.page(), held.start(), held.missing(), whole.clear());
    }

    /** Returns the record in full length, with an empty location. */
    ByteBuffer withoutLocation() {
        ByteBuffer changed = ByteBuffer.allocate(held.totalLength())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(held.bytes().duplicate().rewind());
        return changed.clear().put(location, (byte) 0);
    }
}
