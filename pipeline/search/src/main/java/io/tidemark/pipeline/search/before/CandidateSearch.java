package io.tidemark.pipeline.search.before;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.search.find.ArchivedPath;
import io.tidemark.pipeline.search.find.PeriodSearch;
import io.tidemark.pipeline.search.find.TimeWindow;
import io.tidemark.pipeline.search.names.RemovedObject;
import io.tidemark.pipeline.search.names.RemovedObjects;
import io.tidemark.pipeline.search.names.TableNames;
import io.tidemark.pipeline.search.rows.CommittedRows;
import io.tidemark.pipeline.search.rows.LargestChanges;
import io.tidemark.pipeline.search.rows.RowSearch;
import io.tidemark.pipeline.search.rows.TableRows;
import io.tidemark.pipeline.search.rows.UnsureChanges;
import io.tidemark.pipeline.search.rows.WantedRows;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the transactions that deleted or updated rows of a table, along one path through the timelines. */
record CandidateSearch(String repository, ArchivedLog log, ArchivedPath path, RowSearch rows) {

    /** Fails with {@link StatementAbsent} if no transaction fits, or with the error of a segment that may have one and cannot be read. */
    Candidates find(UndoneStatement statement, RowChange.Kind kind) {
        PeriodSearch search = new PeriodSearch(log, path, new TimeWindow(statement.since(), Instant.MAX));
        LargestChanges found = new LargestChanges(kind, Candidates.MOST_LISTED);
        UnsureChanges unsure = new UnsureChanges();
        RowSearch.Searched searched = search.ofTable(
                rows, WantedRows.of(statement.wanted(), statement.children(), kind), found.andThen(unsure));
        Optional<TidemarkException> skipped = search.skipped(
                "may hold the " + statement + ", and",
                statement.remedy() == UndoneStatement.Remedy.UNDO_SCRIPT
                        ? "--xid names a transaction in the WAL before it"
                        : "--time or --lsn restores to a point in the WAL before it");
        if (found.count() == 0 && unsure.kept().isEmpty()) {
            throw skipped.isPresent() ? skipped.get() : new StatementAbsent(notFound(statement, searched));
        }
        List<String> doubts = new ArrayList<>(unsure.doubts());
        doubts.addAll(searched.doubts());
        skipped.ifPresent(why ->
                doubts.add(String.valueOf(why.getMessage()).lines().findFirst().orElse("")));
        List<RemovedObjects> listed = Stream.of(
                        found.largest(), Stream.ofNullable(found.last()), unsure.kept().stream())
                .flatMap(some -> some)
                .distinct()
                .sorted(Comparator.comparing(CommittedRows::lsn).reversed())
                .map(commit -> removed(commit, statement.how(), kind))
                .toList();
        return new Candidates(
                statement,
                listed,
                found.count(),
                doubts,
                new WalEnds(log).spans(null).size() == 1 ? null : path.timeline(),
                RemovedObjects::lsn);
    }

    private RefusedForSafety notFound(UndoneStatement statement, RowSearch.Searched searched) {
        List<LogSpan> way = path.spans();
        String message = "no committed " + statement + " was found in the WAL that repository \"" + repository
                + "\" has, " + way.get(0).first() + " to "
                + way.get(way.size() - 1).last()
                + (statement.since().equals(Instant.MIN) ? "" : ", since " + TargetTime.setting(statement.since()))
                + (searched.doubts().isEmpty() ? "" : "; " + searched.doubts().get(0));
        return new RefusedForSafety(
                message,
                searched.isKnown()
                        ? "if it has just happened, run SELECT pg_catalog.pg_switch_wal() on the server, so that it is archived. An unlogged table writes no WAL"
                        : "no table of that name is known. A name without a schema refers to schema public; `tidemark wal find --biggest` shows the tables that large transactions changed");
    }

    private static RemovedObjects removed(CommittedRows commit, RemovedObject.How how, RowChange.Kind kind) {
        List<TableRows> all = Stream.concat(commit.tables().stream(), commit.unsure().stream())
                .toList();
        TableNames.Table first = all.get(0).table();
        List<RemovedObject> tables = all.stream()
                .map(one -> new RemovedObject(
                        how,
                        one.table().id().number(),
                        RelationKind.TABLE,
                        one.table().schema(),
                        one.table().name(),
                        0,
                        one.of(kind)))
                .toList();
        return new RemovedObjects(
                commit.segment(),
                commit.lsn(),
                commit.xid(),
                commit.time(),
                first.id().database(),
                first.database(),
                tables);
    }
}
