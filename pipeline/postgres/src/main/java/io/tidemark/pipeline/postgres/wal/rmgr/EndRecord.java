package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.LongEnd;
import io.tidemark.pipeline.postgres.wal.Subtransactions;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.XactOperation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The record that commits or aborts a transaction, prepared or not. No other class decides whether a record is one, of which
 * transaction, and at what time. The record may have any length. The result stays valid when the record's bytes are gone.
 */
public final class EndRecord {
    private final boolean isCommit;
    private final Lsn lsn;
    private final long xid;
    private final XactData.Completion completion;
    private final boolean hasAllRemovals;

    private EndRecord(WalRecord record, XactData.Completion completion, boolean hasAllRemovals) {
        this.isCommit = XactOperation.of(record) == XactOperation.COMMIT;
        this.lsn = record.start().lsn();
        // A prepared transaction ends in a record that has another ID, or none.
        XactData.Prepared prepared = completion.prepared();
        this.xid = prepared == null ? record.xid() : prepared.xid();
        this.completion = completion;
        this.hasAllRemovals = hasAllRemovals;
    }

    /** Empty if the record is neither a commit nor an abort. A record whose lists cannot be read still counts, with its time. */
    public static Optional<EndRecord> of(WalRecord record) {
        if (!XactOperation.of(record).isEnd() || record.mainDataLength() < Long.BYTES) {
            return Optional.empty();
        }
        MainData data = MainData.of(record);
        LongEnd shortened = record.longEnd();
        boolean hasAll = shortened == null || shortened.hasAllRemovals();
        if (data instanceof XactData.Commit commit) {
            return Optional.of(new EndRecord(record, commit.completion(), hasAll));
        }
        if (data instanceof XactData.Abort abort) {
            return Optional.of(new EndRecord(record, abort.completion(), hasAll));
        }
        Instant time = Fields.of(record).timestamp("time");
        return Optional.of(new EndRecord(
                record,
                new XactData.Completion(time, Subtransactions.NONE, List.of(), List.of(), 0, null, null),
                /* hasAllRemovals= */ false));
    }

    /** Empty if the record is no commit. */
    public static Optional<EndRecord> commit(WalRecord record) {
        return of(record).filter(EndRecord::isCommit);
    }

    /** Whether a server that lacks the record breaks a promise to a client: it commits or prepares a transaction, or is not known. */
    public static boolean mustNotBeLost(WalRecord record) {
        XactOperation operation = XactOperation.of(record);
        return operation == XactOperation.COMMIT
                || operation == XactOperation.PREPARE
                || operation == XactOperation.UNKNOWN;
    }

    public boolean isCommit() {
        return isCommit;
    }

    /** Where the record begins. */
    public Lsn lsn() {
        return lsn;
    }

    /** The transaction that ends, unsigned. */
    public long xid() {
        return xid;
    }

    public Instant time() {
        return completion.time();
    }

    public Subtransactions subtransactions() {
        return completion.subtransactions();
    }

    /** Returns the transaction's ID, and those of its subtransactions. */
    public List<Long> xids() {
        return subtransactions().after(xid);
    }

    /** Returns the other parts of the record. */
    public XactData.Completion completion() {
        return completion;
    }

    /** Whether {@link #completion} names all relations and statistics that are dropped. */
    public boolean hasAllRemovals() {
        return hasAllRemovals;
    }
}
