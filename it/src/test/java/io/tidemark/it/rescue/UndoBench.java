package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server with a backup, on which tests make mistakes, and undo them with {@code extract --undo} and psql. */
final class UndoBench implements AutoCloseable {
    final Cluster cluster;
    final PostgresServer server;
    final Path files;
    final Path pgDump;
    final Path scratch;

    private final TestEnvironment environment;
    private final Path psql;
    private int scripts;

    UndoBench(TestEnvironment environment, Cluster cluster) throws SQLException {
        this(environment, cluster, 1);
    }

    UndoBench(TestEnvironment environment, Cluster cluster, int segmentMegabytes, String... initdb)
            throws SQLException {
        this(environment, cluster, Map.of("max_prepared_transactions", "2"), segmentMegabytes, initdb);
    }

    UndoBench(
            TestEnvironment environment,
            Cluster cluster,
            Map<String, String> settings,
            int segmentMegabytes,
            String... initdb)
            throws SQLException {
        this.environment = environment;
        this.cluster = cluster;
        psql = (cluster.major() == 18 && !cluster.isEncrypted()
                        ? PostgresClients.installation(18).resolve("bin")
                        : cluster.clients())
                .resolve("psql");
        pgDump = psql.resolveSibling("pg_dump");
        scratch = cluster.newDirectory("s");
        files = cluster.newDirectory("files");
        cluster.initRepositories();
        List<String> options = new ArrayList<>(List.of(initdb));
        options.add("--wal-segsize=" + segmentMegabytes);
        server = cluster.newServer(settings, options.toArray(String[]::new));
        server.start();
        cluster.backup(server);
    }

    /** Commits the statements, and returns the ID of their transaction. */
    static String commit(Connection session, String statements) throws SQLException {
        Cluster.execute(session, "BEGIN; " + statements);
        String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
        Cluster.execute(session, "COMMIT");
        return xid;
    }

    Programs.Outcome extract(int exit, String... options) throws SQLException {
        return extract(cluster.product(), exit, options);
    }

