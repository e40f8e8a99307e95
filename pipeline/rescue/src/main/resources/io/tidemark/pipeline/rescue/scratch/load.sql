SET LOCAL tidemark.add_missing = :'add_missing';
DO $$
BEGIN
    PERFORM set_config('tidemark.method', coalesce((SELECT amname FROM pg_am WHERE amname = 'tde_heap' AND (@ENCRYPTED@ OR @ENFORCED@)), 'heap'), true);
    EXECUTE format('CREATE TEMP TABLE tidemark_result ("table" text, added bigint, present bigint, left_out bigint) USING %s;
        CREATE TEMP TABLE tidemark_conflict ("table" text, "row" text, conflict text) USING %1$s', current_setting('tidemark.method'));
END $$;

-- A table with the number and the digest of its rows at the target. "lost" says how many of them the accident has removed, if that is known.
CREATE TYPE pg_temp.tidemark_load AS (relation regclass, columns text[], path text, rows bigint, digest bigint, lost bigint);

-- Runs a statement that gives one number. It names the table as %1$s, the columns of t as %2$s, and those of l as %3$s.
CREATE FUNCTION pg_temp.tidemark_ask(t pg_temp.tidemark_load, statement text, VARIADIC more text[] DEFAULT '{}') RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.tidemark_define(format(statement, VARIADIC ARRAY[
        (SELECT CASE relkind WHEN 'p' THEN '' ELSE 'ONLY ' END || t.relation FROM pg_class WHERE oid = t.relation),
        (SELECT string_agg('t.' || name, ', ') FROM unnest(t.columns) name), (SELECT string_agg('l.' || name, ', ') FROM unnest(t.columns) name)] || more));
    RETURN (SELECT * FROM pg_temp.tidemark_run(t.path, NULL, NULL));
END $$;

-- Returns the digest of some rows. The text of a regclass or regconfig depends on the search path. So the query sets the scratch server's
-- path before it reads the first row, when the planner no longer needs the user's.
CREATE FUNCTION pg_temp.tidemark_digest(t pg_temp.tidemark_load, rows text) RETURNS bigint LANGUAGE sql AS $$
    SELECT pg_temp.tidemark_ask(t, $sql$SELECT @OF_ALL@ FROM $sql$ || rows || $sql$
        AND (SELECT set_config('search_path', 'pg_catalog, pg_temp', true)) IS NOT NULL$sql$)
$$;

CREATE FUNCTION pg_temp.tidemark_staged(t pg_temp.tidemark_load) RETURNS bigint LANGUAGE sql AS $$
    SELECT pg_temp.tidemark_digest(t, 'pg_temp.tidemark_stage t WHERE true')
$$;

-- Returns the digest of the rows that this transaction has added.
CREATE FUNCTION pg_temp.tidemark_added(t pg_temp.tidemark_load) RETURNS bigint LANGUAGE sql AS $$
    SELECT pg_temp.tidemark_digest(t, '%1$s t WHERE t.xmin = ' || quote_literal(pg_current_xact_id()::xid))
$$;

-- The text of a row lacks the declarations of its xml values. This returns further expressions for a row, which have them.
CREATE FUNCTION pg_temp.tidemark_xml(t pg_temp.tidemark_load, alias text) RETURNS text LANGUAGE sql AS $$
    WITH RECURSIVE parts (expression, type, brackets) AS (
        SELECT format('%s.%I', alias, attname) COLLATE "C", atttypid, '' FROM pg_attribute WHERE attrelid = t.relation AND quote_ident(attname) = ANY (t.columns)
        UNION ALL SELECT within.* FROM parts JOIN pg_type y ON y.oid = type, LATERAL (
            SELECT expression, typbasetype, brackets WHERE typbasetype <> 0
            UNION ALL SELECT expression, typelem, '[]' WHERE typelem <> 0 AND brackets = ''
            UNION ALL SELECT format('(%s).%I', expression, attname), atttypid, '' FROM pg_attribute
            WHERE attrelid = typrelid AND attnum > 0 AND NOT attisdropped AND brackets = '') within)
    SELECT coalesce(string_agg(format(', %s::text%s', expression, brackets), '' ORDER BY expression), '') FROM parts WHERE type = 'xml'::regtype
$$;

-- Returns where COPY puts the rows: into the table if it lacks them all, and otherwise into a stage. The lock keeps only other scripts out.
CREATE FUNCTION pg_temp.tidemark_open(t pg_temp.tidemark_load) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('LOCK TABLE ONLY %s IN SHARE UPDATE EXCLUSIVE MODE', t.relation);
    PERFORM pg_temp.tidemark_require_uncompressed(t.relation);
    IF coalesce(t.lost >= t.rows, true) AND pg_temp.tidemark_ask(t, 'SELECT count(*) FROM (SELECT FROM %1$s LIMIT 1) one') = 0 THEN
        RETURN t.relation;
    END IF;
    EXECUTE format('CREATE TEMP TABLE tidemark_stage USING %s AS SELECT %s FROM %s WITH NO DATA',
        current_setting('tidemark.method'), array_to_string(t.columns, ', '), t.relation);
    RETURN 'pg_temp.tidemark_stage';
END $$;

-- Removes from the stage all rows but the missing ones. Without a key, a row that later work has changed looks like a missing and a new one.
CREATE FUNCTION pg_temp.tidemark_sift(t pg_temp.tidemark_load, OUT missing bigint, OUT left_out bigint) LANGUAGE plpgsql AS $$
DECLARE
    matching text; key text; others bigint := 0;
BEGIN
    SELECT string_agg(format('l.%s %s t.%1$s', name, equality), ' AND '), string_agg('t.' || name, ', ') INTO matching, key
    FROM (@KEY@) key HAVING array_agg(name) <@ t.columns;
    left_out := 0;
    IF key IS NOT NULL THEN
        PERFORM pg_temp.tidemark_ask(t, $sql$
            INSERT INTO pg_temp.tidemark_conflict SELECT %6$L, left(ROW(%5$s)::text, 200), 'its key exists with other values' FROM pg_temp.tidemark_stage t
            WHERE EXISTS (SELECT FROM %1$s l WHERE %4$s AND ROW(%2$s%7$s)::text COLLATE "C" <> ROW(%3$s%8$s)::text OFFSET 0);
            DELETE FROM pg_temp.tidemark_stage t WHERE EXISTS (SELECT FROM %1$s l WHERE %4$s OFFSET 0);
            SELECT 0::bigint$sql$, matching, key, t.relation::text, pg_temp.tidemark_xml(t, 't'), pg_temp.tidemark_xml(t, 'l'));
        left_out := count(*) FROM pg_temp.tidemark_conflict WHERE "table" = t.relation::text;
    ELSE
        others := pg_temp.tidemark_ask(t, $sql$
            DELETE FROM pg_temp.tidemark_stage WHERE ctid IN (
                SELECT place FROM (
                    SELECT place, digest, row_number() OVER (PARTITION BY digest) AS n
                    FROM (SELECT t.ctid AS place, @OF_ROW@ AS digest FROM pg_temp.tidemark_stage t) staged) numbered
                JOIN (SELECT @OF_ROW@ AS digest, count(*) FROM %1$s t GROUP BY 1) present USING (digest) WHERE n <= count);
            SELECT count(*) + (SELECT count(*) FROM pg_temp.tidemark_stage) FROM %1$s$sql$, pg_temp.tidemark_xml(t, 't')) - t.rows;
    END IF;
    EXECUTE 'SELECT count(*) FROM pg_temp.tidemark_stage' INTO missing;
    IF missing > 0 AND NOT current_setting('tidemark.add_missing')::boolean
        AND coalesce(missing > t.lost OR (missing < t.lost AND key IS NULL), others > 0)
    THEN
        INSERT INTO pg_temp.tidemark_conflict VALUES (t.relation, missing || ' missing', CASE WHEN t.lost IS NULL
            THEN format('the table has no key, and %s other rows, which may be these after a change', others)
            ELSE format('the accident has removed %s, and these cannot be told from the rows of later work', t.lost) END);
        DELETE FROM pg_temp.tidemark_stage;
        left_out := left_out + missing;
        missing := 0;
    END IF;
END $$;

-- Adds what is missing, and fails unless the new rows are those of the target.
CREATE FUNCTION pg_temp.tidemark_close(t pg_temp.tidemark_load) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    is_staged constant boolean := to_regclass('pg_temp.tidemark_stage') IS NOT NULL;
    expected bigint := t.digest; missing bigint := t.rows; left_out bigint := 0;
BEGIN
    IF is_staged THEN
        expected := CASE WHEN pg_temp.tidemark_staged(t) = t.digest THEN pg_temp.tidemark_added(t) END;
        SELECT * INTO missing, left_out FROM pg_temp.tidemark_sift(t);
        expected := mod(expected + pg_temp.tidemark_staged(t), @MODULUS@);
        PERFORM pg_temp.tidemark_ask(t, 'INSERT INTO %4$s %5$s OVERRIDING SYSTEM VALUE SELECT %2$s FROM pg_temp.tidemark_stage t; SELECT 0::bigint',
            t.relation::text, '(' || nullif(array_to_string(t.columns, ', '), '') || ')');
        DROP TABLE pg_temp.tidemark_stage CASCADE;
    END IF;
    IF pg_temp.tidemark_added(t) IS DISTINCT FROM expected THEN
        RAISE 'the rows of % would differ from those at the target; nothing was changed', t.relation
            USING HINT = 'A column may have another type now, or the script is damaged. extract --load-as NAME brings the old table back beside this one.';
    END IF;
    INSERT INTO pg_temp.tidemark_result VALUES (t.relation, missing, t.rows - missing - left_out, left_out);
END $$;

CREATE FUNCTION pg_temp.tidemark_clean_up() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    DROP TABLE pg_temp.tidemark_result, pg_temp.tidemark_conflict CASCADE;
    DROP TYPE pg_temp.tidemark_load CASCADE;
    EXECUTE (SELECT 'DROP FUNCTION ' || string_agg(oid::regprocedure::text, ', ') FROM pg_proc
        WHERE pronamespace = pg_my_temp_schema() AND starts_with(proname, 'tidemark_'));
END $$;
