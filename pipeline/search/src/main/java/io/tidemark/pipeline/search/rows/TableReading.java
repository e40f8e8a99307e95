package io.tidemark.pipeline.search.rows;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.search.names.CatalogCommit;
import io.tidemark.pipeline.search.names.Ddl;
import io.tidemark.pipeline.search.names.DdlReading;
import io.tidemark.pipeline.search.names.Inheritance;
import io.tidemark.pipeline.search.names.Inheritance.Below;
import io.tidemark.pipeline.search.names.LoggedOutcomes;
import io.tidemark.pipeline.search.names.NameSources.Stretch;
import io.tidemark.pipeline.search.names.TableNames;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the segments of one stretch between backups that matter for one table, and passes on the commits. For one use. */
final class TableReading {
    private final ArchivedLog log;
    private final WantedRows wanted;
    private final DdlReading ddl;
    private final TableNames names;
    private final Inheritance inheritance;
    private final WantedTables tables;
    private final OpenTransactions open;

    /** The files of {@code pg_inherits}; empty if children do not matter. */
    private final Set<Long> inheritsFiles;

    /** The commits of the segment that is being read. */
    private final List<Supplier<CommittedRows>> committed = new ArrayList<>();

    /** Where the commits begin that rename a wanted table. */
    private final NavigableSet<Lsn> renames = new TreeSet<>();

    /** @param later as for {@link WantedTables} */
    TableReading(
            ArchivedLog log, WantedRows wanted, Stretch stretch, DdlReading ddl, Set<Id> later, OpenTransactions open) {
        this.log = log;
        this.wanted = wanted;
        this.ddl = ddl;
        this.names = ddl.names();
        this.open = open;
        this.inheritance = names.inheritance(stretch);
        this.tables = new WantedTables(wanted, names, inheritance, later);
        if (wanted.withDdl()) {
            renames.addAll(ddl.renames(tables::mayInclude));
        }
        this.inheritsFiles = tables.includesChildren() ? inheritance.files() : Set.of();
    }

    /** Takes over what the reading of the stretch before knows about open transactions. */
    void follow(TableReading earlier) {
        inheritance.takePositionsFrom(earlier.inheritance);
    }

    /** Returns whether a table has the wanted name in this stretch. */
    boolean knowsTheName() {
        return tables.knowsTheName();
    }

    /**
     * Reads a segment if it matters. Only its records from one position up to another are counted.
     *
     * @return where the records end too early; empty if they do not
     */
    Optional<WalEnd> read(SegmentLog found, Lsn from, Lsn to, Consumer<CommittedRows> commits) {
        WalSegmentName segment = found.segment();
        boolean counts = segment.end(log.segmentSize()).isAfter(from);
        Predicate<LogFacts> matters =
                facts -> mayChangeChildren(facts) || (counts && (mayChangeRows(facts) || mayHaveDdl(segment, facts)));
        if (!matters.test(found.facts()) || !matters.test(own(found))) {
            return Optional.empty();
        }
        Optional<WalEnd> end = awaitOptional(log.recordsIfReadable(
                segment,
                record -> {
                    if (record.start().lsn().isBefore(to)) {
                        take(segment, record, from);
                    }
                },
                inheritsFiles::contains));
        committed.stream()
                .map(Supplier::get)
                .filter(commit -> !(commit.tables().isEmpty()
                        && commit.unsure().isEmpty()
                        && commit.ddl().isEmpty()))
                .forEach(commits);
        committed.clear();
        return end;
    }

    private boolean mayChangeChildren(LogFacts facts) {
        ChangedFiles changed = facts.changed();
        return !inheritsFiles.isEmpty()
                && (changed.mayChange(RowChange.Kind.INSERTED, inheritsFiles)
                        || Stream.of(RowChange.Kind.UPDATED, RowChange.Kind.DELETED)
                                .anyMatch(kind -> tables.hasChildren()
                                        ? changed.mayChange(kind, inheritsFiles)
                                        : changed.of(kind).stream().anyMatch(inheritsFiles::contains))
                        || LoggedOutcomes.mayEndIn(facts, inheritance.openTransactions()));
    }

