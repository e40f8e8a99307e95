package io.tidemark.pipeline.search.rows;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.CatalogCommit;
import io.tidemark.pipeline.search.names.Ddl;
import io.tidemark.pipeline.search.names.DdlReading;
import io.tidemark.pipeline.search.names.Inheritance;
import io.tidemark.pipeline.search.names.NameSources.Stretch;
import io.tidemark.pipeline.search.names.TableNames;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds all DDL of one transaction. Blocks.
 *
 * @param commit where the transaction's last record begins, within the stretch
 */
record DdlOfCommit(ArchivedLog log, List<LogSpan> way, Stretch stretch, Lsn commit) {

    TransactionDdl find(CatalogCommit record, DdlReading reading, CatalogRows catalogs) {
        List<Ddl> all = reading.of(record, any -> true);
        return new TransactionDdl(all, inherited(all, reading.names()), catalogs.kinds(all.size()));
    }

    /** A change of a partition is inherited if the transaction has also changed the columns of a table above it, or dropped that. */
    private List<Ddl> inherited(List<Ddl> all, TableNames names) {
        List<Ddl> ofTables = all.stream()
                .filter(one -> one.isOfTable()
                        && one.action() != Ddl.Action.TRUNCATED
                        && one.action() != Ddl.Action.RENAMED
                        && one.action() != Ddl.Action.CREATED)
                .toList();
        if (ofTables.stream().map(Ddl::relation).distinct().count() < 2) {
            return List.of();
        }
        Inheritance inheritance = parents(names);
        Map<Boolean, Set<TableNames.Id>> byDrop = ofTables.stream()
                .collect(Collectors.partitioningBy(
                        one -> one.action() == Ddl.Action.DROPPED,
                        Collectors.mapping(one -> one.relation().id(), Collectors.toSet())));
        return ofTables.stream()
                .filter(one -> inheritance.everAbove(one.relation().id()).stream()
                        .anyMatch(byDrop.getOrDefault(one.action() == Ddl.Action.DROPPED, Set.of())::contains))
                .toList();
    }

    private Inheritance parents(TableNames names) {
        Inheritance inheritance = names.inheritance(stretch);
        Set<Long> files = inheritance.files();
        awaitEach(
                log.forwards(
                        LogSpan.between(way, stretch.namesFrom(), commit, log.segmentSize()),
                        facts -> facts.changed().mayChange(RowChange.Kind.INSERTED, files)),
                found -> awaitDone(log.recordsIfReadable(
                        found.segment(),
                        record -> Optional.ofNullable(RowChange.of(record))
                                .filter(change -> record.start().lsn().isBefore(commit))
                                .ifPresent(change -> inheritance.take(record, change.file(), (parent, child) -> {})),
                        files::contains)));
        return inheritance;
    }
}
