-- The lines with the tab -1, -2 and -3 have these types.
CREATE TYPE pg_temp.undo_object AS (object oid, owner text, has_privileges boolean, comment text);
CREATE TYPE pg_temp.undo_privilege AS (object oid, n bigint, grantee text, privilege text, is_grantable boolean);
CREATE TYPE pg_temp.undo_page AS (object oid, start bigint, data bytea);

-- The large objects of the old rows, and those that the transaction has removed, as far as they do not exist now.
CREATE TEMP TABLE undo_lost_object ON COMMIT DROP AS
    SELECT (o).* FROM (SELECT line::pg_temp.undo_object AS o FROM pg_temp.undo_line WHERE tab = -1 OFFSET 0) lines
    WHERE NOT EXISTS (SELECT FROM pg_largeobject_metadata m WHERE m.oid = (o).object);
ANALYZE pg_temp.undo_lost_object (object);

-- Brings them back, and returns how many they are. A role that was dropped since gets nothing.
CREATE FUNCTION pg_temp.undo_large_objects() RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    r record;
BEGIN
    PERFORM pg_temp.tidemark_new_object(object) FROM pg_temp.undo_lost_object;
    PERFORM count(lo_put((p).object, (p).start, (p).data)::text)
        FROM (SELECT line::pg_temp.undo_page AS p FROM pg_temp.undo_line WHERE tab = -3 OFFSET 0) lines
        WHERE (p).object IN (SELECT object FROM pg_temp.undo_lost_object);
    FOR r IN SELECT *, coalesce(to_regrole(owner)::text, quote_ident(current_user)) AS role FROM pg_temp.undo_lost_object LOOP
        IF r.comment IS NOT NULL THEN
            EXECUTE format('COMMENT ON LARGE OBJECT %s IS %L', r.object, r.comment);
        END IF;
        EXECUTE format('ALTER LARGE OBJECT %s OWNER TO %s', r.object, r.role);
        IF r.has_privileges THEN
            EXECUTE format('REVOKE ALL ON LARGE OBJECT %s FROM %s', r.object, r.role);
        END IF;
    END LOOP;
    FOR r IN
        SELECT (p).* FROM (SELECT line::pg_temp.undo_privilege AS p FROM pg_temp.undo_line WHERE tab = -2 OFFSET 0) lines
        WHERE (p).object IN (SELECT object FROM pg_temp.undo_lost_object) AND ((p).grantee IS NULL OR to_regrole((p).grantee) IS NOT NULL)
        ORDER BY (p).object, (p).n
    LOOP
        EXECUTE format('GRANT %s ON LARGE OBJECT %s TO %s %s', r.privilege, r.object, coalesce(r.grantee, 'PUBLIC'),
            CASE WHEN r.is_grantable THEN 'WITH GRANT OPTION' END);
    END LOOP;
    RETURN (SELECT count(*) FROM pg_temp.undo_lost_object);
END $$;
