package io.tidemark.pipeline.restore.undo;

import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.pipeline.restore.scratch.ScratchServer.value;

import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.wal.encoding.ServerEncoding;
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

    /** @param leftOut the tables that the transaction has changed too, and that the script does not cover */
    static void requireParents(PostgresConnection session, List<Undo.Table> covered, List<UndoTable> leftOut) {
        String roots = leftOut.stream()
                .map(table -> Long.toString(table.tree().root()))
                .collect(Collectors.joining(",", "('{", "}'::oid[])"));
        for (QueryResult.Row key : awaitList(session.rows(CASCADES + roots))) {
            String child = ServerEncoding.shown(value(key, 0));
            String column = ServerEncoding.shown(value(key, 1));
            String parent = ServerEncoding.shown(value(key, 2));
            if (covered.stream()
                    .anyMatch(table -> table.table().equals(child)
                            && table.changedColumns().contains(column))) {
                throw new RefusedForSafety(
                        child + "." + column + " has followed the key of " + parent
                                + ", and a script without that table could give rows to other parents",
                        "name " + parent + " with another --table");
            }
        }
    }
}
