package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Kills the launcher and its child processes with kill -9 at random moments. Afterwards every visible object can be opened, no
 * backup lacks its manifest, the command succeeds when it is repeated, and PostgreSQL continues to archive.
 *
 * <p>The tests use one cluster and depend on their order.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CommandKillTest {
    private static final long SEED = 17_005;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int KILLS = Effort.scaled(5, 200);

    private final Ledger ledger = new Ledger(SEED);
    private final Random random = new Random(SEED);
    private final Cluster cluster;
    private final Product product;
    private PostgresServer server;

    CommandKillTest(TestEnvironment environment) {
        cluster = Cluster.of(environment).withOwnProcesses();
        product = cluster.product().in(cluster.directory().resolve("data"));
    }

    /**
     * Makes a cluster with more finished segments than there will be kills. Its archive_command fails until the tests begin.
     */
    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED + ", " + KILLS + " kills of each command");
        cluster.initRepositories();
        server = cluster.newServer(Map.of("archive_command", "false", "max_wal_size", "4GB"), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 400);
        }
        server.stop();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    @Order(1)
    void backup_killedAtAnyMoment_leavesNoBackup_andSucceedsWhenRepeated() throws Exception {
        String data = server.dataDirectory().toString();
        Duration whole = cluster.backup().took();
        int backups = manifests();
        for (int i = 0; i < KILLS; i++) {
            Programs.Outcome outcome = killed(product.start("backup", "--from-directory", data), whole);
            int now = manifests();
            // If the command is killed after it has stored the manifest but before it has the answer, the backup
            // exists.
            assertThat(now)
                    .as("backups with a manifest, exit code %d", outcome.exit())
                    .isBetween(outcome.exit() == 0 ? backups + 1 : backups, backups + 1);
            backups = now;
        }
        cluster.backup();
        assertThat(manifests()).isEqualTo(backups + 1);
        Repositories.everyObjectOpens(cluster);
    }

    @Test
    @Order(2)
    void archivePush_killedAtAnyMoment_isRepeatedByPostgres() throws Exception {
        server.start();
        try (Connection session = server.connect()) {
            for (int i = 0; i < KILLS; i++) {
                ledger.write(session, 10);
                Cluster.text(session, "SELECT pg_switch_wal()");
            }
        }
        List<String> ready = readySegments();
        assertThat(ready).hasSizeGreaterThan(KILLS);
        Programs.Outcome clean = product.run("archive-push", "pg_wal/" + ready.get(0));
        assertThat(clean.exit()).as(clean.said()).isZero();
        Duration whole = clean.took();
        for (int i = 0; i < KILLS; i++) {
            killed(product.start("archive-push", "pg_wal/" + ready.get(1 + i)), whole);
        }
        Repositories.everyObjectOpens(cluster);

        try (Connection session = server.connect()) {
            Cluster.text(session, "SELECT 1");
            server.configure(Map.of("archive_command", product.archiveCommand()));
            Cluster.text(session, "SELECT pg_reload_conf()");
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }
        Repositories.everyObjectOpens(cluster);
    }

    @Test
    @Order(3)
    void archiveGet_killedAtAnyMoment_leavesTheWholeFileOrNone() throws Exception {
        Path destination = server.dataDirectory().resolve("pg_wal/RECOVERYXLOG");
        String segment = archivedSegments().get(0);
        Programs.Outcome clean = product.run("archive-get", segment, "pg_wal/RECOVERYXLOG");
        assertThat(clean.exit()).as(clean.said()).isZero();
        byte[] content = Files.readAllBytes(destination);
        for (int i = 0; i < KILLS; i++) {
            Files.delete(destination);
            killed(product.start("archive-get", segment, "pg_wal/RECOVERYXLOG"), clean.took());
            if (Files.exists(destination)) {
                assertThat(Files.readAllBytes(destination)).isEqualTo(content);
            }
            Programs.Outcome again = product.run("archive-get", segment, "pg_wal/RECOVERYXLOG");
            assertThat(again.exit()).as(again.said()).isZero();
            assertThat(Files.readAllBytes(destination)).isEqualTo(content);
        }
        Files.delete(destination);
        assertThat(temporaryFiles(server.dataDirectory().resolve("pg_wal")))
                .as("left in pg_wal")
                .isEmpty();
    }

    @Test
    @Order(4)
    void restore_killedAtAnyMoment_cannotBeStarted_andSucceedsWhenRepeated() throws Exception {
        cluster.destroy(server);
        Programs.Outcome clean = cluster.startRestore("restored", "--latest", "--action", "promote")
                .outcome(LIMIT);
        assertThat(clean.exit()).as(clean.said()).isZero();
        PostgresServer restored = cluster.serverOn("restored");
        Duration whole = clean.took();
        for (int i = 0; i < KILLS; i++) {
            ScratchDirectory.delete(restored.dataDirectory());
            Programs.Outcome outcome =
                    killed(cluster.startRestore("restored", "--latest", "--action", "promote"), whole);
            boolean finished = Files.exists(restored.dataDirectory().resolve("global/pg_control"));
            if (!finished) {
                assertThat(outcome.exit()).as(outcome.said()).isNotZero();
                assertThat(restored.tryStart().succeeded())
                        .as("a server on half a restore starts")
                        .isFalse();
                cluster.restore("restored", "--latest", "--action", "promote");
            }
        }
        assertThat(cluster.recovered(restored)).isEqualTo(ledger.last().state());
    }

    /** Lets a command run for a random part of its usual duration, then kills it with all its child processes. */
    private Programs.Outcome killed(Programs.Running command, Duration whole) {
        long moment = random.nextLong(1, Math.max(2, whole.toMillis() * 11 / 10));
        if (!command.endsWithin(Duration.ofMillis(moment))) {
            command.killNow();
        }
        return command.outcome(LIMIT);
    }

    private int manifests() throws IOException {
        return names(cluster.repository("local"), "manifest").size();
    }

    private List<String> readySegments() throws IOException {
        Path status = server.dataDirectory().resolve("pg_wal/archive_status");
        return names(status, ".ready").stream()
                .map(name -> name.replace(".ready", ""))
                .toList();
    }

    private List<String> archivedSegments() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("[0-9A-F]{24}"))
                    .sorted()
                    .toList();
        }
    }

    private static List<String> temporaryFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.matches("[0-9A-F]{24}(\\..*)?|archive_status|summaries|xlogtemp\\..*"))
                    .toList();
        }
    }

    private static List<String> names(Path directory, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(ending))
                    .sorted()
                    .toList();
        }
    }
}
