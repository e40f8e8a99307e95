package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with pg_tde whose key providers change after the backup, or lose their keys. The commands that are printed must work. */
@ExtendWith(TestEnvironment.Provided.class)
final class ChangedAndLostKeysTest {
    private static final Pattern PRINTED = Pattern.compile("tidemark (restore .*)");

    private LiveCluster live;
    private Cluster cluster;

    @BeforeEach
    void start(TestEnvironment environment) throws SQLException {
        live = new LiveCluster(environment).withKeys();
        cluster = live.cluster;
    }

    @AfterEach
    void stop() {
        if (live != null) {
            live.close();
        }
    }

    /** Replay writes the second place back into the server's files, although it is gone too. */
    @Test
    void keyRingThatWasMovedTwice_isFoundForEveryTarget() throws SQLException, IOException {
        live.withEncryptedWal().insert(10);
        cluster.backup(live.server);
        live.sql("SELECT pg_create_restore_point('before')");
        Path second = move(cluster.keyRing(), "second.per");
        live.rotate("second", "ring");
        live.insert(10);
        live.sql("SELECT pg_create_restore_point('between')");
        Path third = move(second, "third.per");
        live.insert(10);
        live.archive();

        int rows = 10;
        for (String point : List.of("before", "between")) {
            PostgresServer copy = cluster.restore(point, "--name", point);
            live.requireRestored(copy, rows);
            copy.stop();
            live.requireRestored(copy, rows);
            assertThat(text(copy, "postgres", "SELECT options::text FROM pg_tde_list_all_global_key_providers()"))
                    .contains(third.toString());
            rows += 10;
        }
        live.requireRestored(cluster.restore("latest"), 30);
    }

