package io.tidemark.pipeline.search.names;

import io.tidemark.pipeline.postgres.wal.heap.RelationKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one transaction has removed, for a reader who did not ask for a name.
 *
 * @param schema the name of the schema that was dropped with the tables; null if they have none in common, or it has stayed
 */
public record Loss(RemovedObjects removed, @Nullable String schema) {

    private static final int MOST_TABLES = 5;

    /** Returns the dropped schema, or the dropped tables. Empty if they are many, or if their names at the last moment are not certain. */
    public List<WantedName> toBringBack() {
        String database = removed.databaseName();
        List<RemovedObject> tables = tables(removed);
        // A partitioned table brings its partitions.
        List<RemovedObject> parents = tables.stream()
                .filter(one -> one.kind() == RelationKind.PARTITIONED_TABLE)
                .toList();
        List<RemovedObject> named = parents.isEmpty() ? tables : parents;
        if (database == null
                || tables.stream().map(RemovedObject::oid).distinct().count() < tables.size()) {
            return List.of();
        }
        if (schema != null) {
            return List.of(new WantedName(WantedName.What.SCHEMA, database, schema, null));
        }
        return parents.size() > 1
                        || named.size() > MOST_TABLES
                        || named.stream().anyMatch(one -> one.schema() == null)
                ? List.of()
                : named.stream()
                        .map(one -> new WantedName(WantedName.What.RELATION, database, one.schema(), one.name()))
                        .toList();
    }

    static List<RemovedObject> tables(RemovedObjects removed) {
        return removed.objects().stream()
                .filter(one -> one.how() == RemovedObject.How.DROPPED
                        && (one.kind() == RelationKind.TABLE || one.kind() == RelationKind.PARTITIONED_TABLE))
                .toList();
    }
}
