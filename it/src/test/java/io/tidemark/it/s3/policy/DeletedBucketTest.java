package io.tidemark.it.s3.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.Minio;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.SignedRequests;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** All objects of a bucket with Object Lock are deleted, and the cluster is restored from the bucket as it was before. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DeletedBucketTest {

    private static final long SEED = 36_001;
    private static final String ROOT = "it/prod";

    private final Cluster cluster;
    private final String bucket;
    private final SignedRequests owner;
    private final PolicyGate gate;
    private final ChaosProxy proxy;
    private final Ledger ledger = new Ledger(SEED);
    private final List<String> checks = new ArrayList<>();
    private String before = "";

    DeletedBucketTest(TestEnvironment environment, S3Servers servers) throws IOException, GeneralSecurityException {
        Minio minio = servers.minio();
        bucket = minio.newComplianceBucket();
        owner = new SignedRequests(minio.endpoint(), minio.owner());
        gate = new PolicyGate(minio.owner());
        proxy = new ChaosProxy(minio.endpoint());
        proxy.setGate(gate);
        cluster = new Cluster(environment, 17, List.of("far")).inBucket("far", minio, bucket);
    }

    @BeforeAll
    void workAndDeleteEverything() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        checks.add(
                cluster.product().run("check", as("backup", shipped("backup"))).said());
        checks.add(cluster.product()
                .run("check", as("older", without("backup", "s3:GetBucketObjectLockConfiguration")))
                .said());
        checks.add(cluster.product()
                .run(
                        "check",
                        "--verbose",
                        "--set",
                        "repository.far.s3.object-lock.retention=3d",
                        "--set",
                        "repository.far.s3.object-lock.mode=compliance")
                .said());
        server.stopAtOnce();
        cluster.killDaemons();
        before = Instant.now().toString();
        for (String key : keys()) {
            assertThat(owner.send("DELETE", "/" + bucket + "/" + key).statusCode())
                    .isEqualTo(204);
        }
        assertThat(keys()).isEmpty();
    }

    private List<String> keys() {
        return Pattern.compile("<Key>([^<]+)</Key>")
                .matcher(owner.send("GET", "/" + bucket, Map.of("list-type", "2"), Map.of(), "")
                        .body())
                .results()
                .map(key -> key.group(1))
                .toList();
    }

    private Policy shipped(String name) {
        return Policy.of(name, bucket, ROOT);
    }

    /** Returns a shipped policy as it was before it had a right. */
    private Policy without(String name, String right) throws IOException {
        String text = Files.readString(Path.of(System.getProperty("tidemark.root"), "deploy/policies", name + ".json"));
        return Policy.parse(
                text.replace(right, "s3:Nothing").replace("BUCKET", bucket).replace("ROOT", ROOT));
    }

    /** Returns the options with which a command has only the rights of a policy, followed by more words. */
    private String[] as(String name, Policy policy, String... more) {
        return gate.options(cluster, proxy, name, policy, more);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
        proxy.close();
    }

    @Test
    void check_warnsOfTheDefaultRule_alsoWithAnOlderPolicy_untilTheSettingIsThere() {
        assertThat(checks.subList(0, 2))
                .allSatisfy(said -> assertThat(said)
                        .contains(
                                "default rule locks each object for 3 days",
                                "repository.far.s3.object-lock.retention: 3d",
                                "mode: compliance"));
        assertThat(checks.get(2)).contains("objects are locked for 3 days").doesNotContain("default rule");
    }

    @Test
    void restoreAsOfAnEarlierTime_hasEveryRow_withTheShippedPolicy() throws SQLException {
        assertThat(cluster.product().run("info").said()).contains("no repository");
        String[] options = as("restore", shipped("restore"), "--repository-as-of", before);
        assertThat(cluster.run("info", options).output()).contains("OK, recoverable ");

        System.out.println(cluster.run("verify", "--repository-as-of", before).said());
        assertThat(cluster.product()
                        .run("verify", "--repository-as-of", before, "--repair")
                        .exit())
                .isEqualTo(2);
        assertThat(cluster.recovered(cluster.restore("copy", options)))
                .isEqualTo(ledger.last().state());
        assertThat(keys()).isEmpty();
    }

    @Test
    void restoreAsTheSameCluster_doesNotArchive() throws SQLException {
        cluster.newDirectory("data.wal");
        assertThat(cluster.run(
                                "restore",
                                "--to",
                                cluster.directory().resolve("data").toString(),
                                "--delta",
                                "--same-cluster",
                                "--repository-as-of",
                                before)
                        .said())
                .contains("archive_mode is off")
                .doesNotContain("archives as the origin", "the server archives it");

        PostgresServer restored = cluster.serverOn("data");
        restored.start();
        try (Connection session = restored.connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Cluster.text(session, "SHOW archive_mode")).isEqualTo("off");
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
        restored.stop();
        assertThat(keys()).isEmpty();
    }

    @Test
    void missingRightsAndWrongTimes_areNamed_andNeverMeanAbsent() throws IOException {
        for (String right : List.of("s3:ListBucketVersions", "s3:GetObjectVersion")) {
            Programs.Outcome info = cluster.product()
                    .run("info", as(right.substring(3), without("restore", right), "--repository-as-of", before));
            assertThat(info.exit()).as(info.said()).isEqualTo(6);
            assertThat(info.said()).contains("need " + right);
        }
        assertThat(cluster.product()
                        .run("info", "--repository-as-of", "2020-01-01 00:00")
                        .said())
                .contains("it had no tidemark.json at that time");
        assertThat(cluster.product()
                        .run("info", "--repository-as-of", "2999-01-01 00:00")
                        .exit())
                .isEqualTo(2);
    }
}
