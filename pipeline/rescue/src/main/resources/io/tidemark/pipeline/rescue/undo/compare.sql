-- Makes the stage of a table, with one row for each change. A row that has moved to another partition is in the stages of both:
-- as deleted in one, and as inserted in the other.
CREATE FUNCTION pg_temp.undo_stage(t pg_temp.undo_table) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    -- The fillers are put at the end of a row's text. Only a deleted row needs that of an open column, but a domain may refuse NULL.
    fillers constant text := (
        SELECT string_agg(format(CASE WHEN is_open AND NOT is_domain THEN 'CASE WHEN kind = ''d'' THEN (%s)::%s END' ELSE '(%s)::%s' END,
            filler, type), ', ' ORDER BY n)
        FROM pg_temp.undo_column WHERE tab = t.tab AND is_added);
    widened constant text := CASE WHEN fillers IS NULL THEN '%s'
        ELSE 'left(%s, -1) || ' || CASE WHEN t.width > 0 THEN ''','' || ' ELSE '' END || 'substr(fillers, 2)' END;
    has_other_key constant text := coalesce((
        SELECT string_agg(format('NOT ((s.was).%s %s (s.known).%1$s)', name, equality), ' OR ')
        FROM unnest(t.key_columns, t.key_operators) AS key (name, equality)), 'true');
BEGIN
    EXECUTE format('CREATE TYPE %s_row AS (%s)', t.stage, pg_temp.undo_columns(t, '%s %s%s', ', '));
    EXECUTE format($sql$
        CREATE TEMP TABLE undo_stage_%s (id bigint, kind "char", pair uuid, partner integer,
            was %s_row,                        -- the row before the transaction
            known %2$s_row,                    -- the row after it; for a deleted row the same as "was"
            is_rekeyed boolean,                -- whether the old version needs a key that the row does not have now
            place tid,                         -- the row of production that has the key of "known"
            is_known boolean DEFAULT false,    -- whether that row equals "known"
            old_place tid,                     -- the row of production that has the key of "was"
            is_old boolean DEFAULT false,      -- whether that row equals "was"
            is_held boolean DEFAULT false,     -- whether that row is another one that the script will take away
            undone boolean DEFAULT false,      -- whether production looks as if this change had been undone already
            is_mergeable boolean DEFAULT false, is_merged boolean DEFAULT false,
            conflict text, is_dependent boolean DEFAULT false) ON COMMIT DROP$sql$, t.tab, t.stage);
    PERFORM pg_temp.undo_do(t, format($sql$
        INSERT INTO %1$s (id, kind, pair, partner, was, known, is_rekeyed)
        SELECT row_number() OVER (), kind::"char", pair, partner, was, coalesce(known, was), kind = 'd' OR (kind = 'u' AND (%6$s))
        FROM (
            SELECT kind, pair, partner, (%3$s)::%1$s_row AS was, (%4$s)::%1$s_row AS known
            FROM (
                SELECT *, ROW(%5$s)::text AS fillers
                FROM (
                    SELECT CASE WHEN n.line IS NULL THEN 'd' WHEN o.tab = %2$s THEN 'u' ELSE 'i' END AS kind, pair,
                        CASE o.tab WHEN %2$s THEN o.partner ELSE o.tab END AS partner, CASE o.tab WHEN %2$s THEN o.line END AS old, n.line AS new
                    FROM (SELECT * FROM pg_temp.undo_line WHERE is_old AND %2$s IN (tab, partner)) o
                        FULL JOIN (SELECT pair, line FROM pg_temp.undo_line WHERE tab = %2$s AND NOT is_old) n USING (pair)) paired
                WHERE old COLLATE "C" IS DISTINCT FROM new OFFSET 0) filled OFFSET 0) s$sql$,
        t.stage, t.tab, format(widened, 'old'), format(widened, 'new'), fillers, has_other_key));
    IF t.only_columns IS NOT NULL THEN
        PERFORM pg_temp.undo_do(t, format($sql$
            DELETE FROM %1$s WHERE kind <> 'u';
            UPDATE %1$s SET was = ROW(%2$s)::%1$s_row;
            DELETE FROM %1$s WHERE was::text COLLATE "C" = known::text;
            UPDATE %1$s s SET is_rekeyed = %3$s$sql$, t.stage, (
                SELECT string_agg(CASE WHEN name = ANY (t.only_columns) THEN '(was).' ELSE '(known).' END || name, ', ' ORDER BY n)
                FROM pg_temp.undo_column WHERE tab = t.tab), has_other_key));
    END IF;
    PERFORM pg_temp.undo_analyze(t);
END $$;

-- Returns the condition that the row l of production equals a version in the stage s.
CREATE FUNCTION pg_temp.undo_equals(t pg_temp.undo_table, version text, which text DEFAULT 'compared') RETURNS text LANGUAGE sql AS $$
    SELECT format('ROW(%s)::text COLLATE "C" = ROW(%s)::text',
        pg_temp.undo_columns(t, 'l.%s%5$s', ', ', which), pg_temp.undo_columns(t, '(s.' || version || ').%s%5$s', ', ', which))
$$;

-- Locks the rows of production that have the key of one version, and then compares them with it.
CREATE FUNCTION pg_temp.undo_find(t pg_temp.undo_table, version text, changes text, settings text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.undo_do(t, format($sql$
        WITH locked AS MATERIALIZED (
            SELECT s.id, l.ctid AS place, %3$s AS is_known, %4$s AS is_old FROM %1$s s JOIN ONLY %2$s l ON %5$s WHERE %6$s FOR UPDATE OF l),
        found AS (
            SELECT id, min(place) AS place, count(*) = 1 AND bool_and(is_known) AS is_known, count(*) = 1 AND bool_and(is_old) AS is_old,
                CASE WHEN count(*) > 1 THEN 'several rows match it now' END AS conflict
            FROM locked GROUP BY id)
        UPDATE %1$s s SET %7$s, conflict = coalesce(s.conflict, f.conflict) FROM found f WHERE f.id = s.id$sql$,
        t.stage, t.relation, pg_temp.undo_equals(t, 'known'), pg_temp.undo_equals(t, 'was'), coalesce((
            SELECT string_agg(format('l.%s %s (s.%s).%1$s', name, equality, version), ' AND ')
            FROM unnest(t.key_columns, t.key_operators) AS key (name, equality)), pg_temp.undo_equals(t, version, 'old')), changes, settings));
END $$;

-- Leaves out the single columns that have their old values again, and the rows in which all have.
CREATE FUNCTION pg_temp.undo_narrow(t pg_temp.undo_table) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.undo_do(t, format($sql$
        UPDATE %1$s s SET known = ROW(%3$s)::%1$s_row FROM ONLY %2$s l WHERE l.ctid = s.place AND NOT s.is_known AND NOT s.is_rekeyed AND s.conflict IS NULL;
        DELETE FROM %1$s WHERE is_old AND NOT is_rekeyed;
        UPDATE %1$s s SET is_known = %4$s FROM ONLY %2$s l WHERE l.ctid = s.place AND NOT s.is_known AND NOT s.is_rekeyed AND s.conflict IS NULL$sql$,
        t.stage, t.relation,
        pg_temp.undo_columns(t, 'CASE WHEN ROW(l.%s%5$s)::text COLLATE "C" = ROW((s.was).%1$s%5$s)::text THEN (s.was).%1$s ELSE (s.known).%1$s END', ', '),
        pg_temp.undo_equals(t, 'known')));
END $$;

-- Finds the conflicts that show in the rows themselves. Keys may have passed from one row to the next, so a row of production can be
-- the new version of one change and the old version of another.
CREATE FUNCTION pg_temp.undo_judge(t pg_temp.undo_table) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    has_run boolean;
BEGIN
    EXECUTE format($sql$
        UPDATE %1$s s SET is_held = true WHERE is_rekeyed AND EXISTS (SELECT FROM %1$s h WHERE h.place = s.old_place AND h.is_known);
        UPDATE %1$s s SET undone = true WHERE (kind = 'i' OR is_old) AND place IS NULL;
        UPDATE %1$s s SET undone = true WHERE (kind = 'i' OR is_old) AND EXISTS (SELECT FROM %1$s h WHERE h.old_place = s.place AND h.is_old)
        $sql$, t.stage);
    -- If one row certainly has its old key again, rows that look both old and new have been put back too.
    EXECUTE format($sql$SELECT EXISTS (SELECT FROM %s WHERE undone AND is_rekeyed AND NOT is_known AND NOT (kind = 'd' AND is_held))$sql$,
        t.stage) INTO has_run;
    EXECUTE format($sql$
        UPDATE %s SET conflict = CASE
            WHEN undone AND kind <> 'i' AND ($1 OR NOT is_rekeyed) THEN 'it has been put back already'
            WHEN kind <> 'd' AND (place IS NULL OR (undone AND $1)) THEN 'it has been deleted or changed since'
            WHEN kind <> 'd' AND NOT is_known THEN 'it has been changed since'
            WHEN is_rekeyed AND old_place IS NOT NULL AND NOT is_held THEN 'its key is taken' END
        WHERE conflict IS NULL AND (undone OR (kind <> 'd' AND NOT is_known) OR (is_rekeyed AND old_place IS NOT NULL))$sql$, t.stage)
        USING has_run;
    PERFORM pg_temp.undo_analyze(t);
END $$;

-- Finds the updated rows of t in which later work has changed only other columns. With merge_columns, their old versions in the
-- stage of source get the values that these columns have now. Open columns get them in any case.
CREATE FUNCTION pg_temp.undo_merge(t pg_temp.undo_table, source pg_temp.undo_table) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    untouched constant text := 'ROW((o.was).%s)::text COLLATE "C" = ROW((s.known).%1$s)::text';
    is_like constant text := ' AND (' || untouched || ' OR ROW(l.%1$s)::text COLLATE "C" = ROW((@).%1$s)::text)';
    merging constant boolean := current_setting('tidemark.merge_columns')::boolean;
    joined constant text := $sql$l.ctid = s.place AND o.pair = s.pair AND o.kind <> 'i' AND s.kind <> 'd'$sql$;
    has_open constant boolean := EXISTS (SELECT FROM pg_temp.undo_column WHERE tab = t.tab AND is_open);
BEGIN
    IF merging AND source.tab = t.tab THEN
        PERFORM pg_temp.undo_do(t, format($sql$
            UPDATE %1$s s SET undone = true, conflict = 'it has been put back already' FROM %1$s o, ONLY %2$s l
            WHERE %3$s AND s.conflict = 'it has been changed since' AND NOT s.is_rekeyed %4$s$sql$,
            t.stage, t.relation, joined, pg_temp.undo_columns(t, replace(is_like, '@', 'o.was'), '', 'merged')));
    END IF;
    -- A row that has the old key of another one may be that other one, after an earlier run.
    PERFORM pg_temp.undo_do(t, format($sql$
        UPDATE %1$s s SET is_mergeable = true, is_merged = %5$L, conflict = CASE WHEN NOT %5$L THEN s.conflict END
        FROM %2$s o, ONLY %3$s l
        WHERE %4$s AND s.conflict = 'it has been changed since' %6$s
            AND NOT EXISTS (SELECT FROM %1$s h WHERE h.old_place = s.place AND h.is_rekeyed)$sql$,
        t.stage, source.stage, t.relation, joined, merging, pg_temp.undo_columns(t, replace(is_like, '@', 's.known'), '', 'merged')));
    IF merging OR has_open THEN
        PERFORM pg_temp.undo_do(t, format($sql$
            UPDATE %2$s o SET is_merged = s.is_merged, was = ROW(%5$s)::%2$s_row
            FROM %1$s s, ONLY %3$s l WHERE %4$s AND s.conflict IS NULL AND (s.is_merged OR %6$L)$sql$,
            t.stage, source.stage, t.relation, joined, (
                SELECT string_agg(format(CASE WHEN is_open THEN 'l.%s' ELSE 'CASE WHEN ' || untouched || ' THEN l.%1$s ELSE (o.was).%1$s END' END,
                    name), ', ' ORDER BY n)
                FROM pg_temp.undo_column WHERE tab = source.tab), has_open));
    END IF;
END $$;

-- Fails unless a table still has the columns that the transaction knew. Returns it with all that the later steps need.
CREATE FUNCTION pg_temp.undo_open(t pg_temp.undo_table) RETURNS pg_temp.undo_table LANGUAGE plpgsql AS $$
BEGIN
    t.relation := to_regclass(t.name);
    IF t.relation IS NULL THEN
        RAISE 'database % has no table %; nothing was changed', quote_ident(current_database()), t.name
            USING HINT = 'Connect psql to the database that tidemark extract has named. If the table was renamed since, give it its old name.';
    END IF;
    EXECUTE format('LOCK TABLE ONLY %s IN ROW EXCLUSIVE MODE', t.relation);
    PERFORM pg_temp.tidemark_require_uncompressed(t.relation);
    PERFORM pg_temp.undo_read_columns(t);
    IF pg_temp.undo_columns(t, '%s %s', ', ', 'old') <> t.definition THEN
        RAISE 'the columns of % have changed since the transaction; nothing was changed', t.name USING
            DETAIL = 'They were: ' || t.definition, HINT = 'Make a script for the other tables, with --table.';
    END IF;
    UPDATE pg_temp.undo_table SET relation = t.relation, stage = 'pg_temp.undo_stage_' || tab, path = pg_temp.undo_path(t.relation),
        identity = coalesce((SELECT 'ROW(' || string_agg('(s.known).' || key, ', ') || ')::text' FROM unnest(t.key_columns) key), 's.known::text')
    WHERE tab = t.tab RETURNING * INTO t;
    RETURN t;
END $$;

-- Fills the stages, and compares them with production.
CREATE FUNCTION pg_temp.undo_compare() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    t pg_temp.undo_table;
    source pg_temp.undo_table;
    generated text;
BEGIN
    FOR t IN SELECT * FROM pg_temp.undo_table ORDER BY tab LOOP
        t := pg_temp.undo_open(t);
        PERFORM pg_temp.undo_stage(t);
        PERFORM pg_temp.undo_find(t, 'known', $sql$s.kind <> 'd'$sql$, $sql$place = f.place, is_known = f.is_known,
            old_place = CASE WHEN kind = 'u' AND NOT is_rekeyed THEN f.place END, is_old = kind = 'u' AND f.is_old$sql$);
        IF t.only_columns IS NOT NULL AND t.key_columns <> '{}' THEN
            PERFORM pg_temp.undo_narrow(t);
        END IF;
        PERFORM pg_temp.undo_find(t, 'was', 's.is_rekeyed', 'old_place = f.place, is_old = f.is_old');
        -- The planner cannot estimate conditions on whole rows. With these indexes, a wrong estimate does little harm.
        EXECUTE format('CREATE INDEX ON %s (id); CREATE INDEX ON %1$s (pair); CREATE INDEX ON %1$s (place) WHERE place IS NOT NULL;
            CREATE INDEX ON %1$s (old_place) WHERE old_place IS NOT NULL', t.stage);
        PERFORM pg_temp.undo_analyze(t);
        PERFORM pg_temp.undo_judge(t);
        EXECUTE format($sql$
            UPDATE %s SET conflict = 'a transaction that is left out has changed it too'
            WHERE pair IN (SELECT pair FROM pg_temp.undo_line WHERE tab = -4)$sql$, t.stage);
    END LOOP;
    FOR t IN SELECT * FROM pg_temp.undo_table ORDER BY tab LOOP
        FOR source IN EXECUTE format($sql$
            SELECT * FROM pg_temp.undo_table WHERE tab = $1 OR tab IN (SELECT DISTINCT partner FROM %s WHERE kind = 'i')$sql$, t.stage) USING t.tab
        LOOP
            PERFORM pg_temp.undo_merge(t, source);
        END LOOP;
    END LOOP;
    -- The checks of constraints read generated columns from the stage.
    FOR t IN SELECT * FROM pg_temp.undo_table ORDER BY tab LOOP
        generated := pg_temp.undo_columns(t, 'was.%s = (SELECT %4$s FROM (SELECT (s.was).*) r)', ', ', 'generated');
        CONTINUE WHEN generated = '';
        PERFORM pg_temp.undo_do(t, format($sql$UPDATE %s s SET %s WHERE kind <> 'i' AND conflict IS NULL AND (is_merged OR %L)$sql$,
            t.stage, generated, EXISTS (SELECT FROM pg_temp.undo_column WHERE tab = t.tab AND (is_added OR is_open))));
    END LOOP;
END $$;
