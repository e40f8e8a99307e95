package io.tidemark.it.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each program also fails if the API prints anything, changes the JVM's settings, or leaves a thread, a buffer, a lock or a connection. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class JavaApiTest {
    private final Ledger ledger = new Ledger(91_001);
    private final TestEnvironment environment;
    private final S3Servers servers;
    private final Cluster cluster;
    private final JavaPrograms programs;

    JavaApiTest(TestEnvironment environment, S3Servers servers) {
        this.environment = environment;
        this.servers = servers;
        this.cluster = Cluster.of(environment);
        this.programs = new JavaPrograms(cluster);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void exampleOfTheManual_backsUpIntoABucket_andRestores() throws Exception {
        String page = Files.readString(Path.of(System.getProperty("tidemark.root"), "docs/reference/java.md"));
        PostgresServer server = start(cluster.inBucket("local", servers.minio()), ledger);

        String said = programs.run(
                page.replaceFirst("(?s).*?```java\n(.*?)```.*", "$1"), programs.configuration(server), copyOf(cluster));

        assertThat(said).containsSubsequence(" MiB", "stored 20", " in [local]", " MiB", "start it with: ");
        assertThat(cluster.recovered(cluster.serverOn("copy")))
                .isEqualTo(ledger.last().state());
    }

    @Test
    void twoConfigurations_workSideBySide_oneWithABucketAndAKms() throws Exception {
        Ledger others = new Ledger(91_002);
        try (PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                Cluster other = new Cluster(environment, 17, List.of("far", "near"))) {
            other.inBucket("far", servers.minio()).withKeyAt(kms, "alice", "tidemark-prod");

            String said = programs.call(
                    "two",
                    programs.configuration(start(cluster, ledger)),
                    copyOf(cluster),
                    new JavaPrograms(other).configuration(start(other, others)),
                    copyOf(other));

            assertThat(said.lines()).containsExactlyInAnyOrder("OK [local]", "OK [far, near]");
            assertThat(cluster.recovered(cluster.serverOn("copy")))
                    .isEqualTo(ledger.last().state());
            assertThat(other.recovered(other.serverOn("copy")))
                    .isEqualTo(others.last().state());
        }
    }

    @Test
    void cancelledAndClosedOperations_leaveNothing_andTheNextOnesSucceed() throws Exception {
        PostgresServer server = start(cluster.inBucket("local", servers.minio()), ledger);

        assertThat(programs.call("cancel", programs.configuration(server), copyOf(cluster))
                        .lines())
                .containsExactly("cancelled", "cancelled", "BUSY", "USAGE", "USAGE", "stored", "cancelled", "restored");
        assertThat(cluster.recovered(cluster.serverOn("copy")))
                .isEqualTo(ledger.last().state());
    }

    @Test
    void backupRightAfterACancelledOne_isStored_andBackupsAreListedVerifiedAndExpired() throws Exception {
        PostgresServer server = start(cluster, ledger);

        assertThat(programs.call("upkeep", programs.configuration(server)).lines())
                .containsExactly("stored", "[true, false]", "local true []", "2", "1", "1");
    }

    @Test
    void walFile_isArchivedAndFetched_andFailuresHaveAKind() throws Exception {
        PostgresServer server = start(cluster.withKeys(cluster.keys() + "daemon: { start: never }\n"), ledger);
        new Standby(cluster, server).set("archive_command", "");
        String segment;
        try (Connection session = server.connect()) {
            segment = Cluster.text(session, "SELECT pg_walfile_name(pg_switch_wal())");
        }
        Path data = server.dataDirectory();
        // A standby's restore_command gets "absent" in doubt, but a program must not.
        Files.createFile(data.resolve("standby.signal"));

        assertThat(programs.call("wal", programs.configuration(server), data.toString(), segment)
                        .lines())
                .containsExactly("false", "true", "STORE", "FAIL []", "KEYS", "USAGE", "USAGE");
        assertThat(data.resolve("pg_wal/fetched")).hasSameBinaryContentAs(data.resolve("pg_wal/" + segment));
    }

    private static String copyOf(Cluster cluster) {
        return cluster.newDirectory("copy").toString();
    }

    private static PostgresServer start(Cluster cluster, Ledger ledger) throws SQLException {
        cluster.initRepositories("--create-keys", "--without-recovery-key");
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 10);
        }
        return server;
    }
}
