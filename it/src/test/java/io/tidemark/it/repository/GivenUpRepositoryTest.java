package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A repository is given up, by a move or by a re-encryption, and somebody or something still depends on it. */
@ExtendWith(TestEnvironment.Provided.class)
final class GivenUpRepositoryTest {
    private final Ledger ledger = new Ledger(105_001);
    private final Cluster cluster;

    GivenUpRepositoryTest(TestEnvironment environment) {
        cluster = new Cluster(environment, 17, List.of("local", "vault"));
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void repositoryWithTheLongestHistory_isLeftOnlyWhenAnotherOneRestoresAllOfIt() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        Ledger.Commit old = ledger.commit(60);
        cluster.backup(server, "--full");
        cluster.run(
                "expire",
                "--repository=local",
                "--set=repository.local.retention.keep-last=1",
                "--set=cluster.prod.retention.grace=0s");
        String vault2 = "--set=repository.vault2.directory=" + cluster.newDirectory("vault2");
        server.stop();
        cluster.run("init", "--without-recovery-key", vault2);
        cluster.run("copy", "--to=vault2", vault2);

        assertThat(cluster.fails(8, "leave", "vault", vault2))
                .contains("only repository \"vault\"", "--to vault2 --from vault");

        cluster.run("copy", "--to=vault2", "--from=vault", vault2);
        Path segment = cluster.lastSegment("vault2");
        try (Stream<Path> all = Files.list(segment.getParent())) {
            for (Path file : all.filter(one -> one.getFileName().toString().length() == 24
                            && Files.notExists(Path.of(one.toString().replace("/vault2/", "/local/"))))
                    .sorted(Comparator.reverseOrder())
                    .limit(1)
                    .toList()) {
                Files.delete(file);
            }
        }
        assertThat(cluster.fails(8, "leave", "vault", vault2)).contains("the commits from WAL");
        cluster.run("copy", "--to=vault2", "--from=vault", vault2);
        cluster.run("leave", "vault", vault2);
        assertThat(cluster.recovered("old", "--xid", old.xid(), "--repository=vault2", vault2))
                .isEqualTo(old.state());

        assertThat(cluster.fails(8, "leave", "vault2", vault2)).contains("has left \"vault\" too");
        assertThat(cluster.run("leave", "vault2", "--accept-loss", vault2).said())
                .contains("given up");
    }

    @Test
    void reencryption_namesTheOtherCluster_andLeavesANoticeWithoutTheNewAddress() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        Standby forgotten = new Standby(cluster, cluster.restore("standby", "--standby"));
        server.stop();
        String two = Files.readString(cluster.product().configuration())
                .replace("cluster:\n", "cluster:\n  crm: { node: crm }\n");
        Product old = cluster.productWith("old.yaml", two);
        assertThat(old.run("init", "--cluster=crm", "--without-recovery-key").exit())
                .isZero();
        cluster.newFile("new.key", "0123456789abcdefghijklmnopqrstu\1".getBytes(StandardCharsets.UTF_8));
        String next = two.replaceFirst(" *root: .*\n", "").replace("/box.key", "/new.key");
        for (String name : List.of("local", "vault")) {
            next = next.replace(
                    cluster.repository(name).toString(),
                    cluster.newDirectory("secret-" + name).toString());
        }
        String to = "--to-config=" + cluster.productWith("new.yaml", next).configuration();

        assertThat(old.run("reencrypt", "--cluster=prod", to, "--finish", "--without-recovery-key")
                        .said())
                .contains("Cluster crm is NOT RE-ENCRYPTED", "--cluster crm")
                .doesNotContain("Give all nodes the new one");
        assertThat(old.run("reencrypt", "--cluster=crm", to, "--finish", "--without-recovery-key")
                        .said())
                .contains("Give all nodes the new one")
                .doesNotContain("NOT RE-ENCRYPTED");

        assertThat(cluster.fails(8, "restore", "--dry-run", "--to", cluster.directory() + "/copy"))
                .contains("re-encrypted")
                .doesNotContain("secret-");
        assertThat(cluster.product().run("info").said()).contains("the cluster has left");
        server.start();
        String connection = "--set=cluster.prod.connection=" + cluster.connection(server);
        assertThat(cluster.fails(2, "check", connection))
                .contains("the cluster has left")
                .doesNotContain("tidemark backup");
        assertThat(cluster.fails(8, "backup", connection, "--checkpoint=fast")).contains("the cluster has left");
        cluster.backup(server, "--despite-notice");
        server.stop();

        forgotten.server().start();
        assertThatThrownBy(forgotten::runPromote).hasMessageContainingAll("exit code 8", "the cluster has left");
        cluster.run("leave", "vault", "--undo");
        forgotten.runPromote();
        assertThat(forgotten.afterPromotion()).isEqualTo(ledger.last().state());
    }
}
