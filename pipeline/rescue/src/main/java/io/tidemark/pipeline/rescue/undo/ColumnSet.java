package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Collects the {@link History.Columns} of several updates. */
final class ColumnSet {
    private final Set<String> certain = new TreeSet<>();
    private final Set<String> possibly = new TreeSet<>();

    static ColumnSet of(List<String> certain, List<String> possibly) {
        ColumnSet columns = new ColumnSet();
        columns.certain.addAll(certain);
        columns.possibly.addAll(possibly);
        return columns;
    }

    void add(ColumnSet other) {
        certain.addAll(other.certain);
        possibly.addAll(other.possibly);
    }

    History.Columns told() {
        return new History.Columns(
                certain.stream().map(ServerEncoding::shown).toList(),
                possibly.stream()
                        .filter(name -> !certain.contains(name))
                        .map(ServerEncoding::shown)
                        .toList());
    }
}
