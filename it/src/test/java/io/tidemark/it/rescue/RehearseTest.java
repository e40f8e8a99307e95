package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.manual.ShownOutput;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code rehearse} and {@code restore --start} beside an origin that runs. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RehearseTest {
    private static final long SEED = 36_001;
    private static final String SLEEPING = "SELECT pg_sleep(600) IS NULL";

    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);
    private final Path scratch;
    private PostgresServer origin;
    private Path tablespace;
    private Path segmentOnTheWay;
    private Ledger.Commit middle;

    RehearseTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment);
        scratch = cluster.newDirectory("s");
    }

    @BeforeAll
    void backUpAndGoOn() throws SQLException, IOException {
        cluster.initRepositories();
        origin = cluster.newServer(
                Map.of(
                        "unix_socket_directories",
                        cluster.newDirectory("sockets").toString(),
                        "external_pid_file",
                        cluster.newDirectory("run").resolve("pid").toString()),
                "--wal-segsize=1");
        origin.start();
        tablespace = cluster.newDirectory("space");
        try (Connection session = origin.connect()) {
            ledger.create(session);
            Cluster.execute(session, "CREATE TABLESPACE space LOCATION '" + tablespace + "'");
            Cluster.execute(session, "CREATE TABLE far TABLESPACE space AS SELECT generate_series(1, 100) AS id");
            ledger.write(session, 10);
            cluster.backup(origin);
            middle = ledger.write(session, 10);
            Cluster.archiveEverything(session);
            segmentOnTheWay = cluster.lastSegment("local");
            // An index whose function changes is as wrong as one after a change of the collation.
            Cluster.execute(
                    session,
                    "CREATE FUNCTION rank_of(integer) RETURNS integer IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1; END'");
            Cluster.execute(session, "CREATE INDEX wrong ON far (rank_of(id))");
            Cluster.execute(
                    session,
                    "CREATE OR REPLACE FUNCTION rank_of(integer) RETURNS integer IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN -$1; END'");
            Cluster.execute(session, "SELECT pg_create_restore_point('wrong index')");
            Cluster.execute(session, "DROP INDEX wrong");
            Cluster.archiveEverything(session);
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @AfterEach
    void nothingIsLeft_andTheOriginRuns() throws SQLException {
        assertThat(scratch).isEmptyDirectory();
        assertThat(scratchProcesses()).isEmpty();
        assertThat(cluster.directory().resolve("run/pid")).exists();
        try (Connection session = origin.connect()) {
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }

    private String[] with(String... options) {
        return Stream.concat(Stream.of("--scratch", scratch.toString()), Stream.of(options))
                .toArray(String[]::new);
    }

    private Programs.Outcome rehearse(int exit, String... options) {
        Programs.Outcome outcome = cluster.product().run("rehearse", with(options));
        System.out.println(outcome.said());
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        return outcome;
    }

    private static JsonObject json(Programs.Outcome outcome) {
        return JsonParser.parseString(outcome.output()).getAsJsonObject();
    }

    private JsonObject recorded() {
        return json(cluster.run("info", "--json")).getAsJsonObject("lastRehearsal");
    }

    private List<ProcessHandle> scratchProcesses() {
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    try {
                        return Files.readString(Path.of("/proc/" + process.pid() + "/comm"))
                                        .startsWith("postgres")
                                && Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                                        .startsWith(scratch);
                    } catch (IOException ended) {
                        return false;
                    }
                })
                .toList();
    }

    private List<Path> places() {
        try (Stream<Path> all = Files.list(scratch)) {
            return all.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void rehearsal_hasEveryCommit_isRecorded_andGivesPlansTheirTime() {
        String said = rehearse(
                        0,
                        "--sql",
                        "SELECT count(*) = 30, count(*) AS lines FROM journal",
                        "--sql",
                        "postgres: SELECT count(*) = 100 FROM far",
                        "--sql",
                        "SELECT current_setting('archive_mode') = 'off' AND current_setting('listen_addresses') = '' AND pg_tablespace_location(oid) <> '"
                                + tablespace + "' FROM pg_tablespace WHERE spcname = 'space'")
                .output();

        assertThat(said)
                .contains(
                        "RTO ",
                        "RPO ",
                        "ok          amcheck in template1",
                        "lines = 30",
                        "passed; recorded in repository local");
        assertThat(ShownOutput.lasting(said)).containsAll(ShownOutput.of("docs/recover/rehearse.md", "Rehearse"));
        assertThat(recorded().get("passed").getAsBoolean()).isTrue();
        assertThat(recorded().get("checks").getAsInt()).isEqualTo(5);
        assertThat(cluster.run("info").output()).containsPattern("rehearsal .* ago\\) on .*, passed, RTO .*, RPO ");
        assertThat(cluster.run("restore", restoreTo("planned", "--dry-run")).output())
                .containsPattern("time +about .* by the rehearsal of");
    }

    @Test
    void wrongIndex_falseCheck_andCheckThatWrites_fail_andInfoSaysSo() {
        JsonObject result = json(rehearse(
                4,
                "--json",
                "--name",
                "wrong index",
                "--sql",
                "SELECT count(*) = 30 FROM journal",
                "--sql",
                "COMMIT; DELETE FROM journal RETURNING true",
                "--sql",
                "SELECT count(*) FROM journal",
                "--sql",
                "SELECT count(*) = 20 FROM journal"));

        List<String> failed = result.getAsJsonArray("results").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(one -> !one.get("passed").getAsBoolean())
                .map(one -> one.get("findings").toString())
                .toList();
        assertThat(failed)
                .satisfiesExactly(
                        one -> assertThat(one).contains("public.wrong", "lacks matching index tuple"),
                        one -> assertThat(one).contains("returned false"),
                        one -> assertThat(one).contains("read-only transaction"),
                        one -> assertThat(one).contains("returned 20, expected true"));
        assertThat(recorded().get("problem").getAsString()).contains("4 of 6 checks failed");
    }

    @Test
    void corruptWalOnTheWay_failsTheRehearsal_whileATargetThatDoesNotExistIsNotRecorded() throws IOException {
        byte[] sound = Files.readAllBytes(segmentOnTheWay);
        byte[] corrupt = sound.clone();
        corrupt[corrupt.length / 2] ^= 1;
        Files.write(segmentOnTheWay, corrupt);
        try {
            Programs.Outcome outcome = cluster.product().run("rehearse", with());
            System.out.println(outcome.said());
            assertThat(outcome.exit()).as(outcome.said()).isIn(4, 7);
        } finally {
            Files.write(segmentOnTheWay, sound);
        }
        JsonObject failed = recorded();
        assertThat(failed.get("problem").getAsString())
                .contains(segmentOnTheWay.getFileName().toString());

        rehearse(8, "--name", "never made");
        assertThat(recorded()).isEqualTo(failed);
    }

    @Test
    void identityThatMayNotWrite_rehearses_andKeepsTheCopyRunning() throws IOException {
        Path root = cluster.repository("local").resolve("prod");
        List<Path> locked =
                Stream.of(root, root.resolve("rehearsal")).filter(Files::exists).toList();
        for (Path directory : locked) {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r-x------"));
        }
        Programs.Outcome outcome;
        try {
            outcome = rehearse(0, "--keep", "--amcheck", "off", "--json");
        } finally {
            for (Path directory : locked) {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            }
        }

        assertThat(outcome.errors()).contains("the rehearsal could not be recorded");
        JsonObject kept = json(outcome).getAsJsonObject("kept");
        assertThat(kept.get("connect").getAsString()).startsWith("psql -h " + places().get(0));
        assertThat(places().get(0).resolve(".s.PGSQL.5432")).exists();
        // Another run leaves it alone.
        rehearse(2, "--pg-bin", "/nowhere");
        assertThat(scratchProcesses()).isNotEmpty();
        Programs.Outcome removed = environment
                .programs()
                .run(List.of("sh", "-c", kept.get("remove").getAsString()), Path.of("/"), Duration.ofMinutes(1));
        assertThat(removed.exit()).as(removed.said()).isZero();
        Cluster.await(origin, () -> scratchProcesses().isEmpty(), "the kept server has ended");
    }

    private Programs.Running hanging() {
        Programs.Running running = cluster.start("rehearse", with("--amcheck", "off", "--sql", SLEEPING));
        Cluster.await(
                origin,
                () -> scratchProcesses().stream()
                        .anyMatch(process -> title(process).contains("SELECT")),
                "the check runs");
        return running;
    }

    private static String title(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    @Test
    void killedRehearsal_isCleanedUpByItsWatchdog_orElseByTheNextRun() {
        hanging().process().children().forEach(ProcessHandle::destroyForcibly);
        Cluster.await(origin, () -> places().isEmpty() && scratchProcesses().isEmpty(), "the watchdog has cleaned up");

        Programs.Running second = hanging();
        assertThat(rehearse(2, "--pg-bin", "/nowhere").errors())
                .as("a run beside one that lives")
                .doesNotContain("removed");
        ProcessHandle java = second.process().children().findFirst().orElseThrow();
        assertThat(java.children()
                        .filter(child -> title(child).contains("tidemark-watchdog"))
                        .filter(ProcessHandle::destroyForcibly)
                        .count())
                .isEqualTo(1);
        java.destroyForcibly();
        second.outcome(Duration.ofMinutes(1));
        assertThat(scratchProcesses()).isNotEmpty();

        assertThat(rehearse(10, "--amcheck", "off", "--sql", SLEEPING, "--set", "cluster.prod.rehearse.max-time=3s")
                        .errors())
                .contains("which an interrupted run had left", "did not end within 3 s");
    }

    @Test
    void service_rehearsesBySchedule() {
        ScratchDirectory.delete(cluster.repository("local").resolve("prod/rehearsal"));
        Programs.Running service = cluster.start(
                "daemon",
                "--set",
                "daemon.metrics=off",
                "--set",
                "cluster.prod.rehearse.schedule=0 0 1 1 *",
                "--set",
                "cluster.prod.rehearse.directory=" + scratch,
                "--set",
                "cluster.prod.rehearse.amcheck=quick",
                "--set",
                "cluster.prod.rehearse.sql.lines=SELECT count(*) = 30, 'it''s 100 %' FROM journal");
        Cluster.await(
                origin,
                () -> Files.exists(cluster.repository("local").resolve("prod/rehearsal")),
                "the service has rehearsed");
        Cluster.await(
                origin,
                () -> cluster.run("daemon", "status")
                        .output()
                        .matches("(?s).*next rehearsal at .*; the last one ended.*"),
                "the service knows the result");
        service.process().destroy();

        assertThat(service.outcome(Duration.ofMinutes(1)).errors())
                .contains("TM-SCH-009")
                .doesNotContain("TM-SCH-011");
        assertThat(recorded().get("checks").getAsInt()).isEqualTo(3);
    }

    private String[] restoreTo(String name, String... options) {
        return Stream.concat(
                        Stream.of(
                                "--to",
                                cluster.newDirectory(name).toString(),
                                "--tablespace-map",
                                tablespace + "=" + cluster.newDirectory(name + "-space")),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private Programs.Outcome start(String name, String... options) throws IOException {
        int port;
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = probe.getLocalPort();
        }
        // The cluster stops this server at its end, if the test does not.
        cluster.serverOn(name);
        Programs.Outcome outcome = cluster.product()
                .run(
                        "restore",
                        restoreTo(
                                name,
                                Stream.concat(
                                                Stream.of(
                                                        "--start",
                                                        "--port",
                                                        Integer.toString(port),
                                                        "--set",
                                                        "cluster.prod.connection=" + cluster.connection(origin)),
                                                Stream.of(options))
                                        .toArray(String[]::new)));
        System.out.println(outcome.said());
        return outcome;
    }

    private static Connection session(Programs.Outcome started) throws SQLException {
        assertThat(started.exit()).as(started.said()).isZero();
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:"
                        + json(started).getAsJsonObject("started").get("port") + "/postgres",
                "postgres",
                "scratch");
    }

    @ParameterizedTest
    @ValueSource(strings = {"promote", "pause"})
    void start_endsWhenTheServerIsAtTheTarget(String action) throws Exception {
        try (Connection session = session(start(action, "--xid", middle.xid(), "--action", action, "--json"))) {
            assertThat(Cluster.text(session, "SELECT pg_is_in_recovery()"))
                    .isEqualTo(action.equals("pause") ? "t" : "f");
            assertThat(Ledger.read(session)).isEqualTo(middle.state());
        }
        cluster.destroy(cluster.serverOn(action));
    }

    /** PostgreSQL comes up without an error in these cases, with too few rows or too many. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "early|--latest|recovery_target = immediate;recovery_target_action = promote|before the target",
                "late|--immediate|recovery_target = ''|no longer had a recovery target"
            })
    void start_whoseRecoveryEndsElsewhere_fails_andStopsTheServer(
            String name, String target, String settings, String message) throws IOException {
        String real = Files.readString(origin.dataDirectory().resolve("postmaster.opts"))
                .split(" ", 2)[0];
        Path programs = cluster.newDirectory(name + "-bin");
        Path script = cluster.newFile(
                name + "-bin/postgres",
                "#!/bin/sh\n[ \"$1\" = --version ] || echo \"%s\" >>postgresql.auto.conf\nexec %s \"$@\"\n"
                        .formatted(settings.replace(';', '\n'), real)
                        .getBytes(StandardCharsets.UTF_8));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));

        Programs.Outcome outcome = start(name, target, "--pg-bin", programs.toString());

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(4);
        assertThat(outcome.errors()).contains(message, "the server was stopped");
        assertThat(cluster.serverOn(name).isRunning()).isFalse();
    }
}
