package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds out whether a transaction that dropped relations has dropped their schema too. The record that deletes a row does not say
 * which row that was, and the commit says which rows were changed, but not how. So the transaction must have both. For one use.
 */
final class SchemaDrop {

    private static final int OPERATIONS = 0x70;
    private static final int DELETE = 0x10;

    private final ArchivedLog log;
    private final CatalogFiles files;
    private final RemovedObjects removed;
    /** The transaction and its subtransactions; empty if it has not changed the schema's row. */
    private final Set<Long> xids = new HashSet<>();
    /** The transactions that have deleted a row of {@code pg_namespace}. */
    private final Set<Long> deleting = new HashSet<>();

    SchemaDrop(ArchivedLog log, CatalogFiles files, RemovedObjects removed) {
        this.log = log;
        this.files = files;
        this.removed = removed;
    }

    /**
     * Returns whether the schema was dropped with the relations.
     *
     * @param before the WAL up to the commit, the oldest first
     */
    boolean isConfirmed(List<LogSpan> before) {
        return read(removed.segment())
                || !xids.isEmpty()
                        && awaitFirst(
                                        log.backwards(
                                                before,
                                                facts -> facts.xids() != null
                                                        && facts.xids().greatest() >= removed.xid()),
                                        found -> !found.segment().equals(removed.segment()) && read(found.segment()))
                                .isPresent();
    }

    private boolean read(WalSegmentName segment) {
        awaitDone(log.records(segment, this::take));
        return !Collections.disjoint(xids, deleting);
    }

    private void take(WalRecord record) {
        if (record.resourceManager().equals(RmgrId.HEAP)
                && (record.operation() & OPERATIONS) == DELETE
                && !record.blocks().isEmpty()
                && files.firstNumber(record.blocks().get(0).relation()) == NamingCatalog.SCHEMA.table()) {
            deleting.add(record.xid());
        } else if (record.start().lsn().equals(removed.lsn())
                && removed.objects().stream()
                        .mapToLong(RemovedObject::schemaOid)
                        .anyMatch(XactData.changedRows(record, removed.database()))) {
            EndRecord.commit(record).ifPresent(commit -> xids.addAll(commit.xids()));
        }
    }
}
