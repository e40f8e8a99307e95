package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code extract --undo} shows what was done to single rows, and sets back those that the user chooses. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RowHistoryTest {
    private final UndoBench bench;
    private final Connection session;

    RowHistoryTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment), Map.of("wal_compression", "pglz"), 1);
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

    private void create(String table) throws SQLException {
        Cluster.execute(
                session,
                "CREATE TABLE @ (customer_id integer PRIMARY KEY, email text, credit integer); INSERT INTO @ SELECT i, 'c' || i || '@example.com', i FROM generate_series(1, 100) i"
                        .replaceAll("@(?!e)", table));
    }

    private String now() throws SQLException {
        return Cluster.text(session, "SELECT clock_timestamp()");
    }

    private String period(String table, String from, String... more) throws SQLException {
        List<String> options =
                new ArrayList<>(List.of("--undo", "--table=" + table, "--from=" + from, "--to=" + now()));
        options.addAll(List.of(more));
        return bench.typed(options.toArray(String[]::new));
    }

    private String shown(String command) {
        String output = bench.must(command + " --dry-run | cat").output();
        System.out.println(output);
        return output;
    }

    @Test
    void historyOfOneRow_takesOneCommand() throws SQLException {
        create("customer");
        String from = now();
        String email = UndoBench.commit(session, "UPDATE customer SET email = 'a, \"b\"' WHERE customer_id = 42");
        String other = UndoBench.commit(session, "UPDATE customer SET credit = 0 WHERE customer_id = 7");
        String credit = UndoBench.commit(session, "UPDATE customer SET credit = NULL WHERE customer_id > 40");

        assertThat(shown(period("customer", from, "--where=customer_id = 42")))
                .containsPattern(email + " +undo +public.customer \\(42\\) +updated +email\n")
                .containsPattern(credit + " +undo +public.customer \\(42\\) +updated +credit\n")
                .containsPattern("email +c42@example.com -> a, \"b\"\n")
                .containsPattern("credit +42 -> NULL\n")
                .doesNotContain(" " + other + " ", "(43)");
        assertThat(shown(period("customer", from, "--where=customer_id = 42", "--json"))
                        .replaceAll("\\s", ""))
                .contains("\"before\":{\"customer_id\":\"42\",\"email\":\"c42@example.com\",\"credit\":\"42\"}");
    }

    @Test
    void badHalfOfAMixedJob_showsInTheList_andIsUndoneByOneCommand() throws SQLException {
        create("member");
        String from = now();
        String bad = "";
        String good = "";
        for (int id = 1; id <= 20; id++) {
            bad = UndoBench.commit(session, "UPDATE member SET email = 'none' WHERE customer_id = " + id);
            good = UndoBench.commit(session, "UPDATE member SET credit = 0 WHERE customer_id = " + (50 + id));
        }
        Cluster.execute(
                session,
                "DELETE FROM member WHERE customer_id IN (30, 90); INSERT INTO member VALUES (101, 'none'), (102, 'new')");

        assertThat(shown(period("member", from)))
                .containsPattern(bad + " +undo +shop.public.member: 1 updated +email +\\(20\\)")
                .containsPattern(good + " +undo +shop.public.member: 1 updated +credit +\\(70\\)");
        Programs.Outcome undone =
                bench.must(period("member", from, "--where=member.email IN ('none', 'c30@example.com')") + " --out - | "
                        + bench.psqlFor("shop"));

        assertThat(undone.output()).contains("is undone in these rows");
        assertThat(Cluster.texts(
                        session, "SELECT email FROM member WHERE email <> 'c' || customer_id || '@example.com'"))
                .containsExactly("new");
        assertThat(Cluster.text(session, "SELECT count(*) || ' ' || count(*) FILTER (WHERE credit = 0) FROM member"))
                .isEqualTo("100 20");
    }

    @Test
    void conditionThatIsWrongOrWrites_isRefused() throws SQLException {
        create("guest");
        Cluster.execute(session, "CREATE SEQUENCE ticket; GRANT ALL ON ticket TO PUBLIC");
        String xid = UndoBench.commit(session, "DELETE FROM guest WHERE customer_id < 9");

        for (String condition : List.of("customer = 4", "nextval('ticket') > 0", "true); SELECT (1")) {
            assertThat(bench.extract(2, "--undo", "--xid=" + xid, "--where=" + condition, "--out=guest.sql")
                            .errors())
                    .contains("--where has failed on public.guest");
        }
        assertThat(bench.extract(8, "--undo", "--xid=" + xid, "--where=customer_id = 9", "--out=guest.sql")
                        .errors())
                .contains("no row that matches --where");
        assertThat(bench.files.resolve("guest.sql")).doesNotExist();
    }

    /** The rows have NULLs, short, long and stored-away values, a dropped and an added column, and move between pages. */
    @Test
    void columnsOfEachDrawnUpdate_areThoseThatItHasChanged() throws SQLException {
        Random random = new Random(151);
        Cluster.execute(session, """
            CREATE TABLE wide (id integer PRIMARY KEY, a smallint, gone text, b text, c bigint, d text, e boolean, f numeric);
            INSERT INTO wide SELECT i, 1, 'x', 'b', 1, repeat('d', 300), true, 1 FROM generate_series(1, 200) i;
            ALTER TABLE wide DROP gone, ADD g text""");
        Map<String, String> changes = Map.of(
                "a", "CASE WHEN a % 3 = 0 THEN NULL ELSE coalesce(a, 0) + 1 END",
                "b", "b || repeat('b', 70)",
                "c", "c + 1",
                "d", "(SELECT string_agg(md5(random()::text), '') FROM generate_series(1, 200))",
                "e", "NOT e",
                "f", "f * 1000",
                "g", "CASE WHEN g IS NULL THEN '' END");
        String from = now();
        Cluster.execute(session, "INSERT INTO wide SELECT i, 1, 'b', 1, 'd', true, 1 FROM generate_series(201, 202) i");
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            Set<String> columns = new TreeSet<>();
            random.ints(1 + random.nextInt(3), 'a', 'h').forEach(letter -> columns.add(Character.toString(letter)));
            int id = List.of(1, 2, 100, 201).get(random.nextInt(4));
            String xid = UndoBench.commit(
                    session,
                    columns.stream()
                            .map(column -> column + " = " + changes.get(column))
                            .collect(Collectors.joining(", ", "UPDATE wide SET ", " WHERE id = " + id)));
            expected.add(xid + " undo shop.public.wide: 1 updated " + String.join(", ", columns) + " (" + id + ")");
            if (random.nextInt(10) == 0) {
                Cluster.execute(session, random.nextBoolean() ? "CHECKPOINT" : "VACUUM wide");
            }
        }

        assertThat(shown(period("wide", from)).replaceAll(" +", " ")).contains(expected);
    }

    @Test
    void conditionOnAnUnloggedTable_isRefused() throws SQLException {
        create("visitor");
        Cluster.execute(session, "CREATE UNLOGGED TABLE spared AS SELECT 1 AS id");
        String xid = UndoBench.commit(session, "DELETE FROM visitor WHERE customer_id < 9");

        assertThat(bench.extract(
                                2,
                                "--undo",
                                "--xid=" + xid,
                                "--where=customer_id NOT IN (TABLE spared)",
                                "--out=visitor.sql")
                        .errors())
                .contains("--where reads public.spared");
    }

    @Test
    void singleColumn_thatFollowsOrIsComputedFromAnother_isRefused() throws SQLException {
        Cluster.execute(session, """
            CREATE TABLE team (id integer PRIMARY KEY, code text UNIQUE, loud text GENERATED ALWAYS AS (upper(code)) STORED);
            CREATE TABLE player (id integer PRIMARY KEY, team text REFERENCES team (code) ON UPDATE CASCADE);
            INSERT INTO team VALUES (1, 'a'), (2, 'b'); INSERT INTO player VALUES (1, 'a')""");
        String xid = UndoBench.commit(
                session, "UPDATE team SET code = 'c' WHERE id = 1; UPDATE team SET code = 'a' WHERE id = 2");

        assertThat(bench.extract(8, "--undo", "--xid=" + xid, "--column=team", "--out=team.sql")
                        .errors())
                .contains("public.player.team has followed the key of public.team");
        assertThat(bench.extract(2, "--undo", "--xid=" + xid, "--column=loud", "--out=team.sql")
                        .errors())
                .contains("public.team.loud is a generated column");
    }

    @Test
    void tableThatOneTransactionTruncatesTwice_comesBack() throws SQLException {
        create("staged");
        String from = now();
        UndoBench.commit(
                session,
                PgTde.UNENFORCED
                        + "TRUNCATE staged; INSERT INTO staged SELECT generate_series(1, 7); TRUNCATE staged; INSERT INTO staged VALUES (3), (500)");

        bench.must(period("staged", from) + " --out - | " + bench.psqlFor("shop"));

        assertThat(Cluster.text(session, "SELECT count(*) || ' ' || sum(credit) FROM staged"))
                .isEqualTo("100 5050");
    }
}
