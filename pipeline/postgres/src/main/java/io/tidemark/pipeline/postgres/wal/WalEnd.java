package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;

/**
 * Says why the records end. The caller decides what that means. PostgreSQL calls each of these cases "end of WAL", because
 * zeros or old pages follow the last record of a running server.
 *
 * @param at the page or record with the problem; {@code 0/0} if not even the first page could be read
 * @param recordsEnd end of the last sound record; {@code 0/0} if there was none
 * @param why such as {@code record at 0/D02168: CRC-32C differs}
 */
public record WalEnd(Kind kind, Lsn at, Lsn recordsEnd, String why) {

    public enum Kind {
        /** The input has been read completely. */
        INPUT,
        /** Zeros stand where a record or page header should begin: nothing has been written from there on. */
        UNWRITTEN,
        /**
         * This is no page, or a page of another place, timeline or cluster, or it contradicts the record that continues on it.
         */
        PAGE_HEADER,
        /** The header has an impossible length, resource manager or previous record. */
        RECORD_HEADER,
        /** The record was changed after it had been written. */
        RECORD_CRC,
        /** The CRC is right, but the parts of the record contradict each other. */
        RECORD_PARTS,
        /** This reader does not know the version of PostgreSQL or the block size. */
        NOT_SUPPORTED
    }

    @Override
    public String toString() {
        return why;
    }
}
