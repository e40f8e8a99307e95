package io.tidemark.pipeline.server.corrections;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.Patience;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult.Row;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a running standby shows of its need for {@link Corrections}. Another version of a collation is only a doubt, because most new versions sort as the old
 * ones did. So the survey looks for a short time for rows that this host sorts in another way.
 *
 * @param damage the index or the partition that is proved to be wrong; null if none is
 * @param doubt why some may be wrong; null if nothing suggests that
 * @param leftOut what no login could read; null if there is nothing
 */
public record StandbySurvey(
        @Nullable String damage,
        @Nullable String doubt,
        @Nullable String leftOut) {
    /** For all databases together, because a failover waits. */
    private static final Duration SEARCH_TIME_LIMIT = Duration.ofSeconds(2);

    /** A statement may wait for a lock of the old primary's, or for a key server that is away. */
    private static final Patience PATIENCE = new Patience(Duration.ofSeconds(4), Duration.ofSeconds(4));

    /** Sorting is off, so that rows come in the order of an index, and pg_tde would not encrypt a temporary file. The result is empty unless the role is a superuser. */
    private static final String SESSION = """
            SELECT set_config(name, '0', false) FROM pg_settings WHERE current_setting('is_superuser')::boolean AND name IN ('enable_sort',
              'enable_incremental_sort', 'enable_seqscan', 'jit', 'max_parallel_workers_per_gather', 'constraint_exclusion', 'temp_file_limit')""";

    /**
     * Returns the name of each object, and a query that finds a misplaced row in it. An index is compared by its leading columns with the same plain ASC or DESC
     * (option 0 or 3) and PostgreSQL's own operator class (OID below 16384). An expression with a user's function is left out, because a superuser would run it.
     * So is a table that a transaction of the old primary still locks.
     */
    private static final String ORDER_CHECKS = """
            SELECT format('index %s', indexrelid::regclass), format(
                'SELECT FROM (SELECT ROW(%s) OPERATOR(pg_catalog.>) ROW(%s) AS wrong FROM ONLY %s WHERE %s WINDOW w AS (ORDER BY %2$s) LIMIT 100000) pairs WHERE wrong LIMIT 1',
                string_agg(format('lag(%s) OVER w', key), ', ' ORDER BY k), string_agg(key, ', ' ORDER BY k), indrelid::regclass,
                coalesce(min(pg_get_expr(indpred, indrelid)), 'true'))
              FROM (SELECT i.* FROM pg_index i JOIN pg_class c ON c.oid = indexrelid
                  WHERE relkind = 'i' AND relpersistence = 'p' AND relam = 403 AND indisvalid AND indcollation::oid[] && :changed AND indoption[0] IN (0, 3)
                    AND indrelid NOT IN (SELECT relation FROM pg_locks WHERE mode = 'AccessExclusiveLock' AND relation IS NOT NULL)
                    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = indexrelid
                      AND refclassid IN ('pg_proc'::regclass, 'pg_operator'::regclass, 'pg_type'::regclass)) OFFSET 0) i,
                generate_series(0, indnkeyatts - 1) k,
                format('(%s)%s', pg_get_indexdef(indexrelid, k + 1, false), ' COLLATE ' || nullif(indcollation[k], 0)::regcollation) key
              WHERE (SELECT bool_and(opcdefault AND o.oid < 16384 AND indoption[j] = indoption[0]) FROM generate_series(0, k) j JOIN pg_opclass o ON o.oid = indclass[j])
              GROUP BY indexrelid, indrelid
            UNION ALL
            SELECT format('partition %s', relid), format('SELECT FROM (SELECT * FROM ONLY %s LIMIT 100000) first WHERE NOT (%s) LIMIT 1',
                relid, coalesce(pg_get_partition_constraintdef(relid), 'true'))
              FROM pg_partitioned_table, pg_partition_tree(partrelid) JOIN pg_class c ON c.oid = relid
              WHERE partstrat = 'r' AND partcollation::oid[] && :changed AND relkind = 'r' AND relpersistence = 'p'
                AND relid NOT IN (SELECT relation FROM pg_locks WHERE mode = 'AccessExclusiveLock' AND relation IS NOT NULL) AND NOT EXISTS (
                SELECT FROM pg_partitioned_table p WHERE p.partexprs IS NOT NULL AND p.partrelid IN (SELECT pg_partition_ancestors(c.oid)))""";

    /** Changes nothing, and does not throw if a database cannot be read. Blocks. */
    public static StandbySurvey of(Corrections.Sessions sessions, Clock clock) {
        Search search = new Search(clock);
        Corrections.Sessions brief =
                (database, steps) -> sessions.in(database, session -> steps.accept(session.within(PATIENCE)));
        List<Database> all = new ArrayList<>();
        search.attempt("the list of databases", () -> all.addAll(Database.all(brief)));
        for (Database database : all) {
            String words = "database " + ServerEncoding.shown(database.name());
            if (database.allowsConnections() && !search.isOver()) {
                search.attempt(
                        words,
                        () -> brief.in(database.name(), session -> search.look(session, words))
                                .ifPresent(why -> search.doubt("nobody can enter " + words + ": " + why)));
            }
        }
        return new StandbySurvey(search.damage, search.doubt, search.leftOut);
    }

    private static final class Search {
        private final Clock clock;
        private @Nullable String damage;
        private @Nullable String doubt;
        private @Nullable String leftOut;

        /** Null until the first doubt. */
        private @Nullable Instant end;

        Search(Clock clock) {
            this.clock = clock;
        }

        void attempt(String subject, Runnable steps) {
            try {
                steps.run();
            } catch (NoLogin refused) {
                leftOut = subject + " was not looked at: " + refused.getMessage();
            } catch (TidemarkException failure) {
                doubt(subject + " could not be read: " + HintedMessage.inOneLine(String.valueOf(failure.getMessage())));
            }
        }

        void doubt(String why) {
            if (doubt == null) {
                doubt = why;
                end = clock.instant().plus(SEARCH_TIME_LIMIT);
            }
        }

        private long millisLeft() {
            return end == null
                    ? Long.MAX_VALUE
                    : Duration.between(clock.instant(), end).toMillis();
        }

        boolean isOver() {
            return damage != null || millisLeft() <= 0;
        }

        void look(PostgresConnection session, String database) {
            String changed = ChangedCollations.in(session).orElse(null);
            if (changed == null) {
                return;
            }
            doubt("this host has another version of a collation in " + database);
            List<Row> checks = await(session.query(ORDER_CHECKS.replace(":changed", "'" + changed + "'::oid[]")))
                    .rows();
            if (await(session.query(SESSION)).rows().isEmpty()) {
                leftOut = "no superuser can log in, so no row was read";
                return;
            }
            for (Row check : checks) {
                if (!isOver() && hasRow(session, requireNonNull(check.text(1)))) {
                    damage = "this host sorts the rows of " + ServerEncoding.shown(requireNonNull(check.text(0)))
                            + " in " + database + " in another way";
                }
            }
        }

        private boolean hasRow(PostgresConnection session, String query) {
            await(session.query("SET statement_timeout = " + Math.max(1, millisLeft())));
            try {
                return !await(session.query(query)).rows().isEmpty();
            } catch (PostgresFailed failure) {
                if (failure.sqlState().isEmpty()) {
                    throw failure;
                }
                // The doubt stays, and the next object may give the proof.
                return false;
            }
        }
    }
}
