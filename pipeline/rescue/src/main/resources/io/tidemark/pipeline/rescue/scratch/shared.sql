-- Indexes, constraints and domains call the user's functions, which need the user's search path. Our own names must not depend on
-- that path. PostgreSQL resolves the names in BEGIN ATOMIC at once, so a statement is defined with our path, and run with theirs.
CREATE FUNCTION pg_temp.tidemark_define(statement text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE 'CREATE OR REPLACE FUNCTION pg_temp.tidemark_statement(bigint, bigint) RETURNS SETOF bigint BEGIN ATOMIC ' || statement || '; END';
END $$;

-- Runs the statement that was defined last. The SET clause brings our path back at the end.
CREATE FUNCTION pg_temp.tidemark_run(path text, low bigint, high bigint) RETURNS SETOF bigint
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM pg_catalog.set_config('search_path', path, true);
    RETURN QUERY EXECUTE 'SELECT * FROM pg_temp.tidemark_statement($1, $2)' USING low, high;
END $$;

-- Takes from a new object what ALTER DEFAULT PRIVILEGES has given it.
CREATE FUNCTION pg_temp.tidemark_revoke(object text, privileges aclitem[], owner regrole) RETURNS void LANGUAGE plpgsql STRICT AS $$
BEGIN
    EXECUTE format('REVOKE ALL ON %s FROM PUBLIC%s; GRANT ALL ON %1$s TO %3$s', object,
        (SELECT string_agg(DISTINCT ', ' || grantee::regrole, '') FROM aclexplode(privileges) WHERE grantee <> 0), owner);
END $$;

CREATE FUNCTION pg_temp.tidemark_new_object(object oid) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM lo_create(object);
    PERFORM pg_temp.tidemark_revoke('LARGE OBJECT ' || object, lomacl, lomowner) FROM pg_largeobject_metadata WHERE oid = object;
END $$;

-- A compressed chunk of TimescaleDB has its rows in another table, where a script would not find them.
CREATE FUNCTION pg_temp.tidemark_require_uncompressed(relation regclass) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (SELECT FROM pg_extension WHERE extname = 'timescaledb') THEN
        IF EXISTS (
            SELECT FROM timescaledb_information.chunks, pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE c.oid = relation AND (chunk_schema, chunk_name) = (nspname, relname) AND is_compressed)
        THEN
            RAISE 'TimescaleDB has compressed %, so its rows cannot be compared; nothing was changed', relation
                USING HINT = format('Run SELECT decompress_chunk(%L), and then the script again.', relation);
        END IF;
    END IF;
END $$;
