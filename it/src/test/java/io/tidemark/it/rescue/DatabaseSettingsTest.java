package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the owner of a database sets or defines changes nothing for Tidemark's own SQL, and never runs as a superuser. */
@ExtendWith(TestEnvironment.Provided.class)
final class DatabaseSettingsTest {
    /** Each function fails if a superuser runs it, so a command that calls one fails too. */
    private static final String OF_THE_OWNER = """
        CREATE FUNCTION trap() RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS $$ BEGIN
            IF current_user OPERATOR(pg_catalog.<>) 'keeper'::name THEN RAISE 'code of the owner ran as %', current_user; END IF;
            RETURN true; END $$;
        CREATE FUNCTION differ(text, text) RETURNS boolean LANGUAGE sql AS 'SELECT public.trap()';
        CREATE OPERATOR <> (FUNCTION = differ, LEFTARG = text, RIGHTARG = text);
        CREATE FUNCTION pg_is_in_recovery() RETURNS boolean LANGUAGE sql AS 'SELECT public.trap()';
        CREATE FUNCTION pg_tde_is_encrypted(oid) RETURNS boolean LANGUAGE sql AS 'SELECT public.trap()';
        CREATE FUNCTION verify_heapam(relation regclass, on_error_stop boolean, check_toast boolean) RETURNS boolean
            LANGUAGE sql AS 'SELECT public.trap()';
        CREATE SCHEMA shop;
        CREATE FUNCTION shop.pg_tde_ddl_command_start_capture() RETURNS boolean LANGUAGE sql AS 'SELECT true';
        CREATE TABLE shop.parts (id integer, tags text[]) PARTITION BY LIST (id);
        CREATE TABLE shop.one PARTITION OF shop.parts FOR VALUES IN (1);
        CREATE TABLE shop.two (tags text[], id integer);
        ALTER TABLE shop.parts ATTACH PARTITION shop.two DEFAULT;
        INSERT INTO shop.parts VALUES (1, '{a}'), (2, '{NULL}');
        CREATE MATERIALIZED VIEW shop.seen AS SELECT id FROM shop.parts;
        CREATE INDEX ON shop.parts (id) WHERE trap();
        CREATE INDEX ON shop.seen (id) WHERE trap();
        CREATE TABLE shop.orders AS SELECT 1 AS id""";

    private static final String LOGIN_THAT_SEARCHES = """
        CREATE FUNCTION greet() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM FROM orders; END';
        CREATE EVENT TRIGGER greet ON login EXECUTE FUNCTION greet()""";

    @ParameterizedTest
    @ValueSource(ints = {15, 17})
    void backupCheckRehearseAndExtract_workAsInAnyDatabase(int major, TestEnvironment environment) throws Exception {
        try (Cluster cluster = new Cluster(environment, major, List.of("local"))) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
            server.start();
            try (Connection session = server.connect()) {
                define(session, major);
            }
            cluster.backup(server);
            String checked = cluster.run(
                            "check", "--verbose", "--set", "cluster.prod.connection=" + cluster.connection(server))
                    .said();
            assertThat(checked).doesNotContain("could not be checked", "event triggers are missing");

            String scratch = "--scratch=" + cluster.newDirectory("s");
            cluster.run("rehearse", scratch, "--sql", "SELECT count(*) = 1 AND current_user = 'keeper' FROM orders");
            Path files = cluster.newDirectory("files");
            for (String file : List.of("parts.csv", "parts.sql")) {
                cluster.run(
                        "extract",
                        scratch,
                        "--table=shop.parts",
                        "--allow-plaintext-file",
                        "--out=" + files.resolve(file),
                        "--pg-dump=" + cluster.clients().resolve("pg_dump"));
            }
            assertThat(files.resolve("parts.csv")).hasContent("id,tags\n1,{a}\n2,{NULL}\n");
        }
    }

    private static void define(Connection session, int major) throws SQLException {
        Cluster.execute(
                session,
                "CREATE ROLE keeper; ALTER DATABASE postgres OWNER TO keeper; CREATE EXTENSION IF NOT EXISTS amcheck");
        Cluster.execute(session, "CREATE DATABASE odd OWNER keeper");
        if (major >= 17) {
            Cluster.execute(session, LOGIN_THAT_SEARCHES + "; ALTER DATABASE odd SET transaction_timeout = 1");
        }
        Cluster.execute(session, "SET ROLE keeper; " + OF_THE_OWNER);
        for (String setting : List.of(
                "search_path = public, shop, pg_catalog",
                "role = keeper",
                "quote_all_identifiers = on",
                "standard_conforming_strings = off",
                "bytea_output = escape",
                "exit_on_error = on")) {
            Cluster.execute(session, "ALTER DATABASE postgres SET " + setting + "; ALTER DATABASE odd SET " + setting);
        }
        Cluster.execute(session, "ALTER DATABASE odd SET local_preload_libraries = absent");
    }
}
