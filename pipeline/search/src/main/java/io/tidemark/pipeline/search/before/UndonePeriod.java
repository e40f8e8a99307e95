package io.tidemark.pipeline.search.before;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.search.find.ArchivedPath;
import io.tidemark.pipeline.search.find.PeriodSearch;
import io.tidemark.pipeline.search.find.SearchEnd;
import io.tidemark.pipeline.search.find.TimeWindow;
import io.tidemark.pipeline.search.names.Ddl;
import io.tidemark.pipeline.search.names.TableNames;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.CommittedRows;
import io.tidemark.pipeline.search.rows.RowSearch;
import io.tidemark.pipeline.search.rows.TableRows;
import io.tidemark.pipeline.search.rows.UnsureChanges;
import io.tidemark.pipeline.search.rows.WantedRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that have changed some tables, and were committed within a period.
 *
 * @param leftOut the IDs of those that are to stay
 */
public record UndonePeriod(List<WantedName> tables, TimeWindow window, Set<Long> leftOut) {

    public static final int MOST_TRANSACTIONS = 100_000;

    private static final int MOST_NAMED = 10;

    /**
     * What a search has found.
     *
     * @param along the timeline that was searched
     * @param database the name of the tables' database; null if it is not known
     * @param commits the first and the last commit of the period, on any table
     * @param firstRecord no record of these transactions is earlier
     * @param listed those of the period that have changed rows or truncated a table, the oldest first
     * @param undone those of them that are not left out
     * @param staying the others, and those between the ends whose time is outside of the period
     * @param caveat why the period may have later transactions than the archive, as a sentence without its full stop; null if it has none
     */
    public record Found(
            SystemIdentifier system,
            TimelineId along,
            @Nullable String database,
            PeriodSearch.Commits commits,
            Lsn firstRecord,
            List<CommittedRows> listed,
            List<CommittedRows> undone,
            List<CommittedRows> staying,
            @Nullable String caveat) {}

    public UndonePeriod {
        tables = List.copyOf(tables);
        leftOut = Set.copyOf(leftOut);
    }

    /**
     * Fails with {@link StatementAbsent} if there is nothing to undo, and refuses a period whose DDL no script can reverse.
     *
     * @param oldest the first backup on the path; null if there is none
     */
    Found find(ArchivedLog log, ArchivedPath path, RowSearch rows, SearchEnd end, @Nullable Header oldest) {
        PeriodSearch search = new PeriodSearch(log, path, window);
        // Without a commit, the search still says whether WAL is missing.
        PeriodSearch.Commits ends = search.commits().orElse(new PeriodSearch.Commits(Lsn.INVALID, Lsn.INVALID));
        if (oldest != null
                && ends.first().isValid()
                && ends.first().isBefore(oldest.stop().lsn())) {
            throw new RefusedForSafety(
                    "the period begins before the recovery window, so the rows at its start are not known",
                    "the oldest backup has ended at "
                            + TargetTime.setting(oldest.stop().time()) + "; give --from that time or a later one");
        }
        List<CommittedRows> all = commits(search, ends, rows);
        requireNoDdl(all);
        List<CommittedRows> changing = all.stream()
                .filter(one -> !one.tables().isEmpty() || !one.truncated().isEmpty())
                .toList();
        List<CommittedRows> listed =
                changing.stream().filter(one -> window.contains(one.time())).toList();
        Set<Long> unknown = new TreeSet<>(leftOut);
        listed.forEach(one -> unknown.remove(one.xid()));
        if (!listed.isEmpty() && !unknown.isEmpty()) {
            throw new RefusedForSafety(
                    "--leave-out names transactions that have not changed these tables in that period: " + unknown,
                    "--dry-run without --leave-out lists them all");
        }
        List<CommittedRows> undone = listed.stream().filter(this::isUndone).toList();
        if (undone.isEmpty()) {
            throw nothingToUndo(listed);
        }
        requireNothingStaysBeforeATruncation(changing);
        return new Found(
                log.system(),
                path.timeline(),
                onlyDatabase(listed),
                ends,
                search.firstRecord(),
                listed,
                undone,
                changing.stream().filter(one -> !isUndone(one)).toList(),
                search.reachesTheEnd() ? end.caveat() : null);
    }

    private boolean isUndone(CommittedRows one) {
        return window.contains(one.time()) && !leftOut.contains(one.xid());
    }

