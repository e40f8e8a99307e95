package io.tidemark.pipeline.search.before;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.search.find.ArchivedPath;
import io.tidemark.pipeline.search.find.TimeWindow;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.CommittedRows;
import io.tidemark.pipeline.search.rows.RowSearch;
import io.tidemark.pipeline.search.rows.UnsureChanges;
import io.tidemark.pipeline.search.rows.WantedRows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The transactions that have changed some tables, and were committed within a period.
 *
 * @param leftOut the IDs of those that are to stay
 */
public record UndonePeriod(List<WantedName> tables, TimeWindow window, Set<Long> leftOut) {

    public static final int MOST_TRANSACTIONS = 100_000;

    /**
     * What a search has found.
     *
     * @param before the moment before the first undone transaction
     * @param listed those of the period, the oldest first
     * @param undone those of them that are not left out
     * @param between all others that have changed the tables between the first and the last undone one
     */
    public record Found(
            TurningPoint before, List<CommittedRows> listed, List<CommittedRows> undone, List<CommittedRows> between) {}

    public UndonePeriod {
        tables = List.copyOf(tables);
        leftOut = Set.copyOf(leftOut);
    }

    /** @param before gives the moment before a transaction */
    Found find(ArchivedLog log, ArchivedPath path, RowSearch rows, Function<CommittedRows, TurningPoint> before) {
        Collection<CommittedRows> all = commits(log, path, rows);
        List<CommittedRows> listed =
                all.stream().filter(one -> window.contains(one.time())).toList();
        Set<Long> unknown = new TreeSet<>(leftOut);
        listed.forEach(one -> unknown.remove(one.xid()));
        List<CommittedRows> undone =
                listed.stream().filter(one -> !leftOut.contains(one.xid())).toList();
        if (!listed.isEmpty() && !unknown.isEmpty()) {
            throw new RefusedForSafety(
                    "--leave-out names transactions that have not changed these tables in that period: " + unknown,
                    "--dry-run without --leave-out lists them all");
        }
        if (undone.isEmpty()) {
            throw new StatementAbsent(
                    new RefusedForSafety(
                            "no transaction " + (listed.isEmpty() ? "" : "but those that are left out ")
                                    + "has changed "
                                    + tables.stream().map(WantedName::toString).collect(Collectors.joining(", "))
                                    + " from "
                                    + TargetTime.setting(window.from()) + " to " + TargetTime.setting(window.to()),
                            "a name without a schema refers to schema public, and a time without a zone is in this host's. `tidemark wal find --table NAME` shows when a table was changed"));
        }
        requireOneDatabase(listed);
        Lsn first = undone.get(0).lsn();
        Lsn last = undone.get(undone.size() - 1).lsn();
        return new Found(
                before.apply(undone.get(0)),
                listed,
                undone,
                all.stream()
                        .filter(one -> one.lsn().isAfter(first) && one.lsn().isBefore(last))
                        .filter(one -> leftOut.contains(one.xid()) || !window.contains(one.time()))
                        .toList());
    }

    private Collection<CommittedRows> commits(ArchivedLog log, ArchivedPath path, RowSearch rows) {
        Lsn begin = window.begin(log, path);
        Lsn end = window.end(log, path);
        NavigableMap<Lsn, CommittedRows> all = new TreeMap<>();
        UnsureChanges unsure = new UnsureChanges();
        List<String> doubts = new ArrayList<>();
        AtomicLong inPeriod = new AtomicLong();
        for (WantedName table : tables) {
            WantedRows wanted =
                    new WantedRows(table, WantedRows.Children.INCLUDED, EnumSet.allOf(RowChange.Kind.class));
            doubts.addAll(rows.ofTable(wanted, begin, end, commit -> {
                        unsure.accept(commit);
                        if (!all.containsKey(commit.lsn())
                                && window.contains(commit.time())
                                && inPeriod.incrementAndGet() > MOST_TRANSACTIONS) {
                            throw new RefusedForSafety(
                                    "more than " + MOST_TRANSACTIONS
                                            + " transactions have changed these tables in that period",
                                    "undo it in parts, the latest one first");
                        }
                        all.merge(commit.lsn(), commit, UndonePeriod::joined);
                    })
                    .doubts());
        }
        doubts.addAll(unsure.doubts());
        log.firstUnreadable(
                        segment -> segment.end(path.size()).isAfter(begin),
                        "may belong to the period, and",
                        "choose a period before it")
                .ifPresent(why -> {
                    throw why;
                });
        if (!doubts.isEmpty()) {
            throw new RefusedForSafety(
                    "the period may have more transactions than were found: " + doubts.get(0),
                    "write the database into the table's name, as in crm.shop.orders, or choose a shorter period");
        }
        return all.values();
    }

    private static CommittedRows joined(CommittedRows one, CommittedRows other) {
        return new CommittedRows(
                one.segment(),
                one.lsn(),
                one.xid(),
                one.time(),
                Stream.concat(one.tables().stream(), other.tables().stream())
                        .distinct()
                        .toList(),
                List.of());
    }

    private static void requireOneDatabase(List<CommittedRows> listed) {
        Map<Long, String> databases = new TreeMap<>();
        listed.stream()
                .flatMap(one -> one.tables().stream())
                .forEach(one -> databases.put(
                        one.table().id().database(), String.valueOf(one.table().database())));
        if (databases.size() > 1) {
            throw new RefusedForSafety(
                    "tables of that name were changed in several databases: " + String.join(", ", databases.values()),
                    "name one: --database NAME");
        }
    }
}
