package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The objects that depend on dropped or altered columns, as rows of {@code tidemark_object} in {@code columns.sql}. The indexes and constraints of a dropped
 * column are made again from there. {@link Dependents} makes its views and foreign keys, and names the rest. Blocks.
 *
 * @param lost descriptions of those that went with a dropped column
 */
record ColumnObjects(List<String> lost, String inserts) {

    /** The copies in partitions come back with the object of their parent. SET NOT NULL makes the constraints that have the usual name. */
    private static final String OBJECTS = """
        , indexes AS (
            SELECT i.indexrelid AS oid, i.indrelid, reltablespace, reloptions, concat(
                CASE WHEN indisclustered THEN format('; ALTER TABLE %%s CLUSTER ON %%I', indrelid::regclass, relname) END,
                CASE WHEN indisreplident THEN format('; ALTER TABLE %%s REPLICA IDENTITY USING INDEX %%I', indrelid::regclass, relname) END,
                '; COMMENT ON INDEX ' || c.oid::regclass || ' IS ' || quote_literal(obj_description(c.oid, 'pg_class')),
                (SELECT string_agg(format('; ALTER INDEX %%s ALTER %%s SET STATISTICS %%s', c.oid::regclass, attnum, attstattarget), '')
                 FROM pg_attribute WHERE attrelid = c.oid AND attstattarget >= 0)) AS settings,
                format('SET LOCAL default_tablespace = %%L; ', coalesce((SELECT spcname FROM pg_tablespace WHERE oid = reltablespace), '')) AS placement,
                CASE relkind WHEN 'I' THEN overlay(definition PLACING ' ON ' FROM strpos(definition, ' ON ONLY ') FOR 9) ELSE definition END AS definition
            FROM lost JOIN pg_index i ON class = 'pg_class'::regclass AND indexrelid = id JOIN pg_class c ON c.oid = id, pg_get_indexdef(id) definition
            WHERE NOT relispartition AND indisvalid AND indrelid NOT IN (SELECT oid FROM views)),
        objects (class, id, step, make, remove) AS (
            SELECT 'pg_class'::regclass::oid, oid, 1, placement || definition || settings, NULL FROM indexes
            WHERE oid NOT IN (SELECT conindid FROM pg_constraint WHERE contype IN ('p', 'u', 'x'))
            UNION ALL SELECT class, id, CASE contype WHEN 'f' THEN 2 ELSE 1 END,
                concat(placement, format('ALTER TABLE %%s ADD CONSTRAINT %%I %%s', conrelid::regclass, conname, pg_get_constraintdef(id)),
                    CASE WHEN contype IN ('c', 'f') THEN '/* validity */' END, settings,
                    CASE WHEN contype IN ('p', 'u') THEN '; ALTER INDEX ' || conindid::regclass || ' SET (' || array_to_string(reloptions, ', ') || ')' END,
                    format('; COMMENT ON CONSTRAINT %%I ON %%s IS ', conname, conrelid::regclass) || quote_literal(obj_description(id, 'pg_constraint'))),
                CASE WHEN contype IN ('c', 'f') THEN format('ALTER TABLE %%s DROP CONSTRAINT %%I', conrelid::regclass, conname) END
            FROM lost JOIN pg_constraint k ON class = 'pg_constraint'::regclass AND k.oid = id LEFT JOIN indexes i ON i.oid = conindid AND contype <> 'f'
            WHERE conrelid <> 0 AND conparentid = 0 AND conislocal AND contype <> 't' AND NOT (contype = 'n' AND conname ~ '_not_null[0-9]*$')
            UNION ALL SELECT class, id, 3, NULL, NULL FROM lost
            WHERE class = ANY ('{pg_policy, pg_proc, pg_statistic_ext, pg_publication_rel}'::regclass[])
                OR class = 'pg_trigger'::regclass AND id IN (SELECT oid FROM pg_trigger WHERE NOT tgisinternal AND tgparentid = 0)
                OR class = 'pg_rewrite'::regclass AND id IN (SELECT oid FROM pg_rewrite WHERE rulename <> '_RETURN'))
        SELECT pg_describe_object(class, id, 0), step,
            format('INSERT INTO pg_temp.tidemark_object VALUES (%%L, %%L, %%L, %%L, %%L, %%L, %%L);', pg_describe_object(class, id, 0), make, remove, %b,
                type, object_names, object_args)
        FROM objects, pg_identify_object_as_address(class, id, 0) ORDER BY step, id""";

    private static final String VIEW = """
        SELECT format('INSERT INTO pg_temp.tidemark_object VALUES (%%L, NULL, %%L, NULL, %%L, %%L, %%L);', pg_describe_object(tableoid, oid, 0),
            format('DROP %%s %%s', type, oid::regclass), type, object_names, object_args)
        FROM unnest(%s) WITH ORDINALITY AS views (oid, n) JOIN (SELECT tableoid, oid FROM pg_class) c USING (oid),
            pg_identify_object_as_address(tableoid, oid, 0) ORDER BY n""";

    /**
     * @param dropped a query for the relations and the numbers of columns
     * @param altered the same
     */
    static ColumnObjects of(PostgresConnection session, String dropped, String altered, List<Dependents.View> views) {
        List<QueryResult.Row> lost =
                awaitList(session.rows(Dependents.lostWith(dropped) + String.format(Locale.ROOT, OBJECTS, true)));
        List<String> descriptions = lost.stream().map(row -> value(row, 0)).toList();
        List<QueryResult.Row> own =
                lost.stream().filter(row -> value(row, 1).equals("1")).toList();
        StringBuilder inserts =
                new StringBuilder(own.stream().map(row -> value(row, 2) + "\n").collect(Collectors.joining()));
        awaitList(session.rows(Dependents.lostWith(altered) + String.format(Locale.ROOT, OBJECTS, false))).stream()
                .filter(row -> !descriptions.contains(value(row, 0)))
                .forEach(row -> inserts.append(value(row, 2)).append('\n'));
        String names =
                ScriptText.relations(views.stream().map(Dependents.View::name).toList());
        awaitList(session.rows(String.format(Locale.ROOT, VIEW, names)))
                .forEach(row -> inserts.append(value(row, 0)).append('\n'));
        return new ColumnObjects(own.stream().map(row -> value(row, 0)).toList(), inserts.toString());
    }
}
