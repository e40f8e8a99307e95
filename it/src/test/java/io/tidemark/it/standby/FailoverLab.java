package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.ProcessSearch;
import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A primary with a table of rows, and the steps of {@link PromotionTest}. The standbys have a configuration of their own, and reach the repository
 * through a link, so that it can go away for them alone.
 */
final class FailoverLab implements AutoCloseable {
    private static final String WAITS = "TM-ARC-05[378]|the promotion waits";

    final Cluster cluster;
    final PostgresServer primary;
    private final Path link;
    private final List<Node> nodes = new ArrayList<>();
    private final Product ofStandbys;
    private int made;
    private boolean isFrozen;

    FailoverLab(Cluster cluster) throws IOException, SQLException {
        this.cluster = cluster.withKeys(cluster.keys() + "daemon: { start: never }\n");
        cluster.initRepositories();
        primary = cluster.newServer(
                Map.of(
                        "wal_keep_size",
                        "64MB",
                        "wal_retrieve_retry_interval",
                        "1s",
                        "max_standby_archive_delay",
                        "10min"),
                "--wal-segsize=1");
        primary.start();
        sql("CREATE TABLE t (a int); CREATE TABLE report (a int); CREATE ROLE plain LOGIN PASSWORD 'plain'");
        cluster.backup(primary);
        link = cluster.directory().resolve("link");
        storeBack();
        ofStandbys = cluster.productWith(
                "standby.yaml",
                Files.readString(cluster.product().configuration())
                        .replace(cluster.repository("local").toString(), link.toString())
                        .replace("  prod:\n", "  prod:\n    connection: " + cluster.connection(primary) + "\n"));
    }

    /** Replaces a text in the standbys' configuration. */
    void configure(String text, String other) throws IOException {
        String yaml = Files.readString(ofStandbys.configuration());
        assertThat(yaml).contains(text);
        Files.writeString(ofStandbys.configuration(), yaml.replace(text, other));
    }

    void useRoleWithoutPrivileges() throws IOException {
        Files.writeString(cluster.directory().resolve("pgpass"), "*:*:*:plain:plain\n", StandardOpenOption.APPEND);
        configure("user=postgres", "user=plain");
    }

    /** Returns a standby that streams. Its archive-get has these words after {@code %f %p}. */
    Node standby(String words) throws IOException, SQLException {
        Node node = start(cluster.restore("standby" + made++, "--standby"), words);
        node.standby.follow(primary);
        return node;
    }

    /** Starts a stopped server as a standby. */
    Node start(PostgresServer server, String words) throws IOException {
        cluster.programs().account().give(Files.write(server.dataDirectory().resolve("standby.signal"), new byte[0]));
        Files.writeString(
                server.dataDirectory().resolve("postgresql.auto.conf"),
                "restore_command = '%s archive-get --config %s %%f %%p %s'%n"
                        .formatted(ofStandbys.launcher(), ofStandbys.configuration(), words),
                StandardOpenOption.APPEND);
        server.start();
        Node node = new Node(new Standby(cluster, server));
        nodes.add(node);
        return node;
    }

    /** Returns a standby with one row. The archive has three, its store is away, and the primary is dead. */
    Node behind(String words) throws IOException, SQLException {
        Node node = standby(words);
        rows(1);
        node.isStandbyWith(1);
        storeAway();
        node.cutOff();
        rows(2);
        archive();
        primary.stopAtOnce();
        return node;
    }