    Programs.Outcome extract(Product product, int exit, String... options) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
        List<String> words = new ArrayList<>(List.of("--scratch", scratch.toString(), "--allow-plaintext-file"));
        words.addAll(List.of(options));
        Programs.Outcome outcome = product.in(files).run("extract", words.toArray(String[]::new));
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        assertThat(scratch).isEmptyDirectory();
        return outcome;
    }

    /** Creates a database, and returns a session in it. */
    Connection newDatabase(String name, String encoding) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE DATABASE " + name + " TEMPLATE template0 ENCODING '" + encoding + "'");
        }
        Connection session = server.connect(name);
        if (cluster.isEncrypted()) {
            Cluster.execute(session, "CREATE EXTENSION pg_tde");
        }
        return session;
    }

    /** Runs a command that the product has printed. {@code extract} gets a process of its own, because it looks at its standard output. */
    Programs.Outcome shell(String command) {
        return environment
                .programs()
                .with(environment.warmJava())
                .with(Map.of("WARM_JAVA_NOT_FOR", "extract"))
                .run(
                        List.of("/bin/sh", "-c", "PATH=" + psql.getParent() + ":$PATH; " + command),
                        files,
                        Duration.ofMinutes(10));
    }

    /** Runs {@code extract} with the connection and the pg_dump that the printed commands need. */
    Programs.Outcome rescue(int exit, String... options) throws SQLException {
        List<String> words = new ArrayList<>(List.of(options));
        if (!words.contains("--undo")) {
            words.add("--pg-dump=" + pgDump);
        }
        words.add("--set=cluster.prod.connection=" + cluster.connection(server));
        Programs.Outcome outcome = extract(exit, words.toArray(String[]::new));
        System.out.println(outcome.said());
        return outcome;
    }

    /** Returns the command line of {@code extract} for a shell. It has no option for plain text. */
    String typed(String... options) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
        Product product = cluster.product();
        return Stream.concat(
                        Stream.of(
                                product.launcher(),
                                "extract",
                                "--config",
                                product.configuration(),
                                "--scratch",
                                scratch,
                                "--set=cluster.prod.connection=" + cluster.connection(server)),
                        Stream.of(options))
                .map(ShellWord::of)
                .collect(Collectors.joining(" "));
    }

    /** Returns the command line of psql for a database. */
    String psqlFor(String database) {
        return "psql -X -d " + ShellWord.of(cluster.connection(server) + " dbname=" + database);
    }

    /** Returns what pg_dump writes of a database. */
    List<String> dump(String database, String options) {
        return must("pg_dump -E UTF8 " + options + " -d "
                        + ShellWord.of(cluster.connection(server) + " dbname=" + database))
                .output()
                .lines()
                .filter(line -> !line.matches("\\\\(un)?restrict .*"))
                // PostgreSQL 18.7 notes in each column where the WAL stood at its last change. No statement can set
                // that.
                .map(line -> line.replaceAll("pg_attver=[0-9]+", "pg_attver"))
                .toList();
    }

    /** Returns the commands at the end of a report. */
    static String commands(String said) {
        return said.substring(said.indexOf("\nnext ") + "\nnext ".length())
                .replaceFirst("^ *(where|to add) [a-z ]+: ", "")
                .replaceFirst("\nnote .*", "")
                .replace("\nthen        ", " && ");
    }

    /** Runs the commands at the end of a report, which must succeed. */
    Programs.Outcome load(Programs.Outcome report) {
        return must(commands(report.output()));
    }

    /** Runs the command in the hint of a refusal, and then the commands that this one prints. */
    void follow(Programs.Outcome refusal) {
        Matcher hint = Pattern.compile("(?s)HINT:.*?tidemark (extract [^`\n]*)").matcher(refusal.errors());
        assertThat(hint.find()).as(refusal.errors()).isTrue();
        load(must(cluster.product().launcher() + " " + hint.group(1)));
    }

    /** Runs the commands with which a refusal leads back from a migration, and those that they print. Returns all that they have said. */
    String goTheWayBack(Programs.Outcome refusal) {
        StringBuilder said = new StringBuilder();
        for (String line : refusal.errors().lines().toList()) {
            if (line.startsWith("  tidemark extract ")) {
                String report = must(cluster.product().launcher()
                                + line.substring("  tidemark".length())
                                        .replace(
                                                " --out -",
                                                line.contains("--undo")
                                                        ? " --out -"
                                                        : " --pg-dump " + pgDump + " --out -"))
                        .said();
                said.append(report);
                Matcher then = Pattern.compile("(?m)^then +(.*)$").matcher(report);
                while (then.find()) {
                    said.append(must(then.group(1)).said());
                }
            }
        }
        System.out.println(said);
        return said.toString();
    }

    Programs.Outcome must(String commands) {
        // A file keeps the characters that Java cannot put into an argument in every locale.
        Path script = cluster.newFile("commands" + scripts++, commands.getBytes(StandardCharsets.UTF_8));
        Programs.Outcome outcome = shell(". " + script);
        assertThat(outcome.exit()).as(commands + outcome.errors()).isZero();
        return outcome;
    }

    Programs.Outcome psql(String file, String... options) {
        return psqlIn("postgres", file, options);
    }

    Programs.Outcome psqlIn(String database, String file, String... options) {
        List<String> words = new ArrayList<>(
                List.of(psql.toString(), "-X", "-d", cluster.connection(server) + " dbname=" + database, "-f", file));
        words.addAll(List.of(options));
        return environment.programs().run(words, files, Duration.ofMinutes(10));
    }

    Programs.Outcome undo(String file, String... options) {
        Programs.Outcome outcome = psql(file, options);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome;
    }

    static List<String> rows(Connection session, String table) throws SQLException {
        return Cluster.texts(session, "SELECT t::text FROM " + table + " t ORDER BY 1");
    }

    @Override
    public void close() {
        cluster.close();
    }
}
