package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The service keeps {@code objectives.rto}, and a restore of production does its work in one process. */
@ExtendWith(TestEnvironment.Provided.class)
final class RecoveryTimeObjectiveTest {

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(139_001);
    private PostgresServer server;

    RecoveryTimeObjectiveTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeEach
    void backUp() throws SQLException {
        cluster.initRepositories();
        server = cluster.newServer(Map.of("summarize_wal", "on"));
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 5);
        }
        cluster.backup(server, "--set", "backup.changes=summaries");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String[] with(String... words) {
        return Stream.concat(
                        Stream.of(words),
                        Stream.of(
                                "--set=cluster.prod.connection=" + cluster.connection(server),
                                "--set=cluster.prod.data-directory=" + server.dataDirectory()))
                .toArray(String[]::new);
    }

    private String programs() {
        return "--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin");
    }

    private List<String> kinds() {
        return Pattern.compile("\"kind\":\"(\\w+)\",\"parent\"")
                .matcher(cluster.run("info", "--json").output())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private String objective(long seconds) {
        return "--set=cluster.prod.objectives.rto=" + seconds + "s";
    }

    @Test
    void service_takesAnExtraBackup_whenTheWalWouldBreakTheObjective() throws Exception {
        JsonObject rehearsal = JsonParser.parseString(
                        cluster.run("rehearse", "--json", programs()).output())
                .getAsJsonObject();
        long seconds = rehearsal.getAsJsonObject("measured").get("rtoMillis").getAsLong() / 1000 + 3;
        assertThat(cluster.run("info", objective(1)).said()).contains("is missed by the files alone");
        try (Connection session = server.connect()) {
            while (!cluster.run("info", objective(seconds)).said().contains("[rto-missed]")) {
                ledger.write(session, 5);
                Cluster.switchSegments(session, 8);
                Cluster.archiveEverything(session);
            }
        }

        cluster.killDaemons();
        Programs.Running service = cluster.start(
                "daemon",
                with(
                        objective(seconds),
                        "--set=daemon.metrics=off",
                        "--set=backup.changes=summaries",
                        "--set=backup.checkpoint=fast",
                        "--set=cluster.prod.retention.keep-last=1"));
        Cluster.await(server, () -> service.errors().contains("TM-SCH-009"), "an extra backup");

        assertThat(kinds()).containsExactly("full", "extra");
        assertThat(cluster.run("info", objective(seconds)).said()).doesNotContain("[rto-missed]", "expired");
        assertThat(cluster.recovered("copy")).isEqualTo(ledger.last().state());
    }

    @Test
    void restoreOfProduction_fetchesItsWalItself_andTheSummarizerComesBackByItself() throws Exception {
        try (Connection session = server.connect()) {
            ledger.write(session, 5);
            Cluster.switchSegments(session, 4);
            Cluster.archiveEverything(session);
        }
        server.stop();
        cluster.killDaemons();

        String before = lockOfTheDaemon();
        Programs.Running restore = cluster.start(
                "restore",
                with(
                        "--delta",
                        "--same-cluster",
                        "--to",
                        server.dataDirectory().toString(),
                        "--start",
                        "--port=" + server.choosePort(),
                        "--yes",
                        programs(),
                        "--set=daemon.start=auto"));
        Cluster.await(
                server,
                () -> lockOfTheDaemon().endsWith("\n") && !lockOfTheDaemon().equals(before),
                "a daemon");
        long daemon = Long.parseLong(lockOfTheDaemon().split(" ", -1)[2]);
        assertThat(restore.process().descendants().map(ProcessHandle::pid))
                .as("the processes of the restore")
                .contains(daemon);
        Programs.Outcome ended = restore.outcome(Duration.ofMinutes(1));
        assertThat(ended.exit()).as(ended.said()).isZero();

        assertThat(ended.said()).contains("summarize_wal is off for this recovery");
        try (Connection session = server.connect()) {
            cluster.start("daemon", with("--set=daemon.metrics=off"));
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
            Cluster.execute(session, "CHECKPOINT");
            Cluster.await(
                    session,
                    "SELECT setting = 'on' AND sourcefile LIKE '%auto.conf' FROM pg_settings WHERE name = 'summarize_wal'",
                    "the summarizer is on");
            Cluster.execute(session, "CHECKPOINT");
            Cluster.await(session, "SELECT count(*) > 0 FROM pg_available_wal_summaries()", "it has written a summary");
        }
    }

    /** Returns the line with which the last daemon has named its process; empty if there was none. */
    private String lockOfTheDaemon() {
        try (Stream<Path> files = Files.walk(cluster.directory().resolve("state"))) {
            Optional<Path> lock =
                    files.filter(file -> file.endsWith("daemon.lock")).findFirst();
            return lock.isEmpty() ? "" : Files.readString(lock.get());
        } catch (IOException | UncheckedIOException changing) {
            return "";
        }
    }
}
