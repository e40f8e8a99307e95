package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.keys.Vault;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One host of a cluster, with a configuration, a daemon and a server of its own. Tests type commands there as the server's user. */
final class ShellNode implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final Cluster cluster;
    private final Path etc;
    private final Path data;
    private final Path log;
    private final Map<String, String> variables = new HashMap<>();
    private final int port = ChildServer.freePort();

    /** The first node has the name {@code data}, because the cluster makes its server there. */
    ShellNode(Cluster cluster, String name) {
        this.cluster = cluster;
        this.etc = cluster.newDirectory(name + "-etc");
        this.data = cluster.serverOn(name).dataDirectory();
        this.log = cluster.directory().resolve("log/" + name + ".log");
        variables.putAll(Map.of(
                "PATH",
                        cluster.product().launcher().getParent() + ":"
                                + cluster.postgres(cluster.major()).resolve("bin") + ":/usr/bin:/bin",
                "PGHOST", cluster.directory().resolve("log").toString(),
                "PGUSER", "postgres",
                "PGDATABASE", "postgres",
                "PGDATA", data.toString(),
                "ETC", etc.toString(),
                "SAFE", cluster.directory().resolve("safe").toString(),
                "TIDEMARK_CONFIG", etc.resolve("tidemark.yaml").toString(),
                "TIDEMARK_KEYS__MEMORY", etc.resolve("state").toString()));
    }

    /** Makes and starts the first node's server, which has no archive_command yet. */
    ShellNode withNewServer() throws IOException {
        cluster.newServer(Map.of(
                "archive_command",
                "",
                "listen_addresses",
                "127.0.0.1",
                "unix_socket_directories",
                variables.get("PGHOST")));
        Path rules = data.resolve("pg_hba.conf");
        Files.writeString(rules, "local all,replication all trust\n" + Files.readString(rules));
        start();
        return this;
    }

    void start() {
        must("pg_ctl start -s -l " + log + " -o '-p " + port + "'");
    }

    void restart() {
        must("pg_ctl stop -s");
        start();
    }

    void loadPgTde() {
        must("psql -qc 'ALTER SYSTEM SET shared_preload_libraries = pg_tde'");
        restart();
        must("psql -qc 'CREATE EXTENSION pg_tde'");
    }

    void encryptAll() {
        must(
                "psql -qc 'ALTER SYSTEM SET pg_tde.wal_encrypt = on' -c 'ALTER SYSTEM SET default_table_access_method = tde_heap'");
        restart();
    }

    /** Adds the provider {@code kms} to pg_tde. */
    void add(PyKmip kms) throws SQLException {
        try (Connection session = connect()) {
            PgTde.addProvider(session, "kms", cluster, kms);
        }
    }

    /** Adds the provider {@code vault} to pg_tde. */
    void add(Vault vault, String token) throws SQLException, IOException {
        sql("SELECT pg_tde_add_global_key_provider_vault_v2('vault', '%s', 'secret', '%s', '%s')"
                .formatted(
                        vault.address(),
                        cluster.newFile("token", token.getBytes(StandardCharsets.UTF_8)),
                        cluster.newFile("vault.crt", Files.readAllBytes(vault.authority()))));
    }

    void rotate(String key, String provider) throws SQLException {
        try (Connection session = connect()) {
            PgTde.rotate(session, key, provider);
        }
    }

    void sql(String statement) throws SQLException {
        try (Connection session = connect()) {
            Cluster.execute(session, statement);
        }
    }

    /** Commits, and waits until that is archived. */
    void write(Ledger ledger) throws SQLException {
        try (Connection session = connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }
    }

    void requireRowsOf(Ledger ledger) throws SQLException {
        try (Connection session = connect()) {
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }

    /** Runs a sheet's command for the real case, with these further options. */
    String takeOver(String sheet, String options) {
        return must(LostHost.restores(sheet)
                        .get(1)
                        .replaceFirst("--to \\S+", "--to \\$PGDATA")
                        .replace("/PATH/", "$SAFE/")
                + " --yes --port " + port + options.replace("/PATH/", "$ETC/"));
    }

    /** Stops the server and the daemon, and deletes all their files. */
    void lose() {
        close();
        ScratchDirectory.delete(data);
        ScratchDirectory.delete(etc);
    }

    ShellNode with(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    Path etc() {
        return etc;
    }

    Path data() {
        return data;
    }

    int port() {
        return port;
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch");
    }

    /** Returns the first command in an output that matches, without its comment. */
    static String printed(String said, String pattern) {
        Matcher command = Pattern.compile("tidemark " + pattern).matcher(said);
        assertThat(command.find()).as(said).isTrue();
        return command.group().strip();
    }

    String must(String command) {
        return ended(0, command);
    }

    String ended(int exit, String command) {
        Programs.Outcome outcome = run(command);
        assertThat(outcome.exit()).as("%s%n%s", command, outcome.said()).isEqualTo(exit);
        return outcome.said();
    }

    Programs.Outcome run(String command) {
        Programs.Outcome outcome = cluster.programs()
                .with(variables)
                .with(Map.of("PGPORT", Integer.toString(port)))
                .run(List.of("sh", "-ec", command), cluster.directory(), LIMIT);
        System.out.println(data.getFileName() + "$ " + command + "\n" + outcome.said());
        return outcome;
    }

    @Override
    public void close() {
        if (Files.exists(etc)) {
            run("pg_ctl stop -s -m immediate || true; tidemark daemon stop");
        }
    }
}
