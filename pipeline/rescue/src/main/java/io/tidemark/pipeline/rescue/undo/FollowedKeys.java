package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses a script that would set a foreign key back, but not the key that it has followed by a cascade. The old value may belong to
 * another parent now, and no constraint would notice that. Blocks.
 */
final class FollowedKeys {
    private static final String CASCADES = """
            SELECT conrelid::regclass, quote_ident(own.attname), root::regclass, quote_ident(followed.attname), root
            FROM pg_constraint JOIN pg_attribute own ON own.attrelid = conrelid AND own.attnum = ANY (conkey)
                JOIN pg_attribute followed ON followed.attrelid = confrelid AND followed.attnum = ANY (confkey),
                coalesce(pg_partition_root(confrelid)::oid, confrelid) root
            WHERE contype = 'f' AND confupdtype IN ('c', 'n', 'd') AND root = ANY""";

    private FollowedKeys() {}

    /** A column of a foreign key that follows its parent. The names are for people. */
    record Cascade(String child, String column, String parent, String parentColumn) {}

    /**
     * @param leftOut the tables with changed rows that the script does not cover
     * @param otherColumns the changed columns that it does not cover, by the root of their table
     */
    static List<Cascade> from(
            PostgresConnection session, List<UndoTable> leftOut, Map<Long, Set<String>> otherColumns) {
        Set<Long> whole = leftOut.stream().map(table -> table.tree().root()).collect(Collectors.toSet());
        String roots = Stream.concat(whole.stream(), otherColumns.keySet().stream())
                .map(String::valueOf)
                .collect(Collectors.joining(",", "('{", "}'::oid[])"));
        return awaitList(session.rows(CASCADES + roots)
                .filter(key -> whole.contains(Long.valueOf(value(key, 4)))
                        || otherColumns
                                .getOrDefault(Long.valueOf(value(key, 4)), Set.of())
                                .contains(value(key, 3)))
                .map(key -> new Cascade(
                        ServerEncoding.shown(value(key, 0)),
                        ServerEncoding.shown(value(key, 1)),
                        ServerEncoding.shown(value(key, 2)),
                        ServerEncoding.shown(value(key, 3)))));
    }

    static void requireParents(List<Cascade> cascades, List<Undo.Table> covered) {
        for (Cascade key : cascades) {
            if (covered.stream()
                    .anyMatch(table -> table.table().equals(key.child())
                            && table.changedColumns().contains(key.column()))) {
                throw new RefusedForSafety(
                        key.child() + "." + key.column() + " has followed the key of " + key.parent()
                                + ", and a script without that key could give rows to other parents",
                        "name " + key.parent()
                                + " with another --table. --column and --where must include the changes of its column "
                                + key.parentColumn());
            }
        }
    }
}
