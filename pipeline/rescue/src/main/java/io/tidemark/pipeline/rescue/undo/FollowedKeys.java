package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Refuses a script that would set a foreign key back, but not the key that it has followed by a cascade. The old value may belong to
 * another parent now, and no constraint would notice that. Blocks.
 */
final class FollowedKeys {
    private static final String CASCADES = """
            SELECT conrelid::regclass, quote_ident(attname), coalesce(pg_partition_root(confrelid), confrelid::regclass)
            FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
            WHERE contype = 'f' AND confupdtype IN ('c', 'n', 'd') AND coalesce(pg_partition_root(confrelid)::oid, confrelid) = ANY""";

    private FollowedKeys() {}

    /** A column of a foreign key that follows its parent. The names are for people. */
    record Cascade(String child, String column, String parent) {}

    /** @param leftOut the tables that the transaction has changed too, and that the script does not cover */
    static List<Cascade> from(PostgresConnection session, List<UndoTable> leftOut) {
        String roots = leftOut.stream()
                .map(table -> Long.toString(table.tree().root()))
                .collect(Collectors.joining(",", "('{", "}'::oid[])"));
        return awaitList(session.rows(CASCADES + roots)
                .map(key -> new Cascade(
                        ServerEncoding.shown(value(key, 0)),
                        ServerEncoding.shown(value(key, 1)),
                        ServerEncoding.shown(value(key, 2)))));
    }

    static void requireParents(List<Cascade> cascades, List<Undo.Table> covered) {
        for (Cascade key : cascades) {
            if (covered.stream()
                    .anyMatch(table -> table.table().equals(key.child())
                            && table.changedColumns().contains(key.column()))) {
                throw new RefusedForSafety(
                        key.child() + "." + key.column() + " has followed the key of " + key.parent()
                                + ", and a script without that table could give rows to other parents",
                        "name " + key.parent() + " with another --table");
            }
        }
    }
}
