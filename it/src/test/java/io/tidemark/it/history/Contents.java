package io.tidemark.it.history;

import io.tidemark.it.cluster.Cluster;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a cluster holds: the rows of each table in the database {@code postgres}, and the names of the other databases. Never
 * changed.
 */
record Contents(Map<String, Map<Integer, String>> tables, Set<String> databases) {
    static final Contents EMPTY = new Contents(Map.of(), Set.of());

    Contents withTable(String name, Map<Integer, String> rows) {
        Map<String, Map<Integer, String>> all = new TreeMap<>(tables);
        all.put(name, rows);
        return new Contents(all, databases);
    }

    Contents withoutTable(String name) {
        Map<String, Map<Integer, String>> all = new TreeMap<>(tables);
        all.remove(name);
        return new Contents(all, databases);
    }

    /** Returns the contents after a database was created, or dropped if it exists. */
    Contents toggling(String database) {
        Set<String> all = new TreeSet<>(databases);
        if (!all.remove(database)) {
            all.add(database);
        }
        return new Contents(tables, all);
    }

    /** Reads a server. A database that DROP DATABASE has begun to remove gets another name, so that it never looks right. */
    static Contents of(Connection session) throws SQLException {
        Map<String, Map<Integer, String>> tables = new TreeMap<>();
        for (String table : Cluster.texts(session, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'")) {
            Map<Integer, String> rows = new TreeMap<>();
            try (Statement statement = session.createStatement();
                    ResultSet row = statement.executeQuery("SELECT id, content FROM " + table)) {
                while (row.next()) {
                    rows.merge(row.getInt(1), row.getString(2), (one, other) -> "this row is there twice");
                }
            }
            if (!idsInIndex(session, table).equals(List.copyOf(rows.keySet()))) {
                rows.put(-1, "an index-only scan finds other rows");
            }
            tables.put(table, rows);
        }
        return new Contents(tables, new TreeSet<>(Cluster.texts(session, """
                SELECT datname || CASE datconnlimit WHEN -2 THEN ' (invalid)' ELSE '' END
                FROM pg_database WHERE datname LIKE 'db%'
                """)));
    }

    @Override
    public String toString() {
        return tables.entrySet().stream()
                        .map(table -> "%s: %d rows #%08x"
                                .formatted(
                                        table.getKey(),
                                        table.getValue().size(),
                                        table.getValue().hashCode()))
                        .collect(Collectors.joining(", "))
                + "; databases " + databases;
    }

    /** An index-only scan believes the visibility map, so it returns deleted rows if that map is out of date. */
    private static List<Integer> idsInIndex(Connection session, String table) throws SQLException {
        Cluster.execute(session, "SET enable_seqscan = off; SET enable_bitmapscan = off");
        try {
            return Cluster.texts(session, "SELECT id FROM " + table + " ORDER BY id").stream()
                    .map(Integer::valueOf)
                    .toList();
        } finally {
            Cluster.execute(session, "RESET enable_seqscan; RESET enable_bitmapscan");
        }
    }
}
