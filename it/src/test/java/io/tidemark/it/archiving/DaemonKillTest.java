package io.tidemark.it.archiving;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A server writes while random processes are killed: the daemon, the client that asks it, the command that replaces it, and
 * PostgreSQL itself. The repository also disappears and comes back. Nothing may be lost, stored twice or damaged. At no moment
 * may a segment be missing before the newest one. Every recovery must bring exactly what the ledger recorded.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DaemonKillTest {
    private static final long SEED = 22_001;
    private static final int KILLS = Effort.scaled(14, 300);
    private static final int RECOVERIES = Effort.scaled(2, 12);
    private static final WalSegmentSize SIZE = new WalSegmentSize(1 << 20);

    private final Random random = new Random(SEED);
    private final Ledger ledger = new Ledger(SEED);
    private final Cluster cluster;
    private PostgresServer server;
    private long daemonsKilled;

    DaemonKillTest(TestEnvironment environment) {
        cluster = Cluster.of(environment).withOwnProcesses();
        server = cluster.serverOn("data");
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED + ", " + KILLS + " kills");
        cluster.initRepositories();
        server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 30);
        }
        cluster.backup(server);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void whateverIsKilled_nothingIsLost() throws Exception {
        int first = ledger.last().number();
        for (int i = 0; i < KILLS; i++) {
            try (Connection session = server.connect()) {
                for (int segments = 0; segments < 4; segments++) {
                    ledger.write(session, 1 + random.nextInt(12));
                    Cluster.text(session, "SELECT pg_switch_wal()");
                }
                Cluster.text(session, "SELECT pg_sleep(" + random.nextDouble() * 0.8 + ")");
            }
            killSomething(i);
        }
        try (Connection session = server.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }

        assertThat(daemonsKilled).as("daemons that were there to be killed").isPositive();
        assertNeverAHole();
        assertThat(cluster.irregularSegments()).isEmpty();
        Repositories.everyObjectOpens(cluster);
        assertThat(temporaryFiles()).as("left by whom it was not the last").isLessThan(KILLS * 8L);
        server.stop();
        for (int i = 0; i < RECOVERIES; i++) {
            Ledger.Commit target =
                    ledger.commit(first + 1 + random.nextInt(ledger.last().number() - first));
            assertThat(cluster.recovered("restored-" + i, "--lsn", target.flushed(), "--exclusive"))
                    .as("up to commit " + target.number())
                    .isEqualTo(target.state());
        }
        assertThat(cluster.recovered("restored-last", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    private void killSomething(int number) throws IOException, SQLException {
        switch (number % 7) {
            case 0, 3 -> daemonsKilled += cluster.killDaemons();
            case 1, 4 -> cluster.killProcesses(List.of("archive-push"));
            case 2 -> {
                server.stopAtOnce();
                server.start();
            }
            case 5 -> {
                Path repository = cluster.repository("local");
                Path aside = repository.resolveSibling("aside");
                Files.move(repository, aside);
                try (Connection session = server.connect()) {
                    Cluster.text(session, "SELECT pg_sleep(1)");
                } finally {
                    Files.move(aside, repository);
                }
            }
            default -> {
                daemonsKilled += cluster.killDaemons();
                server.stopAtOnce();
                server.start();
            }
        }
    }

    /** Checks by the files' change times that no segment was stored before its predecessor. */
    private void assertNeverAHole() throws IOException {
        List<Path> segments = segments();
        for (int i = 1; i < segments.size(); i++) {
            Path before = segments.get(i - 1);
            assertThat(name(segments.get(i)))
                    .isEqualTo(WalSegmentName.parse(name(before)).next(SIZE).toString());
            assertThat((FileTime) Files.getAttribute(segments.get(i), "unix:ctime"))
                    .as(name(segments.get(i)) + " was there before " + name(before))
                    .isGreaterThanOrEqualTo((FileTime) Files.getAttribute(before, "unix:ctime"));
        }
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.filter(file -> name(file).matches("[0-9A-F]{24}"))
                    .sorted(Comparator.comparing(DaemonKillTest::name))
                    .toList();
        }
    }

    private long temporaryFiles() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9a-f]{32}"))
                    .count();
        }
    }
}
