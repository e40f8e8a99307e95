package io.tidemark.it.instant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.FailingDisk;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.PausedBackup;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A host that cannot see the data directory backs production up during its filling. With {@code -Dtidemark.pg_tde} the server is encrypted. */
@ExtendWith(TestEnvironment.Provided.class)
final class BackupDuringFillingTest {
    /** With this seed, ext4 lists {@code base} before the directory of the filling, whose unreadable file would end the backup. */
    private static final UUID HASH_SEED = new UUID(0, 5);

    @Test
    void fillingEnds_afterTheServerHasSkippedTheLinkToBase_theBackupFails_andTheGoodOneStays(
            TestEnvironment environment) throws Exception {
        assumeTrue(Fuse.isPossible(), "needs: FUSE");
        boolean isEncrypted = System.getProperty("tidemark.pg_tde") != null;
        try (Cluster cluster = isEncrypted ? Cluster.encrypted(environment) : Cluster.of(environment);
                Fuse fuse = new Fuse(cluster)) {
            Instance production = beingFilled(cluster, fuse);
            Path large = largeFileAfterBase(cluster, production.data());

            Programs.Outcome outcome;
            try (PausedBackup backup = new PausedBackup(cluster, production.server())) {
                backup.pauseIn(large);
                production.filling("--reconfigure");
                Fuse.killFiller(production.data());
                production.filling("--fill");
                awaitEndOrGuard(production, backup);
                // Tidemark 1.3.0 removes the guard at once.
                Files.delete(production.own("unfinished"));
                outcome = backup.finish();
            }
            production.finish();

            assertThat(outcome.exit()).as(outcome.said()).isEqualTo(4);
            assertThat(outcome.said()).contains("lacks base");
            cluster.fails(
                    4, "expire", "--set=cluster.prod.retention.keep-last=1", "--set=cluster.prod.retention.grace=0s");
            production.transfer(21, 25);
            try (Connection session = production.server().connect()) {
                Cluster.archiveEverything(session);
            }
            PostgresServer later = cluster.restore("later");
            later.start();
            try (Connection session = later.connect()) {
                Cluster.awaitPromotion(session);
            }
            Shop.requireTransfers(later, 25);
            cluster.backup(production.server(), "--read=connection");
        }
    }

    @Test
    void pgBasebackup_thatSpansTheEndOfTheFilling_fails(TestEnvironment environment) throws Exception {
        assumeTrue(Fuse.isPossible(), "needs: FUSE");
        try (Cluster cluster = Cluster.of(environment);
                Fuse fuse = new Fuse(cluster)) {
            Instance production = beingFilled(cluster, fuse);
            Path large = largeFileAfterBase(cluster, production.data());
            Path second = cluster.directory().resolve("second");
            List<String> command = List.of(
                    cluster.clients().resolve("pg_basebackup").toString(),
                    "--dbname=" + cluster.connection(production.server()),
                    "--pgdata=" + second,
                    "--checkpoint=fast",
                    "--max-rate=8M",
                    "--wal-method=none",
                    "--no-sync",
                    "--no-verify-checksums");

            Programs.Outcome outcome;
            try (PausedBackup backup =
                    new PausedBackup(production.server(), cluster.programs().start(command, cluster.directory()))) {
                backup.pauseIn(large);
                production.filling("--reconfigure");
                Fuse.killFiller(production.data());
                production.filling("--fill");
                awaitEndOrGuard(production, backup);
                // The clean-up after a crash of the file system keeps the guard too.
                if (Fuse.fileSystem(production.data()).isPresent()) {
                    Fuse.killFiller(production.data());
                    Fuse.killFileSystem(production.server());
                }
                production.filling("--continue");
                outcome = backup.finish();
            }

            assertThat(outcome.exit()).as(outcome.said()).isNotZero();
            assertThat(outcome.said()).contains("tidemark.filling/unfinished");
            production.finish();
            assertThat(fuse.run("filling", "--claims")).contains("no filling claims");
            Programs.Outcome again = cluster.programs().run(command, cluster.directory(), Duration.ofMinutes(3));
            assertThat(again.exit()).as(again.said()).isZero();
            assertThat(second.resolve("base/1")).isDirectory();
        }
    }

    /** Returns when the filling has ended, or has detached its mount and says that it waits for the backup. */
    private static void awaitEndOrGuard(Instance production, PausedBackup backup) {
        Cluster.await(
                production.server(),
                () -> !Files.exists(production.own(""))
                        || Files.isSymbolicLink(production.own("mount/base"))
                                && production.filling().contains("process " + backup.sender()),
                "all pages are here");
    }

    private static Instance beingFilled(Cluster cluster, Fuse fuse) throws Exception {
        cluster.destroy(Shop.open(cluster));
        cluster.programs().account().give(new FailingDisk(cluster.newDirectory("disk"), HASH_SEED).directory());
        cluster.newDirectory("log/disk");
        Instance production = new Instance(cluster, fuse, cluster.serverOn("disk/data"));
        fuse.restore(production.server(), "--same-cluster", "--set=limits.download=1MiB");
        fuse.hold(production.data());
        Fuse.killFiller(production.data());
        production.requireMissingPages();
        return production;
    }

    /** Makes a file that the server sends after {@code base}, and before the directory of the filling. */
    private static Path largeFileAfterBase(Cluster cluster, Path data) throws IOException {
        for (int number = 0; number < 1000; number++) {
            Path file = Files.createFile(data.resolve("large-" + number));
            List<Path> order;
            try (Stream<Path> entries = Files.list(data)) {
                order = entries.toList();
            }
            if (order.indexOf(data.resolve("base")) < order.indexOf(file)
                    && order.indexOf(file) < order.indexOf(data.resolve(FillingDirectory.NAME))) {
                cluster.programs().account().give(Files.write(file, new byte[PausedBackup.LARGE_BYTES]));
                return file;
            }
            Files.delete(file);
        }
        throw new AssertionError("the file system lists base after the directory of the filling");
    }
}
