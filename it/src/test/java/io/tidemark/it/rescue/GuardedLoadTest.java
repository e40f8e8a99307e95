package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** With pg_tde, no printed command writes a temporary file, however little memory the server gives its sessions. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class GuardedLoadTest {
    private static final String SECRET = "top-secret-value";

    private final UndoBench bench;

    GuardedLoadTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.encrypted(environment), 16);
    }

    @AfterAll
    void close() {
        bench.close();
    }

    private Connection database(String name) throws SQLException {
        Connection session = bench.newDatabase(name, "UTF8");
        Cluster.execute(session, """
                SET maintenance_work_mem = '64MB'; SET max_parallel_maintenance_workers = 0;
                CREATE SCHEMA acme; CREATE TABLE acme.card (id integer PRIMARY KEY, number text, holder text);
                CREATE INDEX ON acme.card (number); ALTER TABLE acme.card SET (parallel_workers = 2);
                INSERT INTO acme.card SELECT i, '%s ' || md5(i::text), 'h' FROM (SELECT generate_series(1, 40000) i) numbers;
                ALTER ROLE ALL SET work_mem = '64kB'; ALTER ROLE ALL SET maintenance_work_mem = '1MB'""".formatted(SECRET));
        return session;
    }

    /** A session reports its files when it ends. */
    private void requireNoTemporaryFile(String database) throws SQLException {
        try (Connection session = bench.server.connect(database)) {
            assertThat(Cluster.text(session, "SELECT count(number) FROM acme.card"))
                    .isEqualTo("40000");
            while (!Cluster.texts(
                            session,
                            "SELECT pid FROM pg_stat_activity WHERE application_name IN ('psql', 'pg_restore')")
                    .isEmpty()) {
                Thread.onSpinWait();
            }
            assertThat(Cluster.text(
                            session, "SELECT temp_bytes FROM pg_stat_database WHERE datname = current_database()"))
                    .isEqualTo("0");
        }
        assertThat(bench.shell("grep -rlF " + SECRET + " " + bench.server.dataDirectory() + "/base")
                        .output())
                .isEmpty();
    }

    @Test
    void databaseAndSchema_buildTheirIndexesInMemory_orFail() throws SQLException {
        try (Connection session = database("shop")) {
            bench.load(bench.rescue(0, "--database=shop", "--load-as=beside", "--out=shop.dump"));
            requireNoTemporaryFile("beside");

            Cluster.execute(session, "DROP SCHEMA acme CASCADE");
            Programs.Outcome report = bench.rescue(0, "--before=drop schema acme", "--out=acme.dump");
            assertThat(bench.shell(UndoBench.commands(report.output()).replace("=1GB", "=1MB"))
                            .errors())
                    .contains("temp_file_limit");
            assertThat(report.output()).contains("raise work_mem and maintenance_work_mem");
            bench.load(report);
            requireNoTemporaryFile("shop");
        }
    }

    @Test
    void columnsAndCsv_comeBackInMemory_orFail() throws SQLException {
        try (Connection session = database("crm")) {
            Cluster.execute(session, "ALTER TABLE acme.card DROP number, ALTER holder TYPE varchar(5)");
            String before = "--before=alter table acme.card drop column number";
            List<String> commands = List.of(
                    UndoBench.commands(bench.rescue(0, "--table=acme.card", before, "--load-as=was", "--out=was.sql")
                                    .output())
                            .split(" && "));
            bench.must(commands.get(0));

            String refusal = bench.shell(commands.get(1).replace("1GB", "1MB")).errors();
            assertThat(refusal).contains("raise work_mem and maintenance_work_mem");
            bench.must(commands.get(1));
            requireNoTemporaryFile("crm");

            Programs.Outcome csv = bench.rescue(0, "--table=acme.card", before, "--out=card.csv");
            Cluster.execute(session, "TRUNCATE acme.card");
            assertThat(csv.output()).contains("temp_file_limit=0");
            bench.load(csv);
            requireNoTemporaryFile("crm");
        }
    }

    @Test
    void undoOfAPlainTable_readsTheEncryptedOnesThatReferToIt_inMemory() throws SQLException {
        try (Connection session = database("bank")) {
            Cluster.execute(session, PgTde.UNENFORCED + """
                    SET work_mem = '64MB'; CREATE TABLE issued (number text PRIMARY KEY) USING heap;
                    INSERT INTO issued SELECT 'old ' || i FROM generate_series(1, 100) i;
                    ALTER TABLE acme.card ADD FOREIGN KEY (number) REFERENCES issued NOT VALID""");
            bench.cluster.backup(bench.server);
            String xid = UndoBench.commit(session, "INSERT INTO issued SELECT generate_series(1, 20000)");

            bench.must(bench.typed("--undo", "--xid=" + xid, "--out=-") + " | " + bench.psqlFor("bank"));

            assertThat(Cluster.text(session, "SELECT count(*) FROM issued")).isEqualTo("100");
            requireNoTemporaryFile("bank");
        }
    }

    @Test
    void historyOfRows_putsNoValueAndNoKeyIntoAFile() throws SQLException, IOException {
        try (Connection session = bench.newDatabase("clinic", "UTF8")) {
            Cluster.execute(
                    session,
                    "CREATE TABLE patient (id integer PRIMARY KEY, credit integer); INSERT INTO patient VALUES (42, 1)");
            bench.cluster.backup(bench.server);
            String xid = UndoBench.commit(session, "UPDATE patient SET credit = 0");
            String command = bench.typed("--undo", "--xid=" + xid, "--dry-run");

            assertThat(bench.shell(command + " --where 'id = 42' >values").exit())
                    .isEqualTo(8);
            bench.must(command + " >list");

            assertThat(bench.files.resolve("values")).isEmptyFile();
            assertThat(Files.readString(bench.files.resolve("list")))
                    .contains("credit", "Keys are left out")
                    .doesNotContain("(42)");
        }
    }
}
