package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The accident is still in the server's {@code pg_wal}, and the archive has an older statement of the same kind. */
@ExtendWith(TestEnvironment.Provided.class)
final class FreshAccidentTest {
    private static final String ARCHIVED_ONLY = "--archived-wal-only";
    private static final String SEGMENT = "SELECT pg_walfile_name(pg_current_wal_insert_lsn())";

    private final TestEnvironment environment;

    FreshAccidentTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "pg_tde"})
    void databaseThatWasJustDropped_comesBackWithAllRows(String kind) throws IOException, SQLException {
        try (Cluster cluster =
                kind.equals("plain") ? Cluster.of(environment).withoutPgTde() : Cluster.encrypted(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            try (Connection session = server.connect()) {
                shop(server, session, 10);
                cluster.backup(server);
                Cluster.execute(session, "DROP DATABASE shop WITH (FORCE)");
                shop(server, session, 5000);
                Cluster.archiveEverything(session);
                String since = "--since=" + Cluster.text(session, "SELECT clock_timestamp()");
                Cluster.execute(session, "DROP DATABASE shop WITH (FORCE)");
                // The configured connection names the database that is gone.
                String reach = reach(cluster.connection(server) + " dbname=shop");
                Path files = cluster.newDirectory("files");
                String pgDump = "--pg-dump=" + cluster.clients().resolve("pg_dump");
                String segment = Cluster.text(session, SEGMENT);

                assertThat(List.of(
                                cluster.run("wal", "find", "--dropped", reach).output(),
                                cluster.run(
                                                "restore",
                                                "--dry-run",
                                                "--to",
                                                files + "/copy",
                                                "--before=drop database shop",
                                                reach)
                                        .output(),
                                cluster.run(
                                                "extract",
                                                "--dry-run",
                                                "--out",
                                                files + "/shop.dump",
                                                "--before=drop database shop",
                                                "--allow-plaintext-file",
                                                pgDump,
                                                reach)
                                        .output()))
                        .allMatch(said -> said.contains("the server has later WAL"));
                assertThat(Cluster.text(session, SEGMENT)).isEqualTo(segment);

                List<String> words = new ArrayList<>(List.of(
                        "--before=drop database shop",
                        "--out",
                        files + "/shop.dump",
                        "--allow-plaintext-file",
                        pgDump,
                        reach));
                assertThat(cluster.fails(8, "extract", words.toArray(String[]::new)))
                        .contains("2 transactions match");
                words.add(since);

                assertThat(cluster.run("extract", words.toArray(String[]::new)).output())
                        .contains("that is all that the server had written");
                assertThat(rowsIn(cluster, files.resolve("shop.dump"))).isEqualTo(5000);
            }
        }
    }

    private static void shop(PostgresServer server, Connection session, int rows) throws SQLException {
        Cluster.execute(session, "CREATE DATABASE shop");
        String extensions = Cluster.text(session, "SELECT string_agg(extname, ' ') FROM pg_extension");
        try (Connection shop = server.connect("shop")) {
            if (extensions.contains("pg_tde")) {
                Cluster.execute(shop, "CREATE EXTENSION pg_tde");
            }
            Cluster.execute(shop, "CREATE TABLE orders AS SELECT 'order ' || generate_series(1, " + rows + ") AS note");
        }
    }

    private static long rowsIn(Cluster cluster, Path dump) {
        Programs.Outcome printed = cluster.programs()
                .run(
                        List.of(
                                cluster.clients().resolve("pg_restore").toString(),
                                "--data-only",
                                "--file=-",
                                dump.toString()),
                        cluster.directory(),
                        Duration.ofMinutes(2));
        return printed.output()
                .lines()
                .filter(line -> line.startsWith("order "))
                .count();
    }

    private static String reach(String connection) {
        return "--set=cluster.prod.connection=" + connection;
    }

    @Test
    void walThatDoesNotArrive_isRefused_unlessTheUserGoesOn() throws IOException, SQLException {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            try (Connection session = server.connect()) {
                Cluster.execute(session, "CREATE TABLE orders AS SELECT generate_series(1, 100) AS id");
                cluster.backup(server);
                Cluster.execute(session, "DELETE FROM orders WHERE id = 1");
                Cluster.archiveEverything(session);
                Standby standby = Standby.of(cluster, server, "standby", "");
                Cluster.execute(session, "ALTER SYSTEM SET archive_command = ''");
                Cluster.execute(session, "SELECT pg_reload_conf()");
                Cluster.execute(session, "DELETE FROM orders");
                standby.await("SELECT count(*) = 0 FROM orders", "the standby has replayed the DELETE");
                cluster.newDirectory("copies");
                String primary = reach(cluster.connection(server));

                assertThat(refused(cluster, reach(cluster.connection(standby.server()))))
                        .contains("leads to a standby");
                assertThat(refused(cluster, primary + " user=nobody")).contains("does not say where its WAL ends");
                // The kernel accepts the connections of a frozen server, as it does those of this socket.
                try (ServerSocket frozen = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
                    assertThat(refused(cluster, reach("host=127.0.0.1 sslmode=disable port=" + frozen.getLocalPort())))
                            .contains("does not say where its WAL ends");
                }
                assertThat(refused(cluster, primary)).contains("has not arrived within");
                assertThat(cluster.run("restore", restore(cluster, "copy", primary, ARCHIVED_ONLY))
                                .output())
                        .contains("1 row of public.orders was deleted", "the server has later WAL");

                Cluster.execute(
                        session,
                        "ALTER SYSTEM SET archive_command = '"
                                + cluster.product().archiveCommand().replace("'", "''") + "'");
                Cluster.execute(session, "SELECT pg_reload_conf()");
                Cluster.archiveEverything(session);
                assertThat(cluster.fails(8, "restore", restore(cluster, "refused", primary)))
                        .contains("2 transactions match", "99 rows of public.orders");
                cluster.destroy(standby.server());
            }
            String gone = reach(cluster.connection(server));
            cluster.destroy(server);
            assertThat(cluster.fails(8, "restore", restore(cluster, "refused", gone)))
                    .contains("2 transactions match", "it is not known whether the server has later WAL");
        }
    }

    private static String refused(Cluster cluster, String reach) {
        String said = cluster.fails(8, "restore", restore(cluster, "refused", reach));
        System.out.println(said);
        assertThat(said).contains(ARCHIVED_ONLY);
        assertThat(cluster.directory().resolve("copies/refused/PG_VERSION")).doesNotExist();
        return said;
    }

    private static String[] restore(Cluster cluster, String into, String... more) {
        return Stream.concat(
                        Stream.of(
                                "--to",
                                cluster.directory() + "/copies/" + into,
                                "--before",
                                "delete from orders",
                                "--yes"),
                        Stream.of(more))
                .toArray(String[]::new);
    }
}
