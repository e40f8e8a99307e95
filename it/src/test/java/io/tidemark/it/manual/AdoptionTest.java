package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.setup.units.Systemctl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What stands in the way of a disaster recovery: an old host that still runs, a lost second repository, and keys that only others have. */
@ExtendWith(TestEnvironment.Provided.class)
final class AdoptionTest {
    private static final String QUERY = "SELECT count(*) > 0 -- \"it's\" a \\ comment\n\tFROM pg_roles";

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(72_001);
    private final Path etc;
    private final Path safe;

    AdoptionTest(TestEnvironment environment) {
        cluster = Cluster.withProcessors(environment, List.of("first", "second"), 16);
        etc = cluster.newDirectory("etc");
        safe = cluster.directory().resolve("safe");
    }

    @Test
    void takeOverAndAdoption_askBeforeTheyLoseAnything() throws Exception {
        try (cluster) {
            loseTheHost();
            refuseACopy();
            PostgresServer server = takeOver();

            assertThat(adopt(0, server, "--dry-run"))
                    .contains("to confirm", "missing         " + cluster.repository("second"));
            assertThat(adopt(8, server, "--yes", "--trust-saved=yes")).contains("--leave-out repository.second");
            assertThat(etc).isEmptyDirectory();
            assertThat(adopt(8, server, "--yes", "--trust-saved=no")).contains("--leave-out recipient.recovery-");
            assertThat(etc.resolve("tidemark.yaml")).doesNotExist();

            cluster.newDirectory(
                    cluster.directory().relativize(cluster.repository("second")).toString());
            assertThat(adopt(0, server, "--yes", "--trust-saved=yes", "--rotate-keys"))
                    .contains(
                            "repositories  first, second",
                            Systemctl.serviceCommand().orElse("tidemark daemon    #"),
                            "all commits wait until");
            assertThat(onNewHost(0, "keys", "status"))
                    .containsPattern("generation  1  for other keys.*\n +recipient ")
                    .contains("generation  2  2 keys");
            assertThat(cluster.product()
                            .withConfiguration(etc.resolve("tidemark.yaml"))
                            .run("check", "--dry-run")
                            .said())
                    .contains("the private recovery key is still on this host");
            String written = Files.readString(etc.resolve("tidemark.yaml"));
            assertThat(adopt(0, server, "--yes", "--set=cluster.prod.retention.keep-last=1"))
                    .doesNotContain("keyset  ");
            assertThat(Files.readAllLines(etc.resolve("tidemark.yaml")))
                    .containsSubsequence(written.lines().toList());
            assertThat(onNewHost(0, "info", "--settings", "--json")).contains("a \\\\ comment\\n\\tFROM pg_roles");

            Programs.Running service = cluster.watch(cluster.product()
                    .withConfiguration(etc.resolve("tidemark.yaml"))
                    .start("daemon", "--set=daemon.metrics=off"));
            try (Connection session = server.connect()) {
                Cluster.await(
                        session,
                        "SELECT count(*) = 1 FROM pg_stat_replication WHERE sync_state = 'sync'",
                        "the receiver is back");
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
            } finally {
                service.process().destroy();
            }
            // The other recovery key opens the new repository, which has only what the new host has stored.
            restore(
                    0,
                    bySheet(
                            "second",
                            "other.key",
                            "--to",
                            cluster.newDirectory("last").toString()));
            assertThat(cluster.recovered(cluster.serverOn("last")))
                    .isEqualTo(ledger.last().state());
        }
    }

    @Test
    void backupWithoutSavedSettings_restores_andTheAdoptionNamesWhatIsMissing() throws Exception {
        try (cluster) {
            cluster.run(
                    "keys",
                    "recovery-key",
                    "--out",
                    safe.resolve("recovery.key").toString());
            cluster.withKeys(
                    cluster.keys() + "    - { recovery: " + safe + "/recovery.key.pub }\ndaemon: { start: never }\n");
            cluster.initRepositories();
            PostgresServer lost = cluster.newServerWith(ledger);
            cluster.run("backup", "--checkpoint=fast", "--set=cluster.prod.connection=" + cluster.connection(lost));
            cluster.destroy(lost);
            Repositories.removeSavedSettings(cluster, "first");
            cluster.loseState();

            restore(
                    0,
                    bySheet(
                            "first",
                            "recovery.key",
                            "--same-cluster",
                            "--to",
                            cluster.newDirectory("new").toString()));
            PostgresServer server = cluster.serverOn("new");
            server.start();
            try (Connection session = server.connect()) {
                Cluster.awaitPromotion(session);
                assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            }

            assertThat(adopt(0, server, "--yes", "--leave-out=recipient.box"))
                    .contains(
                            "it may have had more repositories",
                            "- retention rules",
                            "- streaming of WAL",
                            "- notifications")
                    .containsPattern("(?m)^backup ");
            assertThat(server.dataDirectory().resolve("postgresql.auto.conf"))
                    .content()
                    .doesNotContain("restore_command", "recovery");
            assertThat(onNewHost(0, "setup", "--dry-run", "--set=cluster.prod.retention.window=30d"))
                    .containsPattern("NOT SAVED .* set .*cluster.prod.retention.window=30d");
        }
    }

