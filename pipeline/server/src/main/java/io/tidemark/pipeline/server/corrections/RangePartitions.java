package io.tidemark.pipeline.server.corrections;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult.Row;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves the rows that this host's order of text puts into another partition. Queries would look for them only there. Blocks.
 *
 * @param session a superuser's, in a database whose indexes are right
 */
record RangePartitions(PostgresConnection session, String database) {
    /** Each row has a partition with rows, its root, the condition of its rows, and a column that an UPDATE can set. */
    private static final String PARTITIONS = """
        SELECT DISTINCT relid, pg_partition_root(relid), coalesce(pg_get_partition_constraintdef(relid), 'true'),
            (SELECT quote_ident(attname) FROM pg_attribute
             WHERE attrelid = pg_partition_root(relid) AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND attidentity <> 'a' ORDER BY attnum LIMIT 1)
        FROM pg_partitioned_table, pg_partition_tree(partrelid) JOIN pg_class c ON c.oid = relid
        WHERE partstrat = 'r' AND (partcollation::oid[] && '%s'::oid[] OR partclass::oid[] && %s) AND relkind = 'r' AND relpersistence <> 't' ORDER BY 2, 1""";

    /** The planner trusts the bounds. Foreign keys and most triggers must not take a move for a DELETE. Clients may write between two counts. */
    private static final String WITHOUT_PRUNING =
            "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL enable_partition_pruning = off;"
                    + " SET LOCAL constraint_exclusion = off; SET LOCAL session_replication_role = replica";

    private record Partition(String name, String root, String condition, String column) {}

    /**
     * Returns what the user should know.
     *
     * @param collations the OIDs of the changed ones, as an array of SQL
     */
    List<String> correct(String collations) {
        Map<String, List<Partition>> byRoot =
                rows(String.format(Locale.ROOT, PARTITIONS, collations, ChangedCollations.OF_PARTS)).stream()
                        .map(row ->
                                new Partition(text(row, 0), text(row, 1), text(row, 2), Objects.toString(row.text(3))))
                        .collect(Collectors.groupingBy(Partition::root, TreeMap::new, Collectors.toList()));
        List<String> notes = new ArrayList<>();
        byRoot.forEach((root, partitions) -> {
            rows(WITHOUT_PRUNING);
            long moved = partitions.stream().mapToLong(this::moveStrays).sum();
            rows("SET LOCAL enable_partition_pruning = on");
            partitions.forEach(this::requireFound);
            rows("COMMIT");
            if (moved > 0) {
                notes.add("in database " + database + ", " + Plural.of(moved, "row") + " of "
                        + ServerEncoding.shown(root) + " had to move to another partition");
            }
        });
        return notes;
    }

    /** An UPDATE through the root moves each row that fails the condition of its partition. */
    private long moveStrays(Partition partition) {
        String strays = " FROM ONLY " + partition.name() + " WHERE NOT (" + partition.condition() + ")";
        long count = count(strays);
        if (count > 0) {
            try {
                rows("UPDATE " + partition.root() + " SET " + partition.column() + " = " + partition.column()
                        + " WHERE tableoid = " + SqlText.literal(partition.name())
                        + "::regclass AND ctid = ANY (ARRAY(SELECT ctid" + strays + "))");
            } catch (PostgresFailed failure) {
                throw wrong(
                        partition,
                        HintedMessage.read(String.valueOf(failure.getMessage())).text(),
                        failure);
            }
        }
        return count;
    }

    /** In the new order, two ranges may overlap. */
    private void requireFound(Partition partition) {
        long stored = count(" FROM ONLY " + partition.name());
        if (count(" FROM " + partition.root() + " WHERE " + partition.condition()) != stored) {
            throw wrong(partition, "its range overlaps another one", null);
        }
    }

    private PostgresFailed wrong(Partition partition, String why, @Nullable PostgresFailed cause) {
        return new PostgresFailed(
                "the rows of partition " + ServerEncoding.shown(partition.name()) + " in database " + database
                        + " do not fit this host's order of text: " + why,
                "add a default partition to " + ServerEncoding.shown(partition.root())
                        + ", or give its partitions other bounds",
                cause);
    }

    private long count(String from) {
        return Long.parseLong(text(rows("SELECT count(*)" + from).get(0), 0));
    }

    private List<Row> rows(String sql) {
        return await(session.query(sql)).rows();
    }

    private static String text(Row row, int column) {
        return requireNonNull(row.text(column));
    }
}
