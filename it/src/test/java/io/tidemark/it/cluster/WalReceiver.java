package io.tidemark.it.cluster;

import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A running {@code tidemark receive}. The servers of a test get another port at each start, so the receiver finds them through a
 * service file, which it reads again for each connection.
 */
public final class WalReceiver implements AutoCloseable {
    private final Cluster cluster;
    private final Programs.Running process;

    private WalReceiver(Cluster cluster, Programs.Running process) {
        this.cluster = cluster;
        this.process = process;
    }

    public static WalReceiver start(Cluster cluster, PostgresServer server, String... options) {
        name(cluster, server);
        List<String> words = new ArrayList<>(List.of("--set", connection(cluster)));
        words.addAll(List.of(options));
        return new WalReceiver(cluster, cluster.start("receive", words.toArray(String[]::new)));
    }

    /** Starts a receiver, and returns when the server's commits wait for it. */
    public static WalReceiver startSynchronous(Cluster cluster, PostgresServer server) throws SQLException {
        WalReceiver receiver = start(cluster, server, "--synchronous");
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = 'tidemark'");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            awaitStored(session);
            Cluster.await(
                    session,
                    "SELECT count(*) = 1 FROM pg_stat_replication WHERE sync_state = 'sync'",
                    "commits wait for the receiver");
        }
        return receiver;
    }

    /** Returns the setting with which a receiver connects to the servers that {@link #name} has named last. */
    public static String connection(Cluster cluster) {
        return "cluster.prod.receive.connection=service=prod servicefile="
                + cluster.directory().resolve("services");
    }

    /** Gives the receiver a list of hosts. */
    public static void name(Cluster cluster, PostgresServer... servers) {
        String service = "[prod]\nuser=postgres\nsslmode=disable\npassfile="
                + cluster.directory().resolve("pgpass")
                + "\nhost=" + String.join(",", Collections.nCopies(servers.length, "127.0.0.1"))
                + "\nport="
                + Stream.of(servers)
                        .map(server -> Integer.toString(server.port()))
                        .collect(Collectors.joining(",")) + "\n";
        try {
            Files.move(
                    cluster.newFile("services.new", service.getBytes(StandardCharsets.UTF_8)),
                    cluster.directory().resolve("services"),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the receiver has confirmed all that the server has committed. */
    public static void awaitStored(Connection session) throws SQLException {
        String flushed = Cluster.text(session, "SELECT pg_current_wal_flush_lsn()");
        Cluster.await(
                session,
                "SELECT count(*) = 1 FROM pg_stat_replication WHERE application_name = 'tidemark' AND state = 'streaming' AND flush_lsn >= '"
                        + flushed + "'",
                "the receiver has confirmed " + flushed);
    }

    /** Drops the slot, as an administrator does who has stopped streaming. */
    public static void dropSlot(Connection session) throws SQLException {
        Cluster.await(
                session,
                "SELECT count(*) = 0 FROM pg_replication_slots WHERE slot_name = 'tidemark' AND active",
                "the slot is free");
        Cluster.execute(
                session,
                "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = 'tidemark'");
    }

    /** Returns the files of the pieces in a repository, in the order of their names. */
    public static List<Path> pieces(Cluster cluster, String repository) throws IOException {
        try (Stream<Path> files = Files.walk(cluster.repository(repository))) {
            return files.filter(file -> file.toString().matches(".*/stream/[0-9A-F]{8}/.*"))
                    .sorted()
                    .toList();
        }
    }

    /** Waits for the end of a receiver that refuses to work. */
    public Programs.Outcome outcome() {
        return process.outcome(Duration.ofMinutes(2));
    }

    /** Kills the receiver with {@code kill -9}, and returns what it has said. */
    public String kill() {
        cluster.killProcesses(List.of("receive"));
        return outcome().said();
    }

    @Override
    public void close() {
        if (process.process().isAlive()) {
            System.out.println(kill());
        }
    }
}
