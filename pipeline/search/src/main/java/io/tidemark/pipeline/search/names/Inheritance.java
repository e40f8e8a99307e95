package io.tidemark.pipeline.search.names;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChanges;
import io.tidemark.pipeline.postgres.wal.log.ChangedFiles;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.StoredCatalogs.Link;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which tables are partitions or children of others, while the WAL is read in order. A change of {@code pg_inherits} counts from the
 * commit of its transaction on. For one thread.
 */
public final class Inheritance {
    /** The files of {@code pg_inherits} after VACUUM FULL. */
    private final Set<Id> moved;

    private final Lsn complete;
    private final Map<RowPlace, Link> rows = new HashMap<>();

    /** For each child, the places of its rows. Those that {@link #rows} no longer has for it do not count. */
    private final Map<Id, Set<RowPlace>> places = new HashMap<>();

    /** The rows that may have been deleted. */
    private final Set<RowPlace> unsure = new HashSet<>();

    private final Map<Id, Set<Id>> everChildren = new HashMap<>();
    private final Map<Id, Set<Id>> everParents = new HashMap<>();
    private final Map<Long, List<Change>> open = new HashMap<>();

    private Lsn lastChange;

    // The changes of the transaction that is just committing. It has seen each of them from its record on.
    private final Map<RowPlace, Lsn> removedAt = new HashMap<>();

    private final Map<RowPlace, Lsn> addedAt = new HashMap<>();

    public enum Below {
        NO,
        PERHAPS,
        YES
    }

    /** An insert has only a link, a delete only an old place, and an update an old and a new one. */
    private record Change(
            Lsn lsn,
            @Nullable Link link,
            @Nullable RowPlace from,
            @Nullable RowPlace to) {}

    /** @param complete where the backup with these rows has ended */
    Inheritance(List<StoredVersion<Link>> stored, Set<Id> moved, Lsn complete) {
        this.complete = complete;
        this.lastChange = complete;
        this.moved = moved;
        for (StoredVersion<Link> one : stored) {
            if (one.madeBy() == 0) {
                note(one.row());
                put(one.row());
            } else {
                add(one.madeBy(), new Change(Lsn.INVALID, one.row(), null, null));
            }
            if (one.removedBy() != 0) {
                add(one.removedBy(), new Change(complete, null, one.row().place(), null));
            }
        }
    }

    /** Returns the numbers of the files whose records {@link #take} needs with their block bytes. */
    public Set<Long> files() {
        Set<Long> files = new HashSet<>(Set.of(ChangedFiles.INHERITS));
        moved.forEach(file -> files.add(file.number()));
        return files;
    }

    /** A backup does not say where an open transaction has detached a table, but the reading of the stretch before may have seen it. */
    public void takePositionsFrom(Inheritance earlier) {
        open.forEach((xid, changes) -> changes.replaceAll(change -> earlier.open.getOrDefault(xid, List.of()).stream()
                .filter(seen -> change.from() != null
                        && seen.to() == null
                        && change.from().equals(seen.from()))
                .findFirst()
                .orElse(change)));
    }

    /** Returns the transactions whose end is needed. */
    public Set<Long> openTransactions() {
        return Collections.unmodifiableSet(open.keySet());
    }

    /** Returns where the last record begins that {@link #take} has used. A transaction sees the same parents until the next one. */
    public Lsn lastChange() {
        return lastChange;
    }

    /**
     * Takes a record that changes rows.
     *
     * @param linked is told the parent and the child, if the record may give a table a parent
     */
    public void take(WalRecord record, RelFileLocator file, BiConsumer<Id, Id> linked) {
        if (file.relation() != ChangedFiles.INHERITS
                && (moved.isEmpty() || !moved.contains(new Id(file.database(), file.relation())))) {
            return;
        }
        RowPlace from = RowPlace.leftBy(record).orElse(null);
        RowPlace to = RowPlace.madeBy(record).orElse(null);
        Link link = from != null || to == null
                ? null
                : CatalogChanges.insertedRow(record)
                        .flatMap(columns -> Link.of(to, columns))
                        .orElse(null);
        lastChange = record.start().lsn();
        add(record.xid(), new Change(lastChange, link, from, to));
        if (link != null) {
            linked.accept(link.parentId(), link.childId());
        }
    }

    private void add(long xid, Change change) {
        open.computeIfAbsent(xid, first -> new ArrayList<>()).add(change);
        Optional.ofNullable(change.link()).ifPresent(this::note);
    }

    private void note(Link link) {
        everChildren.computeIfAbsent(link.parentId(), first -> new HashSet<>()).add(link.childId());
        everParents.computeIfAbsent(link.childId(), first -> new HashSet<>()).add(link.parentId());
    }

