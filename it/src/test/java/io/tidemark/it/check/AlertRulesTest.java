package io.tidemark.it.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.DebianProgram;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs Prometheus' own test program on the alerts in deploy/monitoring, and checks one of their metrics on a real server. */
@ExtendWith(TestEnvironment.Provided.class)
final class AlertRulesTest {

    private static final DebianProgram PROMTOOL = new DebianProgram("promtool", List.of("promtool", "prometheus"));
    private static final Path DIRECTORY = Path.of(System.getProperty("tidemark.root"), "deploy/monitoring");

    @Test
    void everyAlert_firesAndIsQuiet_asItsCasesSay(@TempDir Path temporary) throws IOException, InterruptedException {
        Path output = temporary.resolve("output");
        Process promtool = new ProcessBuilder(PROMTOOL.file().toString(), "test", "rules", "alerts-test.yaml")
                .directory(DIRECTORY.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(promtool.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(promtool.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            promtool.destroyForcibly();
        }
    }

    @Test
    void everyAlert_hasACaseThatFires_andOneThatIsQuiet() throws IOException {
        List<String> tests =
                List.of(Files.readString(DIRECTORY.resolve("alerts-test.yaml")).split("\n  - name: "));
        List<String> alerts = Pattern.compile("- alert: (\\w+)")
                .matcher(Files.readString(DIRECTORY.resolve("alerts.yaml")))
                .results()
                .map(found -> found.group(1))
                .toList();

        assertThat(alerts)
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(tests)
                        .as("a test of " + alert + " in alerts-test.yaml")
                        .anyMatch(test -> test.contains("alertname=\"" + alert + "\"")
                                && test.contains("instance=\"fires")
                                && test.contains("instance=\"quiet")));
    }

    @Test
    void primaryWithArchiveModeOff_isSeen_andItsWalIsCounted(TestEnvironment environment)
            throws IOException, SQLException {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server =
                    cluster.newServer(Map.of("archive_mode", "off", "cluster_name", "17/main"), "--wal-segsize=1");
            server.start();
            Cluster.await(server, () -> archiver(server) == ArchiverProcess.MISSING, "the archiver is missed");
            WalDirectory before = WalDirectory.read(server.dataDirectory());
            try (Connection session = server.connect()) {
                Cluster.execute(session, "CREATE TABLE t AS SELECT generate_series(1, 50000); CHECKPOINT");
            }

            assertThat(WalDirectory.read(server.dataDirectory()).written()).isGreaterThan(before.written());

            server.stop();
            server.configure(Map.of("archive_mode", "on"));
            server.start();
            Cluster.await(server, () -> archiver(server) == ArchiverProcess.RUNS, "the archiver is seen");
        }
    }

    private static ArchiverProcess archiver(PostgresServer server) {
        try {
            return WalDirectory.read(server.dataDirectory()).archiver();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
