package io.tidemark.pipeline.postgres.wal.log;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads records in their order, and finds out how one transaction ended. Not thread-safe. */
public final class TransactionEnd implements Consumer<WalRecord> {
    private final long xid;
    private @Nullable End own;
    private @Nullable End nearest;
    private @Nullable Lsn wrote;
    private @Nullable Lsn lastWrote;

    /** How a transaction ended. */
    public enum How {
        COMMITTED,
        ROLLED_BACK,
        /** It was a subtransaction, after a savepoint, and was committed with the whole transaction. */
        SUBTRANSACTION
    }

    /**
     * The end of a transaction.
     *
     * @param xid the transaction whose end is recorded
     * @param lsn where the record begins
     */
    public record End(How how, long xid, Lsn lsn, Instant time, List<Long> subtransactions) {}

    public TransactionEnd(long xid) {
        this.xid = xid;
    }

    /** Null if it has not ended in these records. */
    public @Nullable End own() {
        return own;
    }

    /** The commit of the transaction with the next lower number. Null if there is none. */
    public @Nullable End nearest() {
        return nearest;
    }

    /** Where the transaction's first record begins. Null if these records have none of it. */
    public @Nullable Lsn wrote() {
        return wrote;
    }

    /** The same for its last record so far. */
    public @Nullable Lsn lastWrote() {
        return lastWrote;
    }

    @Override
    public void accept(WalRecord record) {
        if (own != null) {
            return;
        }
        if (record.xid() == xid) {
            lastWrote = record.start().lsn();
            wrote = wrote == null ? lastWrote : wrote;
        }
        EndRecord.of(record).ifPresent(this::ended);
    }

    private void ended(EndRecord end) {
        How how = end.isCommit() ? How.COMMITTED : How.ROLLED_BACK;
        long ended = end.xid();
        Lsn lsn = end.lsn();
        if (ended == xid) {
            own = new End(how, ended, lsn, end.time(), end.subtransactions());
        } else if (end.subtransactions().contains(xid)) {
            own = new End(
                    how == How.COMMITTED ? How.SUBTRANSACTION : how, ended, lsn, end.time(), end.subtransactions());
        } else if (how == How.COMMITTED && ended < xid && (nearest == null || ended > nearest.xid())) {
            nearest = new End(how, ended, lsn, end.time(), end.subtransactions());
        }
    }
}
