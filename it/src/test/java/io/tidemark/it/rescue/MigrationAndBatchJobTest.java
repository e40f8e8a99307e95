package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** The ways back from a migration and from a batch job, through pipes. With pg_tde, no command here gets the option for plain text. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MigrationAndBatchJobTest {
    private static final String SECRET = "top-secret-value";

    private final UndoBench bench;
    private final Connection session;

    MigrationAndBatchJobTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.newDatabase("shop", "UTF8");
        Cluster.execute(
                session,
                "CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.last_update := clock_timestamp(); RETURN NEW; END'");
        bench.cluster.backup(bench.server);
    }

    @AfterAll
    void close() throws SQLException {
        session.close();
        bench.close();
    }

    private List<String> create(String table, int rows) throws SQLException {
        Cluster.execute(session, """
            CREATE TABLE @ (id integer PRIMARY KEY, price integer, stock integer, last_update timestamptz, note text);
            INSERT INTO @ SELECT i, i, 5, now(), '%s ' || i FROM generate_series(1, %d) i;
            CREATE TRIGGER stamp BEFORE UPDATE ON @ FOR EACH ROW EXECUTE FUNCTION stamp()""".replace("@", table).formatted(SECRET, rows));
        return UndoBench.rows(session, table);
    }

    private String now() throws SQLException {
        return Cluster.text(session, "SELECT clock_timestamp()");
    }

    private String pipe(String psqlOptions, String... options) throws SQLException {
        return bench.typed(options) + " --out - | " + bench.psqlFor("shop") + " " + psqlOptions;
    }

    private void requireNoPlainText() {
        assertThat(bench.scratch).isEmptyDirectory();
        if (bench.cluster.isEncrypted()) {
            assertThat(bench.shell("grep -rlF " + SECRET + " " + bench.server.dataDirectory() + "/base "
                                    + bench.server.dataDirectory() + "/pg_wal")
                            .output())
                    .isEmpty();
        }
    }

    @Test
    void droppedColumn_comesBackWithThreeCommands() throws SQLException {
        List<String> before = create("film", 1000);
        Cluster.execute(session, "ALTER TABLE film DROP note");

        Programs.Outcome first = bench.must(pipe(
                "-1 -v ON_ERROR_STOP=1",
                "--table=film",
                "--before=alter table film drop column note",
                "--load-as=film_before"));
        bench.must(first.errors().replaceFirst("(?s).*\nthen +([^\n]*).*", "$1"));
        Cluster.execute(session, "DROP TABLE film_before");

        assertThat(UndoBench.rows(session, "film")).isEqualTo(before);
        requireNoPlainText();
    }

    @Test
    void page_showsADroppedColumn_andItsCommandsBringBackATableAndASchema() throws Exception {
        List<String> rows = create("\"Odd 'one\"", 10);
        Cluster.execute(session, "CREATE SCHEMA acme; CREATE SCHEMA kept");
        List<String> inSchema = create("acme.tenant", 20);
        create("kept.last", 5);
        Cluster.execute(session, "ALTER TABLE kept.last DROP note");
        Cluster.execute(session, "DROP TABLE kept.last");
        Cluster.execute(session, "DROP TABLE \"Odd 'one\"");
        Cluster.execute(session, "DROP SCHEMA acme CASCADE");
        Cluster.archiveEverything(session);

        String page = bench.cluster.run("timeline", "--html").output();
        List<String> offers = Pattern.compile("<code>((?!</code>).)*extract.*?</code>")
                .matcher(page)
                .results()
                .map(code -> code.group()
                        .replaceAll("<[^>]*>", "")
                        .replace("&quot;", "\"")
                        .replace("&#39;", "'"))
                .filter(offer -> offer.matches(".*(kept|Odd|acme).*"))
                .toList();

        assertThat(page).contains("dropped a column of shop.kept.last");
        assertThat(offers).hasSize(3);
        assertThat(offers.get(0))
                .as("a schema that has only lost its last table")
                .contains("--table shop.kept.last");
        bench.must(asTyped(offers.get(1)));
        assertThat(UndoBench.rows(session, "\"Odd 'one\"")).isEqualTo(rows);
        bench.load(bench.must(asTyped(offers.get(2))));
        assertThat(UndoBench.rows(session, "acme.tenant")).isEqualTo(inSchema);
        requireNoPlainText();
    }

    /** Adds what a user's host has by default: the program, the place for scratch servers, and the way to the server. */
    private String asTyped(String offer) throws SQLException {
        return offer.replaceFirst("^tidemark extract --config \\S+", Matcher.quoteReplacement(bench.typed()))
                .replace(
                        " psql -X",
                        " psql -X -d "
                                + ShellWord.of(
                                        bench.cluster.connection(bench.server).replaceAll("dbname=\\S+", "")));
    }

    @Test
    void period_isListed_andUndoneWithTwoRecoveries_butForTheRowsThatOtherWorkHasChangedToo() throws SQLException {
        create("item", 400);
        String from = now();
        List<String> good = new ArrayList<>();
        for (int id = 1; id <= 300; id++) {
            Cluster.execute(session, "UPDATE item SET price = 0 WHERE id = " + id);
            if (id == 100) {
                good.add(UndoBench.commit(session, "UPDATE item SET stock = 4 WHERE id IN (7, 207, 307)"));
                good.add(UndoBench.commit(session, "INSERT INTO item (id, price) VALUES (401, 401), (402, 402)"));
                Cluster.execute(session, "DELETE FROM item WHERE id = 402");
            }
        }
        String to = now();
        Cluster.execute(session, "UPDATE item SET stock = 3 WHERE id = 9");
        List<String> spoilt = UndoBench.rows(session, "item");
        String[] period = {
            "--undo", "--table=item", "--from=" + from, "--to=" + to, "--leave-out=" + String.join(",", good)
        };

        assertThat(bench.must(bench.typed(period) + " --out - --dry-run").output())
                .contains("301 transactions to undo")
                .containsPattern(good.get(0) + " +stays +shop.public.item: 3 updated");
        Programs.Outcome refused = bench.shell(pipe("", period));
        assertThat(refused.exit()).as(refused.said()).isEqualTo(3);
        assertThat(refused.output())
                .contains("Rows with conflicts: 4 ", "1 of them were inserted by a transaction that is left out")
                .containsPattern("\\(7\\) +\\| a transaction that is left out")
                .containsPattern("\\(207\\) +\\| a transaction that is left out")
                .containsPattern("\\(9\\) +\\| it has been changed since");
        assertThat(refused.errors().split("\nbackup ", -1))
                .as("the plans of two recoveries")
                .hasSize(3);
        assertThat(UndoBench.rows(session, "item")).isEqualTo(spoilt);

        assertThat(bench.must(pipe("-v skip_conflicts=on", period)).output()).contains("NOT undone completely");
        assertThat(Cluster.texts(session, "SELECT id FROM item WHERE price <> id ORDER BY 1"))
                .containsExactly("7", "9", "207");
        assertThat(Cluster.texts(session, "SELECT id FROM item WHERE stock IS DISTINCT FROM 5 ORDER BY 1"))
                .containsExactly("7", "9", "207", "307", "401");
        requireNoPlainText();
    }

    @Test
    void column_isSetBackAlone_althoughATriggerAndLaterWorkHaveChangedOthers() throws SQLException {
        create("ware", 50);
        String xid = UndoBench.commit(
                session,
                "UPDATE ware SET price = 0, note = 'stays'; DELETE FROM ware WHERE id = 1; INSERT INTO ware VALUES (51, 51)");
        Cluster.execute(session, "UPDATE ware SET stock = 4 WHERE id < 20");
        List<String> others = UndoBench.rows(session, "(SELECT id, stock, last_update, note FROM ware)");
        assertThat(bench.shell(pipe("", "--undo", "--xid=" + xid, "--column=prize"))
                        .said())
                .contains("no", "column 'prize'");
        String commands = pipe("", "--undo", "--xid=" + xid, "--column=price");

        assertThat(bench.must(commands).errors())
                .contains("0 deleted rows to insert, 49 updated rows to set back (price)");

        assertThat(Cluster.texts(session, "SELECT id FROM ware WHERE price <> id"))
                .isEmpty();
        assertThat(UndoBench.rows(session, "(SELECT id, stock, last_update, note FROM ware)"))
                .isEqualTo(others);
        assertThat(bench.must(commands).output()).contains("Nothing was changed");
    }

    @Test
    void scriptThatIsCutOffOrDamaged_commitsNothing_andAFailedExtractFailsItsPipe() throws SQLException, IOException {
        create("part", 200);
        String xid = UndoBench.commit(session, "DELETE FROM part WHERE id > 10");
        List<String> left = UndoBench.rows(session, "part");
        bench.rescue(0, "--table=part", "--before=delete from part", "--data-only", "--out=rows.sql");
        bench.rescue(0, "--undo", "--xid=" + xid, "--out=undo.sql");
        String psql = " | " + bench.psqlFor("shop") + " -1 -v ON_ERROR_STOP=1";

        for (String file : List.of("rows.sql", "undo.sql")) {
            String script = Files.readString(bench.files.resolve(file));
            for (int end : List.of(
                    script.indexOf("\n", script.indexOf(SECRET + " 100")) + 1,
                    script.indexOf("\n\\.\n") + 4,
                    script.indexOf("CLOSE tidemark"))) {
                assertThat(bench.shell("head -c " + end + " " + file + psql).exit())
                        .as(file + " up to " + end)
                        .isNotZero();
                assertThat(UndoBench.rows(session, "part")).isEqualTo(left);
            }
        }
        assertThat(bench.shell("sed 's/value 150$/value 151/' rows.sql" + psql).errors())
                .contains("would differ from those at the target");
        assertThat(bench.shell(pipe("-1 -v ON_ERROR_STOP=1", "--table=no_such_table", "--database=shop", "--data-only"))
                        .exit())
                .isEqualTo(3);
        assertThat(UndoBench.rows(session, "part")).isEqualTo(left);
    }

    @Test
    void withPgTde_aFileIsRefused_andTheHintHasThePipe() throws SQLException {
        assumeTrue(bench.cluster.isEncrypted(), "needs: -Dtidemark.encrypted=true");
        List<String> before = create("tool", 100);
        Cluster.execute(session, "TRUNCATE tool");
        String typed = bench.typed("--table=tool", "--before=truncate tool", "--data-only");

        Programs.Outcome redirected = bench.shell(typed + " --out - >plain.sql");
        Programs.Outcome refused = bench.shell(typed + " --out tool.sql");

        assertThat(List.of(redirected.exit(), refused.exit())).containsOnly(8);
        assertThat(bench.files.resolve("plain.sql")).isEmptyFile();
        bench.must(bench.cluster.product().launcher()
                + refused.errors().replaceFirst("(?s).*needs no file: tidemark([^\n]*).*", "$1"));
        assertThat(UndoBench.rows(session, "tool")).isEqualTo(before);
        requireNoPlainText();
    }

    @Test
    void schemaPublic_isLoadedBesideItself_alsoIfItHoldsPgTde() throws SQLException {
        try (Connection crm = bench.newDatabase("crm", "UTF8")) {
            Cluster.execute(crm, "CREATE TABLE client AS SELECT 1 AS id");

            bench.load(bench.rescue(0, "--schema=crm.public", "--load-as=public_before", "--out=public.dump"));

            assertThat(UndoBench.rows(crm, "public_before.client")).containsExactly("(1)");
        }
    }
}
