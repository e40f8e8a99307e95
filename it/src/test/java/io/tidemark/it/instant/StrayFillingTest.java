package io.tidemark.it.instant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.PageMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A data directory has got the {@code tidemark.filling} of another one. With {@code -Dtidemark.pg_tde} the servers are encrypted. */
@ExtendWith(TestEnvironment.Provided.class)
final class StrayFillingTest {
    private final Cluster cluster;
    private final Fuse fuse;

    StrayFillingTest(TestEnvironment environment) throws IOException {
        assumeTrue(Fuse.isPossible(), "needs: FUSE");
        cluster = System.getProperty("tidemark.pg_tde") == null
                ? Cluster.of(environment)
                : Cluster.encrypted(environment);
        fuse = new Fuse(cluster);
    }

    @AfterEach
    void close() throws IOException {
        try (cluster) {
            fuse.close();
        }
    }

    @Test
    void standbyThatWasRewoundDuringTheFilling_keepsItsServerAndItsRows_andIsBackedUp() throws Exception {
        Instance rewound = new Instance(cluster, fuse, Shop.open(cluster));
        PostgresServer server = rewound.server();
        rewound.run("ALTER SYSTEM SET wal_keep_size = '1GB'", "SELECT pg_reload_conf()");
        String early = rewound.one("SELECT pg_current_wal_lsn()");
        rewound.transfer(21, 23);
        archive(server);
        server.stop();
        Instance filled = new Instance(cluster, fuse, cluster.serverOn("filled"));
        fuse.restore(filled.server(), "--same-cluster", "--lsn=" + early, "--set=limits.download=256KiB");
        fuse.hold(filled.data());
        Fuse.killFiller(filled.data());
        filled.filling("--reconfigure");
        Fuse.killFiller(filled.data());
        filled.requireMissingPages();

        rewind(server, filled);
        assertThat(rewound.own("base")).isDirectory();
        follow(server, filled);
        rewound.transfer(31, 60);
        rewound.run("CHECKPOINT");
        String started = rewound.one("SELECT pg_postmaster_start_time()");

        String said = rewound.filling("--continue");

        assertThat(server.isRunning()).as("production runs").isTrue();
        rewound.filling("--fill", "--wait");
        assertThat(rewound.one("SELECT pg_postmaster_start_time()")).isEqualTo(started);
        assertThat(said).contains("--remove-stray").doesNotContain("mounted again");
        Shop.requireTransfers(server, 60);
        requireBackupsWithoutTheStrayFiles(rewound);
        String checked = cluster.product()
                .run("check", "--set=cluster.prod.connection=" + cluster.connection(server))
                .said();
        assertThat(checked)
                .contains("[filling-stray]", "--remove-stray " + rewound.data())
                .doesNotContain("--continue", "[filling-stuck]", "[filling-unfinished]");
        assertThat(rewound.filling("--remove-stray")).contains("is an ordinary data directory");
        assertThat(rewound.own("")).doesNotExist();
        Shop.requireTransfers(server, 60);
    }

    private static void archive(PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
    }

    /**
     * pg_rewind reads all pages through the mount, so the filling ends meanwhile. It succeeds if the end comes before it reaches the socket, which it
     * cannot read. So a named pipe holds it up there.
     */
    private void rewind(PostgresServer target, Instance source) throws IOException, SQLException {
        source.run("CHECKPOINT");
        assertThat(Mounts.succeeds("mkfifo", "-m666", source.own("pause").toString()))
                .isTrue();
        Path program = cluster.isEncrypted()
                ? cluster.postgres(cluster.major()).resolve("bin/pg_tde_rewind")
                : cluster.clients().resolve("pg_rewind");
        Programs.Running rewind = cluster.programs()
                .start(
                        List.of(
                                program.toString(),
                                "--target-pgdata=" + target.dataDirectory(),
                                "--source-server=" + cluster.connection(source.server()),
                                "--no-sync"),
                        cluster.directory());
        Cluster.await(
                source.server(),
                () -> !Files.exists(source.own("")) || !rewind.process().isAlive(),
                "the filling has ended");
        // After the signal, the session opens the pipe again, which is gone.
        source.run("SELECT pg_reload_conf()");
        Programs.Outcome outcome = rewind.outcome(Duration.ofMinutes(4));
        assertThat(outcome.exit()).as(outcome.said()).isZero();
    }

    /** Lets the rewound server replay ten more transfers, and promotes it in place of the other. */
    private void follow(PostgresServer standby, Instance primary) throws IOException, SQLException {
        primary.transfer(21, 30);
        archive(primary.server());
        primary.server().stop();
        Path data = standby.dataDirectory();
        cluster.programs().account().give(Files.createFile(data.resolve("standby.signal")));
        Files.writeString(
                data.resolve("postgresql.auto.conf"), "recovery_target_timeline = latest\n", StandardOpenOption.APPEND);
        standby.start();
        try (Connection session = standby.connect()) {
            Cluster.await(session, "SELECT count(*) = 30 FROM moves", "the standby has followed");
            Cluster.promote(session);
        }
    }