    private StatementAbsent nothingToUndo(List<CommittedRows> listed) {
        return new StatementAbsent(
                new RefusedForSafety(
                        "no transaction " + (listed.isEmpty() ? "" : "but those that are left out ") + "has changed "
                                + tables.stream().map(WantedName::toString).collect(Collectors.joining(", "))
                                + " from " + TargetTime.setting(window.from()) + " to "
                                + TargetTime.setting(window.to()),
                        "a name without a schema refers to schema public, and a time without a zone is in this host's. `tidemark wal find --table NAME` shows when a table was changed"));
    }

    /** Returns those between the ends of the period. */
    private List<CommittedRows> commits(PeriodSearch search, PeriodSearch.Commits ends, RowSearch rows) {
        NavigableMap<Lsn, CommittedRows> all = new TreeMap<>();
        UnsureChanges unsure = new UnsureChanges();
        Consumer<CommittedRows> taking = commit -> {
            unsure.accept(commit);
            all.merge(commit.lsn(), commit, CommittedRows::and);
            if (all.size() > MOST_TRANSACTIONS) {
                throw new RefusedForSafety(
                        "more than " + MOST_TRANSACTIONS + " transactions have changed these tables in that period",
                        "undo it in parts, the latest one first");
            }
        };
        List<String> doubts = new ArrayList<>();
        for (WantedName table : tables) {
            doubts.addAll(search.between(ends, rows, WantedRows.everything(table), taking)
                    .doubts());
        }
        doubts.addAll(unsure.doubts());
        search.skipped("may belong to the period, and", "choose a period before it")
                .ifPresent(why -> {
                    throw why;
                });
        if (!doubts.isEmpty()) {
            throw new RefusedForSafety(
                    "the period may have more transactions than were found: " + doubts.get(0),
                    "write the database into the table's name, as in crm.shop.orders, or choose a shorter period");
        }
        return List.copyOf(all.values());
    }

    private static void requireNoDdl(List<CommittedRows> all) {
        List<String> statements = all.stream()
                .flatMap(one -> one.ddl().stream()
                        .filter(Ddl::preventsUndo)
                        .map(ddl -> "transaction " + one.xid() + ", at " + TargetTime.setting(one.time()) + ", " + ddl))
                .limit(MOST_NAMED)
                .toList();
        if (!statements.isEmpty()) {
            throw ddlInTheWay(statements);
        }
    }

    /** @param statements each says what was done to a table */
    public static RefusedForSafety ddlInTheWay(List<String> statements) {
        return new RefusedForSafety(
                "the period cannot be undone, because it has DDL on these tables",
                statements,
                "choose a period after or before that transaction, whose time `tidemark wal find --xid N` shows. If it has changed only a partition, name the others with --table. For the transaction itself, --undo --xid N prints the way back");
    }

    /** The rows that such a transaction has left are in neither state, so a script could not keep them. */
    private void requireNothingStaysBeforeATruncation(List<CommittedRows> all) {
        Map<TableNames.Id, CommittedRows> staying = new HashMap<>();
        for (CommittedRows one : all) {
            for (Ddl truncation : one.truncated()) {
                CommittedRows earlier =
                        isUndone(one) ? staying.get(truncation.relation().id()) : one;
                if (earlier != null) {
                    throw new RefusedForSafety(
                            "transaction " + one.xid() + " " + truncation + ", so transaction " + earlier.xid()
                                    + " cannot be left out",
                            "begin the period after that transaction, which was committed at "
                                    + TargetTime.setting(earlier.time()));
                }
            }
            if (!isUndone(one)) {
                one.tables().forEach(rows -> staying.put(rows.table().id(), one));
            }
        }
    }

    private static @Nullable String onlyDatabase(List<CommittedRows> listed) {
        Map<Long, TableNames.Table> databases = new TreeMap<>();
        listed.stream()
                .flatMap(one -> Stream.concat(
                        one.tables().stream().map(TableRows::table),
                        one.truncated().stream().map(Ddl::relation)))
                .forEach(table -> databases.put(table.id().database(), table));
        if (databases.size() > 1) {
            throw new RefusedForSafety(
                    "tables of that name were changed in several databases: "
                            + databases.values().stream()
                                    .map(table -> Objects.toString(table.database()))
                                    .collect(Collectors.joining(", ")),
                    "name one: --database NAME");
        }
        return databases.values().iterator().next().database();
    }
}
