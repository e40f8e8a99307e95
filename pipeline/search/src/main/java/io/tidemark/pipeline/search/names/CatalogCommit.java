package io.tidemark.pipeline.search.names;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/**
 * What the record of a commit says about changes in the system catalogs. It has only numbers; {@link DdlReading} adds the names.
 *
 * @param xids of the transaction and its subtransactions
 * @param relations those whose rows in the catalogs may have changed
 */
public record CatalogCommit(
        Lsn lsn,
        List<Long> xids,
        Set<Id> relations,
        Map<Id, List<Integer>> changedColumns,
        Map<Id, List<Integer>> droppedColumns) {

    /** Returns empty if the record is no commit, or if the transaction has changed no catalog. Never blocks. */
    public static Optional<CatalogCommit> of(WalRecord record, EndRecord end) {
        XactData.Completion completion = end.completion();
        if (!end.isCommit()
                || (completion.invalidations() == 0
                        && completion.droppedRelations().isEmpty()
                        && completion.droppedStatistics().isEmpty())) {
            return Optional.empty();
        }
        Map<XactData.Table, SortedSet<Integer>> changed = XactData.changedColumns(record);
        Set<Id> relations = new LinkedHashSet<>();
        changed.keySet().forEach(table -> relations.add(new Id(table.database(), table.oid())));
        completion.droppedStatistics().stream()
                .filter(one -> one.kind() == XactData.Statistics.RELATION)
                .forEach(one -> relations.add(new Id(one.database(), one.object())));
        return Optional.of(new CatalogCommit(
                end.lsn(),
                end.xids(),
                Collections.unmodifiableSet(relations),
                byId(changed),
                byId(XactData.droppedColumns(record))));
    }

    private static Map<Id, List<Integer>> byId(Map<XactData.Table, SortedSet<Integer>> columns) {
        Map<Id, List<Integer>> found = new HashMap<>();
        columns.forEach((table, numbers) -> found.put(new Id(table.database(), table.oid()), List.copyOf(numbers)));
        return Collections.unmodifiableMap(found);
    }
}