    private Path move(Path ring, String name) throws SQLException, IOException {
        Path moved = cluster.newFile(name, Files.readAllBytes(ring));
        live.sql("SELECT pg_tde_change_global_key_provider_file('ring', '" + moved + "')");
        Files.delete(ring);
        return moved;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostKeyOfOneTenant_doesNotBreakTheOthers(boolean encryptedWal) throws SQLException, IOException {
        if (encryptedWal) {
            live.withEncryptedWal();
        }
        tenant("t1");
        Path lost = tenant("t2");
        cluster.backup(live.server);
        Path lostToo = tenant("t3");
        for (String tenant : List.of("t1", "t2", "t3")) {
            sql(tenant, "SELECT pg_tde_create_key_using_database_key_provider('next', 'own')");
            sql(tenant, "SELECT pg_tde_set_key_using_database_key_provider('next', 'own')");
            sql(tenant, "UPDATE t SET content = content || '!'; CREATE TABLE later USING tde_heap AS TABLE t");
        }
        live.archive();
        Files.delete(lost);
        Files.delete(lostToo);

        PostgresServer one = started(cluster.restore("one", "--database", "t1"));
        assertThat(text(one, "t1", "SELECT count(*) FROM later WHERE content LIKE '%!'"))
                .isEqualTo("50");
        text(one, "postgres", "SELECT pg_tde_create_key_using_global_key_provider('of the copy', 'ring')");
        text(one, "postgres", "SELECT pg_tde_set_default_key_using_global_key_provider('of the copy', 'ring')");
        one.stop();
        LiveCluster.requireNoPlaintext(
                encryptedWal ? one.dataDirectory() : one.dataDirectory().resolve("base"));

        Programs.Outcome refused = cluster.product()
                .run("restore", "--to", cluster.directory().resolve("all").toString());
        assertThat(refused.exit()).as(refused.said()).isEqualTo(5);
        assertThat(cluster.directory().resolve("all")).doesNotExist();
        assertThat(runPrinted(refused).said())
                .contains("database t2 comes back READABLE", "database t3 comes back READABLE")
                .doesNotContain("database t1 comes");
        PostgresServer all = started(cluster.serverOn("all"));
        for (String tenant : List.of("t1", "t2", "t3")) {
            assertThat(
                            text(
                                    all,
                                    tenant,
                                    "SELECT count(*) FROM t JOIN later USING (content) WHERE content LIKE '%!' AND pg_tde_is_encrypted('later')"))
                    .isEqualTo("50");
        }
        String key = "SELECT provider_name || ' ' || key_name FROM pg_tde_key_info()";
        assertThat(text(all, "t1", key)).isEqualTo("own next");
        assertThat(text(all, "postgres", key)).isEqualTo("ring first");
        assertThat(text(all, "t2", key)).startsWith("rescue ").isNotEqualTo(text(all, "t3", key));
    }

    @Test
    void droppedTenant_needsNoKey() throws SQLException, IOException {
        Path before = tenant("t1");
        Path after = tenant("t2");
        live.sql("DROP DATABASE t1");
        cluster.backup(live.server);
        sql("t2", "UPDATE t SET content = content || '!'; CREATE TABLE later USING tde_heap AS TABLE t");
        live.sql("DROP DATABASE t2");
        live.insert(10);
        live.archive();
        Files.delete(before);
        Files.delete(after);

        assertThat(text(started(cluster.restore("copy")), "postgres", "SELECT count(*) FROM t"))
                .isEqualTo("10");
        cluster.run("rehearse", "--scratch", cluster.newDirectory("s").toString());
    }

    @Test
    void lostKeyRing_failsARehearsal_butNeitherItsOptionNorExtract() throws SQLException, IOException {
        live.withEncryptedWal().insert(10);
        cluster.backup(live.server);
        live.rotate("second", "ring");
        live.insert(10);
        live.archive();
        live.server.stop();
        Files.delete(cluster.keyRing());
        Path scratch = cluster.newDirectory("s");
        Path out = cluster.newDirectory("out").resolve("t.csv");

        Programs.Outcome rehearsal = cluster.product().run("rehearse", "--scratch", scratch.toString());
        assertThat(rehearsal.exit()).as(rehearsal.said()).isEqualTo(5);
        assertThat(rehearsal.errors()).contains("--without-principal-keys");
        cluster.run(
                "rehearse",
                "--scratch",
                scratch.toString(),
                "--without-principal-keys",
                "--sql",
                "SELECT count(*) = 20 FROM t");
        Programs.Outcome extract = cluster.run(
                "extract",
                "--scratch",
                scratch.toString(),
                "--table",
                "t",
                "--out",
                out.toString(),
                "--allow-plaintext-file");

        assertThat(extract.errors()).contains("throw-away principal key");
        assertThat(Files.readAllLines(out)).hasSize(21);
        assertThat(scratch).isEmptyDirectory();
    }

    /** The manual's move to AES-256 ends with a rotation of the principal keys. */
    @Test
    void principalKeysOf128Bits_areNamedByThePlan_andARotationEndsTheWarnings() throws SQLException, IOException {
        live.withEncryptedWal().insert(10);
        cluster.backup(live.server);
        Programs.Outcome restore = cluster.run(
                "restore",
                "--to",
                cluster.directory().resolve("copy").toString(),
                "--new-internal-keys",
                "--cipher",
                "aes-256");
        assertThat(restore.said()).contains("principal keys have 128 bits");
        PostgresServer copy = started(cluster.serverOn("copy"));
        assertThat(warningOfNewTable(copy, "a")).contains("length");

        try (Connection session = copy.connect()) {
            PgTde.rotate(session, "long", "ring");
        }

        assertThat(warningOfNewTable(copy, "b")).isEqualTo("null");
    }

    private static String warningOfNewTable(PostgresServer server, String table) throws SQLException {
        try (Connection session = server.connect();
                Statement statement = session.createStatement()) {
            statement.execute("CREATE TABLE " + table + " USING tde_heap AS TABLE t");
            return String.valueOf(statement.getWarnings());
        }
    }

    /** Returns the key ring of a new database with a table. */
    private Path tenant(String name) throws SQLException {
        Path ring = cluster.keyRing().resolveSibling(name + ".per");
        live.sql("CREATE DATABASE " + name);
        sql(name, "CREATE EXTENSION pg_tde");
        sql(name, "SELECT pg_tde_add_database_key_provider_file('own', '" + ring + "')");
        sql(name, "SELECT pg_tde_create_key_using_database_key_provider('mine', 'own')");
        sql(name, "SELECT pg_tde_set_key_using_database_key_provider('mine', 'own')");
        sql(
                name,
                "CREATE TABLE t USING tde_heap AS SELECT 'secret row ' || i AS content FROM generate_series(1, 50) i");
        return ring;
    }

    private Programs.Outcome runPrinted(Programs.Outcome refusal) {
        Matcher printed = PRINTED.matcher(refusal.errors());
        assertThat(printed.find()).as(refusal.errors()).isTrue();
        List<String> words = List.of(printed.group(1).split(" "));
        // The product adds its own --config.
        assertThat(words).startsWith("restore", "--config");
        return cluster.run("restore", words.subList(3, words.size()).toArray(String[]::new));
    }

    private void sql(String database, String statement) throws SQLException {
        try (Connection session = live.server.connect(database)) {
            Cluster.execute(session, statement);
        }
    }

    private static PostgresServer started(PostgresServer server) throws SQLException {
        server.start();
        try (Connection session = server.connect()) {
            Cluster.awaitPromotion(session);
        }
        return server;
    }

    private static String text(PostgresServer server, String database, String query) throws SQLException {
        try (Connection session = server.connect(database)) {
            return Cluster.text(session, query);
        }
    }
}
