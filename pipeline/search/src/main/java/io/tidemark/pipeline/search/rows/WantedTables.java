package io.tidemark.pipeline.search.rows;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.Inheritance;
import io.tidemark.pipeline.search.names.Inheritance.Below;
import io.tidemark.pipeline.search.names.NamedTables;
import io.tidemark.pipeline.search.names.TableNames;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides for each changed row of one stretch whether it belongs to the table that is searched for, may belong to it, or belongs to another
 * one. Only the constructor blocks. For one thread.
 */
final class WantedTables {
    private final TableNames names;
    private final NamedTables named;
    private final Inheritance inheritance;
    private final WantedRows.Children children;

    /** The tables that were asked for, each with the position at which it loses the name. */
    private final Map<Id, Lsn> roots;

    /** For each partition and child, the wanted tables above it. */
    private final Map<Id, Set<Id>> above = new HashMap<>();

    /** The tables that may have the name, with their partitions. */
    private final Set<Id> unsure = new HashSet<>();

    /** The tables with that name in any database, with their partitions, if a new database may have copies of them. */
    private final Set<Id> originals = new HashSet<>();

    private final Set<Long> oidsOfOriginals = new HashSet<>();

    /** The numbers of the files of all of these. */
    private final Set<Long> files = new HashSet<>();

    /** @param later the tables that have the name at the end of the search. They count under their earlier names too */
    WantedTables(WantedRows wanted, TableNames names, Inheritance inheritance, Set<Id> later) {
        this.names = names;
        this.named = names.named(wanted.table());
        this.inheritance = inheritance;
        this.children = wanted.children();
        this.roots = new HashMap<>(named.until());
        later.forEach(table -> roots.put(table, LogSpan.END));
        for (Id root : roots.keySet()) {
            addFiles(root);
            addBelow(root, root);
        }
        withChildren(named.unsure()).forEach(this::addUnsure);
        if (names.mayLackTables(named::mayBeIn)) {
            withChildren(named.namesakes()).forEach(this::addOriginal);
        }
    }

    /** Returns whether a table has the wanted name in this stretch. */
    boolean knowsTheName() {
        return !named.until().isEmpty();
    }

    /** Returns whether the caller must follow {@code pg_inherits}. */
    boolean includesChildren() {
        return children == WantedRows.Children.INCLUDED
                && !(roots.isEmpty() && named.namesakes().isEmpty());
    }

    boolean hasChildren() {
        return !above.isEmpty();
    }

    /** Looks only at the new child and what is below it, because a table may get thousands of partitions. */
    void noteLink(Id parent, Id child) {
        List.copyOf(above.getOrDefault(parent, Set.of())).forEach(root -> addBelow(root, child));
        if (roots.containsKey(parent)) {
            addBelow(parent, child);
        }
        if (unsure.contains(parent)) {
            withChildren(Set.of(child)).forEach(this::addUnsure);
        }
        if (originals.contains(parent)) {
            withChildren(Set.of(child)).forEach(this::addOriginal);
        }
    }

    /** Returns the numbers of the known files in which rows may count. */
    Set<Long> files() {
        return files;
    }

    Belonging of(TableNames.Owner owner, Lsn at) {
        Id id = owner.id();
        if (!owner.isKnown()) {
            // A database gets the file numbers of its template, and no other file has them.
            boolean isAnotherTables = names.knowsFile(id.number()) && !files.contains(id.number());
            return isAnotherTables || !named.mayBeIn(id.database())
                    ? Belonging.NONE
                    : new Belonging(Below.PERHAPS, Set.of());
        }
        if (hasTheName(id, at)) {
            return Belonging.WANTED;
        }
        Set<Id> parents = Set.copyOf(above.getOrDefault(id, Set.of()));
        if (unsure.contains(id) || mayBeACopy(id)) {
            return new Belonging(Below.PERHAPS, parents);
        }
        for (Id root : parents) {
            if (!hasTheName(root, at)) {
                return new Belonging(
                        Below.NO,
                        parents.stream().filter(one -> hasTheName(one, at)).collect(Collectors.toSet()));
            }
        }
        return parents.isEmpty() ? Belonging.NONE : new Belonging(Below.NO, parents);
    }

    /** Returns whether a relation is a wanted table, or a partition of one before or after the commit that {@link Inheritance} is just taking. */
    boolean includes(Id relation, Lsn commit) {
        Belonging belonging = of(new TableNames.Owner(relation, /* isKnown= */ true), commit);
        return belonging.at(inheritance, relation, Lsn.INVALID) == Below.YES
                || belonging.at(inheritance, relation, commit) == Below.YES;
    }

    /** Returns whether a relation is or has been one of the wanted tables or their partitions. */
    boolean mayInclude(Id relation) {
        return roots.containsKey(relation) || above.containsKey(relation);
    }

    private boolean hasTheName(Id table, Lsn at) {
        Lsn until = roots.get(table);
        return until != null && at.isBefore(until);
    }

    /** The WAL names a partition from a template when it is rewritten, but does not name its parent. */
    private boolean mayBeACopy(Id table) {
        return oidsOfOriginals.contains(table.number())
                && names.mayLackTablesOf(table.database())
                && named.mayBeIn(table.database())
                && !named.namesakes().contains(table)
                && !inheritance.hasHadParent(table);
    }

    private void addBelow(Id root, Id top) {
        for (Id table : withChildren(Set.of(top))) {
            if (!table.equals(root)) {
                above.computeIfAbsent(table, first -> new HashSet<>()).add(root);
                addFiles(table);
            }
        }
    }

    private void addUnsure(Id table) {
        unsure.add(table);
        addFiles(table);
    }

    private void addOriginal(Id table) {
        originals.add(table);
        oidsOfOriginals.add(table.number());
        names.filesOf(table.number()).forEach(file -> files.add(file.number()));
    }

    private void addFiles(Id table) {
        names.filesOf(table.number()).stream()
                .filter(file -> file.database() == table.database())
                .forEach(file -> files.add(file.number()));
    }

    private Set<Id> withChildren(Set<Id> tables) {
        return children == WantedRows.Children.INCLUDED ? inheritance.withChildren(tables) : tables;
    }
}