    private void requireBackupsWithoutTheStrayFiles(Instance production) throws SQLException {
        for (String reading : List.of("files", "connection")) {
            cluster.backup(production.server(), "--read=" + reading);
            PostgresServer later = cluster.restore("from-" + reading);
            assertThat(later.dataDirectory().resolve(FillingDirectory.NAME)).doesNotExist();
            assertThat(later.dataDirectory().resolve("backup_manifest"))
                    .content()
                    .doesNotContain(FillingDirectory.NAME);
            later.start();
            try (Connection session = later.connect()) {
                Cluster.awaitPromotion(session);
            }
            Shop.requireTransfers(later, 60);
            cluster.destroy(later);
        }
    }

    @Test
    void strayDirectory_isTouchedOnlyByItsRemoval_whichKeepsTheClaim() throws Exception {
        Instance other = new Instance(cluster, fuse, Shop.open(cluster));
        Instance filled = new Instance(cluster, fuse, cluster.serverOn("filled"));
        fuse.restore(filled.server(), "--no-fill");
        fuse.copyFilling(filled.data(), other.data());
        Path program = Path.of(System.getProperty("tidemark.root"), "pipeline/target/tidemark/lib/tidemark-fs");
        Path own = cluster.newFile("tidemark-fs", Files.readAllBytes(program));
        assertThat(own.toFile().setExecutable(true)).isTrue();

        for (List<String> command :
                List.of(List.of(own.toString(), "serve", "true"), List.of(own.toString(), "stop-server"))) {
            Programs.Outcome refused = cluster.programs().run(command, other.own(""), Duration.ofMinutes(1));
            assertThat(refused.said()).contains("is not the link of this filling");
        }
        assertThat(other.fails(8, "--discard", "--yes")).contains("--remove-stray");
        assertThat(filled.fails(8, "--remove-stray")).contains("is not a stray one");
        assertThat(other.filling("--json")).contains("\"stray\"");
        assertThat(other.server().isRunning()).isTrue();

        other.server().stop();
        cluster.run("backup", "--from-directory=" + other.data());
        assertThat(cluster.fails(8, "restore", "--delta", "--as-copy", "--to=" + other.data()))
                .contains("--remove-stray");
        other.filling("--remove-stray");
        assertThat(other.own("")).doesNotExist();
        fuse.copyFilling(filled.data(), other.data());
        fuse.run("restore", "--in-place", "--to=" + other.data());

        assertThat(fuse.run("filling", "--claims")).contains(filled.data().toString());
        Shop.requireTransfers(filled.server(), 20);
    }

    @Test
    void staleFilesThatAnEarlierReleaseHasSwappedIn_areReported_andTheNewerOnesAreKept() throws Exception {
        Instance other = new Instance(cluster, fuse, Shop.open(cluster));
        Instance filled = new Instance(cluster, fuse, cluster.serverOn("filled"));
        fuse.restore(filled.server(), "--no-fill");
        fuse.copyFilling(filled.data(), other.data());
        // This is how the map and the socket look after the exchange.
        byte[] map = Files.readAllBytes(other.own("map"));
        int block = 1;
        for (PageMap.Deferred file : new FillingDirectory(other.data()).map().files()) {
            for (int page = 0; page < file.pages(); page++) {
                map[(block + page / 4000) * 512 + 12 + page % 4000 / 8] |= (byte) (1 << page % 8);
            }
            block += (file.pages() + 3999) / 4000;
        }
        Files.write(other.own("map"), map);
        Files.move(filled.own("socket"), other.own("socket"), StandardCopyOption.REPLACE_EXISTING);

        assertThat(other.filling()).contains("has stale files");
        assertThat(other.fails(8, "--continue")).contains("has stale files");
        other.fails(8, "--remove-stray");
        cluster.fails(9, "backup", "--set=cluster.prod.connection=" + cluster.connection(other.server()));
        assertThat(other.own("base/1")).isDirectory();
    }

    @Test
    void fillingWhoseLinkWasReplaced_exchangesNothing() throws Exception {
        Shop.open(cluster).stop();
        Instance copy = new Instance(cluster, fuse, cluster.serverOn("copy"));
        fuse.restore(copy.server(), "--no-fill");
        copy.server().stop();
        Path base = copy.data().resolve("base");
        Files.delete(base);

        assertThat(copy.filling()).contains("ln -s tidemark.filling/mount/base " + base);
        Path mine = Files.createFile(Files.createDirectory(base).resolve("mine"));
        cluster.programs().account().give(base);
        // The file system takes a filling without files for a complete one.
        Programs.Outcome emptied = cluster.programs()
                .run(
                        List.of("find", copy.own("mount/base").toString(), "-type", "f", "-delete"),
                        cluster.directory(),
                        Duration.ofMinutes(1));
        Cluster.await(copy.server(), () -> Fuse.fileSystem(copy.data()).isEmpty(), "the file system has ended");

        assertThat(copy.fails(8, "--remove-stray")).contains("is not a stray one");
        assertThat(mine).as(emptied.said()).exists();
        assertThat(copy.data().resolve(FillingDirectory.LOG)).content().contains("is not the link of this filling");
    }
}
