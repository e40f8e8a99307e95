package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the commit record says about the transaction before which a scratch server has stopped. Pure.
 *
 * @param xids its own ID, and those of its subtransactions
 * @param changedColumns the numbers of the columns that it adds, drops or alters
 * @param droppedColumns those of them that it drops
 * @param droppedFiles also those of the tables that it rewrites
 * @param rekeyed the files in which it may have updated a key; null if that is not known
 */
public record NextCommit(
        long xid,
        List<Long> xids,
        Map<XactData.Table, SortedSet<Integer>> changedColumns,
        Map<XactData.Table, SortedSet<Integer>> droppedColumns,
        Set<XactData.Table> droppedRelations,
        List<RelFileLocator> droppedFiles,
        @Nullable Set<RelFileLocator> rekeyed) {

    /**
     * Returns empty if the record is no commit.
     *
     * @param record lent
     * @throws NotInThisVersion if the commit is too long to be read completely
     */
    public static Optional<NextCommit> of(WalRecord record) {
        return EndRecord.commit(record).map(end -> {
            if (!end.hasAllRemovals()) {
                throw new NotInThisVersion(
                        "transaction " + end.xid() + " removes too many objects to list them",
                        "compare the old tables with today's in SQL");
            }
            return new NextCommit(
                    end.xid(),
                    end.xids(),
                    XactData.changedColumns(record),
                    XactData.allDroppedColumns(record),
                    end.completion().droppedStatistics().stream()
                            .filter(dropped -> dropped.kind() == XactData.Statistics.RELATION)
                            .map(dropped -> new XactData.Table(dropped.database(), dropped.object()))
                            .collect(Collectors.toSet()),
                    end.completion().droppedRelations(),
                    null);
        });
    }

    /** Adds what only the transaction's other records say. */
    public NextCommit withRekeyed(Set<RelFileLocator> files) {
        return new NextCommit(xid, xids, changedColumns, droppedColumns, droppedRelations, droppedFiles, files);
    }

    /** Returns the IDs as a constant of SQL. */
    String xidArray() {
        return xids.stream().map(String::valueOf).collect(Collectors.joining(",", "'{", "}'::pg_catalog.xid[]"));
    }
}
