package io.tidemark.pipeline.setup;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.base.host.TemporaryDirectory;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.CurrentLogFiles;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.ServerUnit;
import io.tidemark.pipeline.restore.host.StartCommand;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.setup.units.ServerService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server that {@code setup} works for. It runs on this host, as this user.
 *
 * @param connection a connection string that leads to it
 */
public record LocalServer(Path dataDirectory, String connection) {
    /**
     * Finds the server. Blocks.
     *
     * @param named null for the only server that runs
     * @param connection null for the server's Unix socket
     */
    public static LocalServer find(@Nullable Path named, @Nullable String connection) {
        try {
            Path data = named == null ? only(running()) : named;
            requireOwner(data);
            Map<String, String> address = new HashMap<>(
                    RunningServer.address(data)
                            .orElseThrow(
                                    () -> new UsageError(
                                            "no server runs in " + data,
                                            "start it, and run setup again. If a major upgrade has replaced it, start the new server and add --new-system")));
            address.put("dbname", "postgres");
            // In a container, the same user may have another name, or none.
            String role = System.getenv().getOrDefault("PGUSER", "");
            address.put("user", role.isEmpty() ? System.getProperty("user.name") : role);
            return new LocalServer(data, connection == null ? ConnectionSettings.text(address) : connection);
        } catch (IOException e) {
            throw new UsageError(
                    "cannot look at the server's data directory: " + SystemWords.of(e),
                    e instanceof NoSuchFileException
                            ? "name the directory of a running server with --data-directory. After the loss of a host, the recovery sheet's restore comes first"
                            : asPostgres("postgres"),
                    e);
        }
    }

    /** Returns the data directory of the only running server that a configuration does not have. Blocks. */
    public static Path notIn(Configuration configuration) {
        try {
            SortedSet<Path> running = running();
            if (running.removeIf(data -> clusterOf(data, configuration).isPresent()) && running.isEmpty()) {
                throw new UsageError(
                        "every running server is in the configuration already",
                        "start the new server, or correct --cluster: there is "
                                + String.join(", ", configuration.clusters().keySet()));
            }
            return only(running);
        } catch (IOException e) {
            throw new UsageError("cannot look for servers: " + SystemWords.of(e), "name one with --data-directory", e);
        }
    }

    /** Returns the name of the cluster that has this data directory. Blocks. */
    public static Optional<String> clusterOf(Path data, Configuration configuration) {
        return configuration.clusters().values().stream()
                .filter(cluster -> cluster.dataDirectory() != null && ServerSigns.isSame(data, cluster.dataDirectory()))
                .map(ClusterSettings::name)
                .findFirst();
    }

    /** The service may be rehearsing at any time, and its scratch server is nothing to back up. */
    private static SortedSet<Path> running() throws IOException {
        SortedSet<Path> all = new TreeSet<>(ServerSigns.dataDirectories());
        all.removeIf(data -> data.toString().contains("/" + TemporaryDirectory.SCRATCH_PREFIX));
        return all;
    }

    private static Path only(SortedSet<Path> running) {
        if (running.isEmpty()) {
            throw new UsageError(
                    "no PostgreSQL server of user " + System.getProperty("user.name") + " runs on this host",
                    "start the server, and " + asPostgres("postgres"));
        }
        if (running.size() > 1) {
            throw new UsageError(
                    running.size() + " PostgreSQL servers run on this host",
                    "choose one: "
                            + running.stream()
                                    .map(data -> "--data-directory " + ShellWord.of(data.toString()))
                                    .collect(Collectors.joining(" or ")));
        }
        return running.first();
    }

    /** The server runs archive_command, so its user must own the keys and the repository. */
    private static void requireOwner(Path data) throws IOException {
        if (!Files.getAttribute(data, "unix:uid").equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))) {
            String owner = Files.getOwner(data).getName();
            throw new UsageError(
                    "the server in " + data + " runs as user " + owner
                            + ", who must own the keys and the configuration",
                    asPostgres(owner));
        }
    }

    private static String asPostgres(String user) {
        return "run setup as the server's user: sudo -u " + ShellWord.of(user) + " tidemark setup ...";
    }

    /** Returns the directory of the log collector, relative to the data directory; empty if there is none in it. Blocks. */
    Optional<String> logDirectory() {
        return CurrentLogFiles.of(dataDirectory).values().stream()
                .map(file -> file.resolve("..").normalize())
                .filter(logs -> logs.startsWith(dataDirectory) && !logs.equals(dataDirectory))
                .map(logs -> dataDirectory.relativize(logs).toString())
                .findFirst();
    }

    /** Returns how many timelines have segments in {@code pg_wal}. Blocks. */
    long timelinesInWal() {
        Path wal = dataDirectory.resolve("pg_wal");
        try (Stream<Path> files = Files.list(wal)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(WalSegmentName::isName)
                    .map(name -> WalSegmentName.parse(name).timeline())
                    .distinct()
                    .count();
        } catch (IOException e) {
            throw new UsageError("cannot list " + wal + ": " + SystemWords.of(e), asPostgres("postgres"), e);
        }
    }

    /** Patroni keeps this file in the data directory, and writes PostgreSQL's settings itself. */
    public boolean isUnderPatroni() {
        return Files.exists(dataDirectory.resolve(PatroniSigns.FILE));
    }

    /** Returns the command that restarts the server. */
    public String restartCommand() {
        return ServerService.of(dataDirectory)
                .neededHandOver()
                .orElseGet(() -> restartCommand(ServerUnit.onThisHost()));
    }

    String restartCommand(ServerUnit unit) {
        if (isUnderPatroni()) {
            return "patronictl restart CLUSTER";
        }
        return new StartCommand(Path.of("/etc/postgresql"))
                .debian(dataDirectory)
                .map(start -> "sudo " + String.join(" ", start.subList(0, start.size() - 1)) + " restart")
                .or(() -> unit.command("restart", dataDirectory))
                .orElseGet(() -> "pg_ctl restart -D " + ShellWord.of(dataDirectory.toString()));
    }
}