    private boolean mayChangeRows(LogFacts facts) {
        return LoggedOutcomes.mayEndIn(facts, open.xids())
                || wanted.mayBeIn(
                        facts.changed(),
                        file -> tables.files().contains(file)
                                || (file != ChangedFiles.INHERITS
                                        && file != ChangedFiles.DROPPED_COLUMN
                                        && !names.knowsFile(file)));
    }

    private boolean mayHaveDdl(WalSegmentName segment, LogFacts facts) {
        return wanted.withDdl()
                && (facts.changed().updated().contains(ChangedFiles.DROPPED_COLUMN)
                        || facts.isCut(LogFacts.Part.REMOVALS)
                        || facts.removals().stream().anyMatch(this::mayRemoveWanted)
                        || !renames.subSet(segment.start(log.segmentSize()), segment.end(log.segmentSize()))
                                .isEmpty());
    }

    private boolean mayRemoveWanted(LogFacts.Removal removal) {
        return Stream.concat(
                        ddl.losingFiles(removal.lsn()).stream(),
                        removal.dropped().stream().map(oid -> new Id(removal.database(), oid)))
                .anyMatch(tables::mayInclude);
    }

    /** The index shortens the lists of files, and an older version writes none there. The segment's own metadata may say more. */
    private LogFacts own(SegmentLog found) {
        return found.facts().changed().isExact()
                ? found.facts()
                : await(log.of(found.segment()).onErrorReturn(TidemarkException.class, found))
                        .facts();
    }

    private void take(WalSegmentName segment, WalRecord record, Lsn from) {
        RowChange change = RowChange.of(record);
        if (change != null) {
            if (!inheritsFiles.isEmpty()) {
                inheritance.take(record, change.file(), tables::noteLink);
            }
            if (!record.start().lsn().isBefore(from)) {
                count(record.xid(), change, record.start().lsn());
            }
        }
        EndRecord.of(record).ifPresent(end -> {
            List<CountedRows> rows = open.end(end.xids());
            if (end.isCommit()) {
                CatalogCommit catalogs = wanted.withDdl() && !end.lsn().isBefore(from)
                        ? CatalogCommit.of(record, end).orElse(null)
                        : null;
                inheritance.commit(record, end.xids(), () -> commit(segment, end, rows, catalogs));
            } else {
                inheritance.rollBack(end.xids());
            }
        });
    }

    private void count(long xid, RowChange change, Lsn at) {
        TableNames.Owner owner = names.ownerOf(change.file(), at);
        if (owner != null && !open.completesMove(xid, change) && wanted.kinds().contains(change.kind())) {
            Belonging belonging = tables.of(owner, at);
            if (!belonging.equals(Belonging.NONE)) {
                open.of(xid, new OpenTransactions.Part(owner, inheritance.lastChange()), names, at, belonging)
                        .add(change, names, at, belonging);
            }
        }
    }

    private void commit(
            WalSegmentName segment, EndRecord commit, List<CountedRows> rows, @Nullable CatalogCommit catalogs) {
        Set<Id> altered = catalogs == null
                ? Set.of()
                : Stream.concat(catalogs.relations().stream(), ddl.losingFiles(commit.lsn()).stream())
                        .filter(relation -> tables.includes(relation, commit.lsn()))
                        .collect(Collectors.toSet());
        if (rows.isEmpty() && altered.isEmpty()) {
            return;
        }
        Map<Below, List<CountedRows>> sorted =
                rows.stream().collect(Collectors.groupingBy(one -> one.belongs(inheritance)));
        List<CountedRows> sure = CountedRows.summed(sorted.getOrDefault(Below.YES, List.of()));
        List<CountedRows> unsure = CountedRows.summed(sorted.getOrDefault(Below.PERHAPS, List.of()));
        committed.add(() -> new CommittedRows(
                segment,
                commit.lsn(),
                commit.xid(),
                commit.time(),
                CountedRows.named(sure),
                CountedRows.named(unsure),
                catalogs == null
                        ? List.of()
                        : ddl.of(catalogs, altered::contains).stream()
                                .filter(one -> one.action() != Ddl.Action.COLUMNS_CHANGED)
                                .toList()));
    }
}
