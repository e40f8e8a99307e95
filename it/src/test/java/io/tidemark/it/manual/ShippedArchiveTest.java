package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.Shipped;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The main job with the files that users install: a bucket of MinIO, keys at PyKMIP over TLS, and a restore to a point in time. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class ShippedArchiveTest {
    private final TestEnvironment environment;
    private final S3Servers servers;
    private final Ledger ledger = new Ledger(69_001);

    ShippedArchiveTest(TestEnvironment environment, S3Servers servers) {
        this.environment = environment;
        this.servers = servers;
    }

    @BeforeEach
    void requireTheArchive() {
        assumeTrue(Shipped.installation().isPresent(), "needs: -Dtidemark.installation, the unpacked tar archive");
    }

    @Test
    void plainCluster_isRestored_afterPyKmipHasGotTheAdvisedCertificate(@TempDir Path place) throws Exception {
        PyKmip.Setup rsa = PyKmip.Setup.on(place.resolve("keys.sqlite")).showing("server.crt", "server.key");
        try (PyKmip kms = PyKmip.startedIn(place, rsa);
                Cluster cluster = installed(Cluster.of(environment), kms)) {
            assertThat(refusedInit(cluster, "daemon.start=never")).doesNotContain("TLS_RSA");
            assertThat(refusedInit(cluster, "keys.provider.kms.kmip.ciphers.0=TLS_RSA_WITH_AES_128_CBC_SHA256"))
                    .contains("this Java has switched off");
            kms.restartWithEcCertificate();

            archiveBackUpAndRestore(cluster, started(cluster));
        }
    }

    @Test
    void clusterWithPgTde_isRestored(@TempDir Path place) throws Exception {
        try (Cluster cluster = Cluster.encrypted(environment);
                PyKmip kms = PyKmip.startedIn(place)) {
            PostgresServer server = started(installed(cluster, kms));
            try (Connection session = server.connect()) {
                PgTde.addProvider(session, "kms", cluster, kms);
                PgTde.rotate(session, "at-the-kms", "kms");
                assertThat(Cluster.text(session, "SHOW pg_tde.wal_encrypt")).isEqualTo("on");
            }
            cluster.hideKeyRing();

            archiveBackUpAndRestore(cluster, server);
        }
    }

    @Test
    void runtime_namesOnlySecurityProvidersThatItHas() throws IOException {
        Path runtime = Shipped.installation().orElseThrow().resolve("runtime");

        assertThat(Files.readAllLines(runtime.resolve("conf/security/java.security")))
                .contains("security.provider.1=SUN", "security.provider.4=SunJSSE", "security.provider.8=JdkLDAP")
                .noneMatch(line -> line.startsWith("security.provider.9="));
    }

    private Cluster installed(Cluster cluster, PyKmip kms) {
        assertThat(cluster.product().launcher())
                .startsWith(Shipped.installation().orElseThrow());
        return cluster.withTheLaunchersOwnJava()
                .inBucket("local", servers.minio())
                .withKeyAt(kms, "alice", "tidemark-prod");
    }

    private static String refusedInit(Cluster cluster, String setting) {
        Programs.Outcome init =
                cluster.product().run("init", "--create-keys", "--without-recovery-key", "--set", setting);
        assertThat(init.exit()).as(init.said()).isEqualTo(5);
        assertThat(init.said()).contains("give it an EC certificate");
        return init.said();
    }

    private static PostgresServer started(Cluster cluster) {
        cluster.initRepositories("--create-keys", "--without-recovery-key");
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        return server;
    }

    private void archiveBackUpAndRestore(Cluster cluster, PostgresServer server) throws SQLException {
        Ledger.Commit target;
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 20);
            cluster.backup(server);
            target = ledger.write(session, 20);
            ledger.write(session, 20);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);

        assertThat(cluster.recovered("restored", "--time", target.time().toString()))
                .isEqualTo(target.state());
    }
}
