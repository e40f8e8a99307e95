package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A full backup restores without the objects that are older than it, and an export without anything of its site. */
@ExtendWith(TestEnvironment.Provided.class)
final class BackupAloneTest {
    private final LiveCluster live;
    private final Cluster cluster;

    BackupAloneTest(TestEnvironment environment) throws SQLException {
        live = new LiveCluster(environment).withKeys().withEncryptedWal();
        cluster = live.cluster;
        cluster.withKeys(cluster.keys() + "daemon: { start: never }\n");
        cluster.killDaemons();
        live.insert(10);
        cluster.backup(live.server);
    }

    @AfterEach
    void cleanUp() {
        live.close();
    }

    @Test
    void everythingBeforeAFullBackup_isDeleted_andARestoreReachesTheEnd() throws Exception {
        live.server.stop();
        assertThat(live.replace("--in-place").exit()).isZero();
        live.requireRestored(live.server, 10);
        cluster.backup(live.server);
        live.archive();
        List<Path> older;
        try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
            older = all.filter(Files::isRegularFile).toList();
        }
        cluster.backup(live.server, "--full");
        live.insert(10);
        cluster.backup(live.server);
        // This WAL stays encrypted, so it needs its capture too.
        cluster.hideKeyRing();
        live.insert(10);
        live.archive();
        Cluster.kill(live.server);
        cluster.showKeyRing();
        cluster.destroy(live.server);
        cluster.loseState();
        for (Path object : older) {
            Files.deleteIfExists(object);
        }

        cluster.run("init", "--without-recovery-key");

        live.requireRestored(cluster.restore("copy"), 30);
        cluster.run("verify");
    }

    @Test
    void exportOfABackupFromAnOutage_restoresByItsPage_withoutThePrincipalKey() throws Exception {
        live.sql("TRUNCATE t");
        live.server.stop();
        live.server.start();
        live.insert(20);
        cluster.hideKeyRing();
        String label = Cluster.label(cluster.backup(live.server, "--full"));
        Path receiver = cluster.newDirectory("receiver");
        cluster.run("keys", "recovery-key", "--out", receiver + "/recovery.key");
        cluster.newFile("tape.key", "0123456789abcdefghijklmnopqrstu\1".getBytes(StandardCharsets.UTF_8));
        String yaml = Files.readString(cluster.product().configuration())
                .replaceFirst(" *root: .*\n", "")
                .replace("/box.key", "/tape.key")
                .replace(
                        cluster.repository("local").toString(),
                        cluster.newDirectory("tape").toString())
                .replace(
                        "    - { provider: box }\n",
                        "    - { provider: box }\n    - { recovery: " + receiver + "/recovery.key.pub }\n");
        String[] export = {
            "--backup",
            label,
            "--to-config=" + cluster.productWith("tape.yaml", yaml).configuration()
        };

        assertThat(cluster.fails(5, "reencrypt", export)).contains("would not restore alone");
        cluster.showKeyRing();
        String page = cluster.run("reencrypt", export).said();

        assertThat(page).contains("restores from the new repository alone").doesNotContain("every host");
        String root = page.replaceFirst("(?s).*(cluster.prod.root=\\w+).*", "$1");
        assertThat(cluster.fails(8, "config", "set", root)).contains("archiving would stop");
        assertThat(cluster.run("info").said()).doesNotContain("has left");
        live.server.stop();
        cluster.destroy(live.server);
        cluster.hideKeyRing();
        String command = page.replaceFirst("(?s).*tidemark restore --config /dev/null (.*recovery.key).*", "$1")
                .replace("\\\n", "")
                .replace(" --start", "")
                .replace("/PATH/DATA", cluster.newDirectory("copy").toString())
                .replace("/PATH", receiver.toString());
        Programs.Outcome restored = cluster.product()
                .withConfiguration(Path.of("/dev/null"))
                .run("restore", (command + " --set daemon.start=never --set keys.memory=" + receiver).split(" +"));
        assertThat(restored.exit()).as(restored.said()).isZero();
        live.requireRestored(cluster.serverOn("copy"), 20);
    }
}
