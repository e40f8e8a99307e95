package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.manual.ManualPages;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.Fault;
import io.tidemark.it.s3.proxy.FaultPlan;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Follows docs/platforms/patroni-with-a-kms.md with three nodes, PyKMIP and MinIO. Every other failover happens while the KMS is away.
 * Then one happens while the store fails, and one after an outage of etcd.
 * {@code -Dtidemark.failovers=10} asks for more than two, and adds two without Tidemark's restore_command, to compare their times.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class PatroniWithKmsTest {
    private static final List<String> NODES = List.of("db1", "db2", "db3");
    private static final int FAILOVERS = Integer.getInteger("tidemark.failovers", 2);
    private static final String REBUILT = "replica has been created using tidemark";

    private final Map<String, String> names = new LinkedHashMap<>();
    private final Map<String, Programs.Running> services = new HashMap<>();
    private Cluster cluster;
    private PatroniNodes nodes;
    private PyKmip kms;
    private ChaosProxy store;

    @Test
    void cluster_keepsEveryRow_throughFailovers_andTheLossOfAllNodesAndTheKms(
            TestEnvironment environment, S3Servers servers) throws Exception {
        try (Cluster made = Cluster.encrypted(environment);
                PyKmip first = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                ChaosProxy proxy = new ChaosProxy(servers.minio().endpoint());
                PatroniNodes started = new PatroniNodes(made)) {
            cluster = made;
            nodes = started;
            kms = first;
            store = proxy;
            try {
                prepareHosts(servers.minio());
                setUp();
                WritingClient client = new WritingClient(nodes, NODES);
                try (client) {
                    failOvers(client);
                }
                try (PyKmip second = PyKmip.startedIn(environment.scratch().readable(environment.nextName()))) {
                    loseEverything(client, second);
                }
            } catch (Exception | AssertionError failure) {
                NODES.forEach(node -> System.out.println("the log of " + node + "\n" + nodes.log(node)));
                throw failure;
            } finally {
                services.values().forEach(Programs.Running::killNow);
            }
        }
    }

    private void prepareHosts(S3Server minio) {
        names.put("/etc/pg_tde", cluster.newDirectory("pki").toString());
        cluster.newFile("pki/ca.crt", kms, "ca.crt");
        cluster.newFile("pki/client.crt", kms, "client-alice.crt");
        cluster.newFile("pki/client.key", kms, "client-alice.key");
        names.put("'kms.example.com', 5696", "'" + kms.host() + "', " + kms.port());
        names.put("pg-backups", minio.newBucket());
        names.put("https://minio.example.com:9000", store.endpoint().toString());
        names.put("/run/safe", cluster.directory().resolve("safe").toString());
        names.put(
                "tidemark setup",
                "AWS_ACCESS_KEY_ID=%s AWS_SECRET_ACCESS_KEY=%s tidemark setup"
                        .formatted(minio.owner().accessKey(), minio.owner().secretKey()));
        // All nodes share this host. And the outages must outlast the cache of keys.
        names.put(
                " --yes",
                " --yes --data-directory " + nodes.data("db1") + " --set keys.memory=" + etc("db1")
                        + "/state --set daemon.metrics=off --set daemon.start=never --set keys.cache.lifetime=5s");
        NODES.forEach(cluster::newDirectory);
        nodes.giveEach(node -> Map.of(
                "TIDEMARK_CONFIG",
                etc(node) + "/tidemark.yaml",
                "TIDEMARK_KEYS__MEMORY",
                etc(node) + "/state",
                "PGUSER",
                "postgres"));
    }

    private Path etc(String node) {
        return cluster.directory().resolve(node);
    }

    private void setUp() throws IOException, SQLException {
        nodes.start("db1");
        nodes.awaitRole("db1", "primary");
        follow("2. Encrypt");
        nodes.await(
                "db1",
                "a restart is pending",
                () -> must("db1", "patronictl list").contains("Pending restart"));
        assertThat(follow("3. Set up"))
                .contains("archive-get --standby", "patroni replica", "tidemark-waldump", "slots: {'tidemark'");
        must("db1", "psql -c 'ALTER DATABASE postgres SET pg_tde.enforce_encryption = on'");
        must("db1", "psql -c 'CREATE TABLE written (id integer PRIMARY KEY)'");
        startService("db1");
        addOtherNodes();
        awaitHealth("db1");
        follow("4. Add");
    }

    private void addOtherNodes() throws IOException {
        for (String node : List.of("db2", "db3")) {
            must(
                    node,
                    "cp -p %s/*.* %s; sed -i 's/\\bdb1\\b/%s/g; s/port=%d/port=%d/' $TIDEMARK_CONFIG"
                            .formatted(etc("db1"), etc(node), node, nodes.port("db1"), nodes.port(node)));
            start(node);
        }
    }

    private void startService(String node) {
        services.put(
                node,
                nodes.on(node)
                        .start(
                                List.of("sh", "-c", "exec tidemark daemon >>log/" + node + ".log 2>&1"),
                                cluster.directory()));
    }

    private void start(String node) throws IOException {
        startService(node);
        nodes.start(node);
    }

    private void lose(String node) {
        services.remove(node).killNow();
        nodes.kill(node);
    }

    /** Waits until both replicas and the receiver stream, and Patroni knows its synchronous replica. */
    private void awaitHealth(String leader) throws SQLException {
        try (Connection session = nodes.connect(leader)) {
            String flushed = Cluster.text(session, "SELECT pg_current_wal_flush_lsn()");
            Cluster.await(
                    session,
                    "SELECT count(*) = 2 FROM pg_stat_replication WHERE application_name LIKE 'db_' AND replay_lsn >= '"
                            + flushed + "'",
                    "both replicas stream");
            WalReceiver.awaitStored(session);
            assertThat(Cluster.text(
                            session,
                            "SELECT current_setting('pg_tde.wal_encrypt') = 'on' AND pg_tde_is_encrypted('written')"))
                    .isEqualTo("t");
        }
        nodes.await(
                leader, "a replica is synchronous", () -> NODES.stream().anyMatch(node -> nodes.hasRole(node, "sync")));
        assertThat(services.values()).allMatch(service -> service.process().isAlive());
    }

    private void failOvers(WritingClient client) throws Exception {
        nodes.await("db1", "the client writes", () -> client.leader().equals("db1"));
        nodes.stop("db1");
        nodes.await("db2", "another node leads", () -> !client.leader().equals("db1"));
        nodes.start("db1");
        awaitHealth(client.leader());
        assertThat(nodes.log("db1")).as("a leader that was stopped cleanly").doesNotContain(REBUILT);

        for (int round = 0; round < (FAILOVERS > 2 ? FAILOVERS + 2 : FAILOVERS); round++) {
            failOver(client, round);
        }
        failOverWithoutStore(client);
        loseEtcd(client);
        assertThat(nodes.log(client.leader())).contains("--prepare-only` exited with 0");
        assertThat(NODES)
                .allSatisfy(node -> assertThat(nodes.log(node))
                        .doesNotContainPattern("TM-ARC-05[378]|could not restore file.*exit code"));
    }

    private void failOverWithoutStore(WritingClient client) throws Exception {
        String old = client.leader();
        store.setFaults(new FaultPlan(1, Integer.MAX_VALUE, 1, Fault.INTERNAL_ERROR));
        lose(old);
        awaitLeader(client, old, "without the store");
        store.clearFaults();
        start(old);
        awaitHealth(client.leader());
    }

    /** The leader demotes itself, and is lost as a standby. */
    private void loseEtcd(WritingClient client) throws Exception {
        String old = client.leader();
        int logged = nodes.log(old).length();
        nodes.etcd().kill();
        nodes.await(
                old,
                "it has demoted itself",
                () -> nodes.log(old).indexOf("ready to accept read-only connections", logged) > 0);
        lose(old);
        nodes.etcd().start();
        awaitLeader(client, old, "after an outage of etcd");
        start(old);
        awaitHealth(client.leader());
    }

    private void awaitLeader(WritingClient client, String old, String how) throws SQLException {
        String running = NODES.get((NODES.indexOf(old) + 1) % NODES.size());
        long lost = System.nanoTime();
        nodes.await(running, "another node leads", () -> !client.leader().equals(old));
        try (Connection session = nodes.connect(client.leader())) {
            System.out.printf(
                    "failover %s: a new leader after %d ms, with all %d rows%n",
                    how, Duration.ofNanos(System.nanoTime() - lost).toMillis(), client.requireAllIn(session));
        }
        assertThat(NODES.stream().filter(node -> nodes.hasRole(node, "primary")))
                .hasSize(1);
    }

    private void failOver(WritingClient client, int round) throws Exception {
        String old = client.leader();
        List<String> others = NODES.stream().filter(node -> !node.equals(old)).toList();
        boolean withoutKms = round % 2 == 1;
        for (String node : round < FAILOVERS ? List.<String>of() : others) {
            nodes.reload(node, "postgresql: {recovery_conf: {restore_command: ''}, pre_promote: ''}");
            nodes.await(
                    node,
                    "it has no restore_command",
                    () -> must(node, "psql -Atc 'SHOW restore_command'").isEmpty());
        }
        if (withoutKms) {
            kms.kill();
            must(old, "psql -c 'SELECT pg_sleep(6)' -c 'SELECT pg_switch_wal()' -c 'SELECT pg_sleep(1)'");
        }
        if (round < 2) {
            checkpointAlone(old);
        }
        lose(old);
        awaitLeader(
                client,
                old,
                (withoutKms ? "without" : "with") + " the KMS, " + (round < FAILOVERS ? "with" : "without")
                        + " Tidemark");
        for (String node : others) {
            nodes.reload(node);
        }
        int logged = nodes.log(old).length();
        start(old);
        if (withoutKms) {
            nodes.await(old, "it fails to start", () -> nodes.log(old).indexOf("FATAL", logged) > 0);
            kms.start();
        }
        awaitHealth(client.leader());
        if (round < 2) {
            assertThat(nodes.log(old).substring(logged)).contains(REBUILT, "only pages that differ are written");
            assertThat(nodes.data(old).resolveSibling("main.wal")).isNotEmptyDirectory();
        }
    }

    /** Lets the leader write a checkpoint that nobody else gets. */
    private void checkpointAlone(String leader) throws Exception {
        services.get(leader).killNow();
        try (Connection session = nodes.connect(leader)) {
            List<String> senders =
                    Cluster.texts(session, "SELECT pid FROM pg_stat_replication WHERE application_name LIKE 'db_'");
            for (String sender : senders) {
                Signals.send("STOP", Long.parseLong(sender));
            }
            Cluster.execute(session, "CHECKPOINT");
        }
    }

    private void loseEverything(WritingClient client, PyKmip second) throws IOException, SQLException {
        try (Connection session = nodes.connect(client.leader())) {
            WalReceiver.awaitStored(session);
        }
        NODES.forEach(this::lose);
        kms.kill();
        NODES.forEach(node -> ScratchDirectory.delete(nodes.data(node).getParent()));
        nodes.control("prod\\nYes I am aware\\n" + client.leader() + "\\n", "remove", "prod");
        writeConfigurationOfTheRecovery(second);

        nodes.start("db1", PatroniNodes.block("patroni-new-key.yml") + "    pg-bin: " + nodes.programs());
        nodes.awaitRole("db1", "primary");
        assertThat(nodes.log("db1").replaceAll("\\s+", " "))
                .contains("before you start Patroni on the other nodes, take a backup");
        adoptAfterAHastyBackup();
        startService("db1");
        addOtherNodes();
        awaitHealth("db1");
        try (Connection session = nodes.connect("db3")) {
            client.requireAllIn(session);
        }
        assertThat(must("db1", "patronictl show-config")).contains("slots:");
    }

    /** Of Tidemark's files, only the bucket's credentials come back, as from a safe. */
    private void writeConfigurationOfTheRecovery(PyKmip second) throws IOException {
        Path file = etc("db1").resolve("tidemark.yaml");
        String root = Files.readString(file).replaceFirst("(?s).*root: \"?([0-9a-f]{32}).*", "$1");
        NODES.forEach(node -> must(node, "cd " + etc(node) + "; rm -r recovery.key.* state"));
        String yaml = PatroniNodes.block("tidemark.yaml")
                .replaceFirst("[0-9a-f]{32}", root)
                .replace("kms2.example.com:5696", second.host() + ":" + second.port())
                .replace("/etc/tidemark", etc("db1").toString());
        for (Map.Entry<String, String> name : names.entrySet()) {
            yaml = yaml.replace(name.getKey(), name.getValue());
        }
        Files.writeString(file, yaml + "daemon: { start: never }\n");
    }

    /** That backup saves the settings of the recovery, which have no schedule and no receiver. */
    private void adoptAfterAHastyBackup() throws IOException {
        must(
                "db1",
                "tidemark backup --checkpoint fast --set \"cluster.main.connection=host=$PGHOST port=$PGPORT user=postgres\"");
        names.put("--data-directory /var/lib/postgresql/17/main ", "");
        String said = follow("After the loss");
        Matcher edit = Pattern.compile("patronictl edit-config .*").matcher(said.replaceAll("\\\\\n", ""));
        if (edit.find()) {
            must("db1", edit.group() + " --force");
            nodes.await(
                    "db1",
                    "Patroni has set archive_command",
                    () -> must("db1", "psql -Atc 'SHOW archive_command'").contains("--cluster main"));
            said += follow("After the loss");
        }
        assertThat(said).containsPattern("(?m)^backup 20");
        assertThat(Files.readString(etc("db1").resolve("tidemark.yaml")))
                .contains("schedule:", "window:", "in-daemon:", "format:")
                .contains("provider: pg-tde")
                .doesNotContain("recovery-key", "box");
    }

    private String follow(String heading) {
        return ManualPages.commands(PatroniNodes.WITH_KMS, heading, names).stream()
                .map(command -> must("db1", command))
                .collect(Collectors.joining("\n"));
    }

    private String must(String node, String command) {
        Programs.Outcome outcome =
                nodes.on(node).run(List.of("sh", "-ec", command), cluster.directory(), Duration.ofMinutes(5));
        System.out.println(node + "$ " + command + "\n" + outcome.said());
        assertThat(outcome.exit()).as("%s%n%s", command, outcome.said()).isZero();
        return outcome.said();
    }
}
