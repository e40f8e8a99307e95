package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Who can load the scripts of {@code extract} into tables whose policies apply to their owner too. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RowSecurityTest {
    private static final String TABLES = """
        CREATE ROLE keeper LOGIN PASSWORD 'scratch';
        CREATE ROLE rescuer LOGIN PASSWORD 'scratch' BYPASSRLS IN ROLE keeper;
        GRANT SET ON PARAMETER session_replication_role, temp_file_limit TO keeper;
        CREATE SCHEMA shop AUTHORIZATION keeper;
        SET ROLE keeper;
        CREATE TABLE shop.open (id integer PRIMARY KEY);
        CREATE TABLE shop.tenant (id integer PRIMARY KEY);
        CREATE TABLE shop.note (id integer PRIMARY KEY, tenant integer REFERENCES shop.tenant);
        INSERT INTO shop.open SELECT generate_series(1, 10);
        INSERT INTO shop.tenant SELECT generate_series(1, 10);
        INSERT INTO shop.note VALUES (1, 1), (2, 2);
        ALTER TABLE shop.tenant ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE POLICY even ON shop.tenant USING (id % 2 = 0);
        RESET ROLE""";

    private UndoBench bench;
    private Connection session;
    private String deletion;
    private String ofNotes;
    private List<String> all;

    @BeforeAll
    void start(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.server.connect();
        Cluster.execute(session, TABLES);
        all = rows();
        deletion = UndoBench.commit(session, "DELETE FROM shop.note; DELETE FROM shop.open; DELETE FROM shop.tenant");
        Cluster.execute(session, "INSERT INTO shop.tenant VALUES (1); INSERT INTO shop.note VALUES (1, 1)");
        ofNotes = UndoBench.commit(session, "DELETE FROM shop.note");
    }

    @AfterAll
    void stop() throws SQLException {
        session.close();
        bench.close();
    }

    @Test
    void undo_namesWhoCanLoadIt_andTheOwnerAloneChangesNothing() throws SQLException, IOException {
        String said = bench.extract(0, "--undo", "--xid", deletion, "--out", "undo.sql")
                .output();

        assertThat(said).containsPattern("privilege .*BYPASSRLS.*shop.tenant");
        loadsOnlyWithBypass(said, "undo.sql");
    }

    @Test
    void undo_ofRowsThatReferToSuchATable_namesItToo() throws SQLException {
        String said = bench.extract(0, "--undo", "--xid", ofNotes, "--out", "notes.sql")
                .output();
        Cluster.execute(session, "TRUNCATE shop.tenant, shop.note; INSERT INTO shop.tenant VALUES (1)");

        assertThat(said).containsPattern("privilege .*BYPASSRLS.*shop.tenant");
        Programs.Outcome owner = as("keeper", printed(said) + " -v skip_conflicts=on");
        assertThat(owner.exit()).as(owner.said()).isEqualTo(3);
        assertThat(UndoBench.rows(session, "shop.note")).isEmpty();
        Programs.Outcome rescuer = as("rescuer", printed(said));
        assertThat(rescuer.exit()).as(rescuer.said()).isZero();
        assertThat(UndoBench.rows(session, "shop.note")).containsExactly("(1,1)");
    }

    @Test
    void dataOnly_namesWhoCanLoadIt_andTheOwnerAloneChangesNothing() throws SQLException, IOException {
        String said = bench.extract(
                        0,
                        "--table=postgres.shop.open",
                        "--table=shop.tenant",
                        "--table=shop.note",
                        "--xid=" + deletion,
                        "--exclusive",
                        "--data-only",
                        "--pg-dump=" + bench.pgDump,
                        "--out=rows.sql")
                .output();

        Cluster.execute(session, "TRUNCATE shop.open, shop.tenant, shop.note");
        // With these options, psql would go on after an error, and commit the other tables.
        Programs.Outcome lenient = as("keeper", printed(said) + " -v ON_ERROR_STOP=0 -v ON_ERROR_ROLLBACK=on");
        assertThat(rows()).as(lenient.said()).isEmpty();
        assertThat(lenient.exit()).as(lenient.said()).isEqualTo(3);
        assertThat(said).containsPattern("privilege .*BYPASSRLS.*shop.tenant");
        loadsOnlyWithBypass(said, "rows.sql");
    }

    private void loadsOnlyWithBypass(String said, String file) throws SQLException, IOException {
        assertThat(Files.readString(bench.files.resolve(file)).lines().limit(12))
                .anyMatch(line -> line.startsWith("--") && line.contains("BYPASSRLS"));
        Cluster.execute(session, "TRUNCATE shop.open, shop.tenant, shop.note");
        Programs.Outcome owner = as("keeper", printed(said));
        assertThat(owner.exit()).as(owner.said()).isEqualTo(3);
        assertThat(owner.errors()).contains("shop.tenant", "role keeper", "BYPASSRLS");
        assertThat(rows()).isEmpty();

        for (String role : List.of("rescuer", "postgres")) {
            Cluster.execute(session, "TRUNCATE shop.open, shop.tenant, shop.note");
            Programs.Outcome load = as(role, printed(said));
            assertThat(load.exit()).as(load.said()).isZero();
            assertThat(rows()).as(role).isEqualTo(all);
        }
    }

    private static String printed(String said) {
        return said.lines()
                .filter(line -> line.startsWith("next "))
                .map(line -> line.substring(line.indexOf("psql ")))
                .findFirst()
                .orElseThrow();
    }

    private Programs.Outcome as(String role, String command) {
        return bench.shell("PGHOST=127.0.0.1 PGPASSWORD=scratch PGUSER=" + role + " " + command);
    }

    private List<String> rows() throws SQLException {
        return Cluster.texts(session, """
            SELECT 'open' || t FROM shop.open t UNION ALL SELECT 'tenant' || t FROM shop.tenant t
            UNION ALL SELECT 'note' || t FROM shop.note t ORDER BY 1""");
    }
}
