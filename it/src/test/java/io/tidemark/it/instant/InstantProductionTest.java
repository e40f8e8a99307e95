package io.tidemark.it.instant;

import static io.tidemark.it.cluster.Cluster.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Production comes back with {@code --instant}. With {@code -Dtidemark.pg_tde} it is encrypted, with its keys at PyKMIP and its repository at MinIO. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class InstantProductionTest {
    private static final boolean ENCRYPTED = System.getProperty("tidemark.pg_tde") != null;
    /** The table {@code ballast} takes half a minute at this rate, so the filling is still at work when the restore returns. */
    private static final String SLOW = "--set=limits.download=2MiB";

    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Fuse fuse;
    private @Nullable PyKmip kms;

    InstantProductionTest(TestEnvironment environment) throws IOException {
        assumeTrue(Fuse.isPossible(), "needs: FUSE");
        this.environment = environment;
        cluster = Cluster.of(environment);
        fuse = new Fuse(cluster);
    }

    @AfterEach
    void close() throws IOException {
        try (cluster;
                PyKmip closed = kms) {
            fuse.close();
        }
    }

    private Instance production() throws SQLException {
        return new Instance(cluster, fuse, Shop.open(cluster, session -> {
            if (kms != null) {
                PgTde.addProvider(session, "kms", cluster, kms);
                PgTde.rotate(session, "first", "kms");
            }
            execute(
                    session,
                    "CREATE TABLE ballast AS SELECT (SELECT string_agg(sha256((g * 100 + i)::text::bytea), '') FROM generate_series(1, 60) i) noise FROM generate_series(1, 30000) g");
        }));
    }

    /** Stops the filling where it is, so that the test does not depend on its pace. */
    private static void hold(Instance instance) throws IOException {
        instance.fuse().hold(instance.data());
        Fuse.killFiller(instance.data());
        instance.requireMissingPages();
    }

    private static void finishAtFullSpeed(Instance instance) throws IOException {
        instance.filling("--reconfigure");
        Fuse.killFiller(instance.data());
        instance.finish();
    }

    @Test
    void wrongTarget_isCorrected_andProductionGoesOnThroughACrashARotationAndAnExpiry(S3Servers buckets)
            throws Exception {
        if (ENCRYPTED) {
            kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
            cluster.withPgTde().inBucket("local", buckets.minio());
        }
        Instance production = production();
        PostgresServer server = production.server();
        String early = production.one("SELECT pg_current_wal_lsn()");
        production.transfer(21, 30);
        server.stopAtOnce();

        String[] keys = ENCRYPTED
                ? new String[] {"--in-place", SLOW, "--new-internal-keys"}
                : new String[] {"--in-place", SLOW};
        fuse.restore(server, "--in-place", SLOW, "--lsn=" + early);
        hold(production);
        assertThat(production.one("SELECT count(*) FROM moves")).isEqualTo("20");
        assertThat(fuse.product()
                        .run("restore", fuse.instant(server, "--in-place", "--timeline=1"))
                        .said())
                .contains("stop it first");
        assertThat(Fuse.fileSystem(production.data())).isPresent();
        server.stopAtOnce();
        String second = fuse.restore(
                server,
                Stream.concat(Stream.of(keys), Stream.of("--timeline=1")).toArray(String[]::new));
        hold(production);

        assertThat(second).contains("the filling of its instant recovery is ended", "tidemark filling --wait");
        assertThat(production.one("SELECT count(*) FROM moves"))
                .as("the commits that were never archived")
                .isEqualTo("30");
        assertThat(Mounts.below(cluster.directory()))
                .filteredOn(point -> point.endsWith("mount"))
                .containsExactly(production.own("mount"));
        assertThat(fuse.run("filling", "--claims").lines()).hasSize(1);
        requireProtected(production);
        if (ENCRYPTED) {
            try (Connection session = server.connect()) {
                PgTde.rotate(session, "second", "kms");
            }
        }
        production.run("DROP TABLE dropped");
        production.transfer(31, 40);
        production.crashAndContinue();
        finishAtFullSpeed(production);

        Shop.requireTransfers(server, 40);
        assertThat(production.one("SELECT sum(length(noise)) FROM ballast")).isEqualTo("57600000");
        cluster.backup(server);
        if (ENCRYPTED) {
            server.stop();
            assertThat(PlaintextSearch.in(production.data(), Pattern.compile(Shop.SECRET)))
                    .isEmpty();
        }
        PostgresServer later = cluster.restore("later");
        later.start();
        try (Connection session = later.connect()) {
            Cluster.awaitPromotion(session);
        }
        Shop.requireTransfers(later, 40);
    }

    /** Archiving works at once, the room is taken, and nothing can take the backup away. */
    private void requireProtected(Instance production) throws SQLException {
        try (Connection session = production.server().connect()) {
            Cluster.archiveEverything(session);
        }
        Path ballast = production.own(production.one("SELECT pg_relation_filepath('ballast')"));
        assertThat(Long.parseLong(cluster.programs()
                                .run(
                                        List.of("stat", "-c%b", ballast.toString()),
                                        cluster.directory(),
                                        Duration.ofMinutes(1))
                                .output()
                                .strip())
                        * 512)
                .as("the reserved room")
                .isGreaterThanOrEqualTo(ballast.toFile().length());
        assertThat(cluster.product().run("info").said()).contains("[filling-unfinished]");
        assertThat(cluster.fails(
                        9, "backup", "--set=cluster.prod.connection=" + cluster.connection(production.server())))
                .contains("filling", "--wait");
        String label = String.valueOf(production.status().backup());
        assertThat(cluster.fails(8, "expire", label)).contains("an instant recovery still reads it");
        assertThat(cluster.fails(8, "leave", "local", "--note=retired")).contains("an instant recovery still reads");
        String id = fuse.run("filling", "--claims").split(" +", -1)[1];
        assertThat(cluster.fails(8, "filling", "--release=" + id)).contains("still needs");
        assertThat(production.fails(8, "--discard", "--yes")).contains("is not a copy");
    }

    @Test
    void production_withoutAClaim_needsAnOption() throws Exception {
        Instance production = new Instance(cluster, fuse, Shop.open(cluster));
        production.server().stop();
        Path system;
        try (Stream<Path> entries = Files.list(cluster.repository("local").resolve("prod"))) {
            system = entries.filter(entry -> entry.getFileName().toString().matches("[0-9]+"))
                    .findFirst()
                    .orElseThrow();
        }
        Files.createDirectory(
                system.resolve("hold"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));

        Programs.Outcome refused = fuse.product().run("restore", fuse.instant(production.server(), "--in-place"));
        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(refused.said()).contains("cannot be claimed", "--without-claim");
        assertThat(production.own("")).doesNotExist();

        assertThat(fuse.restore(production.server(), "--in-place", "--without-claim"))
                .contains("cannot be claimed");
        production.finish();
        Shop.requireTransfers(production.server(), 20);
    }

    @Test
    void takeOver_isAdoptedAtOnce_andItsFillingNoLongerNeedsTheRecoveryKey() throws Exception {
        Instance production = production();
        PostgresServer server = production.server();
        Path recoveryKey = cluster.directory().resolve("safe/recovery.key");
        cluster.run("keys", "recovery-key", "--out", recoveryKey.toString());
        String recipient = "    - { provider: box }\n";
        cluster.withKeys(
                cluster.keys().replace(recipient, recipient + "    - { recovery: " + recoveryKey + ".pub }\n"));
        cluster.run("keys", "recipients", "--apply");
        cluster.backup(server);
        cluster.destroy(server);
        cluster.killDaemons();
        Files.delete(cluster.directory().resolve("box.key"));
        Files.delete(cluster.product().configuration());
        cluster.loseState();

        Programs.Outcome restored = fuse.product()
                .withConfiguration(Path.of("/dev/null"))
                .run(
                        "restore",
                        fuse.instant(
                                server,
                                "--take-over",
                                "--yes",
                                "--trust-saved=yes",
                                SLOW,
                                "--set=cluster.prod.root=" + cluster.root(),
                                "--set=repository.local.directory=" + cluster.repository("local"),
                                "--set=keys.recovery-key=" + recoveryKey,
                                "--set=daemon.start=never"));
        assertThat(restored.exit()).as(restored.said()).isZero();
        hold(production);
        String adopted = cluster.run(
                        "setup",
                        "--adopt",
                        "--yes",
                        "--trust-saved=yes",
                        "--data-directory=" + production.data(),
                        "--connection=" + cluster.connection(server))
                .said();
        assertThat(adopted).contains("no backup can be taken until the filling has ended");
        Files.delete(recoveryKey);

        production.transfer(21, 25);
        production.crashAndContinue();
        Shop.requireTransfers(server, 25);
        Fuse.killFiller(production.data());
        production.finish();
        cluster.backup(server);
        assertThat(fuse.run("filling", "--claims")).contains("no filling claims");
    }
}
