-- Returns the foreign keys of a table, on either side. PostgreSQL checks none while triggers are off.
-- A foreign key with partitions has a row in the catalog for each of them. Only the row for the whole other table counts.
CREATE FUNCTION pg_temp.undo_foreign_keys(t pg_temp.undo_table) RETURNS TABLE (
    key oid, name name, is_child boolean, is_parent boolean, child regclass, parent regclass, is_full boolean, has_period boolean)
LANGUAGE sql AS $$
    SELECT k.oid, k.conname, k.conrelid = t.relation AND above.conrelid IS DISTINCT FROM k.conrelid,
        k.confrelid = t.relation AND above.confrelid IS DISTINCT FROM k.confrelid, k.conrelid::regclass, k.confrelid::regclass,
        k.confmatchtype = 'f', to_jsonb(k) ->> 'conperiod' = 'true'
    FROM pg_constraint k LEFT JOIN pg_constraint above ON above.oid = k.conparentid
    WHERE k.contype = 'f' AND t.relation IN (k.conrelid, k.confrelid) AND coalesce(to_jsonb(k) ->> 'conenforced', 'true') = 'true'
$$;

-- Returns the columns of a foreign key for a statement. The form gets the parent's column, the operator that compares it with the
-- child's, the child's column, and the operator that compares two of the parent's.
CREATE FUNCTION pg_temp.undo_key(key oid, form text, separator text DEFAULT ' AND ') RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(format(form, quote_ident(p.attname), pg_temp.undo_operator(pf), quote_ident(f.attname), pg_temp.undo_operator(pp)), separator ORDER BY own)
    FROM pg_constraint k, unnest(k.conkey, k.confkey, k.conpfeqop, k.conppeqop) AS part (own, other, pf, pp), pg_attribute f, pg_attribute p
    WHERE k.oid = key AND (f.attrelid, f.attnum) = (k.conrelid, own) AND (p.attrelid, p.attnum) = (k.confrelid, other)
$$;

-- Returns a table as a foreign key sees it: with its partitions, but without tables that inherit from it.
CREATE FUNCTION pg_temp.undo_from(relation regclass) RETURNS text LANGUAGE sql AS $$
    SELECT CASE relkind WHEN 'p' THEN '' ELSE 'ONLY ' END || relation FROM pg_class WHERE oid = relation
$$;

-- Returns the tables of the script that are this table, or partitions of it.
CREATE FUNCTION pg_temp.undo_parts(whole regclass) RETURNS SETOF pg_temp.undo_table LANGUAGE sql AS $$
    SELECT * FROM pg_temp.undo_table WHERE relation = whole OR whole IN (SELECT pg_partition_ancestors(relation))
$$;

-- Gives a conflict to the changes s of a table that meet a condition, because of other rows. Returns how many these are.
CREATE FUNCTION pg_temp.undo_mark(t pg_temp.undo_table, why text, condition text) RETURNS bigint LANGUAGE sql AS $$
    SELECT count(*) FROM pg_temp.undo_query(t, format(
        'UPDATE %s s SET conflict = %L, is_dependent = true WHERE s.conflict IS NULL AND %s RETURNING s.id', t.stage, why, condition))
$$;

-- Does the same for a condition that joins two stages by values, for which they have no index.
CREATE FUNCTION pg_temp.undo_mark_by_values(t pg_temp.undo_table, why text, condition text) RETURNS bigint
LANGUAGE sql SET enable_nestloop = off AS $$ SELECT pg_temp.undo_mark(t, why, condition) $$;

-- A reference means a row, and not a value: after the undo, another row may have that value. So a row keeps its key while a row
-- refers to it that the script does not set back. And a row is not set back if the row that it referred to stays away.
-- That also holds for a row that the transaction has deleted and inserted again, whose pair does not begin with zeros.
CREATE FUNCTION pg_temp.undo_references(t pg_temp.undo_table) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    c record;
    other pg_temp.undo_table;
    marked bigint := 0;
BEGIN
    FOR c IN SELECT * FROM pg_temp.undo_foreign_keys(t) LOOP
        IF c.has_period THEN
            RAISE 'the script cannot check foreign key %, which has a PERIOD; nothing was changed', c.name;
        END IF;
        IF c.is_parent THEN
            marked := marked + pg_temp.undo_mark(t, format('later rows in %s refer to it (%s)', c.child, c.name), format($sql$
                s.id IN (
                    SELECT o.id FROM %s o JOIN ONLY %s p ON p.ctid = o.place JOIN %s f ON %s
                    WHERE o.conflict IS NULL AND (o.kind = 'i' OR (%s) IS NOT TRUE) %s)$sql$,
                t.stage, t.relation, pg_temp.undo_from(c.child), pg_temp.undo_key(c.key, 'p.%s %s f.%s'),
                pg_temp.undo_key(c.key, 'p.%s %4$s (o.was).%1$s'), (
                    SELECT 'AND NOT EXISTS (SELECT FROM (' || string_agg(format(
                            'SELECT %s::oid AS relation, place, ROW(%s)::text AS refers FROM %s WHERE conflict IS NULL',
                            relation::oid, pg_temp.undo_key(c.key, '(known).%3$s', ', '), stage), ' UNION ALL ')
                        || format(') b WHERE b.relation = f.tableoid AND b.place = f.ctid AND b.refers COLLATE "C" = ROW(%s)::text)',
                            pg_temp.undo_key(c.key, 'f.%3$s', ', '))
                    FROM pg_temp.undo_parts(c.child))));
        END IF;
        CONTINUE WHEN NOT c.is_child;
        FOR other IN SELECT * FROM pg_temp.undo_parts(c.parent) WHERE has_conflicts LOOP
            marked := marked + pg_temp.undo_mark_by_values(t, format('its row in %s is not put back (%s)', c.parent, c.name), format($sql$
                s.kind <> 'i' AND EXISTS (
                    SELECT FROM %s p WHERE p.conflict IS NOT NULL AND NOT p.undone AND %s
                        AND (p.kind = 'd' OR p.pair > '00000000-0000-0000-ffff-ffffffffffff' OR (%s) IS NOT TRUE))$sql$,
                other.stage, pg_temp.undo_key(c.key, '(p.was).%s %s (s.was).%s'), pg_temp.undo_key(c.key, '(p.was).%s %4$s (p.known).%1$s')));
        END LOOP;
    END LOOP;
    RETURN marked;
