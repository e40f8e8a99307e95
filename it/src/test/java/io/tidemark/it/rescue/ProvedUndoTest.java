package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** An undo gives the tables the rows that they had before, or it refuses and names the changes that it cannot explain. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ProvedUndoTest {
    private final UndoBench bench;
    private final Connection session;

    ProvedUndoTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.newDatabase("shop", "UTF8");
        Cluster.execute(session, PgTde.UNENFORCED);
    }

    /** No test replays the WAL of the others. */
    @BeforeEach
    void backUp() {
        bench.cluster.backup(bench.server);
    }

    @AfterAll
    void close() throws SQLException {
        session.close();
        bench.close();
    }

    /** The last columns have names that the undo's own queries use. */
    private List<String> create(String table, int rows) throws SQLException {
        Cluster.execute(
                session,
                "CREATE TABLE @ (id serial PRIMARY KEY, price integer, note text, n integer, r integer, t integer); INSERT INTO @ (price, note) SELECT i, 'n' || i FROM generate_series(1, %d) i"
                        .replace("@", table)
                        .formatted(rows));
        return UndoBench.rows(session, table);
    }

    private String now() throws SQLException {
        return Cluster.text(session, "SELECT clock_timestamp()");
    }

    private void switchSegment() throws SQLException {
        Cluster.execute(session, "SELECT pg_current_xact_id(), pg_logical_emit_message(true, 'test', 'other work')");
        Cluster.execute(session, "SELECT pg_switch_wal()");
    }

    private String undo(String... options) throws SQLException {
        return bench.typed(options) + " --undo --out - | " + bench.psqlFor("shop");
    }

    private String period(String table, String from) throws SQLException {
        return undo("--table=" + table, "--from=" + from, "--to=" + now());
    }

    private String refusal(String command, String table) throws SQLException {
        List<String> rows = UndoBench.rows(session, table);
        Programs.Outcome outcome = bench.shell(command);
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(3);
        assertThat(UndoBench.rows(session, table)).isEqualTo(rows);
        return outcome.errors();
    }

    @Test
    void reloadJob_comesBack_andTheApplicationCanInsertAgain() throws SQLException {
        List<String> before = create("orders", 1000);
        String from = now();
        Cluster.execute(session, "TRUNCATE orders RESTART IDENTITY");
        Cluster.execute(session, "INSERT INTO orders (price) SELECT 0 FROM generate_series(1, 500)");

        Programs.Outcome undone = bench.must(period("orders", from));

        assertThat(UndoBench.rows(session, "orders")).isEqualTo(before);
        assertThat(undone.errors()).as("a real run has no list").doesNotContain("truncated");
        assertThat(Cluster.text(session, "INSERT INTO orders DEFAULT VALUES RETURNING id > 1000"))
                .isEqualTo("t");
    }

    @Test
    void truncationWithACascade_isUndoneAsOneTransaction() throws SQLException {
        List<String> parents = create("client", 50);
        Cluster.execute(
                session,
                "CREATE TABLE visit (client integer PRIMARY KEY REFERENCES client); INSERT INTO visit VALUES (1), (2)");
        UndoBench.commit(
                session, "UPDATE client SET price = 0; TRUNCATE client CASCADE; INSERT INTO client VALUES (2)");

        bench.must(undo("--before=truncate client"));

        assertThat(UndoBench.rows(session, "client")).isEqualTo(parents);
        assertThat(UndoBench.rows(session, "visit")).hasSize(2);
    }

    @Test
    void transactionThatIsOpenAtTheStart_isFoundByEachCommand_andUndone() throws SQLException {
        List<String> before = create("item", 200);
        try (Connection slow = bench.server.connect("shop")) {
            Cluster.execute(slow, "BEGIN; UPDATE item SET price = 0 WHERE id <= 100");
            String xid = Cluster.text(slow, "SELECT pg_current_xact_id()");
            switchSegment();
            bench.cluster.backup(bench.server);
            switchSegment();
            String from = now();
            Cluster.execute(slow, "COMMIT");
            Cluster.execute(session, "DELETE FROM item WHERE id = 200");
            String command = period("item", from);

            assertThat(bench.cluster
                            .run("wal", "find", "--table=item", "--from=" + from)
                            .output())
                    .containsPattern(xid + " +shop.public.item: 100 updated");
            assertThat(bench.must(bench.typed("--undo", "--before=update item", "--since=" + from, "--dry-run"))
                            .output())
                    .contains(xid, "100 updated");
            bench.must(command);
        }
        assertThat(UndoBench.rows(session, "item")).isEqualTo(before);
    }

    @Test
    void transactionThatTheSearchCannotSee_makesTheProofRefuse(TestEnvironment environment)
            throws SQLException, IOException {
        try (UndoBench own = new UndoBench(environment, Cluster.of(environment));
                Connection quick = own.server.connect();
                Connection slow = own.server.connect()) {
            Cluster.execute(
                    quick,
                    "CREATE TABLE part (id integer PRIMARY KEY, price integer); INSERT INTO part SELECT i, i FROM generate_series(1, 10000) i");
            Cluster.execute(quick, "SELECT pg_switch_wal()");
            Cluster.execute(slow, "BEGIN; DELETE FROM part WHERE id = 5000");
            String xid = Cluster.text(slow, "SELECT pg_current_xact_id()");
            String segment = Cluster.text(quick, "SELECT pg_walfile_name(pg_switch_wal())");
            own.cluster.backup(own.server);
            String from = Cluster.text(quick, "SELECT clock_timestamp()");
            Cluster.execute(quick, "UPDATE part SET price = 0 WHERE id = 1");
            Cluster.execute(slow, "COMMIT");
            String to = Cluster.text(quick, "SELECT clock_timestamp()");
            // As after an expiry, the archive begins with the second backup.
            removeUpTo(own.cluster.directory(), segment);

            Programs.Outcome refused =
                    own.extract(8, "--undo", "--table=part", "--from=" + from, "--to=" + to, "--out=part.sql");

            assertThat(refused.errors())
                    .contains("public.part has changes that the period of 1 transaction does not explain")
                    .contains("changed or locked by transaction " + xid)
                    .contains(own.cluster.isEncrypted() ? "ctid (22,28)" : "(5000)");
            assertThat(own.files).isEmptyDirectory();
        }
    }

    private static void removeUpTo(Path cluster, String last) throws IOException {
        try (Stream<Path> files = Files.walk(cluster)) {
            for (Path file : files.filter(one -> one.toString().matches(".*/wal/.*/[0-9A-F]{24}[^/]*"))
                    .filter(one -> one.getFileName().toString().substring(0, 24).compareTo(last) <= 0)
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    @Test
    void ddlWithinAPeriod_isNamed_beforeAnyRecoveryIfTheWalShowsIt() throws SQLException {
        create("film", 20);
        String from = now();
        Cluster.execute(session, "UPDATE film SET price = 0");
        String added = UndoBench.commit(session, "ALTER TABLE film ADD length integer");
        assertThat(refusal(period("film", from), "film"))
                .contains("transaction " + added + " has added column length of public.film");

        String replaced = UndoBench.commit(session, "ALTER TABLE film DROP note, ADD note text");
        assertThat(refusal(period("film", from), "film"))
                .contains("transaction " + replaced, "dropped column 3 of table shop.public.film")
                .doesNotContain("\nbackup ");
        assertThat(bench.cluster.run("wal", "find", "--table=film").output())
                .containsPattern("Transaction " + replaced + ", at .*, dropped column 3 of table shop.public.film");
    }

    @Test
    void xml_keepsItsDeclarationAndItsEmptyLine() throws SQLException {
        Cluster.execute(session, """
            CREATE TABLE page (id integer PRIMARY KEY, body xml, parts xml[], seen integer, language regconfig, about regclass);
            CREATE TEXT SEARCH CONFIGURATION own (COPY = english);
            INSERT INTO page SELECT i, x, ARRAY[x], 0, 'own', 'page'
            FROM generate_series(1, 3) i, CAST(E'<?xml version="1.0"?>\\n\\n<a/>' AS xml) x""");
        String stored = "(SELECT id, body::text, parts::text[], seen, language, about FROM page)";
        List<String> before = UndoBench.rows(session, stored);
        String xid = UndoBench.commit(
                session,
                "DELETE FROM page WHERE id = 1; UPDATE page SET seen = 1 WHERE id = 2; UPDATE page SET body = E'\\n\\n<a/>' WHERE id = 3");

        bench.must(undo("--xid=" + xid));

        assertThat(UndoBench.rows(session, stored)).isEqualTo(before);
    }
}
