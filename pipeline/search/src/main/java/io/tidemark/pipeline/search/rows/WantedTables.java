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
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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

    /** Null after a table has got a parent. */
    private @Nullable Family family;

    /**
     * The tables whose rows may count.
     *
     * @param parents for each partition and child, the wanted tables above it
     * @param unsure tables that may have the name, with their partitions
     * @param templates the OIDs of tables with that name in any database, and of their partitions. A new database may have copies of them
     * @param files of all of these
     */
    private record Family(Map<Id, Set<Id>> parents, Set<Id> unsure, Set<Long> templates, Set<Long> files) {}

    /** @param later the tables that have the name at the end of the search. They count under their earlier names too */
    WantedTables(WantedRows wanted, TableNames names, Inheritance inheritance, Set<Id> later) {
        this.names = names;
        this.named = names.named(wanted.table());
        this.inheritance = inheritance;
        this.children = wanted.children();
        this.roots = new HashMap<>(named.until());
        later.forEach(table -> roots.put(table, LogSpan.END));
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
        return !family().parents().isEmpty();
    }

    void noteNewChild() {
        family = null;
    }

    /** Returns the numbers of the known files in which rows may count. */
    Set<Long> files() {
        return family().files();
    }

    Belonging of(TableNames.Owner owner, Lsn at) {
        Id id = owner.id();
        Family known = family();
        if (!owner.isKnown()) {
            // A database gets the file numbers of its template, and no other file has them.
            boolean isAnotherTables =
                    names.knowsFile(id.number()) && !known.files().contains(id.number());
            return isAnotherTables || !named.mayBeIn(id.database())
                    ? Belonging.NONE
                    : new Belonging(Below.PERHAPS, Set.of());
        }
        if (hasTheName(id, at)) {
            return Belonging.WANTED;
        }
        Set<Id> parents = known.parents().getOrDefault(id, Set.of());
        if (known.unsure().contains(id) || mayBeACopy(id, known)) {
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

    private boolean hasTheName(Id table, Lsn at) {
        Lsn until = roots.get(table);
        return until != null && at.isBefore(until);
    }

    /** The WAL names a partition from a template when it is rewritten, but does not name its parent. */
    private boolean mayBeACopy(Id table, Family known) {
        return known.templates().contains(table.number())
                && names.mayLackTablesOf(table.database())
                && named.mayBeIn(table.database())
                && !named.namesakes().contains(table)
                && !inheritance.hasHadParent(table);
    }

    private Family family() {
        Family known = family;
        if (known == null) {
            Map<Id, Set<Id>> parents = new HashMap<>();
            roots.keySet()
                    .forEach(root -> withChildren(Set.of(root)).stream()
                            .filter(table -> !table.equals(root))
                            .forEach(table -> parents.computeIfAbsent(table, first -> new HashSet<>())
                                    .add(root)));
            Set<Id> unsure = withChildren(named.unsure());
            Set<Long> templates = names.mayLackTables(named::mayBeIn)
                    ? withChildren(named.namesakes()).stream().map(Id::number).collect(Collectors.toSet())
                    : Set.of();
            Set<Long> files = names
                    .filesOf(table -> roots.containsKey(table)
                            || parents.containsKey(table)
                            || unsure.contains(table)
                            || templates.contains(table.number()))
                    .stream()
                    .map(Id::number)
                    .collect(Collectors.toSet());
            known = new Family(parents, unsure, templates, files);
            family = known;
        }
        return known;
    }

    private Set<Id> withChildren(Set<Id> tables) {
        return children == WantedRows.Children.INCLUDED ? inheritance.withChildren(tables) : tables;
    }
}
