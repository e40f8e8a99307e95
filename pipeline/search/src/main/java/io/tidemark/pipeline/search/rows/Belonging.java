package io.tidemark.pipeline.search.rows;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.search.names.Inheritance;
import io.tidemark.pipeline.search.names.Inheritance.Below;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.util.HashSet;
import java.util.Set;

/**
 * Why changed rows may count for the table that is searched for. Whether they are in one of its partitions is decided at their commit.
 *
 * @param itself whether the table that has the rows is the wanted one
 * @param parents wanted tables of which it has been a partition or a child at some time
 */
record Belonging(Below itself, Set<Id> parents) {
    static final Belonging NONE = new Belonging(Below.NO, Set.of());
    static final Belonging WANTED = new Belonging(Below.YES, Set.of());

    Belonging and(Belonging other) {
        if (equals(other)) {
            return this;
        }
        Set<Id> all = new HashSet<>(parents);
        all.addAll(other.parents);
        return new Belonging(larger(itself, other.itself), all);
    }

    Below at(Inheritance commit, Id table, Lsn change) {
        return itself == Below.YES ? itself : larger(itself, commit.isBelow(table, parents, change));
    }

    private static Below larger(Below a, Below b) {
        return a.compareTo(b) >= 0 ? a : b;
    }
}
