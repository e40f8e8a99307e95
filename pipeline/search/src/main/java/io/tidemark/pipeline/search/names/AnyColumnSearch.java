package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the tables that have lost a column, which the WAL does not name. It reads only the segments whose metadata notes such a commit. */
record AnyColumnSearch(ArchivedLog log, List<LogSpan> way, NameSources sources) {

    private record Drop(WalSegmentName segment, Lsn lsn, EndRecord commit, Set<XactData.Table> tables) {}

    /** Returns the transactions of a stretch, the newest first. */
    Stream<RemovedObjects> in(NameSources.Stretch stretch) {
        List<Drop> drops = new ArrayList<>();
        for (SegmentLog found : awaitList(log.forwards(
                LogSpan.between(way, stretch.from(), stretch.end(), log.segmentSize()),
                facts -> facts.changed().updated().contains(ChangedFiles.DROPPED_COLUMN)))) {
            awaitDone(log.records(
                    found.segment(),
                    record -> EndRecord.commit(record)
                            .filter(commit -> commit.completion().invalidations() > 0)
                            .map(commit -> new Drop(
                                    found.segment(),
                                    record.start().lsn(),
                                    commit,
                                    XactData.tablesLosingColumns(record)))
                            .filter(drop -> !drop.tables().isEmpty() && stretch.contains(drop.lsn()))
                            .ifPresent(drops::add)));
        }
        if (drops.isEmpty()) {
            return Stream.empty();
        }
        Collections.reverse(drops);
        TableNames names = sources.tables(way, stretch, drops.get(0).lsn().plus(1));
        return drops.stream().map(drop -> named(drop, names));
    }

    private static RemovedObjects named(Drop drop, TableNames names) {
        long database = drop.tables().iterator().next().database();
        return new RemovedObjects(
                drop.segment(),
                drop.lsn(),
                drop.commit().xid(),
                drop.commit().time(),
                database,
                names.database(database, drop.lsn()),
                drop.tables().stream()
                        .map(table -> names.table(
                                new TableNames.Owner(new TableNames.Id(database, table.oid()), /* isKnown= */ true),
                                drop.lsn()))
                        .map(table -> new RemovedObject(
                                RemovedObject.How.COLUMN_DROPPED,
                                table.id().number(),
                                RelationKind.TABLE,
                                table.schema(),
                                table.name()))
                        .toList());
    }
}
