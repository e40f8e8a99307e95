package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.util.Map;
import java.util.function.Consumer;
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
 * archive-get fails in every way that PostgreSQL could take for "the file is not in the archive". In that case PostgreSQL would
 * end the recovery early and promote the server, and lose data. Instead the recovery must stop, and continue when the fault is
 * repaired.
 *
 * <p>All tests use one restored server. Each breaks one thing and repairs it, and the last one lets the recovery end.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RecoveryStopsTest {
    private static final long SEED = 17_007;

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);
    private final Path installation;
    private PostgresServer restored;

    RecoveryStopsTest(TestEnvironment environment) {
        cluster = Cluster.withOwnInstallation(environment);
        installation = cluster.product().launcher().resolve("../..").normalize();
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 30);
        }
        server.stop();
        cluster.backup();
        server.start();
        try (Connection session = server.connect()) {
            ledger.write(session, 30);
            Cluster.archiveEverything(session);
            ledger.write(session, 30);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
        restored = cluster.restore("restored", "--latest");
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void missingJar() throws Exception {
        Path jar = jar("pipeline");
        stops(() -> move(jar, aside(jar)), () -> move(aside(jar), jar));
    }

    @Test
    void corruptJar() throws Exception {
        Path jar = jar("reactor-core");
        byte[] whole = Files.readAllBytes(jar);
        stops(() -> Files.write(jar, "not a jar".getBytes(StandardCharsets.US_ASCII)), () -> Files.write(jar, whole));
    }

    @Test
    void jarThatOthersMayWrite() throws Exception {
        Path jar = jar("pipeline");
        stops(
                () -> Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-rw-rw-")),
                () -> Files.setPosixFilePermissions(jar, PosixFilePermissions.fromString("rw-r--r--")));
    }

    @Test
    void repositoryGone() throws Exception {
        Path repository = cluster.repository("local");
        stops(() -> move(repository, aside(repository)), () -> move(aside(repository), repository));
    }

    @Test
    void keyGone() throws Exception {
        Path key = cluster.directory().resolve("box.key");
        stops(() -> move(key, aside(key)), () -> move(aside(key), key));
    }

    @Test
    void configurationThatIsNone() throws Exception {
        Path configuration = cluster.product().configuration();
        byte[] whole = Files.readAllBytes(configuration);
        stops(
                () -> Files.write(configuration, "cluster: [".getBytes(StandardCharsets.US_ASCII)),
                () -> Files.write(configuration, whole));
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void missingSegmentThatTheRestoreNeeds() throws Exception {
        Path segment = cluster.lastSegment("local");
        stopsOnTheWay(() -> move(segment, aside(segment)), () -> move(aside(segment), segment));
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void segmentDamaged() throws Exception {
        Path segment = cluster.lastSegment("local");
        long middle = Files.size(segment) / 2;
        stopsOnTheWay(() -> Damage.flipByte(segment, middle), () -> Damage.flipByte(segment, middle));
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void afterAllRepairs_theRecoveryEndsWithAllRows() throws Exception {
        assertThat(cluster.recovered(restored)).isEqualTo(ledger.last().state());
    }

    /** For faults that affect the first archive-get: the server does not start. */
    private void stops(Action broken, Action mended) throws Exception {
        stops(
                broken,
                mended,
                started -> assertThat(started.succeeded())
                        .as("PostgreSQL started without its WAL")
                        .isFalse());
    }

    /** For faults that affect a later archive-get: the server can already answer queries, until recovery reaches the fault. */
    private void stopsOnTheWay(Action broken, Action mended) throws Exception {
        stops(broken, mended, started -> {});
    }

    private void stops(Action broken, Action mended, Consumer<Programs.Outcome> start) throws Exception {
        Files.deleteIfExists(cluster.directory().resolve("log/restored.log"));
        broken.perform();
        try {
            start.accept(restored.tryStart());
            Cluster.awaitStop(restored);

            assertThat(restored.dataDirectory().resolve("recovery.signal")).exists();
            assertThat(restored.lastLog()).contains("exit code 205").doesNotContain("selected new timeline");
        } finally {
            mended.perform();
        }
    }

    private Path jar(String prefix) throws IOException {
        try (Stream<Path> jars = Files.list(installation.resolve("lib"))) {
            return jars.filter(jar -> jar.getFileName().toString().startsWith(prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static Path aside(Path path) {
        return path.resolveSibling(path.getFileName() + ".aside");
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    @FunctionalInterface
    private interface Action {
        void perform() throws IOException;
    }
}
