package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The demo's data: the records of a harbour office. The server computes each row from its number, so that every run has the
 * same rows.
 */
final class HarbourData {
    /** The tables, ordered by their references. */
    private static final List<String> TABLES = List.of("ship", "port_call", "cargo");

    private static final String RELATIONS = """
            WITH own AS (SELECT oid, reltoastrelid FROM pg_class WHERE relnamespace = 'public'::regnamespace)
            SELECT string_agg(relfilenode::text, ' ') FROM pg_class
            WHERE relfilenode <> 0 AND (oid IN (SELECT oid FROM own) OR oid IN (SELECT reltoastrelid FROM own)
                OR oid IN (SELECT indexrelid FROM pg_index WHERE indrelid IN (SELECT reltoastrelid FROM own)))
            """;

    private final Connection session;

    private HarbourData(Connection session) {
        this.session = session;
    }

    /** Runs statements in a new session, and returns their result. */
    static <T> T ask(PostgresServer server, Function<HarbourData, T> question) {
        try (Connection session = server.connect()) {
            HarbourData data = new HarbourData(session);
            // The digests are made of the rows' text.
            data.execute("SET TIME ZONE 'UTC'");
            return question.apply(data);
        } catch (SQLException e) {
            throw new PostgresFailed("no session with the scratch server: " + e.getMessage(), e);
        }
    }

    /** Creates the tables with their first rows. */
    void open(int ships, int portCalls) {
        execute("""
                CREATE TABLE ship (
                    id integer PRIMARY KEY, name text NOT NULL, flag char(2) NOT NULL, tonnage integer NOT NULL);
                CREATE TABLE port_call (
                    id integer PRIMARY KEY, ship integer NOT NULL REFERENCES ship,
                    berth text NOT NULL, arrived timestamptz NOT NULL, remark text NOT NULL);
                CREATE TABLE cargo (
                    id integer PRIMARY KEY, port_call integer NOT NULL,
                    what text NOT NULL, tons numeric(8, 2) NOT NULL, seal text NOT NULL);
                CREATE INDEX ON port_call (ship, arrived);
                CREATE INDEX ON cargo (port_call);
                """);
        registerShips(ships);
        portCalls(portCalls);
    }

    private void registerShips(int number) {
        execute(fill("""
                INSERT INTO ship
                SELECT n, 'MV ' || initcap(left(translate(md5(n::text), '0123456789', 'aeiouaeiou'), 9)),
                       (ARRAY['FR', 'NL', 'PT', 'IS', 'JP'])[1 + n %% 5], 800 + n * 7919 %% 190000
                FROM generate_series(1, %d) n
                """, number));
    }

    /** Inserts {@code number} arrivals of ships, each with two pieces of cargo, in transactions of 1,000. */
    void portCalls(int number) {
        long first = scalar("SELECT coalesce(max(id), 0) + 1 FROM port_call");
        for (long next = first; next < first + number; next += 1_000) {
            long last = Math.min(next + 999, first + number - 1);
            transaction(portCallsSql(next, last), cargoSql(next, last));
        }
    }

    /** Inserts arrivals without cargo. */
    void portCallsWithoutCargo(int number) {
        long first = scalar("SELECT coalesce(max(id), 0) + 1 FROM port_call");
        transaction(portCallsSql(first, first + number - 1));
    }

    /** Updates and deletes rows, so that existing pages change too. */
    void corrections(int every) {
        transaction(
                fill("UPDATE cargo SET tons = tons + 0.5 WHERE id %% %d = 0", every),
                fill("UPDATE port_call SET remark = remark || ', inspected' WHERE id %% %d = 0", every),
                fill("DELETE FROM cargo WHERE id %% %d = 1", every * 3));
    }

    void restorePoint(String name) {
        execute("SELECT pg_create_restore_point('" + name + "')");
    }

    /** Runs a statement that changes rows, and returns their number. */
    long change(String sql) {
        return scalar("WITH changed AS (" + sql + " RETURNING 1) SELECT count(*) FROM changed");
    }

    /** Returns the file numbers of the tables, their indexes and their TOAST tables. */
    List<Long> relations() {
        return Stream.of(text(RELATIONS).split(" ", -1)).map(Long::valueOf).toList();
    }

    long databaseOid() {
        return scalar("SELECT oid FROM pg_database WHERE datname = current_database()");
    }

    /** Returns the content of all tables. */
    List<TableState> states() {
        return TABLES.stream().map(table -> state(table, table, "true")).toList();
    }

    /** Returns the content of those rows of a table that meet a condition, under a name for the reader. */
    TableState state(String name, String table, String condition) {
        String sql = fill("""
                SELECT count(*), encode(sha256(convert_to(coalesce(string_agg(t::text, E'\\n' ORDER BY id), ''), 'UTF8')), 'hex')
                FROM %s t WHERE %s
                """, table, condition);
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return new TableState(name, row.getLong(1), row.getString(2));
        } catch (SQLException e) {
            throw new PostgresFailed("cannot read table " + table + ": " + e.getMessage(), e);
        }
    }

    /** Switches to a new WAL segment, and waits until everything before it is archived. */
    void archiveEverything() {
        // If nothing was written since the last switch, such as that of --before, the position is the start of the next
        // segment.
        String segment = text("SELECT pg_walfile_name(pg_switch_wal() - 1)");
        String done =
                fill("SELECT count(*) FROM pg_stat_archiver WHERE last_archived_wal >= '%s' COLLATE \"C\"", segment);
        for (int tenths = 0; scalar(done) == 0; tenths++) {
            if (tenths > 1_200) {
                throw new PostgresFailed(
                        "segment " + segment + " was not archived within two minutes; the server says: "
                                + text("SELECT coalesce(last_failed_wal, 'nothing failed') FROM pg_stat_archiver"));
            }
            execute("SELECT pg_sleep(0.1)");
        }
    }

    /** Waits until the server has ended its recovery and accepts writes. */
    void awaitPromotion() {
        for (int tenths = 0; scalar("SELECT count(*) WHERE pg_is_in_recovery()") == 1; tenths++) {
            if (tenths > 1_800) {
                throw new PostgresFailed("the restored server was still in recovery after three minutes");
            }
            execute("SELECT pg_sleep(0.1)");
        }
    }

    private static String portCallsSql(long first, long last) {
        return fill("""
               INSERT INTO port_call
               SELECT n, 1 + n * 31 %% (SELECT count(*) FROM ship), 'B' || n %% 40,
                      timestamptz '2026-01-01 00:00+00' + n * interval '7 minutes', 'draught ' || 4 + n %% 11
               FROM generate_series(%d, %d) n
               """, first, last);
    }

    private static String cargoSql(long first, long last) {
        return fill("""
               INSERT INTO cargo
               SELECT n, (n + 1) / 2, (ARRAY['grain', 'timber', 'cars', 'wine', 'salt'])[1 + n %% 5],
                      n %% 900 + 0.25, encode(sha256(n::text::bytea), 'hex')
               FROM generate_series(%d, %d) n
               """, 2 * first - 1, 2 * last);
    }

    private void transaction(String... statements) {
        execute("BEGIN;" + String.join(";", statements) + ";COMMIT");
    }

    void execute(String sql) {
        try (Statement statement = session.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new PostgresFailed("the server refused a statement of the demo: " + e.getMessage(), e);
        }
    }

    private long scalar(String sql) {
        return Long.parseLong(text(sql));
    }

    /** Returns the first value of a query. */
    String text(String sql) {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getString(1);
        } catch (SQLException e) {
            throw new PostgresFailed("the server refused a question of the demo: " + e.getMessage(), e);
        }
    }
}
