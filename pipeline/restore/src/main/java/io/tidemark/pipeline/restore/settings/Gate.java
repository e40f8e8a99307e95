package io.tidemark.pipeline.restore.settings;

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
 * Settings that keep clients and background workers from using a restored or promoted server before it is right. They are in a file that
 * {@code postgresql.auto.conf} includes, so they hold however the server is started. {@code pg_basebackup} and {@code pg_rewind} do not copy that file.
 *
 * <p>{@code ALTER SYSTEM} copies included lines into {@code postgresql.auto.conf}. So they have their marks of {@link TemporaryUntil#OPEN}, and each value has an unusual
 * spelling, such as {@code ON} or {@code 00}, so that no line of the user's equals it.
 */
public final class Gate {
    private static final ServerSetting NO_SUBSCRIPTIONS = new ServerSetting("max_logical_replication_workers", "00");
    private static final ServerSetting NO_WRITES = new ServerSetting("default_transaction_read_only", "ON");

    /** Refuses logins. A reload opens it. */
    public static final Gate NO_LOGINS = new Gate(refusingLogins());

    /** Also starts no background worker, because these need no login. Only a restart opens it. A hot standby would need the origin's number of workers. */
    public static final Gate NO_LOGINS_OR_WORKERS = new Gate(Stream.concat(
            refusingLogins(),
            Stream.of(
                    NO_SUBSCRIPTIONS,
                    new ServerSetting("max_worker_processes", "00"),
                    new ServerSetting("hot_standby", "OFF"),
                    new ServerSetting("autovacuum", "OFF"))));

    /** Admits readers, also after a promotion. Only a restart opens it. */
    public static final Gate READ_ONLY = new Gate(Stream.of(NO_SUBSCRIPTIONS, NO_WRITES));

    /** Has no setting of its own. */
    public static final Gate NONE = new Gate(Stream.empty());

    /** An expression of SQL that is true once the server has read a gate of {@link #readOnly}. */
    public static final String IS_READ_ONLY =
            "current_setting('" + TemporaryUntil.OPEN.mark(NO_WRITES).name() + "', true) = '" + NO_WRITES.value() + "'";

    /** The options of a connection with which a superuser gets in. */
    public static final String PASS = "-c session_preload_libraries= -c local_preload_libraries=";

    private static final ServerSetting INCLUDE = new ServerSetting("include_if_exists", UnfinishedRestore.GATE);

    /** The workers of subscriptions and the WAL receiver load this library. It is the only way to stop them that needs no restart. */
    private static final String RECEIVER = "libpqwalreceiver.so";

    private final List<ServerSetting> settings;

    private Gate(Stream<ServerSetting> settings) {
        this.settings = settings.toList();
    }

    /**
     * Returns a gate that admits all clients, but lets no subscription start. A reload closes and opens it. The server finds an empty file in the place of their library.
     *
     * @param libraryPath the server's own {@code dynamic_library_path}
     */
    public static Gate withoutSubscriptions(Path dataDirectory, String libraryPath) throws IOException {
        Path directory = dataDirectory.toRealPath().resolve(UnfinishedRestore.DIRECTORY);
        write(directory.resolve(RECEIVER), "");
        String first = directory + ":";
        return new Gate(Stream.of(new ServerSetting("dynamic_library_path", first + libraryPath.replace(first, ""))));
    }

    /** Returns this gate, with transactions that are read-only by default. */
    public Gate readOnly() {
        return new Gate(Stream.concat(settings.stream(), Stream.of(NO_WRITES)));
    }

    /** Each session must preload a library whose name is the reason, and which does not exist. A role or a database may have its own value for one of the two. */
    private static Stream<ServerSetting> refusingLogins() {
        return Stream.of("session_preload_libraries", "local_preload_libraries")
                .map(
                        name -> new ServerSetting(
                                name,
                                "this server stays closed until its restore has finished: run the same tidemark command again"));
    }

    /** Closes a server from its next start or reload on, in place of any other gate. Blocks. */
    public void close(Path dataDirectory) throws IOException {
        write(dataDirectory.resolve(UnfinishedRestore.GATE), marked(settings));
        AutoConfFile.change(
                dataDirectory,
                text -> TemporaryUntil.OPEN.without(text).stripTrailing() + "\n" + marked(List.of(INCLUDE)));
    }

    private static String marked(List<ServerSetting> settings) {
        return settings.stream()
                .map(one -> one.line() + "\n" + TemporaryUntil.OPEN.mark(one).line() + "\n")
                .collect(Collectors.joining());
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
        TemporaryUntil.OPEN.removeIn(dataDirectory);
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

    /** Returns whether {@code postgresql.auto.conf} has any line of a gate, even without the gate's own file. Blocks. */
    public static boolean hasLinesIn(Path dataDirectory) throws IOException {
        return TemporaryUntil.OPEN.isIn(dataDirectory);
    }

    public static boolean isClosed(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve(UnfinishedRestore.GATE));
    }
}
