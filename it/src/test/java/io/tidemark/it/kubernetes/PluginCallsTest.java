package io.tidemark.it.kubernetes;

import static io.tidemark.pipeline.plugin.PluginClient.cluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.restore.Hazards;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.plugin.PluginClient;
import io.tidemark.pipeline.plugin.protocol.Fields;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The plugin's sidecars beside real servers. A gRPC client stands for CloudNativePG's instance manager. */
@ExtendWith(TestEnvironment.Provided.class)
final class PluginCallsTest {
    private static final String OURS =
            cluster("'plugins': [{'name': 'tidemark', 'isWALArchiver': true, 'parameters': {'secret': 'keys'}}]");
    private static final String ENCRYPTING = "'postgresql': {'shared_preload_libraries': ['pg_tde'], 'parameters':"
            + " {'pg_tde.wal_encrypt': 'on', 'pg_tde.enforce_encryption': 'on', 'default_table_access_method': 'tde_heap'}}, ";

    private final Ledger ledger = new Ledger(125);
    private final List<Runnable> ends = new ArrayList<>();
    private final List<Programs.Running> processes = new ArrayList<>();
    private Cluster cluster;

    @BeforeEach
    void create(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        cluster.initRepositories();
    }

    @AfterEach
    void end() {
        ends.forEach(Runnable::run);
        cluster.close();
    }

    private PluginClient start(String verb, Path data, String... options) {
        Path sockets = cluster.newDirectory("p" + ends.size());
        List<String> words =
                new ArrayList<>(List.of(verb, "--sockets", sockets.toString(), "--data-directory", data.toString()));
        words.addAll(List.of("--set", "daemon.metrics=off"));
        words.addAll(List.of(options));
        Programs.Running process = cluster.start("cnpg", words.toArray(String[]::new));
        Path socket = sockets.resolve("tidemark");
        Cluster.await(
                cluster.serverOn("data"),
                () -> listens(socket) || !process.process().isAlive(),
                "the socket");
        assertThat(socket).as(process.errors()).exists();
        PluginClient client = PluginClient.onSocket(socket);
        processes.add(process);
        ends.add(client::close);
        ends.add(process::killNow);
        return client;
    }

    /** The socket's file exists some milliseconds before the process listens. */
    private static boolean listens(Path socket) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return channel.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    private static List<Path> ready(PostgresServer server) throws IOException {
        try (Stream<Path> files = Files.list(server.dataDirectory().resolve("pg_wal/archive_status"))) {
            return files.filter(file -> file.toString().endsWith(".ready"))
                    .sorted()
                    .toList();
        }
    }

    /** Does what the operator's archive_command and PostgreSQL do with each file that is ready. */
    private static void archiveReady(PluginClient client, PostgresServer server) throws IOException {
        for (Path ready : ready(server)) {
            String file = ready.toString().replace("archive_status/", "").replace(".ready", "");
            client.call("wal.v1.WAL/Archive", Fields.NONE.with(1, OURS).with(2, file));
            Files.move(ready, Path.of(ready.toString().replace(".ready", ".done")));
        }
    }

    private static Fields fetching(PostgresServer server, String file) {
        return Fields.NONE.with(1, OURS).with(2, file).with(3, server.dataDirectory() + "/pg_wal/RECOVERYXLOG");
    }

    private static Fields recovering(String settings, String target) {
        return Fields.NONE.with(
                1,
                cluster(
                        settings + "'bootstrap': {'recovery': {'source': 'prod', 'recoveryTarget': {" + target + "}}},"
                                + " 'externalClusters': [{'name': 'prod', 'plugin': {'name': 'tidemark', 'parameters': {'secret': 'keys'}}}]"));
    }

