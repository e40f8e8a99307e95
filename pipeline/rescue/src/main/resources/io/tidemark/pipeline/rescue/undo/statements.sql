-- The columns that the tables have now. A column that was added since has a filler: the value that older rows have got.
-- It is open if that value is not the same in all rows, so that it cannot be compared. So is each column that --column leaves out.
CREATE TEMP TABLE undo_column (
    tab integer, n bigint, name text, type text, collated text, is_always boolean, generation text,
    is_added boolean, is_open boolean, is_domain boolean, filler text) ON COMMIT DROP;
CREATE INDEX ON pg_temp.undo_column (tab);

CREATE FUNCTION pg_temp.undo_read_columns(t pg_temp.undo_table) RETURNS void LANGUAGE sql AS $$
    INSERT INTO pg_temp.undo_column
    SELECT t.tab, n, quote_ident(attname), format_type(atttypid, atttypmod),
        CASE WHEN attcollation <> 0 THEN ' COLLATE ' || attcollation::regcollation ELSE '' END, attidentity = 'a',
        CASE WHEN attgenerated <> '' THEN expression END,
        n > t.width,
        (n > t.width AND missing IS NULL AND expression IS NOT NULL)
            OR (t.only_columns IS NOT NULL AND quote_ident(attname) <> ALL (t.only_columns || t.key_columns)), typtype = 'd',
        coalesce(missing, CASE WHEN attgenerated = '' THEN expression END, 'NULL')
    FROM (
        SELECT row_number() OVER (ORDER BY array_position(t.line_columns, quote_ident(attname)), attnum) AS n,
            attname, atttypid, atttypmod, attcollation, attidentity, attgenerated, typtype,
            CASE WHEN atthasmissing THEN quote_literal(array_to_string(attmissingval, '')) END AS missing,
            CASE WHEN attidentity <> '' THEN 'nextval(' || quote_literal(pg_get_serial_sequence(
                    coalesce(pg_partition_root(attrelid), attrelid)::text, attname)) || ')'
                ELSE coalesce(pg_get_expr(adbin, adrelid), pg_get_expr(typdefaultbin, 0)) END AS expression
        FROM pg_attribute JOIN pg_type y ON y.oid = atttypid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
        WHERE attrelid = t.relation AND attnum > 0 AND NOT attisdropped AND attgenerated <> 'v') a
$$;

-- Returns columns of a table for a statement: each of them put into the form, with a separator between them.
-- The fifth argument of the form makes a value print as it is stored: the output of xml leaves its declaration out.
CREATE FUNCTION pg_temp.undo_columns(t pg_temp.undo_table, form text, separator text, which text DEFAULT 'all') RETURNS text
LANGUAGE sql AS $$
    SELECT coalesce(string_agg(format(form, name, type, collated, generation, CASE type WHEN 'xml' THEN '::text' END), separator ORDER BY n), '')
    FROM pg_temp.undo_column
    WHERE tab = t.tab AND CASE which
        WHEN 'old' THEN NOT is_added
        WHEN 'compared' THEN NOT is_open
        WHEN 'merged' THEN NOT is_open AND generation IS NULL
        WHEN 'generated' THEN generation IS NOT NULL
        WHEN 'inserted' THEN generation IS NULL
        WHEN 'updated' THEN generation IS NULL AND NOT is_always
        WHEN 'always' THEN is_always
        WHEN 'all' THEN true END
$$;

CREATE FUNCTION pg_temp.undo_operator(operator oid) RETURNS text LANGUAGE sql AS $$
    SELECT format('OPERATOR(%s.%s)', oprnamespace::regnamespace, oprname) FROM pg_operator WHERE oid = operator
$$;

-- Returns the search path for the functions that a table calls: that of its owner, and then that of this session.
-- A path that was set for this session alone comes first.
CREATE FUNCTION pg_temp.undo_path(relation regclass) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(', ', CASE WHEN current_setting('tidemark.path_source') IN ('client', 'session') THEN own END,
        replace(coalesce((
            SELECT nullif(substr(setting, 13), '') FROM pg_db_role_setting, unnest(setconfig) setting
            WHERE setrole IN (0, relowner) AND starts_with(setting, 'search_path=')
                AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
            ORDER BY setrole DESC, setdatabase DESC LIMIT 1), own), '"$user"', relowner::regrole::text), own, 'pg_temp')
    FROM pg_class, nullif(current_setting('tidemark.search_path'), '') own WHERE oid = relation
$$;

-- Runs a statement on a table or its values, which returns one number for each row.
CREATE FUNCTION pg_temp.undo_query(t pg_temp.undo_table, statement text) RETURNS SETOF bigint LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.tidemark_define(statement);
    RETURN QUERY SELECT * FROM pg_temp.tidemark_run(t.path, NULL, NULL);
END $$;

-- Does the same for a statement that returns nothing.
CREATE FUNCTION pg_temp.undo_do(t pg_temp.undo_table, statement text) RETURNS bigint LANGUAGE sql AS $$
    SELECT count(*) FROM pg_temp.undo_query(t, statement || '; SELECT 0::bigint')
$$;

-- Statistics of other columns would put values of rows into an unencrypted catalog.
CREATE FUNCTION pg_temp.undo_analyze(t pg_temp.undo_table) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('ANALYZE %s (id, kind, pair, partner, place, old_place, is_rekeyed, is_known, is_old, is_held, is_merged, undone, conflict)',
        t.stage);
END $$;
