package io.tidemark.pipeline.rescue.dump;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Separates the tables of some schemas from their parents in other schemas, on the scratch server. pg_restore would attach a partition
 * first, get keys from its parent, and then fail at the partition's own keys. Blocks.
 */
record OuterParents(SchemaContent content) {
    private static final String LINKS = """
        WITH inside AS (SELECT oid FROM pg_class WHERE %s),
        links AS (
            SELECT inhparent::regclass AS parent, inhrelid::regclass AS child, relispartition, inhdetachpending,
                pg_get_expr(relpartbound, inhrelid) AS bound
            FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid
            WHERE relkind IN ('r', 'p', 'f') AND inhrelid IN (TABLE inside) AND inhparent NOT IN (TABLE inside)),
        keys AS (
            SELECT oid, conrelid::regclass AS owner, conname FROM pg_constraint
            WHERE contype = 'f' AND conparentid = 0 AND confrelid IN (SELECT pg_partition_ancestors(parent) FROM links WHERE relispartition))
        """;

    /** PostgreSQL detaches no partition while a foreign key refers to its rows through the parent. */
    private static final String DROP_KEYS =
            "SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', owner, conname) FROM keys";

    private static final String DETACH = """
        SELECT format('ALTER TABLE %s DETACH PARTITION %s%s', parent, child, CASE WHEN inhdetachpending THEN ' FINALIZE' END)
        FROM links WHERE relispartition""";

    private static final String DISINHERIT =
            "SELECT format('ALTER TABLE %s NO INHERIT %s', child, parent) FROM links WHERE NOT relispartition";

    private static final String ATTACH = """
        SELECT format('ALTER TABLE %s ATTACH PARTITION %s %s', parent, child, bound) FROM links
        WHERE relispartition AND NOT inhdetachpending ORDER BY child""";

    private static final String ADD_KEYS = """
        SELECT format('ALTER TABLE %s ADD CONSTRAINT %I %s', owner, conname, pg_get_constraintdef(oid)) FROM keys
        WHERE owner IN (TABLE inside) ORDER BY oid""";

    /** Detaches the partitions, and returns the statements that attach them again after the load. */
    List<String> detach() {
        List<String> attaching = statements(ATTACH, ADD_KEYS);
        run(statements(DROP_KEYS, DETACH));
        return attaching;
    }

    /** Separates all tables for good. A copy beside the original would otherwise double the rows of their parents. */
    void leave(Notes notes) {
        notes.add(
                "the copies of these tables are no partitions or children of tables in other schemas: ",
                links() + "SELECT DISTINCT child::text FROM links ORDER BY 1");
        run(statements(DROP_KEYS, DETACH, DISINHERIT));
    }

    private String links() {
        return String.format(Locale.ROOT, LINKS, content.scope());
    }

    private List<String> statements(String... queries) {
        List<String> statements = new ArrayList<>();
        for (String query : queries) {
            statements.addAll(content.texts(links() + query));
        }
        return statements;
    }

    private void run(List<String> statements) {
        statements.forEach(
                statement -> awaitDone(content.session().query("BEGIN READ WRITE; " + statement + "; COMMIT")));
    }
}
