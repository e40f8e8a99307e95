package io.tidemark.pipeline.search.before;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.search.find.ArchivedPath;
import io.tidemark.pipeline.search.find.TimeWindow;
import io.tidemark.pipeline.search.names.DropSearch;
import io.tidemark.pipeline.search.names.RemovedObjects;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.RowSearch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the transactions that dropped or truncated an object or dropped a column, along one path through the timelines. For one use. */
final class RemovalSearch {
    private static final int MOST_NAMES = 5;

    private final String repository;
    private final ArchivedLog log;
    private final ArchivedPath path;
    private final DropSearch removals;
    private final RowSearch rows;

    /** The removals that the search has passed, and whose objects have no known name. */
    private final List<RemovedObjects> unnamed = new ArrayList<>();

    RemovalSearch(String repository, ArchivedLog log, ArchivedPath path, DropSearch removals, RowSearch rows) {
        this.repository = repository;
        this.log = log;
        this.path = path;
        this.removals = removals;
        this.rows = rows;
    }

    /** Fails with {@link StatementAbsent} if no transaction fits, or with the error of a segment that may have one and cannot be read. */
    Candidates find(UndoneStatement statement) {
        List<LogSpan> way = path.spans();
        Lsn begin = new TimeWindow(statement.since(), Instant.MAX).begin(log, path);
        String column = statement.column();
        Stream<RemovedObjects> matching = column == null
                ? removals.newestFirst(way, begin, statement.wanted(), unnamed::add)
                : removals.newestFirst(way, begin, statement.wanted(), column);
        List<RemovedObjects> found = matching.filter(statement::isOf)
                .map(statement::partOf)
                .limit(Candidates.MOST_LISTED + 1)
                .toList();
        Optional<TidemarkException> skipped = log.firstUnreadable(
                segment -> segment.end(path.size()).isAfter(begin),
                "may hold the " + statement + ", and",
                "--time or --lsn restores to a point in the WAL before it");
        if (found.isEmpty()) {
            throw skipped.isPresent() ? skipped.get() : new StatementAbsent(notFound(statement));
        }
        List<String> doubts =
                new ArrayList<>(doubts(statement, begin, found.get(0).lsn()));
        skipped.ifPresent(why ->
                doubts.add(String.valueOf(why.getMessage()).lines().findFirst().orElse("")));
        return new Candidates(
                statement,
                found.stream().limit(Candidates.MOST_LISTED).toList(),
                found.size(),
                doubts,
                new WalEnds(log).spans(null).size() == 1 ? null : path.timeline(),
                removed -> removals.lastPositionWith(way, removed));
    }

    /** Returns why the WAL from a position on may have the statement although it was not found there. */
    List<String> doubts(UndoneStatement statement, Lsn from, Lsn newest) {
        return Stream.concat(
                        unnamed.stream()
                                .filter(statement::isOf)
                                // No backup has an object that is older than the first one, and was dropped before it.
                                .filter(one -> one.lsn().isAfter(newest) || removals.followsABackup(path.spans(), one))
                                .limit(MOST_NAMES)
                                .map(one -> "transaction " + one.xid() + " has "
                                        + one.objects().get(0).how() + " "
                                        + one.objects().get(0) + ", at "
                                        + removals.lastPositionWith(path.spans(), one)),
                        rows.gapsFrom(from).stream())
                .toList();
    }

    private RefusedForSafety notFound(UndoneStatement statement) {
        List<LogSpan> way = path.spans();
        return new RefusedForSafety(
                "no " + statement + " was found in the WAL that repository \"" + repository + "\" has, "
                        + way.get(0).first() + " to " + way.get(way.size() - 1).last()
                        + (statement.since().equals(Instant.MIN)
                                ? ""
                                : ", since " + TargetTime.setting(statement.since())),
                statement.column() != null
                        ? "check the names of the table and the column. If it has just happened, run SELECT pg_catalog.pg_switch_wal() on the server, so that it is archived"
                        : hint(
                                statement,
                                removals.newestFirst(way, WantedName.ANY)
                                        .limit(1000)
                                        .toList()));
    }

    private static String hint(UndoneStatement statement, List<RemovedObjects> all) {
        String names = all.stream()
                .flatMap(one -> one.objects().stream()
                        .filter(object -> object.name() != null)
                        .map(object -> new Near(
                                statement.wanted().distance(object),
                                object.how() + " " + (one.isDatabase() ? "database " : "") + object)))
                .sorted(Comparator.comparingInt(Near::distance))
                .map(Near::text)
                .distinct()
                .limit(MOST_NAMES)
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? "nothing was dropped or truncated there; `tidemark wal find` shows commits and restore points"
                : "there were: " + names + "; `tidemark wal find --dropped` lists all";
    }

    /** A removed object, with the distance between its name and the one that was searched for. */
    private record Near(int distance, String text) {}
}
