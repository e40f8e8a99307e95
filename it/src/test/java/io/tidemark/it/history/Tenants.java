package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Databases with key providers of their own. A tenant that leaves takes its key ring along. */
final class Tenants {
    private static final String PREFIX = "db_tenant";
    private static final int ROWS = 20;

    private Tenants() {}

    /** A tenant comes, or one of them writes under a new key. */
    static void work(History history) throws SQLException {
        List<String> all = all(history);
        boolean comes = all.isEmpty() || (all.size() < 2 && history.random().nextBoolean());
        String name = comes ? history.production().newName(PREFIX) : history.oneOf(all);
        if (comes) {
            history.commit(
                    "CREATE DATABASE " + name + " TEMPLATE template0 STRATEGY file_copy",
                    history.ledger().contents().toggling(name));
        }
        String rows;
        try (Connection session = history.production().server().connect(name)) {
            Cluster.execute(session, "CREATE EXTENSION IF NOT EXISTS pg_tde");
            if (Cluster.text(session, "SELECT count(*) FROM pg_tde_list_all_database_key_providers()")
                    .equals("0")) {
                Cluster.execute(
                        session, "SELECT pg_tde_add_database_key_provider_file('own', '" + ring(history, name) + "')");
            }
            String key = history.production().newName("key");
            Cluster.execute(session, "SELECT pg_tde_create_key_using_database_key_provider('" + key + "', 'own')");
            Cluster.execute(session, "SELECT pg_tde_set_key_using_database_key_provider('" + key + "', 'own')");
            Cluster.execute(session, """
                    CREATE TABLE IF NOT EXISTS own (id integer PRIMARY KEY, content text);
                    UPDATE own SET content = md5(id::text);
                    INSERT INTO own SELECT id, md5(id::text) FROM generate_series(1, %d) i, LATERAL (SELECT i + count(*) FROM own) next (id)
                    """.formatted(ROWS));
            rows = Cluster.text(session, "SELECT count(*) FROM own");
        }
        history.commit(
                "COMMENT ON DATABASE " + name + " IS '" + rows + "'",
                history.ledger().contents());
    }

    static boolean exist(History history) {
        return !all(history).isEmpty();
    }

    static void leave(History history) throws IOException, SQLException {
        String name = history.oneOf(all(history));
        history.commit("DROP DATABASE " + name, history.ledger().contents().toggling(name));
        Files.deleteIfExists(ring(history, name));
        history.keyWasLost();
        Writes.rotateKey(history);
    }

    /** The comment of a tenant's database says how many rows it had committed before. One more transaction may have followed. */
    static void requireRows(PostgresServer server, String database) throws SQLException {
        if (!database.startsWith(PREFIX)) {
            return;
        }
        try (Connection session = server.connect(database)) {
            int promised = Integer.parseInt(
                    Cluster.text(
                            session,
                            "SELECT coalesce(shobj_description(oid, 'pg_database'), '0') FROM pg_database WHERE datname = current_database()"));
            if (promised > 0) {
                assertThat(
                                Integer.parseInt(
                                        Cluster.text(
                                                session,
                                                "SELECT count(*) FROM own WHERE content = md5(id::text) AND pg_tde_is_encrypted('own')")))
                        .as("encrypted rows of " + database)
                        .isIn(promised, promised + ROWS);
            }
        }
    }

    private static List<String> all(History history) {
        return history.ledger().contents().databases().stream()
                .filter(name -> name.startsWith(PREFIX))
                .sorted()
                .toList();
    }

    private static Path ring(History history, String tenant) {
        return history.production().cluster().keyRing().resolveSibling(tenant + ".per");
    }
}
