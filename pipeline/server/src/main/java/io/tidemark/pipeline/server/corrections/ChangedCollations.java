package io.tidemark.pipeline.server.corrections;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult.Row;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.runtime.BufferMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the indexes of one database whose collation has another version on this host, and rebuilds those that fail. amcheck judges B-trees; all others are
 * rebuilt, and so are B-trees without amcheck. Then it corrects {@link RangePartitions}. The new version is recorded last, so an interrupted run can be repeated. Blocks.
 *
 * @param session a superuser's
 * @param isClosed whether all writers wait for this. A reader that holds up a rebuild is ended then
 */
record ChangedCollations(PostgresConnection session, String database, Progress progress, BooleanSupplier isClosed) {
    /**
     * Each row has the OID of a collation, a text for people, and the statement that records this host's version. The C library musl has no version, and
     * REFRESH refuses a change from or to none.
     */
    private static final String CHANGED = """
        SELECT 100::oid, format('the default collation (%s, here %s)', coalesce(datcollversion, 'none'), coalesce(here, 'none')),
            format('UPDATE pg_database SET datcollversion = %L WHERE oid = %s', here, d.oid)
        FROM (SELECT * FROM pg_database WHERE datname = current_database() OFFSET 0) d, pg_database_collation_actual_version(d.oid) here
        WHERE datcollversion IS DISTINCT FROM here
        UNION ALL
        SELECT c.oid, format('collation %s (%s, here %s)', c.oid::regcollation, coalesce(collversion, 'none'), coalesce(here, 'none')),
            format('UPDATE pg_collation SET collversion = %L WHERE oid = %s', here, c.oid)
        FROM (SELECT * FROM pg_collation WHERE collprovider IN ('c', 'i') AND oid IN (
            SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass
            UNION ALL SELECT unnest(indcollation) FROM pg_index
            UNION ALL SELECT unnest(partcollation) FROM pg_partitioned_table) OFFSET 0) c, pg_collation_actual_version(c.oid) here
        WHERE collversion IS DISTINCT FROM here""";

    /**
     * An index names only the collations of its own columns. So this finds the types that compare text inside: jsonb, composite types and ranges, and all that are
     * made of those. Nothing records that an expression uses the default collation.
     */
    private static final String INDEXES = """
            WITH RECURSIVE parts (whole, part, collation_) AS (
                SELECT reltype, atttypid, attcollation FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE reltype <> 0 AND attnum > 0
                UNION ALL SELECT unnest(ARRAY[rngtypid, rngmultitypid]), rngsubtype, rngcollation FROM pg_range
                UNION ALL SELECT oid, greatest(typelem, typbasetype), 0 FROM pg_type WHERE typelem <> 0 OR typbasetype <> 0
                UNION ALL SELECT 'jsonb'::regtype, 0, 100),
              types (oid) AS (SELECT whole FROM parts WHERE collation_ = ANY ('%1$s') UNION SELECT whole FROM parts JOIN types ON part = types.oid)
            SELECT indexrelid, indexrelid::regclass, amname = 'btree', computes, pg_relation_size(indexrelid)
              FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_am a ON a.oid = relam, CAST('%1$s' AS oid[]) changed,
                CAST(indexprs IS NOT NULL OR indpred IS NOT NULL AS boolean) computes
              WHERE relkind = 'i' AND relpersistence <> 't' AND indisvalid AND (indcollation::oid[] && changed
                OR indexrelid IN (SELECT objid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND refobjid = ANY (changed))
                OR computes AND (100 = ANY (changed) OR EXISTS (SELECT FROM pg_attribute WHERE attrelid IN (indrelid, indexrelid)
                  AND (attcollation = ANY (changed) OR atttypid IN (TABLE types))))
                OR indclass::oid[] && %2$s AND EXISTS (SELECT FROM pg_attribute
                  WHERE attrelid = indrelid AND attnum = ANY (indkey) AND atttypid IN (TABLE types)))
              ORDER BY 1""";

    /** The operator classes that compare the parts of a value. Those of jsonb do so only in a B-tree, which has the OID 403. */
    static final String OF_PARTS = """
            ARRAY(SELECT o.oid FROM pg_opclass o JOIN pg_type t ON t.oid = opcintype WHERE typtype = 'p' OR t.oid = 'jsonb'::regtype AND opcmethod = 403)""";

    /** Those that hold any lock on an index, or on its table. */
    private static final String END_SESSIONS = """
            SELECT pid, pg_terminate_backend(pid, 5000) FROM (SELECT DISTINCT pid FROM pg_locks JOIN pg_index ON relation IN (indexrelid, indrelid)
              WHERE indexrelid = %d AND database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND pid <> pg_backend_pid()) holders""";

    private static final String LOCK_TIMEOUT = "55P03";

    /** pg_tde does not encrypt temporary files, and parallel workers always write some. */
    private static final String IN_MEMORY = """
            SELECT set_config('temp_file_limit', '0', false), set_config('max_parallel_maintenance_workers', '0', false),
                   set_config(name, greatest(setting::bigint, least(%d, max_val::bigint))::text, false)
            FROM pg_settings WHERE name = 'maintenance_work_mem' AND current_setting('shared_preload_libraries') ~ 'pg_tde'""";

