package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;

/**
 * Main data that could not be read.
 *
 * @param operation number of the record's kind
 * @param detail in words; empty if the reason is enough
 */
public record NotRead(RmgrId resourceManager, int operation, Reason reason, String detail) implements MainData {

    public enum Reason {
        OTHER_RESOURCE_MANAGER,
        /** A kind of record that this version does not know. */
        UNKNOWN_OPERATION,
        /** The main data is longer than the reader's limit. */
        TOO_LONG,
        /** The bytes do not fit the record's kind. */
        MALFORMED
    }

    static NotRead of(WalRecord record, Reason reason, String detail) {
        return new NotRead(record.resourceManager(), record.operation(), reason, detail);
    }
}
