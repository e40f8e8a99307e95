package io.tidemark.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Proxy;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Archives and backs up into buckets in two regions. One is reached over HTTPS, and its server fails for good. The other one is
 * reached over HTTP, on a server that the subclass chooses. The cluster must be recoverable from either bucket, and later from
 * the remaining one.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class BucketsScenario {
    private static final long SEED = 17_012;

    private final Cluster cluster;
    private final S3Proxy paris;
    private final Ledger ledger = new Ledger(SEED);
    private Ledger.Commit target;

    BucketsScenario(TestEnvironment environment, S3Servers servers, S3Server london) {
        paris = servers.ownS3Proxy();
        cluster = new Cluster(environment, 17, List.of("paris", "london"))
                .inBucket("paris", paris.https())
                .inBucket("london", london);
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        String recovery = cluster.directory().resolve("safe/recovery.key").toString();
        cluster.run("keys", "recovery-key", "--out", recovery);
        cluster.initRepositories("--set", "keys.recipients.1.recovery=" + recovery + ".pub");
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 50);
            cluster.backup(server);
            target = ledger.write(session, 40);
            ledger.write(session, 40);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    @Order(1)
    void recoversToATime_fromABucketOverTls() throws Exception {
        assertThat(cluster.recovered("to-time", "--repository", "paris", "--time", target.time()))
                .isEqualTo(target.state());
    }

    @Test
    @Order(2)
    void checkAndInfo_readBothBuckets() {
        Programs.Outcome info = cluster.run("info");

        assertThat(info.said()).contains("s3://", "paris", "london");
        assertThat(cluster.product().run("check", "--verbose").said())
                .contains("repository \"paris\": put, conditional put, get, list and delete in s3://")
                .contains("repository \"london\": put, conditional put, get, list and delete in s3://");
    }

    @Test
    @Order(3)
    void lostRegion_everythingIsRestoredFromTheOtherBucket() throws Exception {
        paris.kill();

        assertThat(cluster.recovered("to-end", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    /**
     * Runs the commands of docs/recover/disaster-recovery.md, with the paths and names of this test in place of the examples. Nothing
     * of the old machine is used.
     */
    @Test
    @Order(4)
    void newMachine_withRecoveryKeyRootAndBucket_restoresTheCluster() throws Exception {
        String page = Files.readString(
                        Path.of(System.getProperty("tidemark.root"), "docs/recover/disaster-recovery.md"))
                .split("## Step by step", 2)[1];
        String data = cluster.newDirectory("new-machine").toString();
        Map<String, String> places = Map.of(
                "  main: {", "  prod: {",
                "3f0c5a1be2d84c6f9a7b1d2e3c4f5a6b", cluster.root(),
                "s3: { bucket: pg-backups, prefix: prod/, region: eu-west-3 }", cluster.bucket("london"),
                "/run/safe/recovery.key",
                        cluster.directory().resolve("safe/recovery.key").toString(),
                "/var/lib/postgresql/17/main", data);
        Product product = cluster.productWith("new.yaml", replaced(block(page, "yaml"), places));

        List<String> commands = replaced(block(page, "sh"), places)
                .lines()
                .map(line -> line.replaceFirst(" *#.*", ""))
                // The other commands stop and start a server from a Debian package. ManualTest runs those.
                .filter(line -> line.startsWith("tidemark "))
                .toList();
        assertThat(commands).hasSize(3);
        for (String command : commands) {
            String[] words = command.split(" ");
            Programs.Outcome outcome = product.run(words[1], Arrays.copyOfRange(words, 2, words.length));
            assertThat(outcome.exit()).as("%s%n%s", command, outcome.said()).isZero();
        }

        assertThat(cluster.recovered(cluster.serverOn("new-machine")))
                .isEqualTo(ledger.last().state());
    }

    private static String block(String page, String language) {
        int start = page.indexOf("```" + language + "\n") + language.length() + 4;
        return page.substring(start, page.indexOf("```", start));
    }

    private static String replaced(String text, Map<String, String> places) {
        String now = text;
        for (Map.Entry<String, String> place : places.entrySet()) {
            now = now.replace(place.getKey(), place.getValue());
        }
        return now;
    }
}
