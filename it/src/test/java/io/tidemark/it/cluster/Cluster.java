package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.child.ProcessSearch;
import io.tidemark.it.kmip.KmsServer;
import io.tidemark.it.s3.S3Server;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.sinks.testing.sftp.OpenSsh;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One PostgreSQL cluster with its own configuration of Tidemark, its own keys and repositories. A test class usually makes one.
 * The data directory, and all directories that are restored from its backups, lie in {@link #directory}.
 */
public final class Cluster implements AutoCloseable {
    public static final int NEWEST = 19;
    private static final int DEFAULT = 17;

    static final String PASSWORD = "scratch";
    private static final Pattern LABEL = Pattern.compile("(?m)^backup ([0-9]{8}T[0-9]{6}Z-[0-9a-f]{6})$");
    private static final Pattern ROOT = Pattern.compile("\\broot: ([0-9a-f]{32})\\b");

    private final TestEnvironment environment;

    private final String name;
    private final Path directory;
    private final List<String> repositories;
    private final Map<String, String> buckets = new LinkedHashMap<>();
    private final List<PostgresServer> servers = new ArrayList<>();
    private final List<Programs.Running> services = new CopyOnWriteArrayList<>();
    private int major;
    private final Map<Integer, PgTde> olderTde = new HashMap<>();
    private Programs programs;
    private Product product;
    private String root = "";
    private String keys;
    private @Nullable PgTde tde;
    private @Nullable Path ownPostgres;
    private boolean keysLater;
    private boolean hasTestClock;
    private Warnings warnings = new Warnings(ExpectedWarnings.ofThisScenario());

    /** @param repositories names of the repositories; a {@code ?} after a name makes it optional */
    public Cluster(TestEnvironment environment, int major, List<String> repositories) {
        this(environment, major, repositories, environment.product(), environment.warmJava());
    }

    private Cluster(
            TestEnvironment environment,
            int major,
            List<String> repositories,
            Product installed,
            Map<String, String> variables) {
        this.environment = environment;
        this.tde = major == DEFAULT ? PgTde.everywhere() : null;
        this.major = tde == null ? major : tde.major();
        this.name = environment.nextName();
        this.repositories = List.copyOf(repositories);
        this.directory = environment.scratch().readable(name);
        // A state directory for this cluster alone, so that its commands do not find the daemon of another cluster.
        this.programs = environment
                .programs()
                .with(variables)
                .with(Map.of(
                        "TIDEMARK_KEYS__MEMORY",
                        environment.scratch().given(name + "/state").toString()));
        this.product = installed.with(programs).withConfiguration(directory.resolve("tidemark.yaml"));
        this.keys = "keys:\n  provider:\n    box: { file: %s/box.key }\n  recipients:\n    - { provider: box }\n"
                .formatted(directory);
        for (String repository : repositories) {
            environment.scratch().given(name + "/" + plain(repository));
        }
        environment.scratch().given(name + "/log");
        environment.scratch().given(name + "/safe");
        environment.scratch().givenFile(name + "/password", PASSWORD.getBytes(StandardCharsets.UTF_8));
        environment
                .scratch()
                .givenFile(
                        name + "/pgpass", PostgresServer.passwordLine(PASSWORD).getBytes(StandardCharsets.UTF_8));
        environment.scratch().givenFile(name + "/box.key", "5a".repeat(32).getBytes(StandardCharsets.US_ASCII));
        configure();
    }

    /** Returns a cluster of PostgreSQL 17 with one repository, {@code local}. */
    public static Cluster of(TestEnvironment environment) {
        return new Cluster(environment, DEFAULT, List.of("local"));
    }

    /**
     * Returns a cluster of the newest version of PostgreSQL. If all clusters run pg_tde, it is the version that pg_tde
     * supports.
     */
    public static Cluster ofNewest(TestEnvironment environment) {
        return new Cluster(environment, PgTde.everywhere() == null ? NEWEST : DEFAULT, List.of("local"));
    }

    /** Returns a cluster whose servers run pg_tde, so that tables and WAL are encrypted. */
    public static Cluster encrypted(TestEnvironment environment) {
        PgTde.installed();
        return of(environment).withPgTde();
    }

    /** Lets the servers of this cluster run pg_tde. Call this before the first one is made. */
    public Cluster withPgTde() {
        tde = PgTde.installed();
        major = tde.major();
        return this;
    }

    /** Lets the servers of this cluster run from another installation, without pg_tde. Call this before the first one is made. */
    public Cluster withPostgres(Path installation) {
        tde = null;
        ownPostgres = installation;
        major = PgTde.majorOf(installation);
        return this;
    }

    /** Lets a cluster with pg_tde begin on an older major version. */
    public Cluster beginningOn(PgTde older) {
        major = older.major();
        olderTde.put(major, older);
        return this;
    }

    /** Keeps pg_tde out even if all other clusters run it, for tests that lay recorded files of pg_tde into a plain server. */
    public Cluster withoutPgTde() {
        major = tde == null ? major : DEFAULT;
        tde = null;
        return this;
    }

    /**
     * Allows only these warnings and errors, in place of the {@link ExpectedWarnings}. Any other one, of a command of {@link #run} or in a
     * server's log, makes {@link #close} fail.
     *
     * @param expected a line may appear if it has one of these texts, such as a code
     */
    public Cluster warningOnlyOf(String... expected) {
        warnings = new Warnings(List.of(expected));
        return this;
    }

    /** Also allows the warnings and errors that have this text, in addition to those that are allowed already. */
    public void expectWarning(String text) {
        warnings.expectAlso(text);
    }

    public boolean isEncrypted() {
        return tde != null;
    }

    /** Leaves it to the test to load pg_tde and to give it keys. A restore may rename the data directory. */
    public Cluster withKeysSetUpLater() {
        keysLater = true;
        giveDirectory();
        return this;
    }

    /** Empties the directory in which Tidemark remembers things on this host. */
    public void loseState() {
        ScratchDirectory.delete(directory.resolve("state"));
        newDirectory("state");
    }

    /** Lets a restore rename data directories, and keep WAL beside them. */
    public void giveDirectory() {
        environment.scratch().account().give(directory);
    }

    /** Adds the provider {@code other}, a key ring with the key {@link PgTde#OTHER_KEY}. */
    public Cluster withOtherPrincipalKey() {
        try (SecretBytes key = SecretBytes.copyOf(ascii("0123456789abcdef"))) {
            Path ring = newFile("other.per", KeyRing.record(PgTde.OTHER_KEY, key));
            return withKeys(keys.replace("  provider:\n", "  provider:\n    other: { file: " + ring + " }\n"));
        }
    }

    /** The file with pg_tde's principal keys. */
    public Path keyRing() {
        return directory.resolve("ring/keyring.per");
    }

    /** Takes the key ring away from Tidemark. The server has its principal keys in memory, and goes on without the file. */
    public void hideKeyRing() throws IOException {
        Files.move(keyRing(), keyRing().resolveSibling("away"));
    }

    public void showKeyRing() throws IOException {
        Files.move(keyRing().resolveSibling("away"), keyRing(), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Returns a cluster with its own copy of Tidemark, for tests that damage the installation. */
    public static Cluster withOwnInstallation(TestEnvironment environment) {
        return new Cluster(environment, DEFAULT, List.of("local"), environment.anotherInstallation(), Map.of());
    }

    /** Returns a cluster of PostgreSQL 17 for which Java sees this many processors. Without a daemon, its calls run batches. */
    public static Cluster withProcessors(TestEnvironment environment, List<String> repositories, int processors) {
        Map<String, String> variables = new LinkedHashMap<>(environment.warmJava());
        variables.put("TIDEMARK_JAVA_OPTS", "-XX:ActiveProcessorCount=" + processors);
        variables.put("WARM_JAVA_BATCHES", "yes");
        return new Cluster(environment, DEFAULT, repositories, environment.product(), variables);
    }

    /**
     * Lets every command start Java, for tests of signals, memory, system calls and the launcher. Call this before the first server
     * is made.
     */
    public Cluster withOwnProcesses() {
        return withVariables(environment.realJava());
    }

    /** Does the same, and leaves the choice of Java to the launcher. */
    public Cluster withTheLaunchersOwnJava() {
        return withVariables(Map.of("TIDEMARK_JAVA", ""));
    }

    private Cluster withVariables(Map<String, String> variables) {
        programs = programs.with(variables);
        product = product.with(programs);
        return this;
    }

    /** Lets this cluster's servers and commands find the daemon of another. Call this before the first server is made. */
    public Cluster withDaemonOf(Cluster other) {
        programs = other.programs;
        product = product.with(programs);
        return this;
    }

    /** Starts a command in a Java process of its own, which the test may watch or kill. */
    public Programs.Running start(String verb, String... arguments) {
        Programs.Running started = product.with(inOwnProcesses()).start(verb, arguments);
        return List.of("daemon", "receive").contains(verb) ? watch(started) : started;
    }

    Programs inOwnProcesses() {
        return programs.with(hasTestClock ? Map.of("WARM_JAVA_OFF", "yes") : environment.realJava());
    }

    /** Makes {@link #close} look for warnings in the log of a service or a receiver. */
    public Programs.Running watch(Programs.Running service) {
        services.add(service);
        return service;
    }

    /** Lets servers and commands follow a clock, which begins at the real time. Call this before the first server is made. */
    public Cluster withClock(TestClock clock) {
        clock.reset();
        hasTestClock = true;
        return withVariables(clock.variables());
    }

    public Path directory() {
        return directory;
    }

    public Path repository(String repository) {
        return directory.resolve(repository);
    }

    public Product product() {
        return product;
    }

    /** Runs other programs with the account and the variables of this cluster's commands. */
    public Programs programs() {
        return programs;
    }

    /** Returns the file of the last archived segment. */
    public Path lastSegment(String repository) throws IOException {
        try (Stream<Path> files = Files.walk(repository(repository))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9A-F]{24}"))
                    .max(Comparator.comparing(file -> file.getFileName().toString()))
                    .orElseThrow(() -> new AssertionError("nothing archived in " + repository));
        }
    }

    /**
     * Returns the segments in {@code local} that pg_tde still encrypts, and those that were refused because another segment has
     * their name.
     */
    public List<Path> irregularSegments() throws IOException {
        try (Stream<Path> files = Files.walk(repository("local"))) {
            return files.filter(file -> file.toString().contains("/rival/")
                            || file.toString().contains(".tde."))
                    .toList();
        }
    }

    private static String plain(String repository) {
        return repository.replace("?", "");
    }

    /** Makes a directory that belongs to the servers' account, beside the data directory. */
    public Path newDirectory(String directoryName) {
        return environment.scratch().given(name + "/" + directoryName);
    }

    private static boolean required(String repository) {
        return !repository.endsWith("?");
    }

    private void configure() {
        StringBuilder yaml = new StringBuilder("cluster:\n  prod:\n    data-directory: " + directory + "/data\n");
        if (!root.isEmpty()) {
            yaml.append("    root: ").append(root).append('\n');
        }
        yaml.append("repository:\n");
        for (String repository : repositories) {
            String place =
                    buckets.getOrDefault(plain(repository), "directory: %s/%s".formatted(directory, plain(repository)));
            yaml.append("  %s: { %s, required: %s }\n".formatted(plain(repository), place, required(repository)));
        }
        yaml.append(keys);
        yaml.append("archive-get: { patience: 2s }\n");
        environment
                .scratch()
                .readableFile(name + "/tidemark.yaml", yaml.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Moves a repository into a new bucket. The credentials are in files beside the configuration. */
    public Cluster inBucket(String repository, S3Server server) {
        return inBucket(repository, server, server.newBucket());
    }

    /** Does the same with a bucket that exists. */
    public Cluster inBucket(String repository, S3Server server, String bucket) {
        return inBucket(repository, server, bucket, server.endpoint());
    }

    /** Does the same with a new bucket that is reached through a proxy. */
    public Cluster inBucket(String repository, S3Server server, URI proxy) {
        return inBucket(repository, server, server.newBucket(), proxy);
    }

    private Cluster inBucket(String repository, S3Server server, String bucket, URI endpoint) {
        environment
                .scratch()
                .givenFile(name + "/" + repository + ".id", ascii(server.owner().accessKey()));
        environment
                .scratch()
                .givenFile(
                        name + "/" + repository + ".secret",
                        ascii(server.owner().secretKey()));
        String trust = server.authority().map(pem -> ", trust: " + pem).orElse("");
        buckets.put(
                repository,
                "s3: { bucket: %s, prefix: it/, endpoint: \"%s\", access-key: \"file:%s.id\", secret-key: \"file:%s.secret\"%s }"
                        .formatted(
                                bucket, endpoint, directory.resolve(repository), directory.resolve(repository), trust));
        configure();
        return this;
    }

    /** Returns the configuration of a repository in a bucket, without the surrounding braces. */
    public String bucket(String repository) {
        return Objects.requireNonNull(buckets.get(repository), repository);
    }

    /**
     * Uses a key at a key server instead of a key file. The client's certificate and private key are copied to files beside the
     * configuration.
     *
     * @param who name of a client that the key server knows
     * @param key name of Tidemark's key
     */
    public Cluster withKeyAt(KmsServer server, String who, String key) {
        Map<String, String> files = Map.of(
                "client.crt",
                "client-" + who + ".crt",
                "client.key",
                "client-" + who + ".key",
                "authority.pem",
                "ca.crt");
        files.forEach((ours, theirs) -> newFile(ours, server, theirs));
        keys = """
            keys:
              provider:
                kms:
                  kmip:
                    hosts: ["%1$s:%2$d"]
                    certificate: %3$s/client.crt
                    key: %3$s/client.key
                    trust: %3$s/authority.pem
              recipients:
                - { provider: kms, key: %4$s }
            """.formatted(server.host(), server.port(), directory, key);
        configure();
        return this;
    }

    /** Replaces the part of the configuration that begins with {@code keys:}. */
    public Cluster withKeys(String yaml) {
        keys = yaml;
        configure();
        return this;
    }

    /** Makes a file beside the configuration that belongs to the servers' account. */
    public Path newFile(String file, byte[] content) {
        environment.scratch().givenFile(name + "/" + file, content);
        return directory.resolve(file);
    }

    /** Copies a file of the key server's clients. */
    public Path newFile(String file, KmsServer server, String theirs) {
        try {
            return newFile(file, Files.readAllBytes(server.pki().file(theirs)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the part of the configuration that begins with {@code keys:}. */
    public String keys() {
        return keys;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns Tidemark with another configuration. */
    public Product productWith(String file, String yaml) {
        environment.scratch().readableFile(name + "/" + file, yaml.getBytes(StandardCharsets.UTF_8));
        return product.withConfiguration(directory.resolve(file));
    }

    /** Returns the root that {@code init} printed. */
    public String root() {
        return root;
    }

    /** Runs {@code tidemark init} without a recovery key, and copies the root that it prints into the configuration. */
    public void initRepositories() {
        initRepositories("--without-recovery-key");
    }

    /** Runs {@code tidemark init} with these options, and copies the root that it prints into the configuration. */
    public void initRepositories(String... options) {
        rememberRoot(run("init", options));
    }

    /** Copies the root that {@code tidemark init} has printed into the configuration. */
    public void rememberRoot(Programs.Outcome init) {
        String said = init.said();
        Matcher line = ROOT.matcher(said);
        if (!line.find()) {
            throw new AssertionError("init printed no root: line, but\n" + said);
        }
        root = line.group(1);
        configure();
    }

    /** Runs a command that must succeed. */
    public Programs.Outcome run(String verb, String... arguments) {
        Programs.Outcome outcome = product.run(verb, arguments);
        if (!outcome.succeeded()) {
            throw new AssertionError(
                    "tidemark " + verb + " ended with exit code " + outcome.exit() + "\n" + outcome.said());
        }
        warnings.read(verb, outcome.said());
        return outcome;
    }

    /** Runs a command that must end with this exit code, and returns its output. */
    public String fails(int code, String verb, String... arguments) {
        Programs.Outcome outcome = product.run(verb, arguments);
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(code);
        return outcome.said();
    }

    /** Makes a server that archives, in the directory {@code data}, but does not start it. */
    public PostgresServer newServer(Map<String, String> settings, String... initdb) {
        environment.scratch().given(name + "/data");
        PostgresServer server = serverOn("data");
        List<String> options = new ArrayList<>(List.of(initdb));
        // Scenarios switch segments often, and the zeros that fill them take long at the default size of 16 MB.
        if (!Effort.atLeast(2) && options.stream().noneMatch(option -> option.startsWith("--wal-segsize"))) {
            options.add("--wal-segsize=4");
        }
        environment.templates().initialize(server, postgres(major), directory.resolve("password"), options);
        Map<String, String> all = new LinkedHashMap<>(Map.of(
                "archive_mode",
                "on",
                "archive_command",
                product.archiveCommand(),
                "track_commit_timestamp",
                "on",
                "shared_buffers",
                "32MB",
                "autovacuum",
                "off",
                "fsync",
                "off",
                "log_min_messages",
                "info"));
        if (tde != null) {
            all.put(PgTde.ENFORCE, "on");
        }
        all.putAll(settings);
        if (tde != null && !keysLater) {
            newDirectory("ring");
            tde.encrypt(server, keyRing());
        }
        server.configure(all);
        return server;
    }

    /**
     * Makes and starts a server with a ledger. The backup contains the first half of the ledger's transactions, and the WAL of
     * all of them is archived.
     */
    public PostgresServer newServerWith(Ledger ledger) throws SQLException {
        PostgresServer server = newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 40);
            backup(server);
            ledger.write(session, 40);
            archiveEverything(session);
        }
        return server;
    }

    /** Returns a server for a data directory of this cluster. After an upgrade, the directory decides on the version. */
    public PostgresServer serverOn(String data) {
        PostgresServer server = new PostgresServer(
                programs,
                postgres(majorOf(data)),
                directory.resolve(data),
                directory.resolve("log/" + data + ".log"),
                PASSWORD);
        servers.add(server);
        return server;
    }

    private int majorOf(String data) {
        try {
            return Integer.parseInt(Files.readString(directory.resolve(data).resolve("PG_VERSION"))
                    .strip());
        } catch (IOException | NumberFormatException notMadeYet) {
            return major;
        }
    }

    /** Returns the major version that production runs now. */
    public int major() {
        return major;
    }

    /** Sets the version of the servers that are made from now on. */
    public void major(int version) {
        major = version;
    }

    /** Returns the installation whose programs run this cluster's servers of a major version. */
    public Path postgres(int version) {
        if (ownPostgres != null) {
            return ownPostgres;
        }
        return tde == null
                ? environment.postgres(version)
                : olderTde.getOrDefault(version, tde).installation();
    }

    /** Returns the directory of a psql and a pg_dump that fit this cluster's servers. */
    public Path clients() {
        return ownPostgres != null || (major > DEFAULT && tde != null)
                ? postgres(major).resolve("bin")
                : PostgresClients.programs();
    }

    TestEnvironment environment() {
        return environment;
    }

    /** Runs {@code tidemark backup} on the data directory of the stopped server. */
    public Programs.Outcome backup() {
        return run("backup", "--from-directory", directory.resolve("data").toString());
    }

    /** Runs {@code tidemark backup} on a running server. */
    public Programs.Outcome backup(PostgresServer server, String... arguments) {
        return run("backup", online(server, arguments));
    }

    /** Starts {@code tidemark backup} on a running server. */
    public Programs.Running startBackup(PostgresServer server, String... arguments) {
        return start("backup", online(server, arguments));
    }

    private String[] online(PostgresServer server, String... arguments) {
        List<String> all = new ArrayList<>(
                List.of("--checkpoint", "fast", "--set", "cluster.prod.connection=" + connection(server)));
        all.addAll(List.of(arguments));
        return all.toArray(String[]::new);
    }

    /** Returns the label that a backup printed. */
    public static String label(Programs.Outcome backup) {
        Matcher line = LABEL.matcher(backup.output());
        if (!line.find()) {
            throw new AssertionError("backup printed no label, but\n" + backup.said());
        }
        return line.group(1);
    }

    /** Returns the libpq connection string for a server. */
    public String connection(PostgresServer server) {
        return server.connection(directory.resolve("pgpass"));
    }

    /** Restores into a directory of this name. Returns its server, which is not started. */
    public PostgresServer restore(String data, String... arguments) {
        run("restore", restoreTo(data, arguments));
        return serverOn(data);
    }

    /**
     * Restores to a target with promotion, and returns the content of the ledger's tables there. Then does the same as {@link
     * #recovered(PostgresServer)}.
     */
    public Ledger.State recovered(String data, String... target) throws SQLException {
        List<String> arguments = new ArrayList<>(List.of(target));
        arguments.addAll(List.of("--action", "promote"));
        return recovered(restore(data, arguments.toArray(String[]::new)));
    }

    /**
     * Starts a restored server, waits for the end of its recovery, checks its integrity, and returns the content of the
     * ledger's tables. Then removes the server.
     */
    public Ledger.State recovered(PostgresServer restored) throws SQLException {
        restored.start();
        try (Connection session = restored.connect()) {
            awaitPromotion(session);
            IntegrityCheck.check(session);
            return Ledger.read(session);
        } finally {
            destroy(restored);
        }
    }

    /**
     * Turns a restored server that has not been started into a standby that gets its WAL from the archive.
     *
     * @param settings lines that are appended to postgresql.auto.conf
     */
    public static void makeStandby(PostgresServer restored, String... settings) throws IOException {
        Path data = restored.dataDirectory();
        Files.move(data.resolve("recovery.signal"), data.resolve("standby.signal"));
        Files.write(data.resolve("postgresql.auto.conf"), List.of(settings), StandardOpenOption.APPEND);
    }

    /** Starts {@code tidemark restore} into a directory of this name. */
    public Programs.Running startRestore(String data, String... arguments) {
        return start("restore", restoreTo(data, arguments));
    }

    private String[] restoreTo(String data, String... arguments) {
        if (!Files.exists(directory.resolve(data))) {
            environment.scratch().given(name + "/" + data);
        }
        List<String> all =
                new ArrayList<>(List.of("--to", directory.resolve(data).toString()));
        all.addAll(List.of(arguments));
        return all.toArray(String[]::new);
    }

    /** Switches to a new WAL segment, and waits until all earlier WAL is archived. */
    public static void archiveEverything(Connection session) throws SQLException {
        text(session, "SELECT pg_create_restore_point('segment ends')");
        String segment = text(session, "SELECT pg_walfile_name(pg_switch_wal())");
        await(
                session,
                "SELECT last_archived_wal >= '%s' COLLATE \"C\" FROM pg_stat_archiver".formatted(segment),
                segment + " is archived");
    }

    /** Promotes a standby. A query that waits for the promotion would hold a snapshot, and replay could cancel it. */
    public static void promote(Connection session) throws SQLException {
        execute(session, "SELECT pg_promote(wait => false)");
        awaitPromotion(session);
    }

    public static void awaitPromotion(Connection session) throws SQLException {
        await(session, "SELECT NOT pg_is_in_recovery()", "recovery has ended");
    }

    /** Kills all processes of a server, which leaves its {@code postmaster.pid}. */
    public static void kill(PostgresServer server) throws IOException {
        ProcessHandle postmaster = ProcessHandle.of(
                        Long.parseLong(Files.readAllLines(server.dataDirectory().resolve("postmaster.pid"))
                                .get(0)))
                .orElseThrow();
        List<ProcessHandle> all = new ArrayList<>(List.of(postmaster));
        all.addAll(postmaster.descendants().toList());
        all.forEach(ProcessHandle::destroyForcibly);
        await(server, () -> all.stream().noneMatch(ProcessHandle::isAlive), "the killed processes are gone");
    }

    public static void awaitStop(PostgresServer server) {
        await(server, () -> !server.isRunning(), "the server has stopped");
    }

    /** Waits until a condition is true, for conditions that no SQL query can check. */
    public static void await(PostgresServer server, BooleanSupplier done, String what) {
        for (int twentieths = 0; !done.getAsBoolean(); twentieths++) {
            if (twentieths > 2_400) {
                throw new AssertionError("not within two minutes: " + what + "\n" + server.lastLog());
            }
            LockSupport.parkNanos(50_000_000);
        }
    }

    /** Waits until an SQL query returns true. */
    public static void await(Connection session, String question, String what) throws SQLException {
        for (int twentieths = 0; !"t".equals(text(session, question)); twentieths++) {
            if (twentieths > 2_400) {
                throw new AssertionError("not within two minutes: " + what);
            }
            text(session, "SELECT pg_sleep(0.05)");
        }
    }

    public static void execute(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.execute(sql);
        }
    }

    public static String text(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return String.valueOf(row.getString(1));
        }
    }

    /** Returns the first column of all rows. */
    public static List<String> texts(Connection session, String sql) throws SQLException {
        List<String> texts = new ArrayList<>();
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                texts.add(row.getString(1));
            }
        }
        return texts;
    }

    /** Stops a server and removes its data directory. */
    public void destroy(PostgresServer server) {
        server.stopAtOnce();
        ScratchDirectory.delete(server.dataDirectory());
    }

    @Override
    public void close() {
        // The logs are read first, because a receiver warns when its server stops.
        services.forEach(service -> warnings.read("service", service.errors()));
        services.clear();
        servers.forEach(PostgresServer::close);
        killDaemons();
        killProcesses(List.of("receive"));
        // A cluster may be closed twice.
        if (Files.isDirectory(directory.resolve("log"))) {
            warnings.readLogs(directory.resolve("log"));
        }
        ScratchDirectory.delete(directory);
        String collection = System.getenv("TEST_WARNINGS");
        if (collection != null) {
            warnings.moveTo(Path.of(collection));
        }
        warnings.requireNone();
    }

    /**
     * Kills this cluster's daemons with {@code kill -9}, and returns their number. Commands and tests can both have started
     * them.
     */
    public long killDaemons() {
        return killProcesses(List.of("daemon"));
    }

    /**
     * Kills this cluster's processes of Tidemark whose command line has all these words. Clients and launchers are included.
     */
    public long killProcesses(List<String> words) {
        List<String> all = new ArrayList<>(words);
        all.add(product.configuration().toString());
        return new ProcessSearch(all).kill();
    }

    /** Lets Tidemark reach the directory of a repository through a new SFTP server, which the caller closes. */
    public OpenSsh overSftp(String repository) throws IOException {
        OpenSsh server = new OpenSsh(environment.scratch().readable(name + "/sshd"));
        inPlace(
                repository,
                "sftp: { host: 127.0.0.1, port: %d, user: %s, path: %s, key: \"file:%s\", fingerprint: \"%s\" }"
                        .formatted(
                                server.port(),
                                user(),
                                repository(repository),
                                newFile("ssh.key", Files.readAllBytes(server.key())),
                                server.fingerprint("host")));
        return server;
    }

    /** Returns the name of the servers' account. */
    public String user() throws IOException {
        return Files.getOwner(directory.resolve("log")).getName();
    }

    /** Puts a repository into a place that is written in YAML, such as {@code gcs: { ... }}. */
    public Cluster inPlace(String repository, String yaml) {
        buckets.put(repository, yaml);
        configure();
        return this;
    }

    /** Ends so many segments, each with a commit. */
    public static void switchSegments(Connection session, int count) throws SQLException {
        for (int i = 0; i < count; i++) {
            execute(session, "SELECT txid_current()");
            execute(session, "SELECT pg_switch_wal()");
        }
    }
}
