package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.ProcessSearch;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Staging has backups of its own, and is refreshed from production again and again, as docs/recover/copies.md says. With {@code -Dtidemark.pg_tde},
 * the servers are encrypted, their keys are at PyKMIP, and a second repository is a bucket of MinIO.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class StagingRefreshTest {
    private static final boolean ENCRYPTED = System.getProperty("tidemark.pg_tde") != null;

    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Ledger production = new Ledger(106);
    private final List<Ledger> states = new ArrayList<>();
    private final int port = ChildServer.freePort();

    private @Nullable PyKmip kms;
    private Product both;

    StagingRefreshTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = new Cluster(environment, 17, ENCRYPTED ? List.of("local", "bucket") : List.of("local"));
        both = cluster.product();
    }

    @AfterEach
    void close() {
        cluster.close();
        if (kms != null) {
            kms.close();
        }
    }

    @Test
    void staging_isRefreshedThreeTimes_andItsEarlierStatesStillRestore(S3Servers buckets) throws Exception {
        PostgresServer origin = startProduction(buckets);
        refusals(origin);

        refresh(101, production.last());
        refresh(102, production.commit(60), "--time", production.commit(60).time());
        swapNames();
        failOver(origin);
        refresh(103, production.last());

        try (Stream<Path> entries = Files.list(cluster.directory())) {
            assertThat(entries.filter(entry -> entry.toString().contains("staging.old-")))
                    .hasSize(1);
        }
        must(
                "expire",
                "--cluster=staging",
                "--set=cluster.staging.retention.window=1d",
                "--set=cluster.staging.retention.grace=0s");
        requireRestorable(states.get(0));
        must(
                "expire",
                "--cluster=staging",
                "--set=cluster.staging.retention.keep-last=1",
                "--set=cluster.staging.retention.grace=0s");
        assertThat(both.run(
                                "restore",
                                "--cluster=staging",
                                "--dry-run",
                                "--to=" + cluster.directory().resolve("gone"),
                                "--time=" + states.get(0).last().time())
                        .exit())
                .isNotZero();
        must("verify", "--cluster=staging");
        assertThat(restored()).isEqualTo(states.get(2).last().state());
        assertThat(cluster.irregularSegments()).isEmpty();
    }

    private PostgresServer startProduction(S3Servers buckets) throws Exception {
        cluster.giveDirectory();
        if (ENCRYPTED) {
            kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
            cluster.withPgTde().inBucket("bucket", buckets.minio());
            String box = "  provider:\n    box: { file: " + cluster.directory() + "/box.key }\n";
            cluster.withKeys(cluster.withKeyAt(kms, "alice", "unused")
                    .keys()
                    .replace("  provider:\n", box)
                    .replace("provider: kms, key: unused", "provider: box"));
        }
        cluster.initRepositories();
        PostgresServer origin =
                cluster.newServer(Map.of("listen_addresses", "127.0.0.1", "unix_socket_directories", ""));
        origin.start();
        try (Connection session = origin.connect()) {
            if (kms != null) {
                PgTde.addProvider(session, "kms", cluster, kms);
                PgTde.rotate(session, "production", "kms");
            }
            production.create(session);
            production.write(session, 40);
            cluster.backup(origin);
            production.write(session, 40);
            Cluster.archiveEverything(session);
        }
        String staging = "cluster:\n  staging:\n    data-directory: %s/staging\n    connection: %s\n"
                .formatted(
                        cluster.directory(),
                        cluster.connection(origin).replace("port=" + origin.port(), "port=" + port));
        both = cluster.productWith(
                "both.yaml", Files.readString(both.configuration()).replace("cluster:\n", staging));
        return origin;
    }

    private void refusals(PostgresServer origin) {
        String source = "--cluster=prod";
        assertThat(both.run("restore", source, "--become=staging").said()).contains("--cluster staging");
        must("init", "--cluster=staging", "--without-recovery-key");
        assertThat(both.run("restore", source, "--become=prod").exit()).isEqualTo(2);
        assertThat(both.run("restore", source, "--become=nobody").exit()).isEqualTo(2);
        assertThat(both.run("restore", source, "--become=staging", "--same-cluster")
                        .exit())
                .isEqualTo(2);
        if (ENCRYPTED) {
            assertThat(both.run("restore", source, "--become=staging").said()).contains("a principal key of its own");
            assertThat(both.run("restore", source, "--become=staging", "--principal-key=kms:production")
                            .said())
                    .contains("needs one of its own");
        }
        origin.stop();
        String wrong = "--set=cluster.staging.data-directory=" + origin.dataDirectory();
        assertThat(both.run("restore", source, "--become=staging", wrong).succeeded())
                .isFalse();
        Programs.Outcome elsewhere = both.run(
                "restore",
                source,
                "--become=staging",
                wrong,
                "--set=cluster.prod.data-directory=" + cluster.directory().resolve("away"));
        assertThat(elsewhere.exit()).as(elsewhere.said()).isEqualTo(8);
        assertThat(elsewhere.said()).contains("may not be staging");
        assertThat(origin.dataDirectory().resolve("global/pg_control")).exists();
    }

    /** Production is stopped, and its archive_command names its cluster, as that of setup does. */
    private void swapNames() throws IOException {
        Path settings = cluster.directory().resolve("data/postgresql.auto.conf");
        String before = Files.readString(settings);
        Files.writeString(settings, before + "archive_command = 'tidemark archive-push --cluster prod %p'\n");
        List<String> words = new ArrayList<>(List.of("--cluster=staging", "--become=prod"));
        if (ENCRYPTED) {
            words.addAll(List.of("--principal-key=kms:swapped", "--create-principal-key"));
        }
        Programs.Outcome swapped = both.run("restore", words.toArray(String[]::new));
        assertThat(swapped.exit()).as(swapped.said()).isEqualTo(8);
        assertThat(swapped.said()).contains("no refresh has made");
        Files.writeString(settings, before);
    }

    /** Production takes timeline 2, which a copy would have taken. */
    private void failOver(PostgresServer origin) throws SQLException, IOException {
        Files.writeString(origin.dataDirectory().resolve("standby.signal"), "");
        origin.start();
        try (Connection session = origin.connect()) {
            Cluster.promote(session);
            production.write(session, 10);
            Cluster.archiveEverything(session);
        }
        origin.stop();
    }

    private void refresh(long timeline, Ledger.Commit last, String... target) throws Exception {
        PostgresServer staging = cluster.serverOn("staging");
        List<String> words = new ArrayList<>(List.of("--cluster", "prod", "--become", "staging", "--start"));
        words.addAll(List.of("--pg-bin", cluster.postgres(cluster.major()) + "/bin"));
        words.addAll(List.of(target));
        if (ENCRYPTED) {
            words.addAll(List.of("--principal-key", "kms:staging", "--create-principal-key"));
        }
        Map<Path, String> before = objectsOfProduction();
        if (states.size() == 1) {
            assertThat(both.run("restore", words.toArray(String[]::new)).said()).contains("stop it first");
        }

        staging.stop();
        if (states.size() == 2) {
            killWhileItWrites(words);
        }
        assertThat(must("restore", words.toArray(String[]::new))).contains("read-write on timeline " + timeline);
        must("backup", "--cluster", "staging", "--checkpoint=fast");

        Ledger own = production.branchAt(last.number(), timeline);
        try (Connection session = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch")) {
            own.adopt(session);
            own.write(session, 5);
            Cluster.archiveEverything(session);
            if (ENCRYPTED) {
                assertThat(
                                Cluster.texts(
                                        session,
                                        "SELECT key_name FROM pg_tde_key_info() UNION SELECT key_name FROM pg_tde_server_key_info()"))
                        .containsExactly("staging");
                assertThat(PgTde.plainRelations(session)).isEmpty();
            }
        }
        must("rehearse", "--cluster=staging", "--pg-bin", cluster.postgres(cluster.major()) + "/bin");
        assertThat(both.run("check", "--cluster=staging").said())
                .contains("staging")
                .doesNotContainPattern("(?m)^(FAIL|WARN.*(timeline|restore_command))");
        for (Ledger earlier : states) {
            requireRestorable(earlier);
        }
        states.add(own);
        assertThat(objectsOfProduction()).isEqualTo(before);
    }

    /** The limit keeps the restore busy with its files. The timer's next run must continue by itself. */
    private void killWhileItWrites(List<String> words) {
        List<String> slow = new ArrayList<>(words);
        slow.add("--set=limits.download=1MiB");
        Programs.Running restore = both.with(cluster.programs().with(environment.realJava()))
                .start("restore", slow.toArray(String[]::new));
        Path staging = cluster.directory().resolve("staging");
        Cluster.await(
                cluster.serverOn("staging"),
                () -> Files.exists(staging.resolve("tidemark.restore")) && Files.exists(staging.resolve("base")),
                "the refresh writes its files");
        new ProcessSearch(List.of("--become", both.configuration().toString())).kill();
        assertThat(restore.outcome(Duration.ofMinutes(1)).succeeded()).isFalse();
    }

    private void requireRestorable(Ledger earlier) throws SQLException {
        Ledger.Commit commit = earlier.commit(earlier.last().number() - 1);
        assertThat(restored("--time=" + commit.time())).isEqualTo(commit.state());
    }

    private Ledger.State restored(String... target) throws SQLException {
        List<String> words = new ArrayList<>(
                List.of("--cluster=staging", "--to=" + cluster.directory().resolve("earlier")));
        words.addAll(List.of(target));
        must("restore", words.toArray(String[]::new));
        return cluster.recovered(cluster.serverOn("earlier"));
    }

    private String must(String verb, String... words) {
        Programs.Outcome outcome = both.run(verb, words);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome.said();
    }

    private Map<Path, String> objectsOfProduction() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local").resolve("prod"))) {
            return files.collect(Collectors.toMap(
                    file -> file,
                    file -> file.toFile().length() + " " + file.toFile().lastModified()));
        }
    }
}
