package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects that {@code DROP TABLE … CASCADE} takes with some tables, and that pg_dump does not write with them; or the same for columns.
 * The database may have
 * changed since the target, so the script only warns if it cannot make one of them: the tables come back in any case.
 *
 * @param views each after those that it reads
 * @param foreignKeys of other tables
 * @param others descriptions of what a script does not bring back, for people
 */
record Dependents(List<View> views, List<ForeignKey> foreignKeys, Publications publications, List<String> others) {
    static final Dependents NONE = new Dependents(List.of(), List.of(), Publications.NONE, List.of());

    /**
     * A drop reaches all that depends on a dropped object, and also the whole of which a dropped object is an internal part: the view
     * of a rule, or the foreign key of a partition's constraint.
     */
    private static final String LOST = """
        WITH RECURSIVE tables AS (SELECT unnest(%s)::oid AS oid),
        dropped AS (SELECT 'pg_class'::regclass::oid, id, part::integer FROM (%s) places (id, part)),
        lost(class, id, part) AS (
            TABLE dropped
            UNION SELECT next.* FROM lost, LATERAL (
                SELECT classid, objid, objsubid FROM pg_depend WHERE refclassid = class AND refobjid = id AND part IN (0, refobjsubid)
                UNION ALL SELECT refclassid, refobjid, refobjsubid FROM pg_depend
                WHERE classid = class AND objid = id AND objsubid = part AND deptype = 'i' AND (refclassid, refobjid) <> (class, id)) next),
        views AS (
            SELECT c.* FROM lost JOIN pg_class c ON class = 'pg_class'::regclass AND c.oid = id
            WHERE part = 0 AND relkind IN ('v', 'm') AND relpersistence <> 't'),
        keys AS (
            SELECT k.* FROM lost JOIN pg_constraint k ON class = 'pg_constraint'::regclass AND k.oid = id
            WHERE contype = 'f' AND conparentid = 0 AND conrelid NOT IN (TABLE tables))
        """;

    /** Views can read each other in a circle, so the depth has a limit. */
    private static final String VIEWS = """
        , depths(oid, depth) AS (
            SELECT oid, 0 FROM views
            UNION SELECT ev_class, depth + 1 FROM depths
                JOIN pg_depend ON refclassid = 'pg_class'::regclass AND refobjid = depths.oid AND classid = 'pg_rewrite'::regclass
                JOIN pg_rewrite r ON r.oid = objid AND ev_class <> depths.oid AND ev_class IN (SELECT oid FROM views)
            WHERE depth < (SELECT count(*) FROM views))
        SELECT nspname, relname, pg_describe_object('pg_class'::regclass, v.oid, 0), relkind = 'm' AND relispopulated, v.oid
        FROM views v JOIN pg_namespace n ON n.oid = relnamespace ORDER BY (SELECT max(depth) FROM depths WHERE oid = v.oid), v.oid""";

    private static final String FOREIGN_KEYS = """
        SELECT conrelid::regclass, conname, pg_describe_object('pg_constraint'::regclass, oid, 0), confrelid::regclass,
            pg_get_constraintdef(oid), obj_description(oid, 'pg_constraint') FROM keys ORDER BY oid""";

    /** An object that belongs to another lost one comes back with it, or is named with it. pg_dump leaves out three such kinds. */
    private static final String OTHERS = """
        SELECT pg_describe_object(class, id, part) FROM lost l
        WHERE NOT (class = 'pg_class'::regclass AND (id IN (TABLE tables) OR id IN (SELECT oid FROM views)))
            AND (class, id, part) NOT IN (TABLE dropped)
            AND NOT (class = 'pg_constraint'::regclass AND id IN (SELECT oid FROM keys))
            AND (class = 'pg_statistic_ext'::regclass
                OR class = 'pg_publication_rel'::regclass AND id IN (SELECT oid FROM pg_publication_rel r WHERE NOT %s)
                OR class = 'pg_trigger'::regclass AND id IN (
                    SELECT oid FROM pg_trigger WHERE NOT tgisinternal AND tgrelid NOT IN (TABLE tables UNION SELECT oid FROM views))
                OR NOT EXISTS (
                    SELECT FROM pg_depend JOIN lost whole ON (whole.class, whole.id) = (refclassid, refobjid) AND whole.part IN (0, refobjsubid)
                    WHERE classid = l.class AND objid = l.id AND deptype IN ('a', 'i', 'P', 'S')))
        ORDER BY 1""";

    private static final String VIEW = """
        BEGIN
            IF to_regclass(%1$s) IS NOT NULL THEN
                RAISE WARNING '%% exists, and is left as it is', %2$s;
                RETURN;
            END IF;
            EXECUTE %3$s;%4$s
        EXCEPTION WHEN SQLSTATE 'TM002' THEN
            RAISE;
        WHEN OTHERS THEN
            RAISE WARNING '%% is not brought back: %%', %2$s, SQLERRM;
        END""";

    private static final String REFRESH = """

        BEGIN
            EXECUTE %s;
        EXCEPTION WHEN OTHERS THEN
            RAISE WARNING '%% is back, but has no rows: %%', %s, SQLERRM;
        END;""";

