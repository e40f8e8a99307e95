package io.tidemark.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.sinks.testing.Tinyproxy;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.LoopbackCertificate;
import io.tidemark.sinks.testing.cloud.ScriptedGcs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.s3.ScriptedS3;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Each cloud store is reached through Debian's tinyproxy, which asks for a password. Google's stand-in speaks TLS. */
@ExtendWith(TestEnvironment.Provided.class)
final class ProxyTest {
    @Test
    void backupAndWal_ofEachStore_makeARoundTrip(TestEnvironment environment, @TempDir Path directory)
            throws Exception {
        LoopbackCertificate loopback = LoopbackCertificate.madeIn(directory);
        try (Tinyproxy proxy = new Tinyproxy(directory);
                Emulator azure = Emulator.azurite(directory);
                ScriptedHttp google = new ScriptedHttp(new ScriptedGcs(), loopback.tls());
                ScriptedS3 s3 = ScriptedS3.playing();
                Cluster cluster = new Cluster(environment, 17, List.of("azure", "google", "s3")).warningOnlyOf()) {
            azure.newContainer("backups");
            Path key = file(cluster, "key", Emulator.AZURE_KEY);
            cluster.inPlace(
                            "azure",
                            "azure: { account: %s, container: backups, endpoint: '%s', key: 'file:%s' }"
                                    .formatted(CloudClient.ACCOUNT, azure.endpoint(), key))
                    .inPlace(
                            "google",
                            "gcs: { bucket: backups, endpoint: '%s', identity: none, trust: %s }"
                                    .formatted(google.endpoint(), file(cluster, "trust", loopback.certificatePem())))
                    .inPlace(
                            "s3",
                            "s3: { bucket: bucket, endpoint: '%s', access-key: 'file:%s', secret-key: 'file:%s' }"
                                    .formatted(s3.endpoint(), key, key))
                    .withKeys(cluster.keys()
                            + "proxy: { url: '%s', user: %s, password: 'file:%s' }\n"
                                    .formatted(
                                            proxy.url(),
                                            Tinyproxy.USER,
                                            file(cluster, "proxy.password", Tinyproxy.PASSWORD)));
            cluster.initRepositories();
            Ledger ledger = new Ledger(58);
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            try (Connection session = server.connect()) {
                ledger.create(session);
                cluster.backup(server);
                ledger.write(session, 10);
                Cluster.archiveEverything(session);
            }
            cluster.destroy(server);

            for (Map.Entry<String, URI> store : Map.of(
                            "azure", azure.endpoint(), "google", google.endpoint(), "s3", s3.endpoint())
                    .entrySet()) {
                long before = proxy.requestsFor(store.getValue().getPort());
                cluster.run("verify", "--repository", store.getKey());
                assertThat(before).as(store.getKey()).isPositive();
                assertThat(proxy.requestsFor(store.getValue().getPort()))
                        .as(store.getKey())
                        .isGreaterThan(before);
            }
            assertThat(cluster.recovered("copy", "--repository", "google", "--latest"))
                    .isEqualTo(ledger.last().state());
        }
    }

    private static Path file(Cluster cluster, String name, String text) {
        return cluster.newFile(name, text.getBytes(StandardCharsets.UTF_8));
    }
}
