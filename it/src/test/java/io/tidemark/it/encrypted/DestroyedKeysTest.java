package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Somebody asks to destroy a key that no configuration names any more, and that is still needed. */
@ExtendWith(TestEnvironment.Provided.class)
final class DestroyedKeysTest {
    @Test
    void repositoryKey_staysUntilTheRotation_whateverTheConfigurationSays(TestEnvironment environment)
            throws Exception {
        Ledger ledger = new Ledger(105_003);
        try (PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                Cluster cluster = Cluster.of(environment).withKeyAt(kms, "alice", "this-year")) {
            cluster.initRepositories("--without-recovery-key", "--create-keys");
            PostgresServer server = cluster.newServerWith(ledger);
            String connection = "--set=cluster.prod.connection=" + cluster.connection(server);
            cluster.withKeys(cluster.keys().replace("this-year", "next-year"));

            assertThat(cluster.fails(
                            8, "kmip", "revoke", "--name=this-year", "--reason=superseded", "--yes", connection))
                    .contains("keyset of repository \"local\"");
            cluster.fails(8, "kmip", "destroy", "--name=this-year", "--yes", "--even-if-needed", connection);
            cluster.fails(8, "keys", "audit", "this-year", connection);

            cluster.run("keys", "rotate", "--create-keys", "--without-recovery-key");
            cluster.run("kmip", "revoke", "--name=this-year", "--reason=key-compromise", "--yes", connection);
            cluster.run("kmip", "destroy", "--name=this-year", "--yes", connection);
            try (Connection session = server.connect()) {
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
            }
            assertThat(cluster.recovered("copy")).isEqualTo(ledger.last().state());
        }
    }

    @Test
    void keyBetweenTwoRotations_staysWhileACrashOrARestoreWouldAskForIt(TestEnvironment environment) throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal();
                PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()))) {
            Cluster cluster = live.cluster;
            try (Connection session = live.server.connect()) {
                PgTde.addProvider(session, "kms", cluster, kms);
            }
            live.insert(10);
            cluster.backup(live.server);
            Standby standby = Standby.of(cluster, live.server, "standby", "");
            Standby primary = new Standby(cluster, live.server);
            primary.set("archive_command", "");
            live.rotate("between", "kms");
            live.rotate("last", "kms");
            String[] destroy =
                    PgTde.destruction("between", cluster, kms, live.server).toArray(String[]::new);
            String connection = "--set=cluster.prod.connection=" + cluster.connection(live.server);

            assertThat(cluster.fails(8, "kmip", destroy)).contains("/data would need it after a crash");
            assertThat(cluster.fails(8, "keys", "audit", "between", connection))
                    .contains("/data would need it after a crash");
            live.sql("SELECT pg_switch_wal()");
            live.sql("CHECKPOINT");
            assertThat(cluster.fails(8, "kmip", destroy)).contains("may not be archived yet");

            primary.set("archive_command", cluster.product().archiveCommand());
            cluster.backup(
                    live.server,
                    "--full",
                    "--set=cluster.prod.retention.keep-last=1",
                    "--set=cluster.prod.retention.grace=0s");
            standby.follow(live.server);
            assertThat(cluster.fails(8, "kmip", destroy)).contains("/standby would need it after a crash");
            standby.sql("CHECKPOINT");
            cluster.run("kmip", destroy);

            for (PostgresServer node : List.of(standby.server(), live.server)) {
                Cluster.kill(node);
                node.start();
            }
            live.requireRestored(cluster.restore("copy"), 10);
        }
    }
}
