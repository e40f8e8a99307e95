package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** A restore says what this host lacks, and what is different on the restored server. The tests share the output of four restores. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UsableServerTest {
    private static final int MAJOR = Integer.getInteger("tidemark.major", 17);
    private static final String LOCALE = "xx_XX.UTF-8";

    private final Cluster cluster;
    private final PostgresServer origin;
    private boolean hasIcu;
    private String plan;
    private Programs.Outcome broken;
    private boolean brokenRuns;
    private Programs.Outcome withoutLogin;
    private Programs.Outcome inPlace;

    UsableServerTest(TestEnvironment environment) {
        cluster = new Cluster(environment, MAJOR, List.of("local"));
        cluster.giveDirectory();
        cluster.initRepositories();
        origin = cluster.newServer(Map.of("wal_level", "logical", "max_prepared_transactions", "2"), "--wal-segsize=1");
    }

    @BeforeAll
    void restore() throws IOException, SQLException {
        Path library = startWithLibraryThatNoFileNames();
        try (Connection session = origin.connect()) {
            define(session, library);
            cluster.backup(origin);
            Cluster.execute(session, "BEGIN; INSERT INTO orders VALUES (1); PREPARE TRANSACTION 'payment 7'");
            Cluster.archiveEverything(session);
            Files.delete(library);

            String login = "cluster.prod.connection=" + cluster.connection(origin);
            plan = cluster.run("restore", "--in-place", "--dry-run", "--open-at-once")
                    .output();
            broken = start("--to", cluster.newDirectory("broken").toString(), "--set", login);
            brokenRuns = cluster.serverOn("broken").isRunning();
            cluster.destroy(cluster.serverOn("broken"));

            for (String database : List.of("abroad", "metrics", "sorted")) {
                Cluster.execute(session, "DROP DATABASE " + database);
            }
            Cluster.archiveEverything(session);
            String stranger = "cluster.prod.connection=host=127.0.0.1 user=stranger";
            withoutLogin = start("--to", cluster.newDirectory("closed").toString(), "--set", stranger);
            cluster.destroy(cluster.serverOn("closed"));
            origin.stop();
            inPlace = start("--in-place", "--open-at-once", "--set", login);
        }
    }

    /** The server loads a library that its files do not name, as if it came from its command line. */
    private Path startWithLibraryThatNoFileNames() throws IOException, SQLException {
        origin.start();
        String loaded;
        Path libraries;
        try (Connection session = origin.connect()) {
            loaded = Cluster.text(session, "SHOW shared_preload_libraries");
            libraries = Path.of(Cluster.text(session, "SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'"));
        }
        origin.stop();
        Path library = cluster.newFile("gauges.so", Files.readAllBytes(libraries.resolve("lo.so")));
        Path file = origin.dataDirectory().resolve("postgresql.auto.conf");
        String before = Files.readString(file);
        Files.writeString(
                file,
                before
                        + "shared_preload_libraries = '%spg_stat_statements,%s'\n"
                                .formatted(loaded.isEmpty() ? "" : loaded + ",", library));
        origin.start();
        Files.writeString(file, before);
        return library;
    }

    private void define(Connection session, Path library) throws SQLException {
        Cluster.execute(session, "CREATE TABLE orders (id int); CREATE UNLOGGED TABLE carts (id int PRIMARY KEY)");
        Cluster.execute(session, "CREATE EXTENSION pg_stat_statements");
        Cluster.execute(session, "SELECT pg_create_logical_replication_slot('to_warehouse', 'pgoutput')");
        Cluster.execute(session, "SELECT pg_create_physical_replication_slot('of_standby')");
        for (String database : List.of("abroad", "metrics", "sorted", "locked ALLOW_CONNECTIONS false")) {
            Cluster.execute(session, "CREATE DATABASE " + database + " TEMPLATE template0");
        }
        try (Connection metrics = origin.connect("metrics");
                Connection sorted = origin.connect("sorted")) {
            Cluster.execute(
                    metrics, "CREATE FUNCTION changed() RETURNS trigger LANGUAGE c AS '" + library + "', 'lo_manage'");
            Cluster.execute(sorted, "CREATE COLLATION odd (locale = 'C'); CREATE DOMAIN word AS text COLLATE odd");
            Cluster.execute(
                    sorted,
                    "UPDATE pg_collation SET collcollate = '%1$s', collctype = '%1$s' WHERE collname = 'odd'"
                            .formatted(LOCALE));
        }
        hasIcu = Cluster.text(session, "SELECT count(*) > 1 FROM pg_collation WHERE collprovider = 'i'")
                .equals("t");
        if (hasIcu) {
            Cluster.execute(
                    session,
                    "CREATE DATABASE \"Aged\" TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de' COLLATION_VERSION '1.2'");
            Cluster.execute(session, "CREATE COLLATION german (provider = icu, locale = 'de', version = '3.4')");
            Cluster.execute(session, "CREATE TABLE names (name text COLLATE german)");
        }
        Cluster.execute(session, "UPDATE pg_database SET datcollate = '" + LOCALE + "' WHERE datname = 'abroad'");
    }

    private Programs.Outcome start(String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(List.of("--start", "--port", Integer.toString(ChildServer.freePort())));
        Programs.Outcome outcome = cluster.product().run("restore", all.toArray(String[]::new));
        System.out.println(outcome.said());
        return outcome;
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void plan_namesTheLocaleAndTheLibrariesThatWillBeMissing() {
        assertThat(plan)
                .contains("this host lacks the locale " + LOCALE + ", which database abroad needs")
                .containsPattern("this host lacks the library \\S+gauges.so")
                .contains("the origin preloaded pg_stat_statements, and the restored configuration does not");
        assertThat(inPlace.output()).doesNotContain("abroad");
    }

    @Test
    void planInPlace_namesLogicalSlotsAndUnloggedTables() {
        assertThat(plan)
                .containsPattern("logical replication slots are lost: to_warehouse\\.")
                .contains("unlogged tables come back empty: postgres.public.carts\n", "pg_prepared_xacts")
                .doesNotContain("of_standby");
    }

    @Test
    void start_withDatabasesThatCannotBeUsed_fails_andLeavesTheServerRunning() {
        assertThat(broken.exit()).as(broken.said()).isEqualTo(7);
        assertThat(broken.errors())
                .contains("2 databases cannot be used")
                .containsPattern("abroad: .*" + LOCALE)
                .containsPattern("metrics: .*gauges.so")
                .containsPattern("sorted: .*" + LOCALE)
                .contains("cannot be used: abroad, sorted\n");
        assertThat(brokenRuns).isTrue();
    }

    @Test
    void start_withoutALogin_succeeds_andSaysThatNothingWasChecked() {
        assertThat(withoutLogin.exit()).as(withoutLogin.said()).isZero();
        assertThat(withoutLogin.output()).contains("the databases were not checked");
    }

    @Test
    void startInPlace_namesPreparedTransactionsAndUnloggedTables() {
        assertThat(inPlace.exit()).as(inPlace.said()).isZero();
        assertThat(inPlace.output())
                .contains("hold their locks again: 'payment 7' in postgres")
                .contains("unlogged tables are empty: postgres.public.carts\n")
                .contains(
                        "does not preload pg_stat_statements as the origin did, so its extension may fail in postgres")
                .contains("not checked: database locked");
    }

    @Test
    void start_namesChangedCollationVersions_andTheReindex() {
        assumeTrue(hasIcu, "needs: a PostgreSQL with ICU");
        assertThat(inPlace.output())
                .contains("from version 1.2 to", "from version 3.4 to")
                .contains("REINDEX DATABASE \"Aged\"; ALTER DATABASE \"Aged\" REFRESH COLLATION VERSION;")
                .contains("REINDEX DATABASE postgres; ALTER COLLATION public.german REFRESH VERSION;");
    }
}
