package io.tidemark.it.instant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Damage;
import io.tidemark.it.cluster.Fuse;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A page that cannot be had makes its reader wait or fail. It is never zeros. */
final class InstantFaultsTest extends Copies {
    private static final String COUNT = "SELECT count(*) FROM accounts WHERE owner IS NOT NULL";

    InstantFaultsTest(TestEnvironment environment) {
        super(new Cluster(environment, 17, List.of("local", "spare")));
    }

    private void permit(String permissions) throws IOException {
        for (String repository : List.of("local", "spare")) {
            Files.setPosixFilePermissions(cluster.repository(repository), PosixFilePermissions.fromString(permissions));
        }
    }

    @Test
    void storesThatAreAway_makeReadsWait_butNotAnImmediateStop() throws Exception {
        Instance copy = copy();
        FutureTask<String> waiting;
        try {
            permit("---------");
            FutureTask<String> ended = copy.later("SELECT count(*) FROM dropped");
            Cluster.await(copy.server(), () -> copy.status().problem() != null, "the filling misses its stores");
            assertThat(ended.isDone()).isFalse();
            assertThat(copy.one("SELECT count(*) FROM moves")).isEqualTo("20");
            copy.server().stopAtOnce();
            assertThatThrownBy(ended::get).hasCauseInstanceOf(SQLException.class);

            copy.server().start();
            waiting = copy.later("SELECT count(*) FROM shrunk");
            Fuse.killFiller(copy.data());
        } finally {
            permit("rwx------");
        }
        assertThat(waiting.get()).isEqualTo("100000");
        Cluster.await(copy.server(), () -> copy.status().problem() == null, "the problem has ended");
    }

    @Test
    void damagedChunk_comesFromTheOtherRepository_orIsAnErrorUntilItIsRepaired() throws Exception {
        Instance saved = copy();
        Instance lost = copy();
        String file = lost.one("SELECT pg_relation_filepath('accounts')");
        lost.flipChunk("local", file);
        try {
            saved.finish();
            Shop.requireTransfers(saved.server(), 20);

            lost.flipChunk("spare", file);
            assertThatThrownBy(() -> lost.one(COUNT)).hasMessageContaining("Input/output error");
            assertThat(lost.one("SELECT balance FROM accounts WHERE id = 1")).isEqualTo("0");
            assertThat(lost.fails(4, "--fill", "--wait")).contains(file);
            assertThat(cluster.product()
                            .run(
                                    "check",
                                    "--dry-run",
                                    "--set=cluster.prod.data-directory=" + lost.data(),
                                    "--set=cluster.prod.connection=" + cluster.connection(lost.server()))
                            .said())
                    .contains("[filling-stuck]", file + " is public.accounts in database postgres");
            lost.flipChunk("spare", file);
            assertThat(lost.one(COUNT)).as("after a repair").isEqualTo("60000");
        } finally {
            lost.flipChunk("local", file);
        }
        cluster.run("verify");
    }

    @Test
    void damagedTable_thatIsTruncated_letsTheFillingEnd() throws Exception {
        Instance copy = copy();
        String file = copy.one("SELECT pg_relation_filepath('accounts')");
        Instance keeper = copy();
        keeper.flipChunk("local", file);
        keeper.flipChunk("spare", file);
        try {
            copy.fails(4, "--fill", "--wait");
            copy.run("TRUNCATE accounts");
            copy.finish();
            assertThat(copy.one("SELECT count(*) FROM shrunk")).isEqualTo("100000");
        } finally {
            keeper.flipChunk("local", file);
            keeper.flipChunk("spare", file);
        }
        cluster.run("verify");
    }

    @Test
    void mapThatIsLostOrDamaged_mountsNothing() throws Exception {
        Instance copy = copy();
        copy.server().stop();
        Fuse.killFileSystem(copy.server());
        for (String name : List.of("map", "list")) {
            Path file = copy.own(name);
            byte[] sound = Files.readAllBytes(file);
            Damage.flipByte(file, sound.length - 3);
            assertThat(copy.fails(8, "--continue")).contains("'" + name + "'", "damaged", "restore again");
            Files.write(file, new byte[sound.length]);
            copy.fails(8, "--continue");
            Files.write(file, sound);
        }
        Files.move(copy.own("map"), copy.own("away"));
        assertThat(copy.fails(8, "--continue")).contains("lost");
        assertThat(Mounts.below(copy.data())).isEmpty();

        Files.move(copy.own("away"), copy.own("map"));
        copy.filling("--continue");
        copy.server().start();
        Shop.requireTransfers(copy.server(), 20);
    }

    @Test
    void fullDisk_failsTheReadsOfACopy_untilThereIsRoom() throws Exception {
        Path disk = Mounts.disk(cluster.newDirectory("small"), 256 << 20);
        try {
            Instance copy = new Instance(cluster, fuse, cluster.serverOn("small/copy"));
            fuse.restore(copy.server(), "--no-fill");
            Path ballast = disk.resolve("ballast");
            Files.write(ballast, new byte[(int) Files.getFileStore(disk).getUsableSpace() - (2 << 20)]);

            assertThatThrownBy(() -> copy.one(COUNT)).hasMessageContaining("No space left");
            Files.delete(ballast);
            Shop.requireTransfers(copy.server(), 20);
            copy.filling("--discard", "--yes");
        } finally {
            Mounts.succeeds("umount", "--lazy", disk.toString());
        }
    }

    @Test
    void whatCannotWork_isRefusedBeforeAnythingChanges_andTheOrdinaryRestoreIsOffered() throws Exception {
        Instance copy = next();
        for (String option : List.of("--delta", "--standby")) {
            Programs.Outcome refused = fuse.product().run("restore", "--instant", "--to=" + copy.data(), option);
            assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
            assertThat(refused.said()).containsPattern("HINT: .*tidemark (?!.*--instant).*" + option);
        }
        Path patroni = Files.createFile(origin.dataDirectory().resolve("patroni.dynamic.json"));
        assertThat(fuse.product()
                        .run("restore", fuse.instant(origin, "--in-place"))
                        .said())
                .contains("Patroni manages");
        Files.delete(patroni);
        assertThat(fuse.product()
                        .run("restore", fuse.instant(origin, "--in-place", "--no-fill"))
                        .exit())
                .isEqualTo(2);
        assertThat(cluster.fails(2, "restore", "--to=" + copy.data(), "--no-fill"))
                .contains("--instant");
        // Under root, the usual account may not gain the rights of fusermount3.
        if (!cluster.programs().account().prefix().isEmpty()) {
            assertThat(cluster.fails(8, "restore", fuse.instant(copy.server()))).contains("it needs FUSE", "--start");
        }
        assertThat(copy.data()).doesNotExist();
        assertThat(origin.dataDirectory().resolve("global/pg_control")).exists();
        assertThat(fuse.run("filling", "--claims")).contains("no filling claims");
    }
}
