-- Reverses transaction @XID@, and keeps all later work. Tidemark has written this script. Run it with psql:
--
--     psql -X -d DATABASE -f FILE                         changes nothing if there are conflicts, and names them
--     psql -X -d DATABASE -f FILE -v skip_conflicts=on    leaves out the rows with conflicts
--
-- It is one transaction, and can be run again without harm.
\set ON_ERROR_STOP on
\set ON_ERROR_ROLLBACK off
\set QUIET on
\encoding UTF8
\if :{?skip_conflicts}
\else
\set skip_conflicts @SKIP@
\endif
BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE;
-- SETTINGS
SET LOCAL standard_conforming_strings = on; SET LOCAL transform_null_equals = off; SET LOCAL row_security = off;
SET LOCAL statement_timeout = 0; SET LOCAL jit = off;
-- Triggers and cascades have had their effect already, and the script reverses that too. So they must not fire again.
SET LOCAL session_replication_role = replica;
SELECT @ENCRYPTED@ AS undo_encrypted \gset
\if :undo_encrypted
-- pg_tde encrypts temporary tables, but no temporary files. Give -v work_mem=4GB if the script fails with "temp_file_limit".
\if :{?work_mem}
\else
\set work_mem 1GB
\endif
SET LOCAL default_table_access_method = tde_heap; SET LOCAL temp_file_limit = 0; SET LOCAL work_mem = :'work_mem';
\endif

-- The tables. The columns after key_operators are filled in below.
CREATE TEMP TABLE undo_table (
    tab integer, name text, definition text, key_columns text[], key_operators text[],
    relation regclass, stage text, whole text, identity text) ON COMMIT DROP;
-- The versions of rows that the transaction has removed (is_old) and written. Two versions of one row have the same pair.
CREATE TEMP TABLE undo_line (tab integer, is_old boolean, pair uuid, line text) ON COMMIT DROP;
COPY pg_temp.undo_line FROM stdin;
-- ROWS

-- Returns the columns of a table for a statement: each of them put into the form, with a separator between them.
CREATE FUNCTION pg_temp.undo_columns(relation regclass, form text, separator text, which text DEFAULT 'stored') RETURNS text
LANGUAGE sql AS $$
    SELECT coalesce(string_agg(format(form, quote_ident(attname), format_type(atttypid, atttypmod),
        CASE WHEN attcollation <> 0 THEN ' COLLATE ' || attcollation::regcollation ELSE '' END), separator ORDER BY attnum), '')
    FROM pg_attribute
    WHERE attrelid = relation AND attnum > 0 AND NOT attisdropped AND attgenerated <> 'v' AND CASE which
        WHEN 'inserted' THEN attgenerated = ''
        WHEN 'updated' THEN attgenerated = '' AND attidentity <> 'a'
        WHEN 'always' THEN attidentity = 'a'
        ELSE true END
$$;

CREATE FUNCTION pg_temp.undo_operator(operator oid) RETURNS text LANGUAGE sql AS $$
    SELECT format('OPERATOR(%s.%s)', oprnamespace::regnamespace, oprname) FROM pg_operator WHERE oid = operator
$$;

-- Makes a stage for each table, with one row for each change. Locks the rows of production, and then compares them.
CREATE FUNCTION pg_temp.undo_compare() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    t pg_temp.undo_table;
    same_key text;
