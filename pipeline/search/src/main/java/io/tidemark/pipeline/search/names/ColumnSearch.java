package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the transactions that have dropped a column. It reads the segments whose metadata does not rule that out. */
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

    /** Returns those that were committed in a stretch from a position on, the newest first. */
    Stream<RemovedObjects> in(NameSources.Stretch stretch, Lsn from) {
        List<LogSpan> spans =
                LogSpan.between(way, Collections.max(List.of(from, stretch.from())), stretch.end(), log.segmentSize());
        List<WalSegmentName> segments =
                awaitList(log.backwards(spans, LogFacts::mayDropColumns).map(SegmentLog::segment));
        if (segments.isEmpty()) {
            return Stream.empty();
        }
        TableNames names = sources.tables(way, stretch, stretch.end());
        NamedTables named = names.named(wanted);
        Set<TableNames.Id> tables = new HashSet<>(named.until().keySet());
        tables.addAll(named.unsure());
        return tables.isEmpty()
                ? Stream.empty()
                : segments.stream()
                        .flatMap(segment -> in(segment, stretch, tables).stream())
                        .map(drop -> drop.in(names.database(drop.database(), drop.lsn())));
    }

    private Deque<RemovedObjects> in(WalSegmentName segment, NameSources.Stretch stretch, Set<TableNames.Id> tables) {
        Deque<RemovedObjects> found = new ArrayDeque<>();
        awaitDone(log.records(segment, record -> {
            if (stretch.contains(record.start().lsn())) {
                dropIn(segment, record, tables).ifPresent(found::push);
            }
        }));
        return found;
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