    private static final String FOREIGN_KEY = """
        DECLARE
            adding CONSTANT text := %5$s;
            present CONSTANT oid := (SELECT confrelid FROM pg_constraint WHERE conrelid = to_regclass(%1$s) AND conname = %2$s);
        BEGIN
            IF present <> to_regclass(%4$s) THEN
                RAISE WARNING '%% exists and does not refer to %%; it is left as it is', %3$s, %4$s;
            END IF;
            IF present IS NOT NULL THEN RETURN; END IF;
            BEGIN
                EXECUTE adding || %6$s;
            EXCEPTION WHEN foreign_key_violation THEN
                EXECUTE adding || ' NOT VALID' || %6$s;
                RAISE WARNING '%% is back as NOT VALID, because some rows violate it', %3$s;
            END;
        EXCEPTION WHEN OTHERS THEN
            RAISE WARNING '%% is not brought back: %%', %3$s, SQLERRM;
        END""";

    /** @param name with its schema, both always in double quotes */
    record View(String name, String description, boolean hasRows, long oid) {}

    record ForeignKey(
            String table,
            String name,
            String description,
            String referenced,
            String definition,
            @Nullable String comment) {}

    static Dependents of(PostgresConnection session, List<String> tables) {
        String lost = String.format(Locale.ROOT, LOST, ScriptText.relations(tables), "SELECT oid, 0 FROM tables");
        return new Dependents(
                views(session, lost),
                foreignKeys(session, lost),
                Publications.of(session, "oid = ANY (" + ScriptText.relations(tables) + ")", List.of()),
                others(session, lost));
    }

    /**
     * Finds what a transaction has dropped with some columns, except for indexes and the other constraints. To alter a column, it may have dropped views too.
     *
     * @param dropped a query for the relations and the numbers of the dropped columns
     * @param changed the same, with the altered ones
     * @param isDropped tells by its OID whether the transaction has dropped a view
     */
    static Dependents ofColumns(PostgresConnection session, String dropped, String changed, LongPredicate isDropped) {
        String lost = lostWith(dropped);
        List<String> others = new ArrayList<>(others(session, lost));
        views(session, lost).stream()
                .filter(view -> !isDropped.test(view.oid()))
                .forEach(view -> others.add("the earlier definition of " + view.description()));
        return new Dependents(
                views(session, lostWith(changed)).stream()
                        .filter(view -> isDropped.test(view.oid()))
                        .toList(),
                foreignKeys(session, lost),
                Publications.NONE,
                others);
    }

    /** Returns a WITH clause whose {@code lost} has all that depends on the columns that a query finds. */
    static String lostWith(String columns) {
        return String.format(Locale.ROOT, LOST, ScriptText.relations(List.of()), columns);
    }

    private static List<View> views(PostgresConnection session, String lost) {
        return awaitList(session.rows(lost + VIEWS)
                .map(row -> new View(
                        SqlText.quoted(value(row, 0)) + "." + SqlText.quoted(value(row, 1)),
                        value(row, 2),
                        value(row, 3).equals("t"),
                        Long.parseLong(value(row, 4)))));
    }

    private static List<ForeignKey> foreignKeys(PostgresConnection session, String lost) {
        return awaitList(session.rows(lost + FOREIGN_KEYS)
                .map(row -> new ForeignKey(
                        value(row, 0), value(row, 1), value(row, 2), value(row, 3), value(row, 4), row.text(5))));
    }

    private static List<String> others(PostgresConnection session, String lost) {
        return awaitList(session.rows(lost + String.format(Locale.ROOT, OTHERS, Publications.IS_MEMBER))
                .map(row -> value(row, 0)));
    }

    /** Returns descriptions of what the script brings back. */
    List<String> included() {
        return Stream.of(
                        views.stream().map(View::description),
                        foreignKeys.stream().map(ForeignKey::description),
                        publications.descriptions().stream())
                .flatMap(some -> some)
                .toList();
    }

    /** Returns the statements, which need the tables with their keys and rows. */
    String script(PostgresConnection session, Supplier<PgDump> dump, Definitions definitions) throws IOException {
        StringBuilder script = new StringBuilder();
        for (ForeignKey key : foreignKeys) {
            String name = SqlText.quoted(key.name());
            String comment = key.comment() == null
                    ? ""
                    : "COMMENT ON CONSTRAINT " + name + " ON " + key.table() + " IS " + literal(key.comment()) + "; ";
            script.append(ScriptText.block(String.format(
                    Locale.ROOT,
                    FOREIGN_KEY,
                    literal(key.table()),
                    literal(key.name()),
                    literal(key.description()),
                    literal(key.referenced()),
                    ScriptText.dollarQuoted(ScriptText.PATH_FOR_DEFINITIONS + "ALTER TABLE " + key.table()
                            + " ADD CONSTRAINT " + name + " " + key.definition()),
                    literal("; " + comment + ScriptText.SAFE_PATH.strip()))));
        }
        for (View view : views) {
            String refresh = ScriptText.PATH_FOR_ROWS + "REFRESH MATERIALIZED VIEW " + view.name() + ";\n"
                    + ScriptText.SAFE_PATH.strip();
            String description = literal(view.description());
            String statements = definitions.text(
                    dump.get().schema("--schema-only", List.of(view.name())).entries(),
                    Privileges.of(session, List.of(view.name())));
            script.append(ScriptText.block(String.format(
                    Locale.ROOT,
                    VIEW,
                    literal(view.name()),
                    description,
                    ScriptText.dollarQuoted(statements.strip()),
                    view.hasRows()
                            ? String.format(Locale.ROOT, REFRESH, ScriptText.dollarQuoted(refresh), description)
                            : "")));
        }
        publications.statements().forEach(statement -> script.append(statement).append(";\n"));
        others.forEach(other -> script.append(ScriptText.block(
                "BEGIN RAISE WARNING 'this script does not bring back: %', " + literal(other) + "; END")));
        return script.toString();
    }
}
