package io.tidemark.pipeline.search.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects records: those that meet all conditions.
 *
 * @param managers resource managers; empty for all
 * @param xid the record's transaction, or the transaction that this one is a subtransaction of; null for all
 * @param relation a relation of which the record changes a block; null for all
 * @param from the lowest position at which a record may begin; null for the segment's beginning
 * @param to the first position that is no longer wanted; null for the segment's end
 */
public record RecordFilter(
        Set<RmgrId> managers,
        @Nullable Long xid,
        @Nullable RelFileLocator relation,
        @Nullable Lsn from,
        @Nullable Lsn to)
        implements Predicate<WalRecord> {
    public RecordFilter {
        managers = Set.copyOf(managers);
    }

    @Override
    public boolean test(WalRecord record) {
        Lsn start = record.start().lsn();
        return (managers.isEmpty() || managers.contains(record.resourceManager()))
                && (xid == null || record.xid() == xid || record.topLevelXid() == xid)
                && (relation == null
                        || record.blocks().stream()
                                .anyMatch(block -> block.relation().equals(relation)))
                && (from == null || !start.isBefore(from))
                && (to == null || start.isBefore(to));
    }
}