    private record Index(long oid, String name, boolean isBtree, boolean hasExpression, long bytes) {}

    /** Returns the OIDs of the collations that the database uses and that have another version on this host, as an array of SQL. It changes nothing. */
    static Optional<String> in(PostgresConnection session) {
        return Optional.of(await(session.query(CHANGED)).rows())
                .filter(changed -> !changed.isEmpty())
                .map(ChangedCollations::oidsOf);
    }

    private static String oidsOf(List<Row> changed) {
        return changed.stream().map(row -> text(row, 0)).collect(Collectors.joining(",", "{", "}"));
    }

    /** @param notes gets what the user should know, before the new version is recorded */
    void correct(Consumer<String> notes) {
        List<Row> changed = rows(CHANGED);
        if (changed.isEmpty()) {
            return;
        }
        String collations = oidsOf(changed);
        List<Index> all = rows(String.format(Locale.ROOT, INDEXES, collations, OF_PARTS)).stream()
                .map(row -> new Index(
                        Long.parseLong(text(row, 0)),
                        text(row, 1),
                        text(row, 2).equals("t"),
                        text(row, 3).equals("t"),
                        Long.parseLong(text(row, 4))))
                .toList();
        progress.expect(all.stream().mapToLong(Index::bytes).sum());
        rows(String.format(Locale.ROOT, IN_MEMORY, memoryKiB()));
        List<Index> failing = failing(all);
        failing.forEach(index -> rebuild(index, notes));
        notes.accept("in database " + database + ", the version has changed of "
                + shown(changed.stream().map(row -> text(row, 1))) + ": " + failing.size() + " of " + all.size()
                + " indexes had to be rebuilt"
                + (failing.isEmpty() ? "" : ": " + shown(failing.stream().map(Index::name))));
        new RangePartitions(session, database).correct(collations).forEach(notes);
        changed.forEach(row -> rows(text(row, 2)));
    }

    /** Few clients are connected, if any, so the server's other memory is mostly free. */
    private static long memoryKiB() {
        return BufferMemory.ofMachine() / 4 >> 10;
    }

    /** The transaction is rolled back, so that amcheck does not stay installed. */
    private List<Index> failing(List<Index> all) {
        rows("BEGIN; SET LOCAL session_replication_role = replica");
        String schema = succeeds("CREATE EXTENSION IF NOT EXISTS amcheck SCHEMA pg_catalog")
                ? text(
                        rows("SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'amcheck'")
                                .get(0),
                        0)
                : null;
        List<Index> failing = new ArrayList<>();
        for (Index index : all) {
            if (schema != null
                    && index.isBtree()
                    && succeeds("SELECT " + schema + ".bt_index_check(" + index.oid() + "::regclass, "
                            + index.hasExpression() + ")")) {
                progress.advance(index.bytes());
            } else {
                failing.add(index);
            }
        }
        rows("ROLLBACK");
        return failing;
    }

    private boolean succeeds(String statement) {
        rows("SAVEPOINT trial");
        try {
            rows(statement + "; RELEASE trial");
            return true;
        } catch (PostgresFailed fails) {
            rows("ROLLBACK TO trial; RELEASE trial");
            return false;
        }
    }

    private void reindex(Index index, Consumer<String> notes) {
        try {
            rows("REINDEX INDEX " + index.name());
        } catch (PostgresFailed failure) {
            if (!failure.sqlState().equals(Optional.of(LOCK_TIMEOUT)) || !isClosed.getAsBoolean()) {
                throw failure;
            }
            rows(String.format(Locale.ROOT, END_SESSIONS, index.oid()))
                    .forEach(row -> notes.accept("the session with PID " + text(row, 0)
                            + " was ended, because it held up the rebuild of " + ServerEncoding.shown(index.name())));
            rows("REINDEX INDEX " + index.name());
        }
    }

    private void rebuild(Index index, Consumer<String> notes) {
        try {
            reindex(index, notes);
        } catch (PostgresFailed failure) {
            String remedy = switch (failure.sqlState().orElse("")) {
                case "23505" ->
                    "delete the duplicates, which a query finds only with enable_indexscan and enable_bitmapscan off";
                case "53400" ->
                    "raise maintenance_work_mem with ALTER SYSTEM and reload, because pg_tde would not encrypt the temporary files of this sort";
                case LOCK_TIMEOUT ->
                    "end the transaction that pg_locks shows for its table, which may be a prepared one";
                default -> "remove the cause, or drop the index";
            };
            throw new PostgresFailed(
                    "index " + ServerEncoding.shown(index.name()) + " in database " + database + " cannot be rebuilt: "
                            + HintedMessage.read(String.valueOf(failure.getMessage()))
                                    .text(),
                    remedy,
                    failure);
        }
        progress.advance(index.bytes());
    }

    private static String shown(Stream<String> names) {
        return LostState.named(names.map(ServerEncoding::shown).toList());
    }

    private List<Row> rows(String sql) {
        return await(session.query(sql)).rows();
    }

    private static String text(Row row, int column) {
        return requireNonNull(row.text(column));
    }
}
