package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Receives the records that a {@link RecordSequence} finds, while their bytes pass by. All buffers are lent. */
interface RecordTaker {
    /** Says what the taker needs of a record. */
    enum Interest {
        /** Its bytes, through {@link #take}. */
        BYTES,
        /** Only the result of its check. */
        END
    }

    /**
     * The first page begins with the end of a record whose start is not known.
     *
     * @param remaining number of bytes that belong to it
     */
    Interest reaches(WalPageHeader page, long remaining);

    /**
     * A record begins.
     *
     * @param page the page with its first byte
     * @param header its 24 bytes, little-endian, from index 0 on
     */
    Interest begins(WalPageHeader page, Lsn start, ByteBuffer header);

    /**
     * Takes the next bytes of the current record after its header: all remaining bytes of the buffer. The buffer's position
     * afterwards does not matter.
     */
    void take(ByteBuffer bytes);

    /**
     * The current record is complete. Its CRC is right, or cannot be checked because its start is not known.
     *
     * @param end as PostgreSQL counts it: aligned, and after a switch record the end of the segment
     * @return why the record's parts contradict each other; null if they do not, or were not parsed
     */
    @Nullable
    String ends(Lsn end);

    /** The current record does not count: it is damaged, or the server gave it up after a crash. */
    void forget();

    /**
     * Nothing more comes, and the current record is incomplete.
     *
     * @param length of the record, unsigned. Its header may be incomplete too, but the length and the transaction ID are always
     *     there.
     */
    void cut(int length, int xid);
}