    @Test
    void instance_isArchivedAndBackedUp_andANewClusterIsRecoveredToItsTarget() throws Exception {
        // With an empty command, the server keeps its segments ready.
        PostgresServer server = cluster.newServer(Map.of("archive_command", ""));
        server.start();
        PluginClient sidecar = start(
                "sidecar", server.dataDirectory(), "--set", "cluster.prod.connection=" + cluster.connection(server));
        Ledger.Commit target;
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 20);
            Cluster.execute(session, "ALTER SYSTEM SET archive_library = ''");
            Future<Fields> backup = sidecar.begin(
                    "backup.v1.Backup/Backup",
                    Fields.NONE
                            .with(1, OURS)
                            .with(2, "{\"metadata\": {\"name\": \"nightly\"}}")
                            .with(3, Fields.NONE.with(1, "checkpoint").with(2, "fast")));
            while (!backup.isDone()) {
                Cluster.await(server, () -> backup.isDone() || isAnyReady(server), "the backup");
                archiveReady(sidecar, server);
            }
            assertThat(backup.get().map(13)).containsEntry("kind", "full");
            assertThat(cluster.run("info").said()).contains(backup.get().text(1), "nightly");
            target = ledger.write(session, 20);
            ledger.write(session, 20);
            Cluster.switchSegments(session, 1);
        }
        archiveReady(sidecar, server);

        PostgresServer copy = cluster.serverOn("recovered");
        cluster.newDirectory("recovered");
        PluginClient job = start("recovery", copy.dataDirectory());
        if (cluster.isEncrypted()) {
            assertThatThrownBy(() -> job.call("wal.v1.RestoreJobHooks/Restore", recovering("", "")))
                    .hasMessageContainingAll(
                            "would encrypt less", "pg_tde in shared_preload_libraries", "pg_tde.wal_encrypt");
            assertThat(copy.dataDirectory()).isEmptyDirectory();
        }
        assertThatThrownBy(() -> job.call(
                        "wal.v1.RestoreJobHooks/Restore",
                        recovering(ENCRYPTING, "'targetTime': '2026-11-22 15:00:00'")))
                .hasMessageContaining("has no time zone");
        String settings = job.call(
                        "wal.v1.RestoreJobHooks/Restore", recovering(ENCRYPTING, "'targetXID': '" + target.xid() + "'"))
                .text(1);

        assertThat(settings).contains("archive-get", "--through", "recovery_target_action = 'promote'");
        assertThat(copy.dataDirectory().resolve("postgresql.auto.conf"))
                .content()
                .doesNotContain("restore_command", "recovery_target", "archive_library");
        Files.writeString(
                copy.dataDirectory().resolve("postgresql.conf"),
                settings + "archive_mode = off\n",
                StandardOpenOption.APPEND);
        assertThat(cluster.recovered(copy)).isEqualTo(target.state());
    }

    @Test
    void imageThatSortsInAnotherWay_letsTheManagerWrite_andIsNotReadyUntilTheSidecarHasCorrectedIt() throws Exception {
        PostgresServer server = cluster.newServerWith(ledger);
        try (Connection session = server.connect()) {
            Hazards.sortInAnotherOrder(session, cluster.major());
        }
        cluster.backup(server);
        server.stop();
        cluster.killDaemons();
        PostgresServer copy = cluster.serverOn("recovered");
        cluster.newDirectory("recovered");
        Path gate = copy.dataDirectory().resolve("pgsql_tmp.tidemark/pgsql_tmp.conf");

        String settings = start("recovery", copy.dataDirectory())
                .call("wal.v1.RestoreJobHooks/Restore", recovering(ENCRYPTING, ""))
                .text(1);
        assertThat(settings).doesNotContain("tidemark_until");
        Files.writeString(
                copy.dataDirectory().resolve("postgresql.conf"),
                settings + "archive_mode = off\n",
                StandardOpenOption.APPEND);
        copy.start();
        try (Connection manager = copy.connect()) {
            Cluster.awaitPromotion(manager);
            Cluster.execute(manager, "CREATE ROLE app");
            assertThatThrownBy(() -> Cluster.execute(
                            manager, "CREATE SUBSCRIPTION s CONNECTION '' PUBLICATION p WITH (connect = false)"))
                    .hasMessageContaining("libpqwalreceiver");
        }
        copy.stop();
        assertThat(gate).exists();

        copy.start();
        start(
                "sidecar",
                copy.dataDirectory(),
                "--set=cluster.prod.connection=" + cluster.connection(copy),
                "--set=cluster.prod.data-directory=" + copy.dataDirectory());
        Cluster.await(copy, () -> Files.notExists(gate.getParent()), "the sidecar has opened the server");
        Hazards.requireRightOrder(copy);
    }

    @Test
    void clusterWithAMistake_getsItsBackup_whoseStatusNamesTheMistake() throws Exception {
        PostgresServer server = cluster.newServerWith(ledger);
        cluster.killDaemons();
        PluginClient sidecar = start(
                "sidecar", server.dataDirectory(), "--set", "cluster.prod.connection=" + cluster.connection(server));
        Fields request = Fields.NONE
                .with(1, OURS.replace("true", "false"))
                .with(2, "{\"metadata\": {\"name\": \"nightly\"}}")
                .with(3, Fields.NONE.with(1, "checkpoint").with(2, "fast"));

        assertThatThrownBy(() -> sidecar.call("backup.v1.Backup/Backup", request))
                .hasMessageContainingAll("is stored, but", "add isWALArchiver: true");
        assertThat(cluster.run("info").said()).contains("nightly");
    }

    @Test
    void sidecarThatIsToldToEnd_archivesWhatTheStoppedServerHasLeft() throws Exception {
        PostgresServer server = cluster.newServer(Map.of("archive_command", ""));
        server.start();
        PluginClient sidecar = start("sidecar", server.dataDirectory());
        try (Connection session = server.connect()) {
            Cluster.switchSegments(session, 1);
            archiveReady(sidecar, server);
            Cluster.switchSegments(session, 2);
        }
        server.stop();
        List<Path> left = ready(server);

        end(0);

        assertThat(String.valueOf(left.get(left.size() - 1).getFileName()))
                .isEqualTo(cluster.lastSegment("local").getFileName() + ".ready");
    }

    @Test
    void clusterOfAnotherNamespace_isToldToTakeANameOfItsOwn() throws Exception {
        PostgresServer server = cluster.newServer(Map.of("archive_command", ""));
        server.start();
        try (Connection session = server.connect()) {
            Cluster.switchSegments(session, 1);
        }
        Fields request = Fields.NONE.with(
                2,
                ready(server).get(0).toString().replace("archive_status/", "").replace(".ready", ""));
        start("sidecar", server.dataDirectory()).call("wal.v1.WAL/Archive", request.with(1, OURS));
        end(0);
        PluginClient other = start("sidecar", server.dataDirectory());

        assertThatThrownBy(() -> other.call("wal.v1.WAL/Archive", request.with(1, OURS.replace("shop", "staging"))))
                .hasMessageContainingAll("belongs to a Cluster in the namespace shop", "cluster: staging-db")
                .hasMessageNotContaining("--new-system");
    }

    private void end(int sidecar) throws InterruptedException {
        Process launcher = processes.get(sidecar).process();
        launcher.toHandle().destroy();
        launcher.waitFor();
    }

    @Test
    void recoveredClusterThatIsMadeAgain_isToldToRecoverFromItsOwnArchive() throws Exception {
        cluster.newServerWith(ledger).stop();
        PluginClient job =
                start("recovery", cluster.newDirectory("again"), "--set", "cluster.first.data-directory=/none");
        String again = cluster(
                "'plugins': [{'name': 'tidemark', 'isWALArchiver': true, 'parameters': {'secret': 'keys'}}],"
                        + " 'bootstrap': {'recovery': {'source': 'first'}},"
                        + " 'externalClusters': [{'name': 'first', 'plugin': {'name': 'tidemark', 'parameters': {'secret': 'keys'}}}]");

        assertThatThrownBy(() -> job.call("wal.v1.RestoreJobHooks/Restore", Fields.NONE.with(1, again)))
                .hasMessageContaining("give the external cluster the parameter cluster: prod");
    }

    @Test
    void newCluster_createsItsRepositoryKeyAtTheKms(TestEnvironment environment) throws Exception {
        cluster.close();
        cluster = Cluster.of(environment);
        try (PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()))) {
            Path recoveryKey = cluster.directory().resolve("safe/recovery.key");
            cluster.run("keys", "recovery-key", "--out", recoveryKey.toString());
            cluster.withKeyAt(kms, "alice", "tidemark-shop")
                    .withKeys(cluster.keys() + "    - { recovery: " + recoveryKey + ".pub }\n");
            PostgresServer server = cluster.newServer(Map.of("archive_command", ""));
            cluster.newFile("data/.check-empty-wal-archive", new byte[0]);
            server.start();
            try (Connection session = server.connect()) {
                Cluster.switchSegments(session, 1);
            }

            archiveReady(start("sidecar", server.dataDirectory()), server);

            assertThat(cluster.run("keys", "recipients").said())
                    .contains("\"tidemark-shop\" of provider \"kms\": can decrypt it");
        }
    }

    private static boolean isAnyReady(PostgresServer server) {
        try {
            return !ready(server).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void doubt_getsNoAnswerInARecovery_andAbsenceDoes() throws Exception {
        PostgresServer server = cluster.newServerWith(ledger);
        server.stop();
        cluster.killDaemons();
        PluginClient sidecar = start("sidecar", server.dataDirectory(), "--set", "archive-get.patience=0s");
        String stored = String.valueOf(cluster.lastSegment("local").getFileName());
        assertThatThrownBy(() -> sidecar.call("wal.v1.WAL/Restore", fetching(server, "0000000100000000000000FF")))
                .hasMessageContaining("is not in the archive");
        Path repository = cluster.repository("local").resolve("prod");
        Path away = Files.move(repository, repository.resolveSibling("away"));
        assertThatThrownBy(() -> sidecar.call("wal.v1.WAL/Restore", fetching(server, stored)))
                .hasMessageContaining("HINT");

        Files.createFile(server.dataDirectory().resolve("recovery.signal"));
        Future<Fields> waiting = sidecar.begin("wal.v1.WAL/Restore", fetching(server, stored));
        assertThatThrownBy(() -> waiting.get(3, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        Files.move(away, repository);

        waiting.get(2, TimeUnit.MINUTES);
        assertThat(server.dataDirectory().resolve("pg_wal/RECOVERYXLOG")).isNotEmptyFile();
    }

    @Test
    void formerPrimary_withConflictingWal_isRefusedWhileItRuns_andMayRejoinWhenItHasStopped() throws Exception {
        PostgresServer first = cluster.newServer(Map.of("archive_command", ""));
        Path twin = cluster.newDirectory("twin");
        cluster.programs()
                .run(
                        List.of("cp", "-a", first.dataDirectory() + "/.", twin.toString()),
                        cluster.directory(),
                        Duration.ofMinutes(1));
        PostgresServer second = cluster.serverOn("twin");
        for (PostgresServer server : List.of(first, second)) {
            server.start();
            try (Connection session = server.connect()) {
                Cluster.switchSegments(session, 1);
            }
        }
        first.stop();
        for (Path ready : ready(first)) {
            cluster.run(
                    "archive-push",
                    ready.toString().replace("archive_status/", "").replace(".ready", ""));
        }
        cluster.killDaemons();
        PluginClient sidecar = start("sidecar", twin, "--set", "cluster.prod.data-directory=" + twin);

        assertThatThrownBy(() -> archiveReady(sidecar, second)).hasMessageContaining("differs from the one in");
        second.stop();
        archiveReady(sidecar, second);

        assertThat(ready(second)).isEmpty();
        assertThat(cluster.repository("local").resolve("prod")).isDirectoryRecursivelyContaining("glob:**/rival/**");
    }

    @Test
    void configurationThatCannotBeUsed_failsEachCall_andLetsTheServerStart() throws Exception {
        PostgresServer server = cluster.newServer(Map.of());
        PluginClient sidecar = start("sidecar", server.dataDirectory(), "--set", "compresion.level=1");

        assertThatThrownBy(() -> sidecar.call(
                        "wal.v1.WAL/Archive",
                        Fields.NONE.with(1, OURS).with(2, server.dataDirectory() + "/pg_wal/000000010000000000000001")))
                .hasMessageContainingAll("compresion", "the Secret");
    }
}
