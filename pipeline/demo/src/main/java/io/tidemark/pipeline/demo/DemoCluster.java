package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.demo.scratch.PostgresArchive;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.ProcessTree;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a demo works with, in one scratch directory: PostgreSQL's and Tidemark's programs, data directories, the configuration
 * and the keys. {@link #close} stops the servers and removes the directory.
 */
final class DemoCluster implements AutoCloseable {
    /**
     * Keeps Java's optimizing compiler off. Commands on small scratch clusters end before it pays off, and it takes half of
     * their processor time.
     */
    private static final String BRIEFLY = "-XX:TieredStopAtLevel=1";

    /** The data directory of the cluster that comes back. */
    static final String RESTORED = "restored";

    private static final String KEY_FILE = "box.key";

    private final ScratchDirectory scratch;
    private final Programs programs;
    private final Product product;
    private final DemoConfiguration configuration;
    private final Demo.Leftovers leftovers;
    private final String password;
    private final SecureRandom random;

    private Path postgres;
    private @Nullable PostgresServer server;
    private Programs.@Nullable Running daemon;

    private DemoCluster(
            ScratchDirectory scratch,
            Programs programs,
            Product product,
            Demo.Leftovers leftovers,
            SecureRandom random) {
        this.scratch = scratch;
        this.programs = programs;
        this.product = product;
        this.configuration = new DemoConfiguration(scratch);
        this.leftovers = leftovers;
        this.random = random;
        this.password = token();
        this.postgres = scratch.root().resolve("postgresql");
    }

    static DemoCluster set(Installation installation, Demo.Leftovers leftovers, Clock clock, SecureRandom random) {
        ScratchDirectory scratch = ScratchDirectory.create("tidemark-demo-");
        try {
            // The second variable keeps the demo's commands away from a daemon of the user's own.
            Programs programs = Programs.in(scratch, clock)
                    .with(Map.of("TIDEMARK_JAVA_OPTS", BRIEFLY))
                    .with(Map.of("TIDEMARK_KEYS__MEMORY", scratch.given("state").toString()));
            Product product = Product.forAccountOf(
                    installation, scratch, programs, scratch.root().resolve(DemoConfiguration.FILE));
            Stream.of("log", "safe", "work").forEach(scratch::given);
            return new DemoCluster(scratch, programs, product, leftovers, random);
        } catch (RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    Path directory() {
        return scratch.root();
    }

    ScratchDirectory scratch() {
        return scratch;
    }

    SecureRandom random() {
        return random;
    }

    Programs programs() {
        return programs;
    }

    Product product() {
        return product;
    }

    DemoConfiguration configuration() {
        return configuration;
    }

    /** Unpacks the PostgreSQL that comes with Tidemark, and makes a cluster with it. */
    void initialize(PostgresArchive archive) {
        archive.unpackInto(scratch.readable("postgresql"));
        initialize(postgres);
    }

    /**
     * Makes a cluster that archives by Tidemark, and does not start it.
     *
     * @param installation the directory above PostgreSQL's {@code bin}
     */
    void initialize(Path installation) {
        postgres = installation;
        PostgresServer made = newServer("data");
        made.initialize(scratch.givenFile("password", password.getBytes(StandardCharsets.UTF_8)), List.of());
        scratch.givenFile("pgpass", PostgresServer.passwordLine(password).getBytes(StandardCharsets.UTF_8));
        made.configure(Map.of(
                "archive_mode", "on",
                "archive_command", product.archiveCommand(),
                // A restored server has only the settings of this file.
                "listen_addresses", "127.0.0.1",
                "unix_socket_directories", "",
                "shared_buffers", "32MB"));
        configuration.cluster("data-directory", made.dataDirectory().toString());
        configuration.cluster("rehearse", fill("{ pg-bin: %s/bin, directory: %s/work }", postgres, directory()));
    }

    /** Makes an empty data directory, whose server is the demo's from now on. The one before it is stopped. */
    PostgresServer newServer(String name) {
        if (server != null) {
            server.stopWithItsCommands();
        }
        PostgresServer made = serverOn(scratch.given(name));
        server = made;
        return made;
    }

    /** Returns a server that the caller has to stop. */
    PostgresServer serverOn(Path data) {
        return new PostgresServer(
                programs, postgres, data, directory().resolve("log/" + data.getFileName() + ".log"), password);
    }

    PostgresServer server() {
        if (server == null) {
            throw new IllegalStateException("the story needs a server before it has one");
        }
        return server;
    }

    /** Returns for example {@code PostgreSQL 17.11}. */
    String version() {
        return server().version().replaceFirst("^postgres \\(PostgreSQL\\) (\\S+).*", "PostgreSQL $1");
    }

    /** Configures a directory as the repository, with its key in a file. */
    void useDirectory() {
        byte[] key = new byte[32];
        random.nextBytes(key);
        configuration.repository("local", "{ directory: " + scratch.given("repository") + " }");
        configuration.provider("box", "{ file: " + scratch.givenFile(KEY_FILE, key) + " }");
        configuration.repositoryKey("{ provider: box }");
    }

    /** Makes the recovery key and the repository, and shows the commands. */
    void init(DemoOutput output, String... options) {
        show(
                output,
                "keys",
                "recovery-key",
                "--out",
                directory().relativize(configuration.recoveryKey()).toString());
        configuration.root(show(output, "init", options));
    }

    /** Starts the server and the daemon, and writes into the configuration how to connect to the server. */
    void start() {
        server().start();
        configuration.cluster("connection", connection());
        startDaemon();
    }

    /** Nothing waits for the daemon. Until it answers, {@code archive-push} and {@code archive-get} do their work themselves. */
    private void startDaemon() {
        daemon = product.start("daemon");
    }

    private void stopDaemon() {
        if (daemon != null) {
            new ProcessTree(daemon.process().toHandle()).end();
            daemon = null;
        }
    }

    /** Returns a connection string for libpq. */
    String connection() {
        return server().connection(directory().resolve("pgpass"));
    }

    /** Prints a command, runs it as {@link #mustSucceed} does, and returns what it printed. */
    String show(DemoOutput output, String verb, String... arguments) {
        output.command("tidemark " + verb, List.of(arguments));
        return mustSucceed(verb, arguments);
    }

    /** Runs a command that must succeed in the scratch directory, and returns what it printed. */
    String mustSucceed(String verb, String... arguments) {
        return said("tidemark " + verb, product.run(verb, arguments));
    }

    /** Returns what a program has printed, and fails unless it has succeeded. */
    static String said(String program, Programs.Outcome outcome) {
        if (!outcome.succeeded()) {
            throw new PostgresFailed(program + " ended with exit code " + outcome.exit() + "\n" + outcome.said());
        }
        return outcome.said();
    }

    /** Runs statements in a session of the demo's server, and returns their result. */
    <T> T ask(Function<HarbourData, T> question) {
        return HarbourData.ask(server(), question);
    }

    /** Runs statements in a session of the demo's server. */
    void write(Consumer<HarbourData> work) {
        var unused = ask(data -> {
            work.accept(data);
            return data;
        });
    }

    /** Stops the server as a crash would, and the daemon. Deletes its data directory, the key file and what Tidemark remembers. */
    void loseHost() {
        Path data = server().dataDirectory();
        newServer(RESTORED);
        stopDaemon();
        Stream.of(data, directory().resolve(KEY_FILE), directory().resolve("state"))
                .forEach(ScratchDirectory::delete);
        scratch.given("state");
    }

    /** Gives the new host a configuration from the recovery sheet, and a daemon. */
    void prepareNewHost() {
        configuration.startFromTheSheet();
        startDaemon();
    }

    /** Restores the lost cluster as the new primary, starts it, and shows the command. */
    void takeOver(DemoOutput output, List<String> options) {
        List<String> arguments = new ArrayList<>(
                List.of("--to", RESTORED, "--take-over", "--yes", "--port", Integer.toString(server().choosePort())));
        arguments.addAll(options);
        output.quote(show(output, "restore", arguments.toArray(String[]::new)), "recovered ");
    }

    boolean isKept() {
        return leftovers == Demo.Leftovers.KEEP;
    }

    /** Says where the files are and how to look at the repository, if the user asked to keep them. */
    void tellWhatIsKept(DemoOutput output) {
        if (isKept()) {
            output.title(fill(
                    "Kept in %s: %s, repository/, restored/, log/. Look with", directory(), DemoConfiguration.FILE));
            output.say(scratch
                    .account()
                    .command(List.of(
                            product.launcher().toString(),
                            "info",
                            "--config",
                            product.configuration().toString()))
                    .stream()
                    .map(ShellWord::of)
                    .collect(Collectors.joining(" ")));
        }
    }

    /** Returns a new random secret in hexadecimal digits. */
    String token() {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Cleans up on a thread of its own, because this one may be interrupted at any moment, and stopping a server waits for it. */
    @Override
    public void close() {
        try {
            CompletableFuture.runAsync(this::cleanUp, work -> new Thread(work, "demo-clean-up").start())
                    .join();
        } catch (CompletionException e) {
            throw new PostgresFailed("cannot clean up " + directory(), e.getCause());
        }
    }

    private void cleanUp() {
        try {
            dataDirectories().forEach(data -> serverOn(data).stopWithItsCommands());
        } finally {
            stopDaemon();
            programs.killAll();
            if (!isKept()) {
                scratch.close();
            }
        }
    }

    /** Also finds the scratch server of an {@code extract} that had no time to stop it. */
    private List<Path> dataDirectories() {
        List<Path> all = new ArrayList<>();
        if (server != null) {
            all.add(server.dataDirectory());
        }
        try (Stream<Path> files =
                Files.find(directory().resolve("work"), 3, (file, attributes) -> file.endsWith("PG_VERSION"))) {
            files.forEach(file -> all.add(file.resolveSibling(".").normalize()));
        } catch (IOException | UncheckedIOException changing) {
            // The server that is known must be stopped nevertheless.
        }
        return all;
    }
}
