package io.tidemark.pipeline.extras.demo;

import static io.tidemark.pipeline.extras.demo.DemoOutput.fill;

import io.tidemark.pipeline.extras.scratch.Account;
import io.tidemark.pipeline.extras.scratch.PostgresArchive;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.pipeline.extras.scratch.Programs;
import io.tidemark.pipeline.extras.scratch.ScratchDirectory;
import io.tidemark.pipeline.failure.PostgresFailed;
import io.tidemark.pipeline.host.Installation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the demo works with, in one scratch directory: PostgreSQL's and Tidemark's programs, a data directory, a
 * repository and the keys. {@link #close} stops the servers and removes the directory. A shutdown hook does the same if the
 * demo is interrupted.
 */
final class DemoCluster implements AutoCloseable {
    /** Finds the line of the recovery sheet that must be copied into the configuration. */
    private static final Pattern ROOT = Pattern.compile("\\broot: ([0-9a-f]{32})\\b");

    private final ScratchDirectory scratch;
    private final Programs programs;
    private final Product product;
    private final Demo.Leftovers leftovers;
    private final String password;
    private final SecureRandom random;
    private final Thread hook = new Thread(this::cleanUp, "demo-strike");

    private @Nullable PostgresServer server;
    private String clusterSettings = "";
    private String providers = "";
    private boolean isCleanedUp; // guarded by this, because the hook runs on a thread of its own

    private DemoCluster(
            ScratchDirectory scratch,
            Programs programs,
            Product product,
            Demo.Leftovers leftovers,
            SecureRandom random) {
        this.scratch = scratch;
        this.programs = programs;
        this.product = product;
        this.leftovers = leftovers;
        this.random = random;
        this.password = token();
    }

    static DemoCluster set(Installation installation, Demo.Leftovers leftovers, Clock clock, SecureRandom random) {
        ScratchDirectory scratch = ScratchDirectory.create("tidemark-demo-");
        Programs programs = Programs.in(scratch, clock);
        Path configuration = scratch.root().resolve("tidemark.yaml");
        Product product = Product.forAccountOf(installation, scratch, programs, configuration);
        DemoCluster cluster = new DemoCluster(scratch, programs, product, leftovers, random);
        Runtime.getRuntime().addShutdownHook(cluster.hook);
        return cluster;
    }

    Path directory() {
        return scratch.root();
    }

    SecureRandom random() {
        return random;
    }

    /** Makes a directory that belongs to the account that runs the servers. */
    Path given(String name) {
        return scratch.given(name);
    }

    /** Makes a file that only the servers' account can read. */
    Path givenFile(String name, byte[] content) {
        return scratch.givenFile(name, content);
    }

    /** Makes a script that the servers' account can run. */
    Path program(String name, String script) {
        Path file = scratch.readableFile(name, script.getBytes(StandardCharsets.UTF_8));
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new PostgresFailed("cannot make " + file + " a program", e);
        }
        return file;
    }

    Account account() {
        return scratch.account();
    }

    Product product() {
        return product;
    }

    /** Unpacks PostgreSQL's programs and returns their size in bytes. */
    long unpack(PostgresArchive archive) {
        Path directory = scratch.readable("postgresql");
        archive.unpackInto(directory);
        scratch.given("log");
        scratch.given("repository");
        return ScratchDirectory.sizeBytes(directory);
    }

    PostgresServer newServer() {
        return serverOn("data");
    }

    private PostgresServer serverOn(String data) {
        Path root = scratch.root();
        PostgresServer made = new PostgresServer(
                programs,
                root.resolve("postgresql"),
                root.resolve(data),
                root.resolve("log/" + data + ".log"),
                password);
        server = made;
        return made;
    }

    void initialize(PostgresServer made) {
        scratch.given("data");
        Path passwordFile = scratch.givenFile("password", password.getBytes(StandardCharsets.UTF_8));
        made.initialize(passwordFile, List.of());
        made.configure(Map.of(
                "archive_mode", "on",
                "archive_command", product.archiveCommand(),
                "wal_compression", "off",
                "shared_buffers", "64MB",
                "max_wal_size", "1GB"));
    }

    PostgresServer server() {
        if (server == null) {
            throw new IllegalStateException("the story needs a server before it has one");
        }
        return server;
    }

    /** Makes the key file, the recovery key pair, and a configuration that names both. */
    void makeKeys() {
        byte[] key = new byte[32];
        random.nextBytes(key);
        scratch.givenFile("box.key", key);
        scratch.given("safe");
        scratch.givenFile("pgpass", PostgresServer.passwordLine(password).getBytes(StandardCharsets.UTF_8));
        writeConfiguration();
        mustSucceed(
                "keys",
                "recovery-key",
                "--out",
                scratch.root().resolve("safe/recovery").toString());
    }

    /** Makes the repository and returns what init printed. */
    String init() {
        String said = mustSucceed("init");
        Matcher root = ROOT.matcher(said);
        if (!root.find()) {
            throw new PostgresFailed("init printed no root: line, but\n" + said);
        }
        clusterSettings += "    root: " + root.group(1) + "\n";
        writeConfiguration();
        return said;
    }

    /** Starts the server and writes into the configuration how to connect to it. */
    void start() {
        server().start();
        clusterSettings +=
                "    connection: " + server().connection(scratch.root().resolve("pgpass")) + "\n";
        writeConfiguration();
    }

    /** Adds a key provider, which reads its keys from a file, to the configuration. */
    void addProvider(String name, Path file) {
        providers += "    " + name + ": { file: " + file + " }\n";
        writeConfiguration();
    }

    private void writeConfiguration() {
        String yaml = fill("""
                cluster:
                  harbour:
                    data-directory: %1$s/data
                %2$srepository:
                  local: { directory: %1$s/repository }
                keys:
                  provider:
                    box: { file: %1$s/box.key }
                %3$s  recipients:
                    - { provider: box }
                    - { recovery: %1$s/safe/recovery.pub }
                """, scratch.root(), clusterSettings, providers);
        scratch.readableFile("tidemark.yaml", yaml.getBytes(StandardCharsets.UTF_8));
    }

    /** Runs a command that must succeed, and returns what it printed. */
    String mustSucceed(String verb, String... arguments) {
        Programs.Outcome outcome = product.run(verb, arguments);
        if (!outcome.succeeded()) {
            throw new PostgresFailed(
                    "tidemark " + verb + " ended with exit code " + outcome.exit() + "\n" + outcome.said());
        }
        return outcome.said();
    }

    long repositoryBytes() {
        return ScratchDirectory.sizeBytes(scratch.root().resolve("repository"));
    }

    Path restoredDirectory() {
        return scratch.root().resolve("restored");
    }

    /** Restores to the restore point, and returns what the command printed. */
    String restore(String restorePoint, String... options) {
        scratch.given("restored");
        List<String> arguments = new ArrayList<>(
                List.of("--to", restoredDirectory().toString(), "--name", restorePoint, "--action", "promote"));
        arguments.addAll(List.of(options));
        return mustSucceed("restore", arguments.toArray(String[]::new));
    }

    void startRestored() {
        serverOn("restored").start();
    }

    /** Returns the line of {@code postgresql.auto.conf} that tells the restored server how to get its WAL. */
    String restoreCommand() {
        Path settings = restoredDirectory().resolve("postgresql.auto.conf");
        try {
            return Files.readAllLines(settings).stream()
                    .filter(line -> line.startsWith("restore_command"))
                    .findFirst()
                    .orElseThrow(() -> new PostgresFailed("no restore_command in " + settings));
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + settings, e);
        }
    }

    /** Returns where the files are, if the user asked to keep them. */
    Optional<String> leftovers() {
        if (leftovers == Demo.Leftovers.REMOVE) {
            return Optional.empty();
        }
        return Optional.of(fill(
                "Kept in %1$s: configuration tidemark.yaml, repository/, restored/, log/. Look with%n    %2$s info --config %1$s/tidemark.yaml%n",
                scratch.root(),
                String.join(" ", account().command(List.of(product.launcher().toString())))));
    }

    private String token() {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    @Override
    public void close() {
        cleanUp();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // The JVM is shutting down already, and the hook has cleaned up.
        }
    }

    private synchronized void cleanUp() {
        if (isCleanedUp) {
            return;
        }
        isCleanedUp = true;
        boolean interrupted =
                Thread.interrupted(); // The demo's thread is interrupted to stop the demo. The flag is cleared here,
        // because cleaning up waits for processes.
        try {
            if (server != null) {
                server.close();
            }
        } finally {
            programs.killAll();
            if (leftovers == Demo.Leftovers.REMOVE) {
                scratch.close();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
