package io.tidemark.it.wal;

import java.util.List;
import java.util.Random;

/** Draws DDL and maintenance for the tables that exist. The server refuses many of the statements, and their transactions are rolled back. */
final class DrawnStatements {
    private static final String COLUMNS = "(id integer, part integer, note text)";
    private static final List<String> CATALOGS =
            List.of("pg_class", "pg_namespace", "pg_inherits", "pg_attribute", "pg_depend", "pg_type");

    private final Random random;
    private int made;

    DrawnStatements(Random random) {
        this.random = random;
    }

    <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Returns the statements that make a table, which is partitioned now and then. */
    String creation(String schema) {
        String table = schema + ".t" + ++made;
        return switch (random.nextInt(4)) {
            case 0 ->
                "CREATE TABLE " + table + COLUMNS + " PARTITION BY LIST (part); " + partition(table, "0") + "; "
                        + partition(table, "1, 2");
            case 1 -> "CREATE TABLE " + table + " (id integer, part integer, note text, UNIQUE (id, part))";
            default -> "CREATE TABLE " + table + COLUMNS;
        };
    }

    private String partition(String parent, String values) {
        return "CREATE TABLE p" + ++made + " PARTITION OF " + parent + " FOR VALUES IN (" + values + ")";
    }

    /**
     * Returns DDL that may run in a transaction, and that neither drops nor truncates.
     *
     * @param parent of the table; any other table if it has none
     */
    String change(String table, String other, String parent, String schema) {
        String alter = "ALTER TABLE " + table + " ";
        String name = table.substring(table.indexOf('.') + 1);
        return switch (random.nextInt(22)) {
            case 20, 21 -> "LOCK ONLY " + parent;
            case 0, 1 -> alter + "RENAME TO r" + ++made;
            case 2 -> alter + "RENAME TO r" + ++made + "; ALTER TABLE " + other + " RENAME TO " + name;
            case 3 -> alter + "SET SCHEMA " + schema;
            case 4, 5 -> alter + "ALTER id TYPE " + oneOf(List.of("bigint", "integer")) + " USING id + 0";
            case 6 -> alter + "ADD c" + ++made + " float DEFAULT random(); " + alter + "DROP c" + made;
            case 7 -> alter + "SET TABLESPACE " + oneOf(List.of("other", "pg_default"));
            case 8 -> alter + "SET UNLOGGED; " + alter + "SET LOGGED";
            case 9 -> "CREATE INDEX i" + ++made + " ON " + table + " (part); CLUSTER " + table + " USING i" + made;
            case 10 -> "REINDEX TABLE " + table;
            case 11 -> "GRANT " + oneOf(List.of("SELECT", "INSERT", "UPDATE")) + " ON " + table + " TO PUBLIC";
            case 12 -> partition(parent, Integer.toString(random.nextInt(5)));
            case 13, 14 -> "ALTER TABLE " + parent + " DETACH PARTITION " + table;
            case 15 -> "ALTER TABLE " + parent + " ATTACH PARTITION " + other + " DEFAULT";
            case 16 -> alter + "INHERIT " + other;
            case 17 -> alter + "NO INHERIT " + parent;
            // With an update in a subtransaction, the lock makes a multixact.
            case 18 ->
                "SELECT FROM pg_class WHERE oid = '" + table + "'::regclass FOR KEY SHARE; SAVEPOINT locked; " + alter
                        + "RENAME TO r" + ++made + "; RELEASE locked";
            default ->
                "SELECT FROM pg_class WHERE oid = '" + table + "'::regclass FOR "
                        + oneOf(List.of("KEY SHARE", "SHARE", "UPDATE"));
        };
    }

    String schemaRename(String schema) {
        return "ALTER SCHEMA " + schema + " RENAME TO s" + ++made;
    }

    /** Returns a statement that must run outside of a transaction. */
    String maintenance(String table, String parent) {
        return switch (random.nextInt(16)) {
            case 0, 1, 2, 3 -> "VACUUM FULL " + table;
            case 4 -> "VACUUM (FREEZE, ANALYZE, SKIP_LOCKED)";
            case 5 -> "VACUUM " + oneOf(CATALOGS);
            case 6 -> "VACUUM FULL " + oneOf(CATALOGS);
            case 7 -> "REINDEX TABLE CONCURRENTLY " + table;
            case 8 -> "ALTER TABLE " + parent + " DETACH PARTITION " + table + " CONCURRENTLY";
            case 9, 10 -> "CHECKPOINT";
            default -> "SELECT pg_switch_wal()";
        };
    }
}
