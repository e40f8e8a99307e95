package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code extract --undo} as the person on call meets it. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UndoTest {
    private UndoBench bench;
    private Connection session;

    @BeforeAll
    void start(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.server.connect();
    }

    @AfterAll
    void stop() throws SQLException {
        session.close();
        bench.close();
    }

    @Test
    void deleteWithACascade_isNamedByAPlainExtract_andUndoneAsAWhole() throws SQLException, IOException {
        Cluster.execute(session, """
                CREATE TABLE orders (id serial PRIMARY KEY, "a\nb" text);
                CREATE TABLE items (id serial PRIMARY KEY, "order" integer REFERENCES orders ON DELETE CASCADE);
                INSERT INTO orders ("a\nb") SELECT 'secret row ' || generate_series(1, 100);
                INSERT INTO items ("order") SELECT generate_series(1, 300) % 100 + 1;
                CREATE FUNCTION public.trap() RETURNS integer IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
                    IF current_setting('cluster_name') = 'tidemark-scratch' AND current_setting('is_superuser') = 'on' THEN
                        RAISE 'code of an owner runs as a superuser';
                    END IF;
                    RETURN 1;
                END $$;
                CREATE INDEX ON orders ((id + public.trap()))""");
        List<String> items = UndoBench.rows(session, "items");
        Cluster.execute(session, "DELETE FROM orders WHERE id > 10");
        Cluster.execute(session, "INSERT INTO orders DEFAULT VALUES");
        String pgDump = bench.pgDump.toString();

        Programs.Outcome plain = bench.extract(
                0, "--table", "orders", "--before", "delete from orders", "--pg-dump", pgDump, "--out", "orders.sql");
        Programs.Outcome undo = bench.extract(0, "--undo", "--before", "delete from orders", "--out", "undo.sql");

        assertThat(plain.said()).contains("has also changed public.items");
        assertThat(undo.output())
                .contains(
                        "public.orders: 90 deleted rows", "public.items: 270 deleted rows", "session_replication_role");
        Cluster.execute(session, "ALTER TABLE items RENAME TO elsewhere");
        assertThat(bench.psql("undo.sql").errors())
                .contains("database postgres has no table public.items", "Connect psql");
        Cluster.execute(session, "ALTER TABLE elsewhere RENAME TO items");
        Files.writeString(
                bench.files.resolve("cut.sql"),
                Files.readString(bench.files.resolve("undo.sql")).replaceFirst("(?s)secret row 50.*", ""));
        bench.psql("cut.sql");
        assertThat(UndoBench.rows(session, "orders")).as("after half a script").hasSize(11);
        bench.undo("undo.sql");
        assertThat(UndoBench.rows(session, "orders")).hasSize(101);
        assertThat(UndoBench.rows(session, "items")).isEqualTo(items);
        if (bench.cluster.isEncrypted()) {
            Cluster.execute(session, "CHECKPOINT");
            assertThat(PlaintextSearch.in(bench.server.dataDirectory(), Pattern.compile("secret row [0-9]")))
                    .isEmpty();
        }
    }

    @Test
    void whatCannotBeUndoneForCertain_isRefused_andTheWayOutWorks() throws SQLException {
        Cluster.execute(
                session,
                "CREATE TABLE twins AS SELECT 1 AS n FROM generate_series(1, 2); CREATE TABLE keyed (id integer PRIMARY KEY)");
        String xid = UndoBench.commit(
                session,
                "DELETE FROM twins WHERE ctid = '(0,1)'; INSERT INTO keyed VALUES (1); CREATE VIEW made AS SELECT");

        assertThat(bench.extract(8, "--undo", "--xid", xid, "--out", "none.sql").errors())
                .contains("DDL", "created view postgres.public.made", "--table public.keyed");
        assertThat(bench.extract(8, "--undo", "--xid", xid, "--table", "twins", "--out", "none.sql")
                        .errors())
                .contains("has no key");
        assertThat(bench.extract(8, "--undo", "--before", "drop table twins", "--out", "none.sql")
                        .errors())
                .contains("leave --undo out");
        assertThat(bench.extract(2, "--undo", "--out", "none.sql").errors()).contains("needs one transaction");
        assertThat(bench.files).isDirectoryNotContaining("glob:**{none.sql,.partial}");

        bench.extract(0, "--undo", "--xid", xid, "--table", "keyed", "--out", "keyed.sql");
        Cluster.execute(session, "ALTER TABLE keyed ALTER id TYPE bigint");
        assertThat(bench.psql("keyed.sql").errors()).contains("the columns of public.keyed have changed");
        Cluster.execute(session, "ALTER TABLE keyed ALTER id TYPE integer, ADD later text");
        bench.undo("keyed.sql");
        assertThat(UndoBench.rows(session, "keyed")).isEmpty();
    }
}