    /** Returns the objects of the repository whose names contain this text. */
    List<Path> objects(String text) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository("local"))) {
            return files.filter(file -> Files.isRegularFile(file)
                            && file.toString().contains("/wal/")
                            && file.getFileName().toString().contains(text))
                    .sorted()
                    .toList();
        }
    }

    /** Promotes a standby, lets it archive its history file and its {@code .partial} file, and loses it with one more row. */
    void promoteAndLose(Node node, int rows) throws SQLException {
        node.promote(0);
        node.isPrimaryWith(rows);
        node.awaitArchiver();
        node.standby.sql("INSERT INTO t VALUES (1)");
        lose(node);
    }

    void lose(Node node) {
        node.server().stopAtOnce();
        nodes.remove(node);
    }

    void storeAway() throws IOException {
        Files.delete(link);
    }

    void storeBack() throws IOException {
        Files.createSymbolicLink(link, cluster.repository("local"));
    }

    /** From now on, each commit is in the repository before it is acknowledged. */
    void receive() throws SQLException {
        WalReceiver.startSynchronous(cluster, primary);
    }

    void sql(String statement) throws SQLException {
        new Standby(cluster, primary).sql(statement);
    }

    void rows(int count) throws SQLException {
        for (int i = 0; i < count; i++) {
            sql("INSERT INTO t VALUES (1)");
        }
    }

    void archive() throws SQLException {
        try (Connection session = primary.connect()) {
            Cluster.archiveEverything(session);
        }
    }

    /** Stops the standbys' WAL senders, as if the network had failed without anybody noticing. */
    void silence() throws Exception {
        isFrozen = true;
        try (Connection session = primary.connect()) {
            for (String sender : Cluster.texts(
                    session, "SELECT pid FROM pg_stat_replication WHERE application_name <> 'tidemark'")) {
                Signals.send("STOP", Long.parseLong(sender));
            }
        }
    }

    /** No standby was stopped by us, and none has waited unless its situation expects that. */
    void requireTheRules() {
        for (Node node : nodes) {
            assertThat(node.server().isRunning()).as(node.server().lastLog()).isTrue();
            assertThat(node.log().replaceAll("(?s)received immediate shutdown.*?is shut down", ""))
                    .doesNotContain("could not restore file");
            if (node.waitsSeen == 0) {
                assertThat(node.log()).doesNotContainPattern(WAITS);
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (isFrozen) {
            Cluster.kill(primary);
        }
        nodes.forEach(node -> node.server().stopAtOnce());
        new ProcessSearch(List.of(ofStandbys.configuration().toString())).kill();
    }

    /** One standby. */
    final class Node {
        final Standby standby;
        private long waitsSeen;

        Node(Standby standby) {
            this.standby = standby;
        }

        PostgresServer server() {
            return standby.server();
        }

        /** Ends its stream. It goes on asking the archive every second. */
        void cutOff() throws SQLException {
            standby.set("primary_conninfo", "");
            standby.await("SELECT count(*) = 0 FROM pg_stat_wal_receiver", "the stream has ended");
        }

        void restart() {
            server().stop();
            server().start();
        }

        void pause() throws SQLException {
            standby.sql("SELECT pg_wal_replay_pause()");
            standby.await("SELECT pg_get_wal_replay_pause_state() = 'paused'", "it has paused");
        }

        void awaitArchiver() throws SQLException {
            standby.await(
                    "SELECT count(*) = 0 FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'",
                    "no WAL file waits to be archived");
        }

        void awaitReceipt() throws SQLException {
            try (Connection session = primary.connect()) {
                standby.await(
                        "SELECT pg_last_wal_receive_lsn() >= '"
                                + Cluster.text(session, "SELECT pg_current_wal_flush_lsn()") + "'",
                        "it has the WAL");
            }
        }

        /** Waits until the startup process has one of these wait events. */
        void awaitEvent(String pattern) throws SQLException {
            standby.await(
                    "SELECT wait_event ~ '" + pattern + "' FROM pg_stat_activity WHERE backend_type = 'startup'",
                    pattern);
        }

        /** Waits until it has asked the archive for all that is there now, or waits for a lock. */
        void awaitAPoll() throws SQLException {
            standby.set("wal_retrieve_retry_interval", "1h");
            awaitEvent("RetryInterval|relation");
            standby.sql("SELECT pg_reload_conf(), pg_sleep(0.5)");
            awaitEvent("RetryInterval|relation");
        }

        /** Asks PostgreSQL itself for the promotion. A request just after an answer would end the replay, which is another situation. */
        Node ask() throws SQLException {
            standby.await(
                    "SELECT bool_or(pg_promote(false)) FROM pg_stat_activity WHERE backend_type = 'startup' AND wait_event ~ '^Recovery|relation"
                            + (waitsSeen > 0 ? "|RestoreCommand'" : "'"),
                    "it is between two calls");
            return this;
        }

        /** Runs a command on its host. */
        Programs.Outcome run(String verb, String... options) {
            List<String> words = new ArrayList<>(List.of(options));
            words.addAll(List.of("--set", "cluster.prod.data-directory=" + server().dataDirectory()));
            return ofStandbys.run(verb, words.toArray(String[]::new));
        }

        /** Runs {@code tidemark promote}, and returns what it has said. */
        String promote(int exit, String... options) {
            Programs.Outcome outcome = run("promote", options);
            assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
            return outcome.said();
        }

        void isStandbyWith(int rows) throws SQLException {
            standby.await("SELECT count(*) >= " + rows + " OR NOT pg_is_in_recovery() FROM t", "it has the rows");
            assertThat(value("SELECT pg_is_in_recovery() || ' ' || count(*) FROM t"))
                    .isEqualTo("true " + rows);
        }

        void isPrimaryWith(int rows) throws SQLException {
            standby.await("SELECT NOT pg_is_in_recovery()", "it is promoted");
            assertThat(value("SELECT count(*) FROM t")).isEqualTo(Integer.toString(rows));
            standby.sql("INSERT INTO report VALUES (1)");
        }

        /** Returns when the log says once more that a call waits. */
        void waitsWith(int rows) throws SQLException {
            Cluster.await(
                    server(), () -> waits() > waitsSeen || log().contains("selected new timeline"), "a call waits");
            waitsSeen = waits();
            assertThat(log()).doesNotContain("selected new timeline");
            isStandbyWith(rows);
        }

        private long waits() {
            return log().lines().filter(Pattern.compile(WAITS).asPredicate()).count();
        }

        String value(String query) throws SQLException {
            try (Connection session = server().connect()) {
                return Cluster.text(session, query);
            }
        }

        String log() {
            try {
                return Files.readString(cluster.directory()
                        .resolve("log/" + server().dataDirectory().getFileName() + ".log"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
