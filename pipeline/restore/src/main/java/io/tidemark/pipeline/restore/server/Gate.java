package io.tidemark.pipeline.restore.server;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.repository.stage.DurableFile;
import io.tidemark.pipeline.repository.stage.SmallFile;
import io.tidemark.pipeline.restore.directory.DirectoryTree;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Settings that keep clients and background workers from using a restored server before it is right. They are in a file that
 * {@code postgresql.auto.conf} includes, so they hold however the server is started. {@code pg_basebackup} and {@code pg_rewind} do not copy that file.
 *
 * <p>{@code ALTER SYSTEM} copies included lines into {@code postgresql.auto.conf}. So each value is spelt as no person would spell it, and is recognised by that.
 */
public enum Gate {
    /** Refuses logins, and ends with a reload. */
    NO_LOGINS(refusingLogins()),

    /** Also starts no background worker, because these need no login. It ends with a restart. A hot standby would need the origin's number of workers. */
    NO_LOGINS_OR_WORKERS(Stream.concat(
            refusingLogins(),
            Stream.of(
                    withoutSubscriptions(),
                    new ServerSetting("max_worker_processes", "00"),
                    new ServerSetting("hot_standby", "OFF"),
                    new ServerSetting("autovacuum", "OFF")))),

    /** Admits readers, also after a promotion. It ends with a restart. */
    READ_ONLY(Stream.of(withoutSubscriptions(), new ServerSetting("default_transaction_read_only", "ON")));

    /** The options of a connection with which a superuser gets in. */
    public static final String PASS = "-c session_preload_libraries= -c local_preload_libraries=";

    private static final String INCLUDE = "include_if_exists = '" + UnfinishedRestore.GATE + "'";

    @SuppressWarnings("ImmutableEnumChecker") // Stream.toList cannot be changed
    private final List<String> lines;

    Gate(Stream<ServerSetting> settings) {
        this.lines = settings.map(ServerSetting::line).toList();
    }

    /** Each session must preload a library whose name is the reason, and which does not exist. A role or a database may have its own value for one of the two. */
    private static Stream<ServerSetting> refusingLogins() {
        return Stream.of("session_preload_libraries", "local_preload_libraries")
                .map(
                        name -> new ServerSetting(
                                name,
                                "this server stays closed until its restore has finished: run the same tidemark command again"));
    }

    private static ServerSetting withoutSubscriptions() {
        return new ServerSetting("max_logical_replication_workers", "00");
    }

    /** Closes a server from its next start on, in place of any other gate. Blocks. */
    public void close(Path dataDirectory) throws IOException {
        write(dataDirectory.resolve(UnfinishedRestore.GATE), String.join("\n", lines) + "\n");
        AutoConfFile.change(dataDirectory, text -> without(text).stripTrailing() + "\n" + INCLUDE + "\n");
    }

    /** Writes a file in {@link UnfinishedRestore#DIRECTORY}. After a crash or on a full disk, it has the old or the new content. Blocks. */
    public static void write(Path file, String content) throws IOException {
        Path directory = requireNonNull(file.getParent());
        if (Files.notExists(directory)) {
            Files.createDirectory(directory);
            DurableFile.syncDirectoryOf(directory);
        }
        if (Files.notExists(file)) {
            SmallFile.create(file, new byte[0], "rw-------");
        }
        SmallFile.replace(file, content.getBytes(StandardCharsets.UTF_8));
    }

    /** Takes any gate out of the configuration. Blocks. */
    public static void open(Path dataDirectory) throws IOException {
        AutoConfFile.change(dataDirectory, Gate::without);
        Files.deleteIfExists(dataDirectory.resolve(UnfinishedRestore.GATE));
    }

    /** Removes the gate and the record of its restore. Blocks. */
    public static void remove(Path dataDirectory) throws IOException {
        Path directory = dataDirectory.resolve(UnfinishedRestore.DIRECTORY);
        if (Files.exists(directory)) {
            open(dataDirectory);
            DirectoryTree.remove(directory);
            DurableFile.syncDirectoryOf(directory);
        }
    }

    public static boolean isClosed(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(UnfinishedRestore.GATE));
    }

    static boolean has(String line) {
        return line.equals(INCLUDE) || Stream.of(values()).anyMatch(gate -> gate.lines.contains(line));
    }

    private static String without(String autoConf) {
        return Stream.of(autoConf.split("\n", -1)).filter(line -> !has(line)).collect(Collectors.joining("\n"));
    }
}
