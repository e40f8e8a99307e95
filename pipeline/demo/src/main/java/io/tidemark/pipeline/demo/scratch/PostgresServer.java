package io.tidemark.pipeline.demo.scratch;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * One scratch PostgreSQL server with one data directory. initdb or a restore makes the directory, and pg_ctl starts and stops
 * the server. Clients connect over TCP on the loopback address with a password. For use by one thread.
 */
public final class PostgresServer implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String SUPERUSER = "postgres";

    private final Programs programs;
    private final Path installation;
    private final Path dataDirectory;
    private final Path log;
    private final String password;
    private int port;
    private String sockets = "";

    /**
     * @param installation the directory into which {@link PostgresArchive} was unpacked
     * @param dataDirectory an existing directory, or one that {@link #initialize} will make
     * @param log file for the server's log; the server makes it, in a directory that belongs to its account
     * @param password the superuser's password
     */
    public PostgresServer(Programs programs, Path installation, Path dataDirectory, Path log, String password) {
        this.programs = programs;
        this.installation = installation;
        this.dataDirectory = dataDirectory;
        this.log = log;
        this.password = password;
    }

    public Path dataDirectory() {
        return dataDirectory;
    }

    public int port() {
        return port;
    }

    /** Returns the output of {@code postgres --version}. */
    public String version() {
        return run(List.of(program("postgres"), "--version"), Duration.ofSeconds(30))
                .output()
                .strip();
    }

    /**
     * Makes the data directory, with data checksums. initdb does not sync its files, because a scratch cluster need not survive
     * a crash of the machine.
     *
     * @param passwordFile has the password, and is readable by the account
     * @param options more options of initdb, such as {@code --wal-segsize=1}
     */
    public void initialize(Path passwordFile, List<String> options) {
        List<String> command = new ArrayList<>(List.of(
                program("initdb"),
                "--pgdata=" + dataDirectory,
                "--username=" + SUPERUSER,
                "--pwfile=" + passwordFile,
                "--auth=scram-sha-256",
                "--data-checksums",
                "--encoding=UTF8",
                "--locale=C",
                "--no-sync"));
        command.addAll(options);
        mustSucceed(run(command, LIMIT), "initdb");
    }

    /**
     * Appends settings to {@code postgresql.conf}, where the last value of a setting counts. The server has a Unix socket only
     * if {@code unix_socket_directories} is set here.
     */
    public void configure(Map<String, String> settings) {
        sockets = settings.getOrDefault("unix_socket_directories", sockets);
        StringBuilder lines = new StringBuilder();
        settings.forEach((name, value) -> lines.append(name)
                .append(" = '")
                .append(value.replace("'", "''"))
                .append("'\n"));
        try {
            Files.writeString(dataDirectory.resolve("postgresql.conf"), lines, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new PostgresFailed("cannot write to postgresql.conf in " + dataDirectory, e);
        }
    }

    /**
     * Starts the server on a free port and waits until it accepts connections. A restored server does so when it has reached a
     * consistent state.
     */
    public void start() {
        Programs.Outcome outcome = tryStart();
        if (!outcome.succeeded()) {
            throw new PostgresFailed(
                    "PostgreSQL did not start on " + dataDirectory + "\n" + outcome.said() + "\n" + lastLog());
        }
    }

    /** Does the same as {@link #start}, for tests in which the server may fail to start. */
    public Programs.Outcome tryStart() {
        choosePort();
        return run(
                List.of(
                        program("pg_ctl"),
                        "start",
                        "--pgdata=" + dataDirectory,
                        "--wait",
                        "--timeout=" + LIMIT.toSeconds(),
                        "--silent",
                        "--log=" + log,
                        "--options=-c port=" + port + " -c listen_addresses=127.0.0.1 -c unix_socket_directories='"
                                + sockets + "'"),
                LIMIT.plusSeconds(10));
    }

    /** Chooses a free port for a server that another program starts, such as {@code tidemark restore --start}. */
    public int choosePort() {
        port = ChildServer.freePort();
        return port;
    }

    /** Stops the server with a shutdown checkpoint, after it has archived the finished segments. */
    public void stop() {
        stop("fast");
    }

    /** Stops the server as a crash would, without a checkpoint. */
    public void stopAtOnce() {
        stop("immediate");
    }

    private void stop(String mode) {
        if (isRunning()) {
            List<String> command = List.of(
                    program("pg_ctl"),
                    "stop",
                    "--pgdata=" + dataDirectory,
                    "--wait",
                    "--timeout=" + LIMIT.toSeconds(),
                    "--silent",
                    "--mode=" + mode);
            Programs.Outcome outcome = run(command, LIMIT.plusSeconds(10));
            // A server that was already shutting down may be gone before pg_ctl finds it.
            if (!outcome.succeeded() && isRunning()) {
                mustSucceed(outcome, "pg_ctl stop");
            }
        }
    }

    /** Does the same as {@link #stopAtOnce}, and also ends the commands that the server runs, which would outlive it. */
    public void stopWithItsCommands() {
        Optional<ProcessTree> processes = isRunning() ? postmaster().map(ProcessTree::new) : Optional.empty();
        try {
            stopAtOnce();
        } finally {
            processes.ifPresent(ProcessTree::end);
        }
    }

    private Optional<ProcessHandle> postmaster() {
        try (Stream<String> lines = Files.lines(dataDirectory.resolve("postmaster.pid"), StandardCharsets.ISO_8859_1)) {
            return lines.limit(1)
                    .filter(line -> line.matches("[0-9]+"))
                    .findFirst()
                    .map(Long::parseLong)
                    .flatMap(ProcessHandle::of);
        } catch (IOException stopped) {
            return Optional.empty();
        }
    }

    public boolean isRunning() {
        if (!Files.exists(dataDirectory.resolve("postmaster.pid"))) {
            return false;
        }
        return run(List.of(program("pg_ctl"), "status", "--pgdata=" + dataDirectory), Duration.ofSeconds(30))
                .succeeded();
    }

    /** Returns a new session of the superuser. The caller closes it. */
    public Connection connect() throws SQLException {
        return connect("postgres");
    }

    /** Returns a new session of the superuser in another database. The caller closes it. */
    public Connection connect(String database) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", SUPERUSER);
        properties.setProperty("password", password);
        properties.setProperty("reWriteBatchedInserts", "true");
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/" + database, properties);
    }

    /**
     * Returns a libpq connection string for the running server.
     *
     * @param passwordFile a file with the {@link #passwordLine}
     */
    public String connection(Path passwordFile) {
        return "host=127.0.0.1 port=" + port + " user=" + SUPERUSER + " sslmode=disable passfile=" + passwordFile;
    }

    /** Returns the line of a password file for the superuser, valid for every port. */
    public static String passwordLine(String password) {
        return "127.0.0.1:*:*:" + SUPERUSER + ":" + password + "\n";
    }

    /** Returns the end of the server's log. */
    public String lastLog() {
        try {
            return WholeFile.endOf(log, 8_000);
        } catch (IOException e) {
            return "(no log at " + log + ": " + e.getMessage() + ")";
        }
    }

    private Programs.Outcome run(List<String> command, Duration limit) {
        return programs.run(command, Path.of("/"), limit);
    }

    private String program(String name) {
        return installation.resolve("bin").resolve(name).toString();
    }

    private static void mustSucceed(Programs.Outcome outcome, String what) {
        if (!outcome.succeeded()) {
            throw new PostgresFailed(what + " ended with exit code " + outcome.exit() + "\n" + outcome.said());
        }
    }

    /** Stops the server at once if it still runs. */
    @Override
    public void close() {
        stopAtOnce();
    }
}