    @Test
    void repositoryOfTheSheetHasFallenBehind_soTheTakeOverAsksTheOther() throws Exception {
        try (cluster) {
            cluster.run(
                    "keys",
                    "recovery-key",
                    "--out",
                    safe.resolve("recovery.key").toString());
            cluster.withKeys(
                    cluster.keys() + "    - { recovery: " + safe + "/recovery.key.pub }\ndaemon: { start: never }\n");
            cluster.initRepositories();
            PostgresServer lost = cluster.newServerWith(ledger);
            cluster.backup(lost);
            try (Connection session = lost.connect()) {
                ledger.write(session, 3);
                Cluster.archiveEverything(session);
            }
            String sheet = cluster.run("init").output();
            cluster.destroy(lost);
            Files.delete(cluster.lastSegment("first"));
            cluster.newDirectory("new");
            PostgresServer server = cluster.serverOn("new");
            List<String> words = new ArrayList<>(List.of(bySheet(
                    "first",
                    "recovery.key",
                    "--to=" + server.dataDirectory(),
                    "--take-over",
                    "--yes",
                    "--port=" + ChildServer.freePort(),
                    "--pg-bin=" + cluster.postgres(17).resolve("bin"))));

            assertThat(restore(8, words.toArray(String[]::new)))
                    .contains("" + cluster.repository("second"), "--trust-saved yes", "--repository first");
            words.add("--trust-saved=yes");
            refuseAnotherRoot(words);
            restore(0, words.toArray(String[]::new));

            server.stop();
            server.start();
            adopt(0, server, "--yes", "--trust-saved=yes");
            try (Connection session = server.connect()) {
                assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            }
            assertThat(sheet).contains("--set repository.second.directory=");
            assertThat(sheet.contains("Keep copies of these files")).isEqualTo(cluster.isEncrypted());
        }
    }

    @Test
    void keysThatWereRemovedOrLost_readNothingThatIsStoredLater() throws Exception {
        try (cluster) {
            cluster.run(
                    "keys",
                    "recovery-key",
                    "--out",
                    safe.resolve("recovery.key").toString());
            Path removed = cluster.newFile("removed.key", "6b".repeat(32).getBytes(StandardCharsets.US_ASCII));
            String keys = """
                    keys:
                      provider: { box: { file: %1$s/box.key }, removed: { file: %2$s } }
                      recipients: [ { provider: box }, { provider: removed }, { recovery: %3$s/recovery.key.pub } ]
                    daemon: { start: never }
                    """.formatted(cluster.directory(), removed, safe);
            cluster.withKeys(keys).initRepositories();
            PostgresServer lost = cluster.newServerWith(ledger);
            assertThat(readsAll(removed)).isTrue();
            cluster.withKeys(keys.replace("{ provider: removed }, ", "")).run("keys", "recipients", "--apply");
            try (Connection session = lost.connect()) {
                ledger.write(session, 3);
                Cluster.archiveEverything(session);
            }
            cluster.destroy(lost);
            Path stolen = Files.move(cluster.directory().resolve("box.key"), safe.resolve("stolen.key"));
            SoftAssertions all = new SoftAssertions();
            all.assertThat(readsAll(removed)).as("the removed key").isFalse();
            all.assertThat(readsAll(stolen)).as("the lost key, before").isTrue();
            cluster.loseState();

            restore(
                    0,
                    bySheet(
                            "first",
                            "recovery.key",
                            "--same-cluster",
                            "--trust-saved=yes",
                            "--to=" + cluster.newDirectory("new")));
            PostgresServer server = cluster.serverOn("new");
            server.start();
            try (Connection session = server.connect()) {
                Cluster.awaitPromotion(session);
            }
            adopt(0, server, "--yes", "--trust-saved=yes");

            all.assertThat(readsAll(stolen)).as("the lost key").isFalse();
            all.assertThat(readsAll(removed))
                    .as("the removed key, after the adoption")
                    .isFalse();
            all.assertThat(Files.readString(etc.resolve("tidemark.yaml"))).doesNotContain("provider: removed");
            all.assertAll();
        }
    }

    /** Returns whether a key file alone decrypts all that the first repository has. */
    private boolean readsAll(Path key) {
        return withoutConfiguration()
                .run(
                        "verify",
                        "--set=cluster.prod.root=" + cluster.root(),
                        "--set=repository.first.directory=" + cluster.repository("first"),
                        "--set=keys.provider.thief.file=" + key,
                        "--set=keys.memory=" + cluster.newDirectory("memory-" + UUID.randomUUID()))
                .succeeded();
    }

