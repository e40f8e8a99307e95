package io.tidemark.it.wal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What committed transactions have done, as the server has reported it to them. It knows nothing of WAL or of Tidemark. */
final class ChangeLedger {
    private final Map<Long, List<Entry>> committed = new TreeMap<>();

    /** For each table and name, the last step after which the table had that name. */
    private final Map<Table, Integer> lastSeen = new HashMap<>();

    private Set<Table> present = Set.of();

    enum Kind {
        INSERTED,
        UPDATED,
        DELETED,
        DROPPED,
        TRUNCATED,
        COLUMN_DROPPED,
        /** A table has got a name, which its transaction may take away again before anybody else sees it. */
        NAMED
    }

    /** @param name with its schema */
    record Table(long oid, String name) {}

    /** @param line the table that has the rows, and then its parents on all levels, as they were at that step */
    record Entry(int step, Kind kind, List<Table> line, long rows) {}

    /** The rows of one transaction that an answer must have, and those that it may have. */
    record Bounds(long least, long most) {}

    void commit(long xid, List<Entry> entries) {
        committed.put(xid, List.copyOf(entries));
        entries.forEach(entry -> entry.line().forEach(table -> lastSeen.merge(table, entry.step(), Math::max)));
    }

    void seen(int step, Set<Table> tables) {
        tables.forEach(table -> lastSeen.put(table, step));
        present = tables;
    }

    /** Returns each name that a table has now, or under which one has lost or got rows. */
    Set<String> names() {
        Set<String> names = new TreeSet<>();
        present.forEach(table -> names.add(table.name()));
        committed.values().stream()
                .flatMap(List::stream)
                .filter(entry -> entry.kind() != Kind.NAMED)
                .flatMap(entry -> entry.line().stream())
                .forEach(table -> names.add(table.name()));
        return names;
    }

    /**
     * Returns by transaction what a search for a name finds. It must count a change if the table or a parent had the name then, or has it
     * now. It may also count the change if they had the name at some time between.
     */
    Map<Long, Bounds> expected(String name, Kind kind) {
        Map<Long, Bounds> expected = new TreeMap<>();
        committed.forEach((xid, entries) -> {
            List<Entry> ofKind =
                    entries.stream().filter(entry -> entry.kind() == kind).toList();
            long most = rows(ofKind, entry -> isCalled(entry, name) || wasCalledLater(entry, name));
            if (most > 0) {
                expected.put(xid, new Bounds(rows(ofKind, entry -> isCalled(entry, name)), most));
            }
        });
        return expected;
    }

    private static long rows(List<Entry> entries, Predicate<Entry> counts) {
        return entries.stream().filter(counts).mapToLong(Entry::rows).sum();
    }

    private boolean isCalled(Entry entry, String name) {
        return entry.line().stream()
                .anyMatch(table -> table.name().equals(name) || present.contains(new Table(table.oid(), name)));
    }

    private boolean wasCalledLater(Entry entry, String name) {
        return entry.line().stream()
                .anyMatch(table -> lastSeen.getOrDefault(new Table(table.oid(), name), -1) >= entry.step());
    }

    /** Returns the names under which a transaction has changed rows. */
    List<String> changedBy(long xid) {
        return committed.getOrDefault(xid, List.of()).stream()
                .filter(entry -> entry.kind() != Kind.NAMED)
                .map(entry -> entry.line().get(0).name())
                .toList();
    }

    /** Returns the transactions with an entry that meets a condition. */
    Set<Long> with(Predicate<Entry> condition) {
        Set<Long> xids = new TreeSet<>(committed.keySet());
        xids.removeIf(xid -> committed.get(xid).stream().noneMatch(condition));
        return xids;
    }

    /** Returns by transaction the tables that it has dropped or truncated. */
    Map<Long, List<Entry>> losses() {
        Map<Long, List<Entry>> losses = new TreeMap<>();
        committed.forEach((xid, entries) -> entries.stream()
                .filter(entry -> entry.kind() == Kind.DROPPED || entry.kind() == Kind.TRUNCATED)
                .forEach(entry ->
                        losses.computeIfAbsent(xid, any -> new ArrayList<>()).add(entry)));
        return losses;
    }
}