    private void put(Link link) {
        rows.put(link.place(), link);
        unsure.remove(link.place());
        places.computeIfAbsent(link.childId(), first -> new HashSet<>()).add(link.place());
    }

    /** Takes the rollback of a transaction or subtransaction, with its subtransactions. */
    public void rollBack(List<Long> xids) {
        xids.forEach(open::remove);
    }

    /**
     * Takes a commit.
     *
     * @param xids of the transaction and its subtransactions
     * @param between may ask {@link #isBelow} about the rows of this transaction
     */
    public void commit(WalRecord commit, List<Long> xids, Runnable between) {
        if (open.isEmpty()) {
            between.run();
            return;
        }
        List<Change> changes = xids.stream()
                .flatMap(xid -> Stream.ofNullable(open.remove(xid)))
                .flatMap(List::stream)
                .toList();
        changes.forEach(this::insert);
        for (Change change : changes) {
            Optional.ofNullable(change.from())
                    .ifPresent(place -> removedAt.merge(place, change.lsn(), BinaryOperator.minBy(Lsn::compareTo)));
            Optional.ofNullable(change.to())
                    .ifPresent(place -> addedAt.merge(place, change.lsn(), BinaryOperator.maxBy(Lsn::compareTo)));
        }
        between.run();
        removedAt.clear();
        addedAt.clear();
        Set<Long> unexplained = changes.stream()
                .filter(change -> change.from() != null && change.to() == null && !rows.containsKey(change.from()))
                .map(change -> requireNonNull(change.from()).database())
                .collect(Collectors.toSet());
        changes.stream().flatMap(change -> Stream.ofNullable(change.from())).forEach(rows::remove);
        unexplained.forEach(database -> doubtLinks(commit, database));
    }

    private void insert(Change change) {
        Link old = change.from() == null ? null : rows.get(change.from());
        RowPlace to = change.to();
        if (change.link() != null) {
            put(change.link());
        } else if (old != null && to != null && !rows.containsKey(to)) {
            put(old.at(to));
        }
    }

    /** VACUUM FULL moves the rows to places that no record names. The commit then only says which tables it has changed. */
    private void doubtLinks(WalRecord commit, long database) {
        // While a backup ran, the WAL also deletes rows that the backup no longer has.
        if (commit.start().lsn().isBefore(complete)) {
            return;
        }
        LongPredicate changed = XactData.changedRelations(commit, database);
        rows.values().stream()
                .filter(link -> link.place().database() == database && changed.test(link.child()))
                .forEach(link -> unsure.add(link.place()));
    }

    /** Returns whether a table is known to have or to have had a parent. */
    public boolean hasHadParent(Id table) {
        return everParents.containsKey(table);
    }

    /**
     * Returns whether a table is a partition or a child of one of these tables, on any level.
     *
     * @param at where the committing transaction has changed rows of the table
     */
    public Below isBelow(Id table, Set<Id> parents, Lsn at) {
        return isBelow(table, parents, at, new HashSet<>());
    }

    private boolean isSeen(RowPlace place, Lsn at) {
        Lsn added = addedAt.get(place);
        return !removedAt.getOrDefault(place, LogSpan.END).isBefore(at) && (added == null || added.isBefore(at));
    }

    private Below isBelow(Id table, Set<Id> parents, Lsn at, Set<RowPlace> passed) {
        Below best = Below.NO;
        for (RowPlace place : places.getOrDefault(table, Set.of())) {
            Link link = rows.get(place);
            if (link != null && link.childId().equals(table) && isSeen(place, at) && passed.add(place)) {
                Below above =
                        parents.contains(link.parentId()) ? Below.YES : isBelow(link.parentId(), parents, at, passed);
                Below own = above == Below.YES && unsure.contains(place) ? Below.PERHAPS : above;
                best = own.compareTo(best) > 0 ? own : best;
            }
        }
        return best;
    }

    /** Returns the tables together with all that have been their partitions and children so far, also in open transactions. */
    public Set<Id> withChildren(Set<Id> tables) {
        return reached(tables, everChildren);
    }

    /** Returns the tables that have been above a table so far. */
    public Set<Id> everAbove(Id table) {
        return reached(everParents.getOrDefault(table, Set.of()), everParents);
    }

    private static Set<Id> reached(Set<Id> tables, Map<Id, Set<Id>> next) {
        Set<Id> all = new HashSet<>(tables);
        Deque<Id> left = new ArrayDeque<>(tables);
        while (!left.isEmpty()) {
            next.getOrDefault(left.pop(), Set.of()).stream().filter(all::add).forEach(left::push);
        }
        return all;
    }
}
