-- Runs the INSERT that was defined last, for some of the changes. Returns those that a constraint refuses, which it finds by halving.
CREATE FUNCTION pg_temp.undo_insert(t pg_temp.undo_table, low bigint, high bigint) RETURNS TABLE (id bigint, why text)
LANGUAGE plpgsql AS $$
DECLARE
    refusing text;
BEGIN
    PERFORM pg_temp.tidemark_run(t.path, low, high);
EXCEPTION WHEN integrity_constraint_violation THEN
    GET STACKED DIAGNOSTICS refusing = CONSTRAINT_NAME;
    IF low = high THEN
        RETURN QUERY SELECT low, 'constraint ' || coalesce(nullif(refusing, ''), 'NOT NULL or of the partition') || ' refuses the old row';
    ELSE
        RETURN QUERY SELECT * FROM pg_temp.undo_insert(t, low, (low + high) / 2);
        RETURN QUERY SELECT * FROM pg_temp.undo_insert(t, (low + high) / 2 + 1, high);
    END IF;
END $$;

-- Reverses the changes of one table that have no conflict so far, and returns new conflicts.
CREATE FUNCTION pg_temp.undo_apply(t pg_temp.undo_table) RETURNS TABLE (id bigint, why text) LANGUAGE plpgsql AS $$
DECLARE
    removing constant text := format('DELETE FROM ONLY %s l USING %s s WHERE l.ctid = s.place AND s.conflict IS NULL AND s.kind = ',
        t.relation, t.stage);
    settings constant text := pg_temp.undo_columns(t, '%s = (s.was).%1$s', ', ', 'updated');
    wanted bigint; done bigint; last bigint; kinds text := $sql$'d'$sql$;
BEGIN
    EXECUTE format($sql$SELECT count(*) FILTER (WHERE kind = 'u' AND conflict IS NULL), max(id) FROM %s$sql$, t.stage) INTO wanted, last;
    PERFORM pg_temp.undo_do(t, removing || quote_literal('i'));
    BEGIN
        IF wanted > 0 AND settings <> '' THEN
            SELECT * INTO done FROM pg_temp.undo_query(t, format($sql$
                WITH done AS (UPDATE ONLY %s l SET %s FROM %s s WHERE l.ctid = s.place AND s.conflict IS NULL AND s.kind = 'u' %s RETURNING 1)
                SELECT count(*) FROM done$sql$, t.relation, settings, t.stage, pg_temp.undo_columns(t, ' AND l.%s = (s.was).%1$s', '', 'always')));
        END IF;
        IF wanted <> coalesce(done, 0) THEN
            RAISE integrity_constraint_violation;
        END IF;
    EXCEPTION WHEN integrity_constraint_violation THEN
        -- No UPDATE can swap unique values, or set an identity column. These rows are deleted and inserted again.
        PERFORM pg_temp.undo_do(t, removing || quote_literal('u'));
        kinds := $sql$'d', 'u'$sql$;
    END;
    PERFORM pg_temp.tidemark_define(format($sql$
        INSERT INTO %s %s OVERRIDING SYSTEM VALUE SELECT %s FROM %s s WHERE conflict IS NULL AND kind IN (%s) AND s.id BETWEEN $1 AND $2;
        SELECT 0::bigint$sql$, t.relation, '(' || nullif(pg_temp.undo_columns(t, '%s', ', ', 'inserted'), '') || ')',
        pg_temp.undo_columns(t, '(s.was).%s', ', ', 'inserted'), t.stage, kinds));
    RETURN QUERY SELECT * FROM pg_temp.undo_insert(t, 1, coalesce(last, 1));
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
    FOR t IN SELECT * FROM pg_temp.undo_table LOOP
        EXECUTE format('UPDATE %s SET undone = false WHERE undone AND conflict IS NULL', t.stage);
    END LOOP;
    LOOP
        LOOP
            FOR t IN SELECT * FROM pg_temp.undo_table LOOP
                PERFORM pg_temp.undo_analyze(t);
                EXECUTE format('UPDATE pg_temp.undo_table SET has_conflicts = EXISTS (SELECT FROM %s WHERE conflict IS NOT NULL) WHERE tab = $1',
                    t.stage) USING t.tab;
            END LOOP;
            EXIT WHEN (SELECT sum(pg_temp.undo_companions(u) + pg_temp.undo_references(u)) FROM pg_temp.undo_table u) = 0;
        END LOOP;
        BEGIN
            SELECT array_agg(u.tab), array_agg(c.id), array_agg(c.why) INTO tabs, ids, whys
                FROM pg_temp.undo_table u, pg_temp.undo_apply(u) c;
            IF tabs IS NULL THEN
                SELECT array_agg(u.tab), array_agg(c.id), array_agg(c.why) INTO tabs, ids, whys FROM pg_temp.undo_table u,
                    LATERAL (SELECT * FROM pg_temp.undo_orphans(u) UNION ALL SELECT * FROM pg_temp.undo_deferrable(u)) c;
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
