package io.tidemark.it.instant;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A copy runs on its mount, and survives the end of each of its processes. */
final class InstantCopyTest extends Copies {
    InstantCopyTest(TestEnvironment environment) {
        super(Cluster.of(environment));
    }

    @Test
    void copy_isFilledUnderItsClients_andEndsAsAnOrdinaryDirectory() throws Exception {
        Instance copy = copy();
        ProcessHandle fileSystem = Fuse.fileSystem(copy.data()).orElseThrow();
        AtomicBoolean isFilled = new AtomicBoolean();
        // One session keeps the files open that it had before the exchange, and new ones open them directly.
        FutureTask<Integer> clients = new FutureTask<>(() -> {
            try (Connection pooled = copy.server().connect()) {
                int done = 20;
                for (int after = 0; after < 20; after += isFilled.get() ? 1 : 0) {
                    Shop.transfer(pooled, ++done, done);
                    execute(pooled, "SELECT pg_sleep(0.02)");
                    copy.transfer(++done, done);
                }
                return done;
            }
        });
        new Thread(clients).start();
        try {
            copy.finish();
        } finally {
            isFilled.set(true);
        }

        int transfers = clients.get();
        Shop.requireTransfers(copy.server(), transfers);
        assertThat(fuse.run("filling", "--claims")).contains("no filling claims");
        copy.server().stopAtOnce();
        Cluster.await(
                copy.server(),
                () -> Fuse.processesIn(copy.data()).stream().noneMatch(fileSystem::equals),
                "the file system ends with its last file");
        copy.server().start();
        Shop.requireTransfers(copy.server(), transfers);
    }

    @Test
    void replay_fetchesFewPages_andACopyWithoutFilling_takesLittleRoom() throws Exception {
        Instance copy = copy();
        String file = copy.one("SELECT pg_relation_filepath('shrunk')");

        assertThat(copy.status().missingBytes()).isGreaterThan(copy.status().bytes() * 3 / 4);
        assertThat(copy.one("SHOW recovery_prefetch") + " " + copy.one("SHOW fsync"))
                .isEqualTo("off on");
        assertThat(usedBytes(copy.own(file))).isLessThan(64 << 10);
        assertThat(copy.one("SELECT g FROM shrunk LIMIT 1")).isEqualTo("1");
        assertThat(usedBytes(copy.own(file))).isBetween(1L << 20, (1L << 20) + (64 << 10));
        assertThat(copy.fails(2, "--wait")).contains("--no-fill", "--fill");

        copy.fails(2, "--discard");
        assertThat(copy.server().isRunning()).isTrue();
        copy.filling("--discard", "--yes");
        assertThat(copy.data()).doesNotExist();
        assertThat(Mounts.below(copy.data())).isEmpty();
        assertThat(fuse.run("filling", "--claims")).contains("no filling claims");
    }

    private long usedBytes(Path file) {
        return 512
                * Long.parseLong(cluster.programs()
                        .run(List.of("stat", "-c%b", file.toString()), cluster.directory(), Duration.ofMinutes(1))
                        .output()
                        .strip());
    }

    @Test
    void filesThatAreCopiedCutAndDropped_getNoOldPages_afterACrash() throws Exception {
        Instance copy = copy();
        String other = copy.one("SELECT oid FROM pg_database WHERE datname = 'other'");
        copy.run(
                "CREATE DATABASE twin TEMPLATE other STRATEGY file_copy",
                "DROP DATABASE other",
                "CREATE DATABASE reborn OID " + other,
                "DELETE FROM shrunk WHERE g > 9",
                "VACUUM shrunk",
                "INSERT INTO shrunk SELECT generate_series(1, 50000)",
                "DROP TABLE dropped",
                "VACUUM FULL rewritten");

        copy.crashAndContinue();
        copy.finish();

        assertThat(copy.one("SELECT (SELECT count(*) FROM shrunk) || ' ' || (SELECT count(*) FROM rewritten)"))
                .isEqualTo("50009 100000");
        try (Connection twin = copy.server().connect("twin");
                Connection reborn = copy.server().connect("reborn")) {
            assertThat(text(twin, "SELECT count(*) FROM t")).isEqualTo("100000");
            assertThat(text(reborn, "SELECT count(*) FROM pg_class WHERE relname = 't'"))
                    .isEqualTo("0");
        }
        Shop.requireTransfers(copy.server(), 20);
    }

    @Test
    void killsOfEachProcess_loseNoCommit() throws Exception {
        Instance copy = copy();
        copy.transfer(21, 23);
        Fuse.killFiller(copy.data());
        copy.transfer(24, 26);
        copy.run("CHECKPOINT");
        copy.transfer(27, 28);
        copy.crashAndContinue();
        // These pages were pushed out of the server's small cache, and no checkpoint has synced them.
        copy.run(
                "WITH moved AS (UPDATE accounts SET balance = balance + 1 WHERE id % 300 = 0 AND id <= 30000 RETURNING 1) INSERT INTO moves SELECT count(*) FROM moved");
        copy.crashAndContinue();
        copy.transfer(30, 31);
        copy.server().stopAtOnce();
        copy.server().start();

        copy.finish();
        Shop.requireTransfers(copy.server(), 31);
    }

    @Test
    void withoutTheMount_noServerRecovers_andNoBackupSucceeds() throws Exception {
        Instance copy = copy();
        copy.transfer(21, 29);
        copy.server().stop();
        assertThat(cluster.fails(9, "backup", "--from-directory=" + copy.data()))
                .contains("not filled yet");
        copy.server().start();
        copy.transfer(30, 30);
        copy.server().stopAtOnce();
        Fuse.killFileSystem(copy.server());

        assertThat(copy.server().tryStart().succeeded())
                .as("the start on a dead mount")
                .isFalse();
        assertThat(Mounts.succeeds("fusermount3", "-uz", copy.own("mount").toString()))
                .isTrue();
        assertThat(copy.server().tryStart().succeeded())
                .as("the start after a reboot")
                .isFalse();
        assertThat(copy.filling()).contains("does not run", "--continue");
        copy.fails(8, "--wait");

        copy.filling("--continue");
        copy.server().start();
        List<String> baseBackup = List.of(
                cluster.clients().resolve("pg_basebackup").toString(),
                "--dbname=" + cluster.connection(copy.server()),
                "--pgdata=" + cluster.directory().resolve("second"),
                "--checkpoint=fast",
                "--no-sync",
                "--no-verify-checksums");
        Programs.Outcome copied = cluster.programs().run(baseBackup, cluster.directory(), Duration.ofMinutes(5));
        assertThat(copied.succeeded()).isFalse();
        assertThat(copied.said()).contains("tidemark.filling/unfinished");
        Shop.requireTransfers(copy.server(), 30);
        // The failed copy may have read all pages, so the filling may be ending.
        copy.finish();
    }

    @Test
    void restoreThatIsKilled_isCompletedByTheSameCommand_andLeavesNoClaim() throws Exception {
        Instance copy = next();
        Programs.Running restore =
                fuse.product().start("restore", fuse.instant(copy.server(), "--set=limits.download=256KiB"));
        Cluster.await(copy.server(), () -> Files.exists(copy.own("filling.json")), "the restore writes its files");
        restore.killNow();
        assertThat(restore.outcome(Duration.ofMinutes(1)).succeeded()).isFalse();
        assertThat(copy.fails(8, "--continue")).contains("run the same restore again");

        fuse.restore(copy.server());
        copy.finish();

        Shop.requireTransfers(copy.server(), 20);
        assertThat(fuse.run("filling", "--claims")).contains("no filling claims");
    }
}
