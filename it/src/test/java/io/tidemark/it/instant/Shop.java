package io.tidemark.it.instant;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * A cluster whose tables are large enough to be filled later, and a way to tell whether a server has all their rows. Each transfer adds to the
 * balance of some accounts, and notes that in the table {@code moves}.
 */
final class Shop {
    static final String SECRET = "owner-of-account";
    static final int ACCOUNTS = 60_000;

    private Shop() {}

    /** Makes the tables, and takes a backup. The WAL after it has transfers, and is archived. */
    static PostgresServer open(Cluster cluster) throws SQLException {
        return open(cluster, session -> {});
    }

    interface Preparation {
        void on(Connection session) throws SQLException;
    }

    /** Does the same, with more work before the backup. */
    static PostgresServer open(Cluster cluster, Preparation more) throws SQLException {
        cluster.giveDirectory();
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(
                "listen_addresses",
                "127.0.0.1",
                "unix_socket_directories",
                "",
                "shared_buffers",
                "2MB",
                "log_min_messages",
                "warning"));
        server.start();
        try (Connection session = server.connect()) {
            execute(session, "CREATE EXTENSION amcheck");
            execute(session, "CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL, owner text)");
            execute(
                    session,
                    "INSERT INTO accounts SELECT g, 0, '" + SECRET
                            + "' || repeat(md5(g::text), 4) FROM generate_series(1, " + ACCOUNTS + ") g");
            execute(session, "CREATE TABLE moves (amount int NOT NULL)");
            for (String table : List.of("shrunk", "dropped", "rewritten")) {
                execute(session, "CREATE TABLE " + table + " AS SELECT g FROM generate_series(1, 100000) g");
            }
            execute(session, "CREATE DATABASE other");
            try (Connection other = server.connect("other")) {
                execute(other, "CREATE TABLE t USING heap AS SELECT g FROM generate_series(1, 100000) g");
            }
            more.on(session);
            execute(session, "VACUUM FREEZE");
            cluster.backup(server);
            transfer(session, 1, 20);
            Cluster.archiveEverything(session);
        }
        return server;
    }

    /** Commits the transfers with these numbers, each alone. */
    static void transfer(Connection session, int first, int last) throws SQLException {
        for (int number = first; number <= last; number++) {
            long from = number * 7919L % (ACCOUNTS - 100) + 1;
            execute(
                    session,
                    "WITH moved AS (UPDATE accounts SET balance = balance + 1 WHERE id >= %d AND id < %d RETURNING 1) INSERT INTO moves SELECT count(*) FROM moved"
                            .formatted(from, from + 100));
        }
    }

    /** Fails unless the server has all accounts, and exactly so many transfers. It reads every page. */
    static void requireTransfers(PostgresServer server, int transfers) throws SQLException {
        try (Connection session = server.connect()) {
            assertThat(text(
                            session,
                            "SELECT count(*) || ' ' || sum(balance) || ' ' || (SELECT count(*) FROM moves) FROM accounts WHERE owner = '"
                                    + SECRET + "' || repeat(md5(id::text), 4)"))
                    .isEqualTo(ACCOUNTS + " " + transfers * 100 + " " + transfers);
            IntegrityCheck.check(session);
        }
    }
}