    private void refuseAnotherRoot(List<String> words) throws IOException {
        Path second = cluster.repository("second").resolve("prod");
        Path aside = Files.move(second, safe.resolve("second"));
        ended(
                0,
                cluster.productWith(
                                "forger.yaml",
                                "cluster: { prod: {} }\nrepository: { second: { directory: " + second.getParent()
                                        + " } }\n" + cluster.keys())
                        .run("init", "--new-root"));
        assertThat(restore(8, words.toArray(String[]::new))).contains("cannot be asked", "root");
        ScratchDirectory.delete(second);
        Files.move(aside, second);
    }

    private void loseTheHost() throws Exception {
        for (String key : List.of("recovery.key", "other.key")) {
            cluster.run("keys", "recovery-key", "--out", safe.resolve(key).toString());
        }
        cluster.withKeys("""
                keys:
                  provider: { box: { file: %1$s/box.key } }
                  recipients: [ { provider: box }, { recovery: %2$s/recovery.key.pub }, { recovery: %2$s/other.key.pub } ]
                daemon: { start: never }
                """.formatted(cluster.directory(), safe));
        cluster.initRepositories();
        PostgresServer server = cluster.newServerWith(ledger);
        try (Connection session = server.connect()) {
            // The server does not reload, so only the restored one waits for the receiver.
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = 'tidemark'");
        }
        Programs.Outcome backup = cluster.product()
                .with(cluster.programs()
                        .with(Map.of(
                                "TIDEMARK_CLUSTER__PROD__REHEARSE__SQL__ROLES",
                                QUERY,
                                "TIDEMARK_CLUSTER__PROD__RECEIVE__IN_DAEMON",
                                "true",
                                "TIDEMARK_CLUSTER__PROD__RECEIVE__SYNCHRONOUS",
                                "true")))
                .run("backup", "--checkpoint=fast", "--set=cluster.prod.connection=" + cluster.connection(server));
        assertThat(backup.exit()).as(backup.said()).isZero();
        try (Connection session = server.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
        Files.delete(cluster.directory().resolve("box.key"));
        ScratchDirectory.delete(cluster.repository("second"));
        cluster.loseState();
    }

    private void refuseACopy() throws Exception {
        restore(
                0,
                bySheet(
                        "first",
                        "recovery.key",
                        "--to",
                        cluster.newDirectory("drill").toString()));
        PostgresServer copy = cluster.serverOn("drill");
        copy.start();
        assertThat(adopt(8, copy, "--yes", "--trust-saved=yes")).contains("is a copy");
        cluster.destroy(copy);
    }

    /** The last segment arrives while the first run restores the files, slowly. */
    private PostgresServer takeOver() throws Exception {
        Path data = cluster.newDirectory("new");
        PostgresServer server = cluster.serverOn("new");
        Path last = cluster.lastSegment("first");
        Path late = Files.move(last, safe.resolve("late"));
        List<String> words = new ArrayList<>(List.of(bySheet("first", "recovery.key", "--to", data.toString())));
        words.addAll(List.of(
                "--take-over", "--repository=first", "--yes", "--port", Integer.toString(ChildServer.freePort())));
        words.addAll(
                List.of("--pg-bin", cluster.postgres(17).resolve("bin").toString(), "--set=limits.download=400KiB"));
        Programs.Running first = withoutConfiguration().start("restore", words.toArray(String[]::new));
        Cluster.await(
                server,
                () -> Files.exists(data.resolve("base")) || !first.process().isAlive(),
                "the restore writes");
        Files.move(late, last);

        Programs.Outcome refused = first.outcome(Duration.ofMinutes(5));

        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(refused.said()).contains("WAL has arrived");
        assertThat(data.resolve("postmaster.pid")).doesNotExist();
        words.remove(words.size() - 1);
        assertThat(restore(0, words.toArray(String[]::new))).contains("all commits wait", "synchronous_standby_names");
        assertThat(restore(8, words.toArray(String[]::new))).contains("go on with `tidemark setup --adopt`");
        // The test's own way to start a server knows its port.
        server.stop();
        server.start();
        return server;
    }

    private String[] bySheet(String repository, String key, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "--set=cluster.prod.root=" + cluster.root(),
                "--set=repository." + repository + ".directory=" + cluster.repository(repository),
                "--set=keys.recovery-key=" + safe.resolve(key),
                "--set=daemon.start=never"));
        words.addAll(List.of(options));
        return words.toArray(String[]::new);
    }

    private String adopt(int exit, PostgresServer server, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "--adopt",
                "--data-directory",
                server.dataDirectory().toString(),
                "--connection",
                cluster.connection(server)));
        words.addAll(List.of(options));
        return onNewHost(exit, "setup", words.toArray(String[]::new));
    }

    private String onNewHost(int exit, String verb, String... options) {
        return ended(
                exit,
                cluster.product()
                        .withConfiguration(etc.resolve("tidemark.yaml"))
                        .run(verb, options));
    }

    private Product withoutConfiguration() {
        return cluster.product().withConfiguration(Path.of("/dev/null"));
    }

    private String restore(int exit, String... options) {
        return ended(exit, withoutConfiguration().run("restore", options));
    }

    private static String ended(int exit, Programs.Outcome outcome) {
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        return outcome.said();
    }
}
