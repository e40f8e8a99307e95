package io.tidemark.it.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@code check} on a healthy cluster, with the fewest privileges that it needs, and on clusters with faults. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CheckTest {
    /** The same statements as in docs/start/archive.md. */
    private static final List<String> ROLE = List.of(
            "CREATE ROLE tidemark LOGIN REPLICATION",
            "GRANT pg_monitor TO tidemark",
            "GRANT EXECUTE ON FUNCTION pg_catalog.pg_switch_wal(), pg_catalog.pg_create_restore_point(text) TO tidemark");

    private final Cluster cluster;
    private final Path passwords;
    private PostgresServer server;

    CheckTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        server = cluster.serverOn("data");
        passwords = environment
                .scratch()
                .givenFile(
                        cluster.directory().getFileName() + "/tidemark.pass",
                        "127.0.0.1:*:*:tidemark:small\n".getBytes(StandardCharsets.UTF_8));
    }

    @BeforeAll
    void load() throws Exception {
        cluster.initRepositories();
        server = cluster.newServer(Map.of("archive_timeout", "60", "fsync", "on"), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            for (String statement : ROLE) {
                Cluster.execute(session, statement);
            }
            Cluster.execute(session, "ALTER ROLE tidemark PASSWORD 'small'");
        }
        assertThat(run("backup", "--checkpoint", "fast"))
                .as("the role is enough for a backup")
                .satisfies(backup -> assertThat(backup.exit()).as(backup.said()).isZero());
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    private Programs.Outcome run(String verb, String... arguments) {
        List<String> all = new ArrayList<>(List.of(
                "--set",
                "cluster.prod.connection=host=127.0.0.1 port=" + server.port()
                        + " user=tidemark dbname=postgres sslmode=disable passfile=" + passwords));
        all.addAll(List.of(arguments));
        return cluster.product().run(verb, all.toArray(String[]::new));
    }

    /** Returns the lines of one probe, with their hints. */
    private static String of(Programs.Outcome outcome, String probe) {
        StringBuilder lines = new StringBuilder();
        boolean ours = false;
        for (String line : outcome.output().split("\n")) {
            ours = line.startsWith("         HINT: ") ? ours : line.matches("[A-Z]+ +" + probe + " .*");
            lines.append(ours ? line + "\n" : "");
        }
        return lines.toString();
    }

    private void set(String... settings) throws SQLException {
        try (Connection session = server.connect()) {
            for (String setting : settings) {
                Cluster.execute(session, "ALTER SYSTEM " + setting);
            }
            Cluster.execute(session, "SELECT pg_reload_conf()");
            // The new settings apply to sessions that begin after the postmaster has read them.
            Cluster.text(session, "SELECT pg_sleep(0.2)");
        }
    }

    @Test
    @Order(1)
    void healthyCluster_withALeastPrivilegeRole_passesAllProbes() throws IOException, SQLException {
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
        // Reloads the settings: check does not rely on segments that were archived before the last reload.
        set();
        Programs.Outcome checked = run("check", "--verbose");

        assertThat(checked.exit()).as(checked.said()).isZero();
        assertThat(checked.output()).doesNotContain("FAIL  ", "SKIPPED  ");
        assertThat(checked.output().lines().filter(line -> line.startsWith("WARN")))
                .as("this cluster was made without a recovery key")
                .singleElement()
                .asString()
                .contains("no recovery key");
        assertThat(of(checked, "round trip")).startsWith("OK").contains("has our restore point in it");
        assertThat(of(checked, "store")).startsWith("OK").contains("conditional put");
        assertThat(of(checked, "closure")).startsWith("OK").contains("1 backup");
        assertThat(of(checked, "role")).startsWith("OK").contains("and no more");
        assertThat(run("check").output().lines())
                .as("without --verbose, only the warning, its hint and the verdict")
                .hasSize(3)
                .last()
                .asString()
                .matches("prod: WARN \\(\\d+ OK, 1 WARN, 0 FAIL, 0 SKIPPED in .*\\)");
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .as("what check has put, it has taken away")
                    .noneMatch(file -> file.toString().contains("/index/check/"));
        }
    }

    @Test
    @Order(2)
    void repeatedCheck_switchesNoSegment() throws SQLException {
        String before = current();
        Programs.Outcome checked = run("check", "--nagios");

        assertThat(checked.output()).contains("warn=1 fail=0 skipped=0");
        assertThat(current()).isEqualTo(before);
        assertThat(of(run("check", "--verbose"), "round trip")).startsWith("OK").contains("so no segment was switched");
    }

    /** Returns the segment that the server writes. The server writes a restore point only before it switches segments. */
    private String current() throws SQLException {
        try (Connection session = server.connect()) {
            return Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
        }
    }

    @Test
    @Order(2)
    void dryRun_switchesNoSegment_andWritesNothing() throws SQLException {
        String before;
        String after;
        Programs.Outcome checked;
        try (Connection session = server.connect()) {
            before = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
            checked = run("check", "--dry-run", "--json");
            after = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
        }

        JsonObject json = JsonParser.parseString(checked.output()).getAsJsonObject();
        assertThat(checked.exit()).isZero();
        assertThat(after).isEqualTo(before);
        assertThat(json.get("exitCode").getAsInt()).isZero();
        assertThat(json.get("dryRun").getAsBoolean()).isTrue();
        assertThat(json.getAsJsonObject("counts").get("fail").getAsInt()).isZero();
        List<String> skipped = new ArrayList<>();
        for (JsonElement finding : json.getAsJsonArray("findings")) {
            JsonObject one = finding.getAsJsonObject();
            if (one.get("status").getAsString().equals("skipped")) {
                skipped.add(one.get("probe").getAsString());
                assertThat(one.get("found").getAsString()).contains("would ");
            }
        }
        assertThat(skipped).containsExactly("store", "round trip");
    }

    @Test
    @Order(3)
    void nagiosOutput_isOneLine_withNagiosExitCodes() {
        Programs.Outcome warning = run("check", "--nagios", "--dry-run");
        Programs.Outcome unknown = cluster.product().run("check", "--nagios", "--cluster", "nowhere");

        assertThat(warning.exit()).as(warning.said()).isEqualTo(1);
        assertThat(warning.output().lines())
                .singleElement()
                .asString()
                .matches("TIDEMARK WARNING - keyset: .* \\| ok=[0-9]+ warn=1 fail=0 skipped=2 time=[0-9.]+s;;60;0");
        assertThat(unknown.exit()).isEqualTo(3);
        assertThat(unknown.output()).startsWith("TIDEMARK UNKNOWN - no cluster \"nowhere\"");
    }

    @Test
    @Order(4)
    void dangerousSettings_areReportedWithTheirCorrection() throws SQLException {
        set(
                "SET archive_command = 'pg_tde_archive_decrypt %f %p | pgbackrest archive-push %p'",
                "SET full_page_writes = off", "SET archive_timeout = 0");
        Programs.Outcome checked = run("check", "--dry-run");
        set("RESET archive_command", "RESET full_page_writes", "RESET archive_timeout");

        assertThat(checked.exit()).as(checked.said()).isEqualTo(2);
        assertThat(of(checked, "archive_command"))
                .startsWith("FAIL")
                .contains(
                        "takes three arguments",
                        "HINT: ALTER SYSTEM SET archive_command = '",
                        " archive-push ",
                        " %p'");
        assertThat(of(checked, "full_page_writes")).startsWith("WARN").contains("full_page_writes = on");
        assertThat(of(checked, "archive_timeout")).startsWith("WARN").contains("archive_timeout = '60s'");
    }

    @Test
    @Order(5)
    void missingRepository_isReported_andTheServerIsCheckedAnyway() throws IOException {
        Path repository = cluster.repository("local");
        Path aside = repository.resolveSibling("aside");
        Files.move(repository, aside);
        Programs.Outcome checked;
        try {
            checked = run("check", "--dry-run");
        } finally {
            Files.move(aside, repository);
        }

        assertThat(checked.exit()).as(checked.said()).isEqualTo(6);
        assertThat(of(checked, "store")).startsWith("FAIL").contains("HINT: ");
        assertThat(of(checked, "keyset")).isEmpty();
        assertThat(of(checked, "closure")).startsWith("SKIPPED");
        assertThat(of(checked, "wal_level")).startsWith("OK");
    }

    @Test
    @Order(6)
    void wrongKey_isReportedAsKeyFailure() throws IOException {
        Path key = cluster.directory().resolve("box.key");
        byte[] right = Files.readAllBytes(key);
        Files.write(key, "5b".repeat(32).getBytes(StandardCharsets.US_ASCII));
        Programs.Outcome checked;
        try {
            checked = run("check", "--dry-run");
        } finally {
            Files.write(key, right);
        }

        assertThat(checked.exit()).as(checked.said()).isEqualTo(5);
        assertThat(of(checked, "keyset")).startsWith("FAIL").contains("HINT: is this the key file of the cluster?");
    }

    @Test
    @Order(7)
    void roleWithoutGrants_getsTheSqlThatIsMissing() throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER ROLE tidemark NOREPLICATION");
            Cluster.execute(session, "REVOKE EXECUTE ON FUNCTION pg_catalog.pg_switch_wal() FROM tidemark");
        }
        Programs.Outcome checked = run("check", "--verbose");
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER ROLE tidemark REPLICATION");
            Cluster.execute(session, "GRANT EXECUTE ON FUNCTION pg_catalog.pg_switch_wal() TO tidemark");
        }

        assertThat(checked.exit()).as(checked.said()).isEqualTo(7);
        assertThat(of(checked, "role"))
                .contains(
                        "HINT: ALTER ROLE tidemark REPLICATION;",
                        "GRANT EXECUTE ON FUNCTION pg_catalog.pg_switch_wal()");
        assertThat(of(checked, "replication"))
                .startsWith("FAIL")
                .contains("42501", "HINT: ALTER ROLE tidemark REPLICATION;");
        assertThat(of(checked, "round trip")).startsWith("SKIPPED").contains("HINT: GRANT EXECUTE");
    }

    @Test
    @Order(8)
    void archiveModeOff_saysThatARestartIsNeeded() throws SQLException {
        set("SET archive_mode = off");
        server.stop();
        server.start();
        Programs.Outcome checked = run("check", "--verbose", "--set=cluster.prod.receive.in-daemon=true");
        Programs.Outcome listed = run("info");
        set("RESET archive_mode");
        server.stop();
        server.start();

        assertThat(checked.exit()).as(checked.said()).isEqualTo(2);
        assertThat(of(checked, "archive_mode"))
                .startsWith("FAIL")
                .contains("HINT: ALTER SYSTEM SET archive_mode = on; then restart the server");
        assertThat(of(checked, "round trip")).startsWith("SKIPPED");
        assertThat(checked.said())
                .containsPattern("FAIL.*\\[archiver-off]")
                .containsPattern("WARN.*\\[receiver-stopped]");
        assertThat(listed.said()).contains("[archiver-off]");
        assertThat(run("check", "--dry-run").said()).doesNotContain("[archiver-off]", "[receiver-stopped]");
    }

    @Test
    @Order(9)
    void waitingSegments_areCounted_andNoneIsAdded() throws IOException, SQLException {
        Path go = cluster.directory().resolve("go");
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
            set("SET archive_command = 'until test -e " + go + "; do sleep 0.1; done; false'");
            for (int i = 0; i < 9; i++) {
                Cluster.text(session, "SELECT pg_create_restore_point('one more')");
                Cluster.text(session, "SELECT pg_switch_wal()");
            }
        }
        String before = current();
        Programs.Outcome checked = run("check", "--verbose");
        String after = current();
        set("RESET archive_command");
        Files.createFile(go);
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }

        assertThat(of(checked, "archiver"))
                .startsWith("WARN")
                .containsPattern("[0-9]+ files wait to be archived \\([0-9.]+ MiB\\), the oldest for [0-9]+ s");
        assertThat(of(checked, "round trip")).startsWith("SKIPPED").contains("no segment was switched: ");
        assertThat(after).isEqualTo(before);
    }

    @Test
    @Order(10)
    void commandThatArchivesElsewhere_isFound() throws SQLException {
        set("SET archive_command = 'cp %p /dev/null'");
        Programs.Outcome checked = run("check", "--verbose", "--timeout", "6s");

        assertThat(checked.exit()).as(checked.said()).isEqualTo(2);
        assertThat(of(checked, "archive_command")).contains("archives elsewhere");
        assertThat(of(checked, "round trip"))
                .startsWith("FAIL")
                .contains("did not arrive in repository \"local\"; last archived 0000000100000000");
    }

    @Test
    @Order(11)
    void segmentsMissingAfterTheBackup_areAFailure() throws IOException {
        List<Path> segments;
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            segments = files.filter(file -> file.getFileName().toString().matches("[0-9A-F]{24}"))
                    .sorted(Comparator.comparing(file -> file.getFileName().toString()))
                    .toList();
        }
        Path first = segments.get(segments.size() - 4);
        Files.delete(first);
        Files.delete(segments.get(segments.size() - 3));
        Programs.Outcome checked = run("check", "--dry-run");

        assertThat(checked.exit()).as(checked.said()).isEqualTo(4);
        assertThat(of(checked, "restore"))
                .startsWith("FAIL")
                .contains(
                        "no restore gets beyond ", "2 segments, " + first.getFileName(), "HINT: take a new backup now");
    }
}
