package io.tidemark.it.rescue;

import static io.tidemark.it.rescue.UndoBench.commands;
import static io.tidemark.it.rescue.UndoBench.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Brings schemas back into their running database, with the commands that {@code extract} prints. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SchemaDumpTest {
    private static final String ODD = "\"-O'dd \"\"*\"\". $x \\ größer\"";

    /** The schema @ has 1080 rows. The WAL has a sequence some values ahead, unless it was set. */
    private static final String TENANT = PgTde.UNENFORCED + """
        CREATE SCHEMA @ AUTHORIZATION keeper; GRANT USAGE ON SCHEMA @ TO clerk; COMMENT ON SCHEMA @ IS 'a tenant';
        ALTER DEFAULT PRIVILEGES IN SCHEMA @ GRANT SELECT ON TABLES TO clerk;
        CREATE TYPE @.state AS ENUM ('new', 'paid'); CREATE DOMAIN @.amount AS integer CHECK (VALUE > 0);
        CREATE TABLE @.orders (id serial PRIMARY KEY, state @.state DEFAULT 'new', amount @.amount, note text);
        INSERT INTO @.orders (amount, note) SELECT i, E'größer\\n\\\\.\\n' || i FROM generate_series(1, 1000) i;
        SELECT setval(oid, 3000) FROM pg_class WHERE relname = 'orders_id_seq';
        CREATE TABLE @.events (day integer PRIMARY KEY REFERENCES @.orders) PARTITION BY RANGE (day);
        CREATE TABLE @.early PARTITION OF @.events DEFAULT; INSERT INTO @.events SELECT generate_series(1, 80);
        CREATE FUNCTION @.stamp() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN NEW.note = 'it''s stamped'; RETURN NEW; END$$;
        CREATE TRIGGER stamp BEFORE INSERT ON @.orders FOR EACH ROW EXECUTE FUNCTION @.stamp();
        CREATE INDEX ON @.orders (lower(note)); CREATE STATISTICS @.lengths ON (length(note)) FROM @.orders;
        CREATE VIEW @.paid AS SELECT * FROM @.orders WHERE state = 'paid';
        CREATE MATERIALIZED VIEW @.counted AS SELECT count(*) FROM @.orders;
        ALTER TABLE @.orders OWNER TO keeper, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        CREATE POLICY own ON @.orders USING (amount > 5);""";

    private static final String USERS = """
        CREATE VIEW revenue AS SELECT sum(amount) FROM acme.orders;
        CREATE TABLE invoice (id integer CONSTRAINT of_order REFERENCES acme.orders, state acme.state, note text);
        CREATE TRIGGER borrowed BEFORE INSERT ON invoice FOR EACH ROW EXECUTE FUNCTION acme.stamp();
        CREATE PUBLICATION feed FOR TABLES IN SCHEMA acme;""";

    private final UndoBench bench;

    SchemaDumpTest(TestEnvironment given) throws SQLException {
        bench = new UndoBench(given, Cluster.of(given));
        try (Connection session = bench.server.connect()) {
            Cluster.execute(session, "CREATE ROLE keeper; CREATE ROLE clerk; CREATE ROLE stranger");
        }
    }

    @AfterAll
    void end() {
        bench.close();
    }

    @Test
    void droppedSchema_comesBackWithAllItsObjects_andWhatTheDropTookElsewhereIsNamed() throws Exception {
        try (Connection session = bench.newDatabase("shop", "UTF8")) {
            Cluster.execute(session, tenant("acme") + tenant("other") + """
                CREATE EXTENSION citext SCHEMA acme; CREATE TABLE acme.mail (address acme.citext, scan oid);
                INSERT INTO acme.mail VALUES ('A@b', lo_from_bytea(0, 'large'));
                CREATE UNLOGGED TABLE acme.cache (); GRANT SELECT ON other.orders TO stranger;""");
            bench.cluster.backup(bench.server);
            Cluster.execute(session, "INSERT INTO acme.orders VALUES (0)");
            List<String> before = bench.dump("shop", "--exclude-schema=other");
            Cluster.execute(session, USERS);
            Cluster.execute(session, "DROP SCHEMA acme CASCADE");
            Cluster.execute(session, "DROP TABLE invoice; DROP PUBLICATION feed; INSERT INTO other.orders VALUES (0)");

            Programs.Outcome report = bench.rescue(0, "--before", "drop schema acme", "--out", "acme.dump");

            assertThat(report.output())
                    .contains(
                            "schema acme of database shop with 1082 rows",
                            "of other tables",
                            "these roles must exist: clerk, keeper\n")
                    .contains("view public.revenue", "unlogged tables come back empty: acme.cache", "1 large object");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(bench.files.resolve("acme.dump"))))
                    .isEqualTo("rw-------");
            bench.load(report);
            assertThat(bench.dump("shop", "--exclude-schema=other")).isEqualTo(before);
            assertThat(rows(session, "acme.counted")).containsExactly("(1001)");
            assertThat(rows(session, "other.orders"))
                    .as("the later work of another tenant")
                    .hasSize(1001);
            assertThat(bench.shell(commands(report.output())).errors()).contains("already exists");
            assertThat(bench.dump("shop", "--exclude-schema=other"))
                    .as("after a second run")
                    .isEqualTo(before);

            JsonObject json = json("--before=drop schema acme", "--out=again.dump");
            assertThat(json.get("schemas").toString()).isEqualTo("[\"acme\"]");
            assertThat(json.get("rows").getAsLong()).isEqualTo(1082);
            assertThat(json.getAsJsonArray("leftOut").asList().stream().map(JsonElement::getAsString))
                    .containsExactly(
                            "column state of table public.invoice",
                            "constraint of_order on table public.invoice",
                            "trigger borrowed on table public.invoice",
                            "view public.revenue");
            assertThat(json("--before=drop schema acme", "--database=shop", "--out=shop.dump")
                            .has("schemas"))
                    .as("--database still writes the whole database")
                    .isFalse();
        }
    }

    @Test
    void oddName_inAnotherEncoding_comesBackThroughAPipe_andUnderAnotherName() throws Exception {
        try (Connection session = bench.newDatabase("latin", "LATIN1")) {
            Cluster.execute(session, tenant(ODD));
            List<String> before = bench.dump("latin", "");
            List<String> orders = rows(session, ODD + ".orders");
            Cluster.execute(session, "DROP SCHEMA " + ODD + " CASCADE");

            bench.load(bench.rescue(0, "--before=DROP SCHEMA " + ODD + " CASCADE;", "--out=-", "--dry-run"));
            assertThat(bench.dump("latin", "")).isEqualTo(before);

            Cluster.execute(session, "SELECT pg_create_restore_point('sound')");
            Cluster.execute(session, "UPDATE " + ODD + ".orders SET note = NULL");
            bench.must(json("--schema=" + ODD, "--name=sound", "--load-as=Für 'später'", "--out=it's odd.dump")
                    .get("commands")
                    .getAsString());
            assertThat(rows(session, "\"Für 'später'\".orders")).isEqualTo(orders);
            assertThat(Cluster.text(session, "SELECT count(note) FROM " + ODD + ".orders"))
                    .isEqualTo("0");
        }
    }

    @Test
    void partitionsOfSharedTables_areAttachedAgain_butNotUnderAnotherName() throws Exception {
        try (Connection session = bench.newDatabase("shared", "UTF8")) {
            Cluster.execute(session, """
                CREATE SCHEMA blue; CREATE TABLE kind (id integer PRIMARY KEY); CREATE TABLE log (line text);
                CREATE TABLE sale (tenant text, id integer GENERATED ALWAYS AS IDENTITY, kind integer REFERENCES kind,
                    PRIMARY KEY (tenant, id)) PARTITION BY LIST (tenant);
                CREATE TABLE blue.sale PARTITION OF sale FOR VALUES IN ('blue'); CREATE TABLE blue.log () INHERITS (log);
                CREATE TABLE blue.item (tenant text, sale integer, FOREIGN KEY (tenant, sale) REFERENCES sale);
                INSERT INTO kind VALUES (1); INSERT INTO sale (tenant, kind) VALUES ('blue', 1), ('blue', 1);
                INSERT INTO blue.item VALUES ('blue', 2); INSERT INTO blue.log VALUES ('one'); SELECT setval('sale_id_seq', 100)""");
            List<String> before = bench.dump("shared", "");
            Cluster.execute(session, "DROP SCHEMA blue CASCADE");

            bench.load(bench.rescue(0, "--before=drop schema blue", "--out=blue.dump"));
            assertThat(bench.dump("shared", "")).isEqualTo(before);

            bench.load(
                    bench.rescue(0, "--before=drop schema blue", "--schema=blue", "--load-as=copy", "--out=copy.dump"));
            assertThat(rows(session, "copy.sale"))
                    .isEqualTo(rows(session, "sale"))
                    .hasSize(2);
            assertThat(rows(session, "copy.log"))
                    .isEqualTo(rows(session, "log"))
                    .hasSize(1);
        }
    }

    @Test
    void rowsInAnotherSchema_areRefused_andComeBackWithThatSchema_orWithTheDatabaseOfTheHint() throws Exception {
        try (Connection session = bench.newDatabase("spread", "UTF8")) {
            // Nothing may read the foreign table: its wrapper has no handler, so that would fail.
            Cluster.execute(session, """
                CREATE SCHEMA red; CREATE SCHEMA attic; CREATE FOREIGN DATA WRAPPER nothing; CREATE SERVER far FOREIGN DATA WRAPPER nothing;
                CREATE TABLE red.sale (year integer) PARTITION BY LIST (year);
                CREATE TABLE red.fresh PARTITION OF red.sale FOR VALUES IN (3); CREATE TABLE attic.old PARTITION OF red.sale FOR VALUES IN (2);
                INSERT INTO red.sale VALUES (2), (2), (3);
                CREATE FOREIGN TABLE red.oldest PARTITION OF red.sale FOR VALUES IN (1) SERVER far""");
            List<String> before = bench.dump("spread", "");
            Cluster.execute(session, "DROP SCHEMA red, attic CASCADE");

            Programs.Outcome refusal = bench.rescue(8, "--before=drop schema red", "--out=red.dump");

            assertThat(refusal.errors()).contains("red.sale has 3 rows", "attic.old");
            assertThat(bench.files.resolve("red.dump")).doesNotExist();
            bench.follow(refusal);
            try (Connection copy = bench.server.connect("spread_before")) {
                for (String option : Cluster.texts(
                        copy, "SELECT option_name FROM pg_foreign_server, pg_options_to_table(srvoptions)")) {
                    Cluster.execute(copy, "ALTER SERVER far OPTIONS (DROP " + option + ")");
                }
            }
            assertThat(bench.dump("spread_before", ""))
                    .as("but for the server that leads nowhere")
                    .isEqualTo(before);
            Programs.Outcome both =
                    bench.rescue(0, "--before=drop schema red", "--schema=red", "--schema=attic", "--out=both.dump");
            assertThat(both.output()).contains("with 3 rows", "foreign tables", "red.oldest");
            bench.load(both);
            assertThat(bench.dump("spread", "")).isEqualTo(before);
        }
    }

    @Test
    void schemaPublic_comesBackWithItsPrivileges() throws Exception {
        try (Connection session = bench.server.connect()) {
            Cluster.execute(session, "CREATE DATABASE simple");
        }
        try (Connection session = bench.server.connect("simple")) {
            Cluster.execute(session, "CREATE TABLE orders USING heap AS SELECT 1 AS id");
            List<String> before = bench.dump("simple", "");
            Cluster.execute(session, "DROP SCHEMA public CASCADE");

            bench.load(bench.rescue(0, "--before=drop schema simple.public", "--out=public.dump"));

            assertThat(bench.dump("simple", "")).isEqualTo(before);
        }
    }

    @Test
    void dumpThatLacksRows_neverEndsWithZero_andWrongOptionsAreRefused() throws Exception {
        try (Connection session = bench.newDatabase("short", "UTF8")) {
            Cluster.execute(session, tenant("green"));
        }
        Path programs = bench.cluster.newDirectory("forgetful");
        Path forgetful = bench.cluster.newFile(
                "forgetful/pg_dump",
                ("#!/bin/sh\nexec " + bench.pgDump + " \"$@\" --exclude-table-data=green.early\n")
                        .getBytes(StandardCharsets.UTF_8));
        Files.setPosixFilePermissions(forgetful, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createSymbolicLink(programs.resolve("pg_restore"), bench.pgDump.resolveSibling("pg_restore"));

        assertThat(bench.extract(4, "--schema=short.green", "--out=green.dump", "--pg-dump=" + forgetful)
                        .errors())
                .contains("1080 rows", "1000");
        assertThat(bench.files).isDirectoryNotContaining("glob:**{green.dump,.partial}");
        String piped =
                "{ %s extract --config %s --schema short.green --out - --allow-plaintext-file --scratch %s --pg-dump %s; echo ended with $? >&2; } | pg_restore -f /dev/null";
        assertThat(bench.shell(piped.formatted(
                                bench.cluster.product().launcher(),
                                bench.cluster.product().configuration(),
                                bench.scratch,
                                forgetful))
                        .errors())
                .contains("ended with 4", "pg_restore: error");

        assertThat(bench.rescue(2, "--schema=short.none", "--out=a.dump").errors())
                .contains("there is no schema");
        assertThat(bench.rescue(2, "--schema=information_schema", "--out=a.dump")
                        .errors())
                .contains("PostgreSQL's own");
        assertThat(bench.rescue(2, "--schema=short.green", "--load-as=public", "--out=a.dump")
                        .errors())
                .contains("another name");
        assertThat(bench.rescue(2, "--schema=a", "--schema=b", "--load-as=c", "--out=a.dump")
                        .errors())
                .contains("one schema");
        assertThat(bench.rescue(2, "--schema=a.b", "--database=c", "--out=a.dump")
                        .errors())
                .contains("one database");
        assertThat(bench.rescue(2, "--schema=green", "--table=orders", "--out=a.dump")
                        .errors())
                .contains("--table");
        assertThat(bench.rescue(2, "--before=drop schema green", "--out=a.sql").errors())
                .contains("--out a.dump");
    }

    private static String tenant(String schema) {
        return TENANT.replace("@", schema);
    }

    private JsonObject json(String... options) throws SQLException {
        String[] words = Arrays.copyOf(options, options.length + 1);
        words[options.length] = "--json";
        return JsonParser.parseString(bench.rescue(0, words).output()).getAsJsonObject();
    }
}
