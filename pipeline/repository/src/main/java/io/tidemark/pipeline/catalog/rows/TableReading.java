package io.tidemark.pipeline.catalog.rows;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.catalog.names.Inheritance;
import io.tidemark.pipeline.catalog.names.TableNames;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.wal.RmgrId;
import io.tidemark.pipeline.wal.RowChange;
import io.tidemark.pipeline.wal.WalEnd;
import io.tidemark.pipeline.wal.WalRecord;
import io.tidemark.pipeline.wal.log.ChangedFiles;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XactData;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the segments of one stretch between backups that matter for one table, and passes on the commits. For one use. */
final class TableReading {

    private final ArchivedLog log;
    private final WantedRows wanted;
    private final TableNames names;
    private final Inheritance inheritance;
    private final Set<TableNames.Id> named;
    private final OpenTransactions open;
    private final Consumer<CommittedRows> commits;

    /** The files of {@code pg_inherits}; empty if children do not matter. */
    private final Set<Long> inheritsFiles;

    private Set<TableNames.Id> tables;

    /** The files of {@link #tables}; null after those have changed. */
    private @Nullable Set<Long> files;

    TableReading(
            ArchivedLog log,
            WantedRows wanted,
            TableNames names,
            Function<Set<Long>, Inheritance> stored,
            OpenTransactions open,
            Consumer<CommittedRows> commits) {
        this.log = log;
        this.wanted = wanted;
        this.names = names;
        this.open = open;
        this.commits = commits;
        this.named = names.named(wanted.table());
        boolean withChildren = wanted.children() == WantedRows.Children.INCLUDED && !named.isEmpty();
        this.inheritance = withChildren
                ? stored.apply(named.stream().map(TableNames.Id::database).collect(Collectors.toSet()))
                : new Inheritance();
        names.filesOf(relation -> relation.number() == ChangedFiles.INHERITS).forEach(inheritance::addFile);
        this.inheritsFiles = withChildren ? inheritance.files() : Set.of();
        this.tables = inheritance.withChildren(named);
    }

    /** Returns whether a table has the wanted name in this stretch. */
    boolean knowsTheName() {
        return !named.isEmpty();
    }

    /**
     * Reads a segment if it matters. Only its records from one position up to another are counted.
     *
     * @return where the records end too early; empty if they do not
     */
    Optional<WalEnd> read(SegmentLog found, Lsn from, Lsn to) {
        WalSegmentName segment = found.segment();
        boolean counts = segment.end(log.segmentSize()).isAfter(from);
        Predicate<LogFacts> matters = facts -> facts.changed().mayChange(RowChange.Kind.INSERTED, inheritsFiles)
                || (counts && (open.mayEndIn(facts) || wanted.mayBeIn(facts.changed(), files())));
        if (!matters.test(found.facts()) || !matters.test(own(found))) {
            return Optional.empty();
        }
        return awaitOptional(log.recordsIfReadable(
                segment,
                record -> {
                    if (!inheritsFiles.isEmpty() && inheritance.take(record)) {
                        tables = inheritance.withChildren(named);
                        files = null;
                    }
                    if (!record.start().lsn().isBefore(from)
                            && record.start().lsn().isBefore(to)) {
                        take(segment, record);
                    }
                },
                inheritsFiles::contains));
    }

    /** The index shortens the lists of files, and an older version writes none there. The segment's own metadata may say more. */
    private LogFacts own(SegmentLog found) {
        return found.facts().changed().isExact()
                ? found.facts()
                : await(log.of(found.segment()).onErrorReturn(TidemarkException.class, found))
                        .facts();
    }

    private Set<Long> files() {
        if (files == null) {
            files = names.filesOf(tables::contains).stream()
                    .map(TableNames.Id::number)
                    .collect(Collectors.toSet());
        }
        return files;
    }

    private void take(WalSegmentName segment, WalRecord record) {
        RowChange change = RowChange.of(record);
        if (change != null) {
            TableNames.Table table = names.of(change.file(), record.start().lsn());
            if (table != null
                    && !open.completesMove(record.xid(), change)
                    && tables.contains(table.id())
                    && wanted.kinds().contains(change.kind())) {
                open.add(record.xid(), table, change);
            }
        } else if (record.resourceManager().equals(RmgrId.XACT)) {
            MainData data = MainData.of(record);
            if (data instanceof XactData.Abort abort) {
                open.end(abort.completion().xidIn(record), abort.completion().subtransactions());
            } else if (data instanceof XactData.Commit commit) {
                long xid = commit.completion().xidIn(record);
                List<TableRows> rows = open.end(xid, commit.completion().subtransactions());
                if (!rows.isEmpty()) {
                    commits.accept(new CommittedRows(
                            segment,
                            record.start().lsn(),
                            xid,
                            commit.completion().time(),
                            rows));
                }
            }
        }
    }
}
