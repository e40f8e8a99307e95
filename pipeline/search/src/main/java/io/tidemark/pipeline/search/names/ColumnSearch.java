package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the newest transaction that has dropped a column. No index knows about columns, so it reads the WAL from its end. */
final class ColumnSearch {
    private final ArchivedLog log;
    private final List<LogSpan> way;
    private final NameSources sources;
    private final WantedName wanted;
    private final String column;
    private final List<byte[]> spellings;

    ColumnSearch(ArchivedLog log, List<LogSpan> way, NameSources sources, WantedName wanted, String column) {
        this.log = log;
        this.way = way;
        this.sources = sources;
        this.wanted = wanted;
        this.column = column;
        this.spellings = ServerEncoding.spellings(column).toList();
    }

    Optional<RemovedObjects> newest() {
        List<NameSources.Stretch> stretches = sources.stretches(way);
        for (int i = stretches.size() - 1; i >= 0; i--) {
            Optional<RemovedObjects> found = newestIn(stretches.get(i));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<RemovedObjects> newestIn(NameSources.Stretch stretch) {
        TableNames names = sources.tables(way, stretch, stretch.end());
        Set<TableNames.Id> tables = names.named(wanted).until().keySet();
        if (tables.isEmpty()) {
            return Optional.empty();
        }
        List<RemovedObjects> found = new ArrayList<>();
        return awaitFirst(
                        log.backwards(
                                LogSpan.between(way, stretch.from(), stretch.end(), log.segmentSize()), facts -> true),
                        one -> {
                            awaitDone(log.records(one.segment(), record -> {
                                Lsn at = record.start().lsn();
                                if (!at.isBefore(stretch.from()) && at.isBefore(stretch.end())) {
                                    dropIn(one.segment(), record, tables).ifPresent(found::add);
                                }
                            }));
                            return !found.isEmpty();
                        })
                .map(any -> found.get(found.size() - 1))
                .map(drop -> drop.in(names.database(drop.database(), drop.lsn())));
    }

    private Optional<RemovedObjects> dropIn(WalSegmentName segment, WalRecord record, Set<TableNames.Id> tables) {
        EndRecord commit = EndRecord.commit(record).orElse(null);
        if (commit == null || commit.completion().invalidations() == 0) {
            return Optional.empty();
        }
        Lsn at = record.start().lsn();
        return tables.stream()
                .filter(table -> spellings.stream()
                        .anyMatch(name -> XactData.dropsColumn(record, table.database(), table.number(), name)))
                .findFirst()
                .map(table -> new RemovedObjects(
                        segment,
                        at,
                        commit.xid(),
                        commit.time(),
                        table.database(),
                        null,
                        List.of(new RemovedObject(
                                RemovedObject.How.COLUMN_DROPPED,
                                table.number(),
                                RelationKind.TABLE,
                                wanted.schema(),
                                wanted.name(),
                                0,
                                0,
                                column))));
    }
}