BEGIN
    FOR t IN SELECT * FROM pg_temp.undo_table ORDER BY tab LOOP
        t.relation := t.name::regclass;
        EXECUTE format('LOCK TABLE ONLY %s IN ROW EXCLUSIVE MODE', t.relation);
        IF pg_temp.undo_columns(t.relation, '%s %s', ', ') <> t.definition THEN
            RAISE 'the columns of % have changed since the transaction; nothing was changed', t.name USING
                DETAIL = 'They were: ' || t.definition, HINT = 'Make a script for the other tables, with --table.';
        END IF;
        t.stage := 'pg_temp.undo_stage_' || t.tab;
        t.whole := 'ROW(' || pg_temp.undo_columns(t.relation, 'l.%s', ', ') || ')::text COLLATE "C"';
        SELECT string_agg(format('l.%s %s (s.known).%1$s', name, equality), ' AND '),
               coalesce('ROW(' || string_agg('(s.known).' || name, ', ') || ')::text', 's.known::text')
            INTO same_key, t.identity FROM unnest(t.key_columns, t.key_operators) AS key (name, equality);
        UPDATE pg_temp.undo_table SET relation = t.relation, stage = t.stage, whole = t.whole, identity = t.identity WHERE tab = t.tab;
        EXECUTE format('CREATE TYPE %s_row AS (%s)', t.stage, pg_temp.undo_columns(t.relation, '%s %s%s', ', '));
        -- "was" is the row before the transaction. "known" is the row after it; for a deleted row it is the same as "was".
        EXECUTE format('CREATE TEMP TABLE undo_stage_%s (id bigint, kind "char", was %s_row, known %2$s_row, place tid, undone boolean,
            conflict text) ON COMMIT DROP', t.tab, t.stage);
        EXECUTE format($sql$
            INSERT INTO %1$s (id, kind, was, known)
            SELECT row_number() OVER (), (CASE WHEN n.line IS NULL THEN 'd' WHEN o.line IS NULL THEN 'i' ELSE 'u' END)::"char",
                (CASE WHEN n.line IS NOT NULL AND o.line IS NULL THEN n.line ELSE o.line END)::%1$s_row, coalesce(n.line, o.line)::%1$s_row
            FROM (SELECT pair, line FROM pg_temp.undo_line WHERE tab = $1 AND is_old) o
                FULL JOIN (SELECT pair, line FROM pg_temp.undo_line WHERE tab = $1 AND NOT is_old) n USING (pair)
            WHERE o.line COLLATE "C" IS DISTINCT FROM n.line$sql$, t.stage) USING t.tab;
        -- Statistics of other columns would put their values into an unencrypted catalog.
        EXECUTE format('ANALYZE %s (id, kind, place, undone)', t.stage);
        EXECUTE format($sql$
            WITH locked AS MATERIALIZED (
                SELECT s.id, l.ctid AS place, %3$s = s.known::text AS is_known, %3$s = s.was::text AS is_old
                FROM %1$s s JOIN ONLY %2$s l ON %4$s FOR UPDATE OF l),
            found AS (
                SELECT id, min(place) AS place, count(*) AS copies, bool_and(is_known) AS is_known, bool_and(is_old) AS is_old
                FROM locked GROUP BY id)
            UPDATE %1$s s SET place = f.place, undone = s.kind <> 'i' AND f.is_old AND f.copies = 1, conflict = CASE
                WHEN f.copies > 1 THEN 'several rows match it now'
                WHEN s.kind <> 'i' AND f.is_old THEN 'it has been put back already'
                WHEN s.kind = 'd' THEN 'its key is taken'
                WHEN NOT f.is_known THEN 'it has been changed since' END
            FROM found f WHERE f.id = s.id$sql$, t.stage, t.relation, t.whole, coalesce(same_key, t.whole || ' = s.known::text'));
        EXECUTE format($sql$
            UPDATE %s SET undone = kind = 'i', conflict = 'it has been deleted or changed since'
            WHERE place IS NULL AND kind <> 'd'$sql$, t.stage);
    END LOOP;
END $$;

-- Inserts the old rows with these kinds of change. Returns those that a constraint refuses, which it finds by halving.
CREATE FUNCTION pg_temp.undo_insert(t pg_temp.undo_table, kinds text, low bigint, high bigint) RETURNS TABLE (id bigint, why text)
LANGUAGE plpgsql AS $$
DECLARE
    refusing text;
BEGIN
    EXECUTE format('INSERT INTO %s %s OVERRIDING SYSTEM VALUE SELECT %s FROM %s s
            WHERE conflict IS NULL AND strpos($1, kind::text) > 0 AND s.id BETWEEN $2 AND $3',
        t.relation, '(' || nullif(pg_temp.undo_columns(t.relation, '%s', ', ', 'inserted'), '') || ')',
        pg_temp.undo_columns(t.relation, '(s.was).%s', ', ', 'inserted'), t.stage) USING kinds, low, high;
EXCEPTION WHEN integrity_constraint_violation THEN
    GET STACKED DIAGNOSTICS refusing = CONSTRAINT_NAME;
    IF low = high THEN
        RETURN QUERY SELECT low, 'constraint ' || coalesce(nullif(refusing, ''), 'NOT NULL or of the partition') || ' refuses the old row';
    ELSE
        EXECUTE format('CREATE INDEX IF NOT EXISTS undo_id_%s ON %s (id)', t.tab, t.stage);
        RETURN QUERY SELECT * FROM pg_temp.undo_insert(t, kinds, low, (low + high) / 2);
        RETURN QUERY SELECT * FROM pg_temp.undo_insert(t, kinds, (low + high) / 2 + 1, high);
    END IF;