END $$;

-- Passes conflicts on to the changes of a table that cannot be undone without the others. Returns how many these are.
CREATE FUNCTION pg_temp.undo_companions(t pg_temp.undo_table) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    other pg_temp.undo_table;
    marked bigint := 0;
    more bigint;
    has_chains boolean;
BEGIN
    FOR other IN EXECUTE format('SELECT * FROM pg_temp.undo_table WHERE has_conflicts AND tab IN (SELECT partner FROM %s)', t.stage) LOOP
        EXECUTE format($sql$
            UPDATE %s s SET conflict = coalesce(s.conflict, o.conflict), undone = s.undone AND o.undone FROM %s o
            WHERE o.pair = s.pair AND o.conflict IS NOT NULL AND (s.conflict IS NULL OR (s.undone AND NOT o.undone))$sql$, t.stage, other.stage);
        GET DIAGNOSTICS more = ROW_COUNT;
        marked := marked + more;
    END LOOP;
    FOR other IN SELECT * FROM pg_temp.undo_table WHERE unpaired_group = t.unpaired_group AND has_conflicts LOOP
        marked := marked + pg_temp.undo_mark(t, 'it cannot be told from another row that has a conflict', format($sql$
            s.kind <> 'u' AND s.partner IS NULL AND EXISTS (SELECT FROM %s WHERE kind <> 'u' AND partner IS NULL AND conflict IS NOT NULL)$sql$,
            other.stage));
    END LOOP;
    -- After SET id = id - 1, each row waits for the key of the next one. The whole chain is followed at once.
    EXECUTE format('SELECT bool_or(is_held) AND count(conflict) > 0 FROM %s', t.stage) INTO has_chains;
    IF has_chains THEN
        marked := marked + pg_temp.undo_mark(t, 'its key is taken by a row that has a conflict', format($sql$
            s.id IN (
                WITH RECURSIVE staying (id, place) AS (
                    SELECT id, place FROM %1$s WHERE conflict IS NOT NULL
                    UNION SELECT w.id, w.place FROM staying h,
                        LATERAL (SELECT id, place FROM %1$s WHERE old_place = h.place AND is_held AND conflict IS NULL OFFSET 0) w)
                SELECT id FROM staying)$sql$, t.stage));
    END IF;
    RETURN marked;
END $$;

-- Returns the changes of one table whose old rows refer to nothing, now that they are back. Under a foreign key that is NOT VALID, a
-- row may do so if it did before the transaction, or if the key was added since.
CREATE FUNCTION pg_temp.undo_orphans(t pg_temp.undo_table) RETURNS TABLE (id bigint, why text) LANGUAGE sql AS $$
    SELECT id, format('its row in %s is gone (%s)', c.parent, c.name)
    FROM (
        SELECT f.*, ARRAY(SELECT substr(line, length(tag) + 1) FROM pg_temp.undo_line WHERE NOT convalidated AND tab = 0 AND starts_with(line, tag)) AS allowed
        FROM pg_temp.undo_foreign_keys(t) f JOIN pg_constraint k ON k.oid = f.key, format('%s', ROW(f.child, f.name)) tag
        WHERE is_child AND (convalidated OR EXISTS (SELECT FROM pg_temp.undo_line WHERE tab = 0 AND line = tag)) OFFSET 0) c, pg_temp.undo_query(t, format($sql$
        SELECT s.id FROM %s s WHERE s.conflict IS NULL AND s.kind <> 'i' AND (%s) AND NOT EXISTS (SELECT FROM %s p WHERE %s FOR KEY SHARE)
            AND ROW(%s)::text COLLATE "C" <> ALL (%L::text[])$sql$,
        t.stage, pg_temp.undo_key(c.key, 'num_nulls((s.was).%3$s) = 0', CASE WHEN c.is_full THEN ' OR ' ELSE ' AND ' END),
        pg_temp.undo_from(c.parent), pg_temp.undo_key(c.key, 'p.%s %s (s.was).%s'), pg_temp.undo_key(c.key, '(s.was).%3$s', ', '), c.allowed)) id
$$;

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
        RETURN QUERY SELECT *, format('constraint %s refuses the old row', c.conname) FROM pg_temp.undo_query(t, format($sql$
            SELECT s.id FROM %1$s s, LATERAL (SELECT %3$s FROM (SELECT (s.was).*) r WHERE %4$s) w
            WHERE s.conflict IS NULL AND s.kind <> 'i'
                AND (SELECT count(*) FROM (SELECT %3$s FROM ONLY %2$s WHERE %4$s) l WHERE %5$s) > 1$sql$,
                t.stage, t.relation, c.parts, c.predicate, c.collides));
    END LOOP;
END $$;
