package io.tidemark.it.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.DebianProgram;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The connection of a cluster leads to PgBouncer, which shares one session of the server among all its clients. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PoolerTest {
    private static final DebianProgram PGBOUNCER = new DebianProgram("pgbouncer", List.of("pgbouncer"))
            .withLibraries("libc-ares2", "libcares2", "libevent-2.1-7", "libevent-2.1-7t64");

    /** An administrator gets this list by adding each parameter that PgBouncer refuses. */
    private static final String ALL_PARAMETERS =
            "search_path,role,local_preload_libraries,transform_null_equals,array_nulls,quote_all_identifiers,"
                    + "intervalstyle,extra_float_digits,bytea_output,client_min_messages,default_transaction_isolation,"
                    + "exit_on_error,jit,statement_timeout,lock_timeout,idle_in_transaction_session_timeout,"
                    + "idle_session_timeout,wal_sender_timeout,tcp_user_timeout,replication";

    private static final String SET_IN_SESSION = "SELECT name FROM pg_settings WHERE source = 'session' AND name NOT IN"
            + " ('application_name', 'client_encoding', 'DateStyle', 'TimeZone', 'extra_float_digits')";

    private final Path program;
    private final Cluster cluster;
    private final PostgresServer server;

    PoolerTest(TestEnvironment environment) {
        program = PGBOUNCER.file();
        cluster = Cluster.of(environment);
        cluster.initRepositories();
        server = cluster.newServer(Map.of(), "--wal-segsize=1");
    }

    @BeforeAll
    void start() {
        server.start();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"extra_float_digits", ALL_PARAMETERS})
    void checkAndBackup_nameThePooler_andLeaveNoSetting(String ignored) throws IOException, SQLException {
        int port = ChildServer.freePort();
        ChildServer pooler = pooler(port, ignored);
        pooler.start();
        try {
            String connection =
                    "cluster.prod.connection=host=127.0.0.1 user=postgres dbname=postgres sslmode=disable port=" + port;
            List<Programs.Outcome> outcomes = List.of(
                    cluster.product().run("check", "--set", connection),
                    cluster.product().run("backup", "--set", connection));

            String address = "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres&preferQueryMode=simple";
            try (Connection next = DriverManager.getConnection(address)) {
                assertThat(Cluster.texts(next, SET_IN_SESSION)).isEmpty();
            }
            assertThat(outcomes).allSatisfy(outcome -> {
                System.out.println(outcome.said());
                assertThat(outcome.exit()).as(outcome.said()).isEqualTo(7);
                assertThat(outcome.said()).contains("PgBouncer").doesNotContain("pg_hba.conf");
            });
        } finally {
            pooler.kill();
        }
    }

    private ChildServer pooler(int port, String ignored) throws IOException {
        Path settings = cluster.newFile("pgbouncer-" + port + ".ini", """
                [databases]
                postgres = host=127.0.0.1 port=%d user=postgres password=scratch
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                default_pool_size = 1
                ignore_startup_parameters = %s
                """.formatted(server.port(), port, ignored)
                .getBytes(StandardCharsets.UTF_8));
        List<String> command = new ArrayList<>(List.of(program.toString(), settings.toString()));
        if (System.getProperty("user.name").equals("root")) {
            command.add(1, "--user=" + cluster.user());
        }
        return new ChildServer(
                command,
                Map.of("LD_LIBRARY_PATH", program.resolveSibling("lib").toString()),
                List.of(port),
                cluster.directory().resolve("pgbouncer-" + port + ".log"));
    }
}