END $$;

-- Reverses the changes of one table that have no conflict so far, and returns new conflicts.
CREATE FUNCTION pg_temp.undo_apply(t pg_temp.undo_table) RETURNS TABLE (id bigint, why text) LANGUAGE plpgsql AS $$
DECLARE
    removing constant text := format('DELETE FROM ONLY %s l USING %s s WHERE l.ctid = s.place AND s.conflict IS NULL AND s.kind::text = $1',
        t.relation, t.stage);
    settings constant text := pg_temp.undo_columns(t.relation, '%s = (s.was).%1$s', ', ', 'updated');
    wanted bigint; done bigint; last bigint; kinds text := 'd';
BEGIN
    EXECUTE format($sql$SELECT count(*) FILTER (WHERE kind = 'u' AND conflict IS NULL), max(id) FROM %s$sql$, t.stage) INTO wanted, last;
    EXECUTE removing USING 'i';
    BEGIN
        IF wanted > 0 AND settings <> '' THEN
            EXECUTE format($sql$UPDATE ONLY %s l SET %s FROM %s s WHERE l.ctid = s.place AND s.conflict IS NULL AND s.kind = 'u' %s$sql$,
                t.relation, settings, t.stage, pg_temp.undo_columns(t.relation, ' AND l.%s = (s.was).%1$s', '', 'always'));
            GET DIAGNOSTICS done = ROW_COUNT;
        END IF;
        IF wanted <> coalesce(done, 0) THEN
            RAISE integrity_constraint_violation;
        END IF;
    EXCEPTION WHEN integrity_constraint_violation THEN
        -- No UPDATE can swap unique values, or set an identity column. These rows are deleted and inserted again.
        EXECUTE removing USING 'u';
        kinds := 'du';
    END;
    RETURN QUERY SELECT * FROM pg_temp.undo_insert(t, kinds, 1, coalesce(last, 1));
END $$;

-- Returns the changes of one table that break a foreign key. PostgreSQL checks none while triggers are off.
CREATE FUNCTION pg_temp.undo_foreign_keys(t pg_temp.undo_table) RETURNS TABLE (id bigint, why text) LANGUAGE plpgsql AS $$
DECLARE
    c record;
BEGIN
    FOR c IN
        SELECT k.*, to_jsonb(k) ->> 'conperiod' = 'true' AS has_period, parent.conrelid AS parents_child, parent.confrelid AS parents_parent, x.*,
            (SELECT CASE relkind WHEN 'p' THEN '' ELSE 'ONLY ' END FROM pg_class WHERE oid = k.conrelid) || k.conrelid::regclass AS child,
            (SELECT CASE relkind WHEN 'p' THEN '' ELSE 'ONLY ' END FROM pg_class WHERE oid = k.confrelid) || k.confrelid::regclass AS referenced
        FROM pg_constraint k LEFT JOIN pg_constraint parent ON parent.oid = k.conparentid, LATERAL (
            SELECT string_agg(format('num_nulls((s.was).%I) = 0', f.attname), CASE k.confmatchtype WHEN 'f' THEN ' OR ' ELSE ' AND ' END) AS refers,
                string_agg(format('p.%I %s (s.was).%I', p.attname, pg_temp.undo_operator(pf), f.attname), ' AND ') AS to_parent,
                string_agg(format('p.%I %s (s.known).%1$I', p.attname, pg_temp.undo_operator(pp)), ' AND ') AS same_parent,
                string_agg(format('(s.known).%I %s f.%I', p.attname, pg_temp.undo_operator(pf), f.attname), ' AND ') AS to_child
            FROM unnest(k.conkey, k.confkey, k.conpfeqop, k.conppeqop) AS key (own, other, pf, pp)
                JOIN pg_attribute f ON (f.attrelid, f.attnum) = (k.conrelid, own)
                JOIN pg_attribute p ON (p.attrelid, p.attnum) = (k.confrelid, other)) x
        WHERE k.contype = 'f' AND t.relation IN (k.conrelid, k.confrelid) AND coalesce(to_jsonb(k) ->> 'conenforced', 'true') = 'true'
    LOOP
        IF c.has_period THEN
            RAISE 'the script cannot check foreign key %, which has a PERIOD; nothing was changed', c.conname;
        END IF;
        -- A foreign key with partitions has a row for each of them. Only the row for the whole other table counts.
        IF c.conrelid = t.relation AND c.parents_child IS DISTINCT FROM c.conrelid THEN
            RETURN QUERY EXECUTE format($sql$
                SELECT s.id, $1 FROM %s s WHERE s.conflict IS NULL AND s.kind <> 'i' AND (%s)
                    AND NOT EXISTS (SELECT FROM %s p WHERE %s FOR KEY SHARE)$sql$, t.stage, c.refers, c.referenced, c.to_parent)
                USING format('its row in %s is gone (%s)', c.confrelid::regclass, c.conname);
        END IF;
        IF c.confrelid = t.relation AND c.parents_parent IS DISTINCT FROM c.confrelid THEN
            RETURN QUERY EXECUTE format($sql$
                SELECT s.id, $1 FROM %s s WHERE s.conflict IS NULL AND s.kind <> 'd'
                    AND NOT EXISTS (SELECT FROM %s p WHERE %s) AND EXISTS (SELECT FROM %s f WHERE %s)$sql$,
                    t.stage, c.referenced, c.same_parent, c.child, c.to_child)
                USING format('later rows in %s refer to it (%s)', c.conrelid::regclass, c.conname);
        END IF;
    END LOOP;
