package io.tidemark.it.s3.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.s3.Identity;
import io.tidemark.it.s3.Minio;
import io.tidemark.it.s3.MinioUsers;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.SignedRequests;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each job with the policies in deploy/policies/minio and deploy/policies/claims, which MinIO itself enforces. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class MinioPoliciesTest {
    private static final Path POLICIES = Path.of(System.getProperty("tidemark.root"), "deploy/policies");
    private static final List<String> NAMES = List.of("service", "archiver", "backup", "restore", "maintainer", "keys");
    private static final String ROOT = "it/prod";
    private static final String[] ONLY_THE_LAST = {
        "--set=cluster.prod.retention.keep-last=1", "--set=cluster.prod.retention.grace=0s"
    };

    private final Ledger ledger = new Ledger(5);
    private final Map<String, Identity> users = new HashMap<>();
    private Cluster cluster;

    @Test
    void policies_areThoseForAmazon_withoutWhatMinioRejects() throws IOException {
        for (String name : NAMES) {
            List<JsonElement> amazon = statements(name, "NothingIsOverwritten");

            assertThat(statements("minio/" + name, "NoVersionGoes")).as(name).isEqualTo(amazon);
        }
    }

    @Test
    void policiesForClaims_allowWhatThoseForMinioDo_andClaims() throws IOException {
        for (String name : List.of("archiver", "backup")) {
            Predicate<JsonElement> allows =
                    one -> one.getAsJsonObject().get("Effect").getAsString().equals("Allow");
            assertThat(statements("claims/" + name, "ClaimNames").stream()
                            .filter(allows)
                            .toList())
                    .isEqualTo(statements("minio/" + name, "").stream()
                            .filter(allows)
                            .toList());
        }
    }

    @Test
    void serviceAtAmazon_addsTombstones_butReplacesNothing() {
        Policy service = Policy.of("service", "bucket", ROOT);
        String tombstone = "arn:aws:s3:::bucket/" + ROOT + "/1/tombstone/label";
        String creates = "s3:ObjectCreationOperation";

        assertThat(service.allows(new RequestedAction(
                        "s3:PutObject", tombstone, Map.of(creates, "true", "s3:if-none-match", "*"))))
                .isTrue();
        assertThat(service.allows(new RequestedAction("s3:PutObject", tombstone, Map.of(creates, "true"))))
                .isFalse();
    }

    private static List<JsonElement> statements(String name, String without) throws IOException {
        String text = Files.readString(POLICIES.resolve(name + ".json"))
                .replace(", \"s3:GetIntelligentTieringConfiguration\"", "");
        JsonObject policy = JsonParser.parseString(text).getAsJsonObject();
        return policy.getAsJsonArray("Statement").asList().stream()
                .filter(one -> !one.getAsJsonObject().get("Sid").getAsString().equals(without))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"required", "optional"})
    void eachJob_worksWithItsPolicy_andWarnsOfNothing(
            String conditionalWrites, TestEnvironment environment, S3Servers servers) throws Exception {
        Minio minio = servers.minio();
        String bucket = minio.newBucket();
        for (String name : NAMES) {
            boolean claims = conditionalWrites.equals("optional")
                    && List.of("archiver", "backup").contains(name);
            String policy = Files.readString(POLICIES.resolve((claims ? "claims/" : "minio/") + name + ".json"));
            users.put(
                    name,
                    new MinioUsers(minio)
                            .with(
                                    bucket + "-" + name,
                                    policy.replace("BUCKET", bucket).replace("ROOT", ROOT)));
        }
        try (Cluster made = new Cluster(environment, 17, List.of("far"))
                .inBucket("far", minio, bucket)
                .warningOnlyOf()) {
            cluster = made.inPlace(
                    "far", made.bucket("far").replace(" }", ", conditional-writes: " + conditionalWrites + " }"));
            cluster.initRepositories(as("keys", "--without-recovery-key"));
            Identity service = users.get("service");
            Files.writeString(cluster.directory().resolve("far.id"), service.accessKey());
            Files.writeString(cluster.directory().resolve("far.secret"), service.secretKey());
            PostgresServer server = cluster.newServerWith(ledger);

            asTheService(server);
            asSeparateIdentities(server);

            assertThat(cluster.recovered("copy", as("restore")))
                    .isEqualTo(ledger.last().state());
            isRefusedWhatItsPolicyForbids(minio, "/" + bucket + "/" + ROOT);
        }
    }

    private void asTheService(PostgresServer server) throws SQLException {
        try (Connection session = server.connect();
                WalReceiver receiver = WalReceiver.start(cluster, server)) {
            ledger.write(session, 5);
            WalReceiver.awaitStored(session);
            assertThat(receiver.kill()).doesNotContain("WARN", "ERROR");
            WalReceiver.dropSlot(session);
        }
        assertThat(cluster.backup(server, ONLY_THE_LAST).said()).contains("removed");
        assertThat(backups()).isEqualTo(1);
        cluster.run("verify");
        cluster.run("rehearse", "--set=cluster.prod.rehearse.directory=" + cluster.newDirectory("rehearsals"));
        // It warns of the test server's settings, and perhaps of the machine's disks.
        Programs.Outcome check =
                cluster.product().run("check", "--set=cluster.prod.connection=" + cluster.connection(server));
        assertThat(check.exit()).as(check.said()).isZero();
        assertThat(check.said()).doesNotContain("AccessDenied", "TM-STO-001");
        cluster.run("repair");
    }

    private void asSeparateIdentities(PostgresServer server) throws SQLException, IOException {
        cluster.run(
                "keys",
                Stream.concat(Stream.of("rotate"), Stream.of(as("keys"))).toArray(String[]::new));
        try (Connection session = server.connect()) {
            Cluster.execute(
                    session,
                    "ALTER SYSTEM SET archive_command = '" + cluster.product().archiveCommand() + " "
                            + String.join(" ", as("archiver")) + "'");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            ledger.write(session, 5);
            cluster.backup(server, as("backup"));
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }
        cluster.run("verify", as("backup"));
        cluster.run("expire", as("maintainer", ONLY_THE_LAST));
        cluster.run("repair", as("maintainer"));
        assertThat(backups()).isEqualTo(1);
    }

    private int backups() {
        return cluster.run("info", as("restore", "--json")).output().split("\"state\":\"complete\"", -1).length - 1;
    }

    private void isRefusedWhatItsPolicyForbids(Minio minio, String root) {
        for (String name : NAMES) {
            SignedRequests user = new SignedRequests(minio.endpoint(), users.get(name));
            assertThat(List.of(
                            user.send("DELETE", root + "/tidemark.json"),
                            user.send("PUT", root + "2/1/wal/other-cluster"),
                            user.send(
                                    "DELETE",
                                    root + "/index/any",
                                    Map.of("versionId", "00000000-0000-4000-8000-000000000001"),
                                    Map.of(),
                                    "")))
                    .allSatisfy(answer -> assertThat(answer.statusCode())
                            .as("%s: %s", name, answer)
                            .isEqualTo(403));
            assertThat(user.send("PUT", root + "/keys/new").statusCode())
                    .as(name)
                    .isEqualTo(name.equals("keys") ? 200 : 403);
            for (String cache : List.of("/index/system/1", "/index/compared/1/wal/any", "/index/compared/1/tde/any")) {
                assertThat(user.send("PUT", root + cache).statusCode())
                        .as("%s: %s", name, cache)
                        .isEqualTo(List.of("service", "maintainer", "keys").contains(name) ? 200 : 403);
            }
            assertThat(user.send("DELETE", root + "/1/wal/any").statusCode())
                    .as(name)
                    .isEqualTo(name.equals("service") || name.equals("maintainer") ? 204 : 403);
        }
    }

    /** Returns the options with which a command has the rights of one policy, followed by more words. */
    private String[] as(String name, String... more) {
        Identity user = users.get(name);
        return Stream.concat(
                        Stream.of(
                                "--set=repository.far.s3.access-key=file:" + file(name + ".id", user.accessKey()),
                                "--set=repository.far.s3.secret-key=file:" + file(name + ".secret", user.secretKey())),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private Path file(String name, String text) {
        Path file = cluster.directory().resolve(name);
        return Files.exists(file) ? file : cluster.newFile(name, text.getBytes(StandardCharsets.UTF_8));
    }
}
