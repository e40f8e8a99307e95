package io.tidemark.it.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Shipped;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Measures what a synchronous receiver costs pgbench, beside {@code pg_receivewal --synchronous}. It asserts no figure. */
@ExtendWith(TestEnvironment.Provided.class)
final class SynchronousCostTest {
    private static final Pattern RATE = Pattern.compile("(?m)^tps = ([0-9.]+)");
    private static final int ROUNDS = 3;
    private static final String SECONDS = "8";

    private final Cluster cluster;
    private final TestEnvironment environment;
    private final Map<String, List<Double>> rates = new TreeMap<>();

    SynchronousCostTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void pgbench_commitsWithEachSynchronousStandby() throws Exception {
        assumeTrue(Effort.atLeast(2), "needs -Dtidemark.effort=2: this is a benchmark");
        Path clients = PostgresClients.programs();
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("fsync", "on", "archive_command", "true"));
        server.start();
        String connection = cluster.connection(server) + " dbname=postgres";
        run(clients, "pgbench", "--initialize", "--scale=10", connection);
        cluster.programs()
                .start(
                        List.of(
                                clients.resolve("pg_receivewal").toString(),
                                "--synchronous",
                                "--directory=" + cluster.newDirectory("received"),
                                "--dbname=" + connection),
                        Path.of("/"));
        // The usual options of Java count here, and not those with which tests start it quickly.
        WalReceiver.name(cluster, server);
        cluster.product()
                .with(cluster.programs()
                        .with(Map.of("TIDEMARK_JAVA", Shipped.java().toString(), "TIDEMARK_JAVA_OPTS", "")))
                .start("receive", "--synchronous", "--set", WalReceiver.connection(cluster));
        try (Connection session = server.connect()) {
            // Round 0 warms Java up.
            for (int round = 0; round <= ROUNDS; round++) {
                for (String standby : List.of("", "pg_receivewal", "tidemark")) {
                    for (String clientCount : round == 0 ? List.of("8") : List.of("1", "8")) {
                        double rate = rate(session, standby, clients, "--client=" + clientCount, connection);
                        if (round > 0) {
                            rates.computeIfAbsent(
                                            clientCount + " clients, waiting for '" + standby + "'",
                                            any -> new ArrayList<>())
                                    .add(rate);
                        }
                    }
                }
            }
        }
        rates.forEach((kind, all) -> System.out.println("transactions per second, " + kind + ": " + all));
        assertThat(rates.values()).allSatisfy(all -> assertThat(all).allMatch(rate -> rate > 0));
    }

    /** The standbys that nobody waits for are stopped meanwhile, so that they take no processor time. */
    private double rate(Connection session, String standby, Path clients, String clientCount, String connection)
            throws Exception {
        Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = '" + standby + "'");
        Cluster.execute(session, "SELECT pg_reload_conf()");
        Cluster.await(
                session,
                "SELECT count(*) = 2 FROM pg_stat_replication WHERE flush_lsn = pg_current_wal_flush_lsn()",
                "both have caught up");
        List<String> others = Cluster.texts(
                session, "SELECT pid FROM pg_stat_replication WHERE application_name <> '" + standby + "'");
        signal("-STOP", others);
        try {
            Matcher rate =
                    RATE.matcher(run(clients, "pgbench", "--no-vacuum", "--time=" + SECONDS, clientCount, connection));
            assertThat(rate.find()).isTrue();
            return Double.parseDouble(rate.group(1));
        } finally {
            signal("-CONT", others);
        }
    }

    private void signal(String signal, List<String> processes) {
        processes.forEach(pid -> assertThat(cluster.programs()
                        .run(List.of("sh", "-c", "kill $0 $1", signal, pid), Path.of("/"), Duration.ofMinutes(1))
                        .exit())
                .isZero());
    }

    private String run(Path clients, String program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(clients.resolve(program).toString()));
        command.addAll(List.of(arguments));
        Programs.Outcome outcome = cluster.programs().run(command, Path.of("/"), Duration.ofMinutes(5));
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome.output();
    }
}
