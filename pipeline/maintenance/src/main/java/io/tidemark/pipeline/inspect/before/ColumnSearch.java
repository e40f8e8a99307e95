package io.tidemark.pipeline.inspect.before;

import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.awaitFirst;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.names.NameSources;
import io.tidemark.pipeline.catalog.names.RemovedObject;
import io.tidemark.pipeline.catalog.names.RemovedObjects;
import io.tidemark.pipeline.catalog.names.TableNames;
import io.tidemark.pipeline.inspect.find.ArchivedPath;
import io.tidemark.pipeline.wal.WalRecord;
import io.tidemark.pipeline.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.wal.heap.RelationKind;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XactData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the newest transaction that has dropped a column. No index knows about columns, so it reads the WAL from its end. */
final class ColumnSearch {
    private final ArchivedLog log;
    private final ArchivedPath path;
    private final NameSources sources;
    private final UndoneStatement statement;
    private final List<byte[]> spellings;

    ColumnSearch(ArchivedLog log, ArchivedPath path, NameSources sources, UndoneStatement statement) {
        this.log = log;
        this.path = path;
        this.sources = sources;
        this.statement = statement;
        this.spellings =
                ServerEncoding.spellings(requireNonNull(statement.column())).toList();
    }

    Optional<RemovedObjects> newest() {
        List<NameSources.Stretch> stretches = sources.stretches(path.spans());
        for (int i = stretches.size() - 1; i >= 0; i--) {
            Optional<RemovedObjects> found = newestIn(stretches.get(i));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<RemovedObjects> newestIn(NameSources.Stretch stretch) {
        TableNames names = sources.tables(stretch, path.between(stretch.namesFrom(), stretch.end()));
        Set<TableNames.Id> tables = names.named(statement.wanted());
        if (tables.isEmpty()) {
            return Optional.empty();
        }
        List<RemovedObjects> found = new ArrayList<>();
        return awaitFirst(log.backwards(path.between(stretch.from(), stretch.end()), facts -> true), one -> {
                    awaitDone(log.records(one.segment(), record -> {
                        Lsn at = record.start().lsn();
                        if (!at.isBefore(stretch.from()) && at.isBefore(stretch.end())) {
                            dropIn(one.segment(), record, tables, names).ifPresent(found::add);
                        }
                    }));
                    return !found.isEmpty();
                })
                .map(any -> found.get(found.size() - 1));
    }

    private Optional<RemovedObjects> dropIn(
            WalSegmentName segment, WalRecord record, Set<TableNames.Id> tables, TableNames names) {
        if (!(MainData.of(record) instanceof XactData.Commit commit)
                || commit.completion().invalidations() == 0) {
            return Optional.empty();
        }
        Lsn at = record.start().lsn();
        return tables.stream()
                .filter(table -> spellings.stream()
                        .anyMatch(column -> XactData.dropsColumn(record, table.database(), table.number(), column)))
                .findFirst()
                .map(table -> new RemovedObjects(
                        segment,
                        at,
                        commit.completion().xidIn(record),
                        commit.completion().time(),
                        table.database(),
                        names.database(table.database(), at),
                        List.of(new RemovedObject(
                                RemovedObject.How.COLUMN_DROPPED,
                                table.number(),
                                RelationKind.TABLE,
                                statement.wanted().schema(),
                                statement.wanted().name(),
                                0,
                                0,
                                statement.column()))));
    }
}
