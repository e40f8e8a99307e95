package io.tidemark.it.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.ScriptedGcs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.s3.ScriptedS3;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * Archives and backs up into Azurite and fake-gcs-server at once, and restores from each. Where fake-gcs-server has not been compiled, the
 * scripted server stands in for it.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CloudsTest {
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(39);
    private Emulator azure;
    private Emulator google;
    private Ledger.Commit target;
    private String first;
    private Programs.Outcome fromNowhere;

    CloudsTest(TestEnvironment environment) {
        cluster = new Cluster(environment, 17, List.of("azure", "google"));
    }

    @BeforeAll
    void load(@TempDir Path logs) throws Exception {
        azure = Emulator.azurite(logs);
        azure.newContainer("backups");
        try {
            google = Emulator.fakeGcs(logs);
            google.newBucket("backups");
        } catch (TestAbortedException absent) {
            ScriptedHttp scripted = new ScriptedHttp(new ScriptedGcs());
            google = new Emulator(scripted.endpoint(), scripted::close);
        }
        cluster.newFile("azure.key", (Emulator.AZURE_KEY + "\n").getBytes(StandardCharsets.US_ASCII));
        cluster.inPlace("azure", inAzure("first")).inPlace("google", inGoogle("first"));
        Programs.Outcome init = cluster.run("init", "--without-recovery-key");
        assertThat(init.said())
                .contains(
                        "in Azure Blob Storage, Tidemark neither locks",
                        "in Google Cloud Storage, Tidemark neither locks");
        cluster.rememberRoot(init);
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            // These rows cannot be compressed, so a segment and a pack are longer than a part.
            Cluster.execute(
                    session, "CREATE TABLE noise AS SELECT sha512(n::text::bytea) FROM generate_series(1, 120000) n");
            ledger.write(session, 30);
            first = Cluster.label(cluster.backup(server));
            ledger.write(session, 30);
            cluster.backup(server);
            target = ledger.write(session, 30);
            ledger.write(session, 30);
            Cluster.archiveEverything(session);
            assertThat(Cluster.text(session, "SELECT failed_count FROM pg_stat_archiver"))
                    .isEqualTo("0");
        }
        fromNowhere = cluster.product()
                .in(server.dataDirectory())
                .run(
                        "archive-get",
                        "--repository",
                        "azure",
                        "--set",
                        "repository.azure.azure.container=missing",
                        "00000009.history",
                        "pg_wal/RECOVERYHISTORY");
        cluster.destroy(server);
    }

    private String inAzure(String prefix) {
        return "azure: { account: %s, container: backups, prefix: %s, endpoint: \"%s\", key: \"file:%s/azure.key\", part-size: 5MiB }"
                .formatted(CloudClient.ACCOUNT, prefix, azure.endpoint(), cluster.directory());
    }

    private String inGoogle(String prefix) {
        return "gcs: { bucket: backups, prefix: %s, endpoint: \"%s\", identity: none, part-size: 5MiB }"
                .formatted(prefix, google.endpoint());
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
        Stream.of(azure, google).filter(Objects::nonNull).forEach(Emulator::close);
    }

    @Test
    @Order(1)
    void expire_removesTheFirstBackup_andVerifyFindsTheRestWhole() {
        cluster.run(
                "expire", "--set", "cluster.prod.retention.keep-last=1", "--set", "cluster.prod.retention.grace=0s");

        assertThat(cluster.run("info", "--verbose").said())
                .contains(
                        "azure://account/backups/first/prod",
                        "gs://backups/first/prod",
                        first + "  removed",
                        "have expired and were removed");
        cluster.run("verify");
    }

    @Test
    @Order(2)
    void check_triesBothStores_andSaysWhatTheyCannotDo() {
        assertThat(cluster.product().run("check", "--verbose").said())
                .contains(
                        "repository \"azure\": put, conditional put, get, list and delete in azure://",
                        "repository \"google\": put, conditional put, get, list and delete in gs://",
                        "Azure shows this only through its management API",
                        "neither locks objects nor reads earlier versions");
    }

    @Test
    @Order(3)
    void restore_fromEachStore_hasTheRightRows() throws Exception {
        assertThat(cluster.recovered("to-time", "--repository", "azure", "--time", target.time()))
                .isEqualTo(target.state());
        assertThat(cluster.recovered("to-end", "--repository", "google", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    @Test
    @Order(4)
    void archiveGet_fromAPlaceThatDoesNotExist_doesNotSayAbsent() {
        assertThat(fromNowhere.said()).contains("ContainerNotFound");
        assertThat(fromNowhere.exit()).isEqualTo(205);
    }

    @Test
    @Order(5)
    void copy_throughEveryKindOfStore_keepsTheRows() throws Exception {
        try (ScriptedS3 s3 = ScriptedS3.playing()) {
            Path id = cluster.newFile("s3.id", "test".getBytes(StandardCharsets.US_ASCII));
            String more = """
                repository:
                  b: { %s }
                  c: { s3: { bucket: bucket, endpoint: "%s", access-key: "file:%s", secret-key: "file:%s" } }
                  d: { %s }
                  e: { directory: %s }
                """.formatted(
                    inGoogle("second"), s3.endpoint(), id, id, inAzure("second"), cluster.newDirectory("copied"));
            Product product = cluster.productWith(
                    "copies.yaml",
                    Files.readString(cluster.product().configuration()).replace("repository:\n", more));
            for (String command : List.of(
                    "init --without-recovery-key",
                    "copy --from azure --to b",
                    "copy --from b --to c",
                    "copy --from c --to d",
                    "copy --from d --to e",
                    "restore --repository e --latest --action promote --to " + cluster.newDirectory("of-copy"))) {
                String[] words = command.split(" ");
                Programs.Outcome outcome = product.run(words[0], Arrays.copyOfRange(words, 1, words.length));
                assertThat(outcome.exit()).as("%s%n%s", command, outcome.said()).isZero();
            }
            assertThat(cluster.recovered(cluster.serverOn("of-copy")))
                    .isEqualTo(ledger.last().state());
        }
    }

    @Test
    @Order(6)
    void commandForADirectoryAndS3_loadsNothingOfTheClouds() throws Exception {
        try (ScriptedS3 s3 = ScriptedS3.playing()) {
            Path id = cluster.directory().resolve("s3.id");
            Product product = cluster.productWith(
                    "plain.yaml", """
            cluster:
              prod: {}
            repository:
              e: { directory: %s/copied }
              f: { s3: { bucket: bucket, endpoint: "%s", access-key: "file:%s", secret-key: "file:%s" } }
            %s""".formatted(cluster.directory(), s3.endpoint(), id, id, cluster.keys()));
            Programs.Outcome init = product.with(cluster.withOwnProcesses()
                            .programs()
                            .with(Map.of("TIDEMARK_JAVA_OPTS", "-Xlog:class+load")))
                    .run("init", "--without-recovery-key");

            assertThat(init.exit()).isZero();
            assertThat(init.output().lines().filter(line -> line.matches(".*\\.(LocalDirectoryStore|S3Store) .*")))
                    .hasSize(2);
            assertThat(
                            init.output()
                                    .lines()
                                    .filter(
                                            line -> line.matches(
                                                    ".*(sinks\\.(cloud|azure|google|sftp|ssh|libc|StoreLibraries)|SftpServers|lib/cloud|java\\.net\\.http).*")))
                    .isEmpty();
        }
    }
}
