package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** The steps in which users change production. */
final class Writes {
    static final String POINT = "restore point ";
    static final String DROP = "DROP TABLE ";

    private static final int IDS = 600;

    private Writes() {}

    /** Makes the table that is never dropped. */
    static void begin(History history) throws SQLException {
        history.commit("CREATE EXTENSION amcheck", Contents.EMPTY);
        create(history, "t0", "");
        if (history.layout().keyServer()) {
            rotateKey(history);
        }
        if (history.layout().tablespace()) {
            tablespace(history);
        }
        rows(history);
    }

    /** Commits a few transactions. Some are small, and some fill most of a WAL segment. */
    static void rows(History history) throws SQLException {
        for (int i = history.random().nextInt(3); i >= 0; i--) {
            transaction(history, history.random().nextInt(3) == 0 ? IDS : 5);
        }
    }

    static void transaction(History history, int size) throws SQLException {
        transaction(history, history.oneOf(history.ledger().contents().tables().keySet()), size);
    }

    static void transaction(History history, String table, int size) throws SQLException {
        Random random = history.random();
        Contents before = history.ledger().contents();
        Map<Integer, String> changed = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            changed.put(random.nextInt(IDS), text(random));
        }
        int deleted = random.nextInt(IDS);
        changed.remove(deleted);
        Connection session = history.production().session();
        try (PreparedStatement change = session.prepareStatement("""
                WITH gone AS (DELETE FROM %1$s WHERE id = ?)
                INSERT INTO %1$s SELECT * FROM unnest(?::integer[], ?::text[])
                ON CONFLICT (id) DO UPDATE SET content = excluded.content
                """.formatted(table))) {
            change.setInt(1, deleted);
            change.setArray(2, session.createArrayOf("integer", changed.keySet().toArray()));
            change.setArray(3, session.createArrayOf("text", changed.values().toArray()));
            change.executeUpdate();
        }
        Map<Integer, String> rows = new TreeMap<>(before.tables().get(table));
        rows.remove(deleted);
        rows.putAll(changed);
        history.committed(changed.size() + " rows into " + table, before.withTable(table, rows));
    }

    /** Commits a transaction whose commit record has more than 1 MiB, and restores the moment right after it. */
    static void largeCommit(History history) throws SQLException, IOException {
        Contents before = history.ledger().contents();
        Map<Integer, String> rows = new TreeMap<>(before.tables().get("t0"));
        String content = history.production().newName("large");
        rows.put(IDS, content);
        Cluster.execute(history.production().session(), """
                DO $$ BEGIN
                    CREATE TEMPORARY TABLE scratch (id integer) ON COMMIT DROP;
                    FOR i IN 1..270000 LOOP
                        BEGIN INSERT INTO scratch VALUES (i); EXCEPTION WHEN OTHERS THEN RAISE; END;
                    END LOOP;
                    INSERT INTO t0 VALUES (%d, '%s') ON CONFLICT (id) DO UPDATE SET content = excluded.content;
                END $$
                """.formatted(IDS, content));
        history.committed("270000 subtransactions", before.withTable("t0", rows));
        CommitLedger.Commit commit = history.ledger().head();
        history.archiveEverything();
        new Restores(history)
                .copy(new Target(
                        List.of("--time", commit.after().toString()),
                        List.of(commit),
                        commit.timeline(),
                        promises -> promises.covers(commit.after())));
    }

    /** Returns text that does not compress well. */
    private static String text(Random random) {
        StringBuilder text = new StringBuilder();
        for (int words = 40 + random.nextInt(100); words > 0; words--) {
            text.append(Long.toString(random.nextLong(), 36));
        }
        return text.toString();
    }

    /** Creates, drops or truncates a table. There are few names, so they are used again. */
    static void table(History history) throws SQLException {
        Contents before = history.ledger().contents();
        String table = "t" + (1 + history.random().nextInt(2));
        if (!before.tables().containsKey(table)) {
            create(history, table, "");
            rows(history);
        } else if (history.random().nextInt(3) == 0) {
            history.commit("TRUNCATE " + table, before.withTable(table, Map.of()));
        } else {
            history.commit(DROP + table, before.withoutTable(table));
        }
    }

    static void create(History history, String table, String where) throws SQLException {
        // A backup always reads the first MiB of a file, so summaries need longer tables. These have one row in a page.
        String sparse = history.layout().summaries() && !where.contains("fillfactor") ? " WITH (fillfactor = 10)" : "";
        history.commit(
                "CREATE TABLE " + table + " (id integer PRIMARY KEY, content text NOT NULL)" + sparse + where,
                history.ledger().contents().withTable(table, Map.of()));
    }

    static void tablespace(History history) throws SQLException {
        String name = history.production().newName("space");
        Path directory = history.production().cluster().newDirectory(name);
        history.commit(
                "CREATE TABLESPACE " + name + " LOCATION '" + directory + "'",
                history.ledger().contents());
        create(history, "in_" + name, " TABLESPACE " + name);
        rows(history);
    }

    /** Creates or drops a database. Its files are copied, which writes little WAL. */
    static void database(History history) throws SQLException {
        Contents before = history.ledger().contents();
        String name = "db" + history.random().nextInt(2);
        history.commit(
                before.databases().contains(name)
                        ? "DROP DATABASE " + name
                        : "CREATE DATABASE " + name + " TEMPLATE template0 STRATEGY file_copy",
                before.toggling(name));
    }

    /** Writes a table again, or one of the catalogs that hold the names of tables. */
    static void vacuumFull(History history) throws SQLException {
        history.commit(
                "VACUUM FULL " + history.oneOf(List.of("t0", "pg_class", "pg_class, pg_namespace, pg_database, t0")),
                history.ledger().contents());
        if (history.layout().encrypted()) {
            // Early builds of Percona's server write a plain file here. A later restore would get the blame for that.
            assertThat(PgTde.plainRelations(history.production().session()))
                    .as("relations that the server in -Dtidemark.pg_tde has decrypted with VACUUM FULL")
                    .isEmpty();
        }
    }

    /** Makes a restore point, and then a commit that changes nothing, which the ledger records under its name. */
    static void restorePoint(History history) throws SQLException {
        String name = history.production().newName("point");
        Connection session = history.production().session();
        Cluster.execute(session, "SELECT pg_create_restore_point('" + name + "')");
        Cluster.execute(session, "COMMENT ON TABLE t0 IS '" + name + "'");
        history.committed(POINT + name, history.ledger().contents());
    }

    static void rotateKey(History history) throws SQLException {
        PgTde.rotate(
                history.production().session(),
                history.production().newName("key"),
                history.production().provider());
        rows(history);
    }
}
