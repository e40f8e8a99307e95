package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.scheduler.Schedulers;

/** No timeout of the user ends a session of Tidemark, whether it is set for the server, the database, the role or the connection. */
@ExtendWith(TestEnvironment.Provided.class)
final class ServerTimeoutsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    static IntStream versions() {
        return Effort.atLeast(2) ? IntStream.rangeClosed(15, Cluster.NEWEST) : IntStream.of(17);
    }

    @ParameterizedTest
    @MethodSource("versions")
    void backup_thatOutlastsEveryTimeout_succeeds(int major, TestEnvironment environment) throws Exception {
        List<String> timeouts = new ArrayList<>(List.of(
                "idle_session_timeout",
                "statement_timeout",
                "idle_in_transaction_session_timeout",
                "lock_timeout",
                "wal_sender_timeout",
                "tcp_user_timeout"));
        if (major >= 17) {
            timeouts.add("transaction_timeout");
        }
        try (Cluster cluster = new Cluster(environment, major, List.of("local"))) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
            server.start();
            try (Connection session = server.connect()) {
                for (String timeout : timeouts) {
                    Cluster.execute(session, "SET " + timeout + " = 0");
                    for (String scope : List.of("SYSTEM", "DATABASE postgres", "ROLE CURRENT_USER")) {
                        Cluster.execute(session, "ALTER " + scope + " SET " + timeout + " = '1s'");
                    }
                }
                Cluster.execute(session, "SELECT pg_reload_conf()");
            }

            // An empty cluster has more than 20 MiB, so at this rate the backup is longer than the timeouts.
            assertThat(Cluster.label(cluster.backup(server, "--max-rate", "8MiB")))
                    .isNotEmpty();
            requireOff(cluster.connection(server) + " options='-c statement_timeout=1s'", timeouts);
        }
    }

    private static void requireOff(String connection, List<String> timeouts) {
        EventLoops loops = EventLoops.open(1);
        PostgresClient client = new PostgresClient(loops, Schedulers.boundedElastic(), new SecureRandom());
        // The password file belongs to the server's account, which this process need not be.
        ConnectionSettings settings = ConnectionSettings.parse(connection, Map.of("PGPASSWORD", "scratch"));
        try {
            for (SessionMode mode : SessionMode.values()) {
                PostgresConnection session = client.connect(settings, mode).block(LIMIT);
                for (String timeout : timeouts) {
                    // A replication connection cannot set this one, and runs no transaction that it could end.
                    if (mode == SessionMode.SQL || !timeout.equals("transaction_timeout")) {
                        assertThat(session.show(timeout).block(LIMIT))
                                .as(timeout + " of " + mode)
                                .isEqualTo(expected(timeout, mode));
                    }
                }
                session.close().block(LIMIT);
            }
        } finally {
            loops.close().block(LIMIT);
        }
    }

    /** The server must drop a receiver that has gone silent. Otherwise its slot stays in use, and no other receiver can take it. */
    private static String expected(String timeout, SessionMode mode) {
        return mode == SessionMode.STREAMING && timeout.equals("wal_sender_timeout") ? "1min" : "0";
    }
}