END $$;

-- Returns the changes of one table that break a deferrable constraint. These are checked by triggers too.
CREATE FUNCTION pg_temp.undo_deferrable(t pg_temp.undo_table) RETURNS TABLE (id bigint, why text) LANGUAGE plpgsql AS $$
DECLARE
    c record;
BEGIN
    FOR c IN
        SELECT k.conname, coalesce(pg_get_expr(i.indpred, i.indrelid), 'true') AS predicate, x.*
        FROM pg_constraint k JOIN pg_index i ON i.indexrelid = k.conindid, LATERAL (
            SELECT string_agg(format('%s AS c%s', pg_get_indexdef(i.indexrelid, n, false), n), ', ') AS parts,
                string_agg(format('(l.c%1$s %2$s w.c%1$s%3$s)', n, pg_temp.undo_operator(coalesce(k.conexclop[n], (
                        SELECT amopopr FROM pg_opclass JOIN pg_amop ON amopfamily = opcfamily WHERE pg_opclass.oid = i.indclass[n - 1]
                            AND amoplefttype = opcintype AND amoprighttype = opcintype AND amopstrategy = 3))),
                    CASE to_jsonb(i) ->> 'indnullsnotdistinct' WHEN 'true' THEN format(' OR num_nulls(l.c%s, w.c%1$s) = 2', n) END),
                    ' AND ') AS collides
            FROM generate_series(1, i.indnkeyatts) n) x
        WHERE k.conrelid = t.relation AND k.contype IN ('p', 'u', 'x') AND k.condeferrable
    LOOP
        RETURN QUERY EXECUTE format($sql$
            SELECT s.id, $1 FROM %1$s s, LATERAL (SELECT %3$s FROM (SELECT (s.was).*) r WHERE %4$s) w
            WHERE s.conflict IS NULL AND s.kind <> 'i'
                AND (SELECT count(*) FROM (SELECT %3$s FROM ONLY %2$s WHERE %4$s) l WHERE %5$s) > 1$sql$,
                t.stage, t.relation, c.parts, c.predicate, c.collides)
            USING format('constraint %s refuses the old row', c.conname);
    END LOOP;
END $$;

-- Reverses all that has no conflict. A change that is left out can put others into conflict, so it tries until none is added.
CREATE FUNCTION pg_temp.undo_all() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    t pg_temp.undo_table;
    enabling text[] := '{}';
    s record;
    tabs integer[]; ids bigint[]; whys text[];
