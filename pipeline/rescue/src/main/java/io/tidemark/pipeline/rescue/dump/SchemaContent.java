package io.tidemark.pipeline.rescue.dump;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.rescue.scratch.ExtensionStorage;
import io.tidemark.pipeline.rescue.scratch.StoredNames;
import io.tidemark.pipeline.restore.holes.RowsOutOfReach;
import java.util.List;
import java.util.Locale;

/**
 * What some schemas of a scratch server hold, and what {@code DROP SCHEMA … CASCADE} takes with them. Blocks.
 *
 * @param oids of the schemas
 */
record SchemaContent(PostgresConnection session, List<String> oids) {
    /**
     * A drop reaches all that depends on a dropped object, and also the whole of which a dropped object is an internal part or a member. An
     * object is inside if it lies in one of the schemas, and outside if it lies in another. Others, such as triggers, lie in none.
     */
    private static final String LOST = """
        WITH RECURSIVE schemas AS (SELECT unnest('{%s}'::oid[]) AS oid),
        reached (class, id, part) AS (
            SELECT 'pg_namespace'::regclass::oid, oid, 0 FROM schemas
            UNION SELECT next.* FROM reached, LATERAL (
                SELECT classid, objid, objsubid FROM pg_depend WHERE refclassid = class AND refobjid = id AND part IN (0, refobjsubid)
                UNION ALL SELECT refclassid, refobjid, refobjsubid FROM pg_depend
                WHERE classid = class AND objid = id AND objsubid = part AND deptype IN ('i', 'e') AND (refclassid, refobjid) <> (class, id)) next),
        lost AS (
            SELECT *, CASE WHEN class = 'pg_namespace'::regclass THEN id IN (TABLE schemas) ELSE (
                SELECT bool_or(refobjid IN (TABLE schemas)) FROM pg_depend
                WHERE classid = class AND objid = id AND refclassid = 'pg_namespace'::regclass) END AS is_inside
            FROM reached)
        """;

    private static final String EXTENSIONS =
            "SELECT extname FROM lost JOIN pg_extension e ON class = e.tableoid AND id = e.oid ORDER BY 1";

    /** An object that belongs to another lost one comes back with it, or is named with it. */
    private static final String LEFT_OUT = """
        SELECT pg_describe_object(class, id, part) COLLATE "C" FROM lost l
        WHERE class <> 'pg_extension'::regclass AND is_inside IS NOT TRUE
                AND (part = 0 OR (class, id, 0) NOT IN (TABLE reached))
                AND NOT EXISTS (
                    SELECT FROM pg_depend WHERE classid = l.class AND objid = l.id
                        AND ((refclassid, refobjid, 0) IN (TABLE reached) OR (refclassid, refobjid, refobjsubid) IN (TABLE reached))
                        AND (deptype IN ('i', 'e') OR deptype IN ('a', 'P', 'S') AND l.is_inside IS NULL))
        ORDER BY 1""";

    private static final String ROLES = """
        SELECT rolname FROM pg_roles WHERE oid >= 16384 AND oid IN (
            SELECT refobjid FROM pg_shdepend JOIN lost ON (classid, objid) = (class, id)
            WHERE refclassid = 'pg_authid'::regclass AND is_inside IS NOT FALSE
                AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database()))
        ORDER BY 1""";

    /** pg_dump writes those rows of an extension's tables that the extension has marked as the user's. */
    private static final String OF_EXTENSIONS = """
        SELECT format('SELECT count(*) FROM ONLY %s %s', config::regclass, condition)
        FROM lost JOIN pg_extension e ON class = e.tableoid AND id = e.oid, unnest(extconfig, extcondition) marked (config, condition)
        WHERE config IN (SELECT oid FROM pg_class WHERE relkind = 'r')""";

    private static final String TABLES = """
        SELECT oid::regclass FROM pg_class c WHERE %s AND relkind IN (%s)
            AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e') ORDER BY c.oid""";

    private static final String OVER_STORAGE = """
        SELECT format('%%s reads %%s, in which extension %%s keeps its rows', ev_class::regclass, refobjid::regclass, extname)
        FROM pg_rewrite r JOIN pg_depend ON classid = r.tableoid AND objid = r.oid AND refclassid = 'pg_class'::regclass
        JOIN (%1$s) storage ON storage.oid = refobjid
        WHERE ev_class IN (SELECT oid FROM pg_class WHERE %2$s) AND refobjid NOT IN (SELECT oid FROM pg_class WHERE %2$s) ORDER BY 1""";

    /** Returns a condition on {@code pg_class} for the relations in the schemas. */
    String scope() {
        return "relnamespace IN (" + String.join(", ", oids) + ")";
    }

    /** Returns the tables that do not belong to an extension, also the partitioned ones. */
    List<String> tables() {
        return texts(String.format(Locale.ROOT, TABLES, scope(), "'r', 'p'"));
    }

    /** Returns those of them that have rows of their own. */
    List<String> storedTables() {
        return texts(String.format(Locale.ROOT, TABLES, scope(), "'r'"));
    }

    /** Returns the extensions that a drop of the schemas takes. */
    List<String> extensions() {
        return ofLost(EXTENSIONS);
    }

    /** Returns queries that count the rows that pg_dump writes for these extensions. */
    List<String> countsOfExtensions() {
        return ofLost(OF_EXTENSIONS);
    }

    /** Returns descriptions of what a drop of the schemas takes, and their dump does not have. */
    List<String> leftOut() {
        return ofLost(LEFT_OUT);
    }

    List<String> roles() {
        return ofLost(ROLES);
    }

    /** Fails if the rows of a view are in an extension's own table, as those of a continuous aggregate of TimescaleDB are. */
    void requireNoViewOfStorage(String database) {
        List<String> views = texts(String.format(Locale.ROOT, OVER_STORAGE, ExtensionStorage.TABLES, scope()));
        if (!views.isEmpty()) {
            throw new RowsOutOfReach(
                    database,
                    StoredNames.shown(session, "view " + views.get(0)) + ", and a dump of the schema would lack them");
        }
    }

    private List<String> ofLost(String query) {
        return texts(String.format(Locale.ROOT, LOST, String.join(",", oids)) + query);
    }

    List<String> texts(String query) {
        return awaitList(session.rows(query).map(row -> value(row, 0)));
    }
}
