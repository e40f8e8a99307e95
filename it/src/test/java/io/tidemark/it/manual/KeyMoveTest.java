package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.keys.Vault;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.Minio;
import io.tidemark.it.s3.S3Servers;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A site that began with a key file follows the hints of {@code check}, as pg_tde goes to a KMS, to new certificates, and to Vault. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class KeyMoveTest {
    private static final String CHECK = "tidemark check --dry-run";
    private static final String MOVE = "keys move[^`\\n]*";

    private final Ledger ledger = new Ledger(134_002);

    @Test
    void repositoryKey_followsPgTde_byThePrintedCommands(TestEnvironment environment, S3Servers servers)
            throws Exception {
        Minio minio = servers.minio();
        try (Cluster cluster = Cluster.encrypted(environment).withKeysSetUpLater();
                PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                Vault vault = Vault.startedIn(environment.scratch().readable(environment.nextName()));
                ShellNode node = new ShellNode(cluster, "data").withNewServer();
                ShellNode other = new ShellNode(cluster, "other")) {
            node.with("AWS_ACCESS_KEY_ID", minio.owner().accessKey())
                    .with("AWS_SECRET_ACCESS_KEY", minio.owner().secretKey());
            node.must("tidemark setup --yes --data-directory $PGDATA --recovery-key $SAFE --repository s3://"
                    + minio.newLockingBucket() + "/prod --endpoint " + minio.endpoint() + " --set daemon.start=never");
            node.must("tidemark setup --yes --cluster staging --copy-of main --port 1 --data-directory "
                    + cluster.directory().resolve("staging"));
            other.must("cp -p " + node.etc() + "/*.* $ETC");
            node.loadPgTde();
            node.add(kms);
            node.rotate("first", "kms");
            node.encryptAll();
            try (Connection session = node.connect()) {
                ledger.create(session);
            }

            leaveTheKeyFile(node, other);

            followNewCertificates(node, cluster);

            node.add(vault, vault.token("pg", "secret", "\"create\", \"read\", \"list\""));
            node.rotate("second", "vault");
            node.must(hint(node, "key-server-changed") + " --yes");
            kms.kill();
            node.write(ledger);
            node.must("tidemark verify; tidemark keys recipients --cluster staging");

            vault.close();
            node.must("tidemark keys move --yes --key-file $ETC/box.key --set keys.recovery-key=$SAFE/recovery.key");
            node.write(ledger);
            other.must("cp -p " + node.etc() + "/*.* $ETC; tidemark restore --to $PGDATA --start --port $PGPORT"
                    + " --principal-key own:key --create-principal-key --set keys.provider.own.file=$ETC/ring");
            other.requireRowsOf(ledger);
        }
    }

    private void leaveTheKeyFile(ShellNode node, ShellNode other) throws SQLException {
        String move = hint(node, "repository-key-on-host");
        assertThat(node.ended(2, move)).contains("asks first");
        String said = node.must(move + " --yes");
        assertThat(said)
                .contains(
                        "keys/00000001.json version ",
                        "cluster         staging",
                        "shred -u " + node.etc().resolve("box.key"));
        node.write(ledger);

        other.ended(5, "tidemark verify");
        other.ended(5, "tidemark keys rotate --cluster staging");
        assertThat(other.must(move.replace(node.etc().toString(), other.etc().toString())))
                .contains("have this key already");
        node.must("shred -u $ETC/box.key");
        other.must("tidemark verify");
        assertThat(node.run(CHECK).said()).doesNotContain("keys move");
    }

    private void followNewCertificates(ShellNode node, Cluster cluster) throws SQLException {
        node.must("cp -p client-alice.crt renewed.crt; cp -p client-alice.key renewed.key");
        node.sql(
                "SELECT pg_tde_change_global_key_provider_kmip('kms', options->>'host', (options->>'port')::int, '%1$s/renewed.crt', '%1$s/renewed.key', '%1$s/ca.crt')"
                                .formatted(cluster.directory())
                        + " FROM pg_tde_list_all_global_key_providers()");
        node.must("rm client-alice.crt client-alice.key");
        assertThat(node.must(hint(node, "key-server-changed"))).contains("have this key already");
        node.write(ledger);
        assertThat(node.run(CHECK).said()).doesNotContain("keys move");
    }

    private static String hint(ShellNode node, String finding) {
        String said = node.run(CHECK).said();
        assertThat(said).contains("[" + finding + "]");
        return ShellNode.printed(said.substring(said.indexOf("[" + finding + "]")), MOVE);
    }
}