BEGIN
    -- These fire in spite of session_replication_role.
    FOR s IN
        SELECT format('ALTER TABLE ONLY %s ', relation) AS alter, what, CASE mode WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END AS mode
        FROM pg_temp.undo_table, LATERAL (
            SELECT format(' TRIGGER %I', tgname), tgenabled FROM pg_trigger WHERE tgrelid = relation
            UNION ALL SELECT format(' RULE %I', rulename), ev_enabled FROM pg_rewrite WHERE ev_class = relation) AS firing (what, mode)
        WHERE mode IN ('A', 'R')
    LOOP
        EXECUTE s.alter || 'DISABLE' || s.what;
        enabling := enabling || (s.alter || 'ENABLE ' || s.mode || s.what);
    END LOOP;
    LOOP
        BEGIN
            SELECT array_agg(u.tab), array_agg(c.id), array_agg(c.why) INTO tabs, ids, whys
                FROM pg_temp.undo_table u, pg_temp.undo_apply(u) c;
            IF tabs IS NULL THEN
                SELECT array_agg(u.tab), array_agg(c.id), array_agg(c.why) INTO tabs, ids, whys FROM pg_temp.undo_table u,
                    LATERAL (SELECT * FROM pg_temp.undo_foreign_keys(u) UNION ALL SELECT * FROM pg_temp.undo_deferrable(u)) c;
            END IF;
            EXIT WHEN tabs IS NULL;
            RAISE SQLSTATE 'TM001';
        EXCEPTION WHEN SQLSTATE 'TM001' THEN
            FOR t IN SELECT * FROM pg_temp.undo_table WHERE tab = ANY (tabs) LOOP
                EXECUTE format('UPDATE %s s SET conflict = c.why FROM unnest($1, $2, $3) c (tab, id, why) WHERE c.tab = $4 AND c.id = s.id',
                    t.stage) USING tabs, ids, whys, t.tab;
            END LOOP;
        END;
    END LOOP;
    FOR s IN SELECT unnest(enabling) AS statement LOOP
        EXECUTE s.statement;
    END LOOP;
END $$;

CREATE FUNCTION pg_temp.undo_counts(t pg_temp.undo_table)
RETURNS TABLE (inserted bigint, set_back bigint, deleted bigint, conflicts bigint, undone_before bigint) LANGUAGE plpgsql AS $$
BEGIN
    RETURN QUERY EXECUTE format($sql$
        SELECT count(*) FILTER (WHERE conflict IS NULL AND kind = 'd'), count(*) FILTER (WHERE conflict IS NULL AND kind = 'u'),
            count(*) FILTER (WHERE conflict IS NULL AND kind = 'i'), count(conflict), count(*) FILTER (WHERE undone)
        FROM %s$sql$, t.stage);
END $$;

-- The rows are named in a result and not in a message, because messages go to the server's log.
CREATE FUNCTION pg_temp.undo_conflicts(t pg_temp.undo_table) RETURNS TABLE ("row" text, conflict text) LANGUAGE plpgsql AS $$
BEGIN
    RETURN QUERY EXECUTE format('SELECT left(%s, 200), conflict FROM %s s WHERE conflict IS NOT NULL ORDER BY undone IS TRUE, id LIMIT 1000',
        t.identity, t.stage);
END $$;

DO $$ BEGIN PERFORM pg_temp.undo_compare(); END $$;
SELECT sum(inserted + set_back + deleted + conflicts) = sum(undone_before) AS undo_is_done
    FROM pg_temp.undo_table t, pg_temp.undo_counts(t) \gset
\if :undo_is_done
\echo 'The rows are already as they were before transaction @XID@. Nothing was changed.'
ROLLBACK;
\else
DO $$ BEGIN PERFORM pg_temp.undo_all(); END $$;
SELECT sum(conflicts) AS undo_conflicts, sum(conflicts) > 0 AS undo_has_conflicts FROM pg_temp.undo_table t, pg_temp.undo_counts(t) \gset
\if :undo_has_conflicts
\echo 'Rows with conflicts:' :undo_conflicts '(up to 1000 of each table are shown)'
SELECT t.name AS "table", c.* FROM pg_temp.undo_table t, pg_temp.undo_conflicts(t) c;
\if :skip_conflicts
\else
DO $$ BEGIN
    RAISE 'later work is in conflict with undoing transaction @XID@; nothing was changed'
        USING HINT = 'Correct these rows and run the script again, or leave them out: psql -v skip_conflicts=on';
END $$;
\endif
\endif
SELECT t.name AS "table", inserted, set_back, deleted, conflicts AS left_out FROM pg_temp.undo_table t, pg_temp.undo_counts(t);
-- The session may go on, and run the script again.
DISCARD TEMP;
COMMIT;
\echo 'Transaction @XID@ is undone.'
\endif
