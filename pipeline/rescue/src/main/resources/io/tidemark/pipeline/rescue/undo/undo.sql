-- Reverses @WORK@, and keeps all later work. Tidemark has written this script. Run it with psql:
--
--     psql -X -d DATABASE -f FILE                         changes nothing if there are conflicts, and names them
--     psql -X -d DATABASE -f FILE -v skip_conflicts=on    leaves out the rows with conflicts
--     psql -X -d DATABASE -f FILE -v merge_columns=on     sets back only the changed columns, if later work has changed others
--
-- Run it as a superuser, or as the owner of the tables after GRANT SET ON PARAMETER session_replication_role.
-- If one of them, or a table that a foreign key connects with them, has FORCE ROW LEVEL SECURITY, the owner also needs BYPASSRLS.
-- It runs only on the cluster of the backup, or on a copy of it; -v system_identifier=N names another.
-- It is one transaction, and can be run again without harm.
\set ON_ERROR_STOP on
\set ON_ERROR_ROLLBACK off
\set QUIET on
\encoding @ENCODING@
-- SKIP CONFLICTS
\if :{?merge_columns}
\else
\set merge_columns off
\endif
\if :{?system_identifier}
\set undo_system :system_identifier
\else
\set undo_system @SYSTEM@
\endif
BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE;
-- UNFINISHED
\set undo_encrypted @ENCRYPTED@
\if :undo_encrypted
-- TEMPORARY FILES
\endif
SELECT pg_catalog.set_config('tidemark.search_path', setting, true) AS undo_path,
    pg_catalog.set_config('tidemark.path_source', source, true) AS undo_path_source
    FROM pg_catalog.pg_settings WHERE name OPERATOR(pg_catalog.=) 'search_path' \gset
-- SETTINGS
SET LOCAL standard_conforming_strings = on; SET LOCAL transform_null_equals = off; SET LOCAL row_security = off;
SET LOCAL statement_timeout = 0; SET LOCAL jit = off; SET LOCAL client_min_messages = warning;
SET LOCAL tidemark.system_identifier = :'undo_system'; SET LOCAL tidemark.merge_columns = :'merge_columns';
DO $$
DECLARE
    -- PostgreSQL prints the unsigned number with a sign.
    found constant text := (SELECT (system_identifier + 18446744073709551616) % 18446744073709551616 FROM pg_control_system());
BEGIN
    IF found <> current_setting('tidemark.system_identifier') THEN
        RAISE 'the script is for the cluster with system identifier %, and this one has %; nothing was changed',
            current_setting('tidemark.system_identifier'), found
            USING HINT = 'Check the host and the port. If this cluster is the right one: psql -v system_identifier=' || found;
    END IF;
END $$;
-- Triggers and cascades have had their effect already, and the script reverses that too. So they must not fire again.
SET LOCAL session_replication_role = replica;
-- ENFORCED ENCRYPTION
\if :undo_encrypted
SET LOCAL default_table_access_method = tde_heap;
\endif

-- The tables. The rows that could not be paired form one group in all tables with the same unpaired_group.
-- If only_columns is not NULL, only these are set back, in updated rows. The lines then have the line_columns, wherever the
-- table has these now. The columns after that one are filled in below.
CREATE TEMP TABLE undo_table (
    tab integer, name text, definition text, width integer, key_columns text[], key_operators text[], unpaired_group oid,
    only_columns text[], line_columns text[],
    relation regclass, stage text, identity text, path text, has_conflicts boolean) ON COMMIT DROP;
-- The versions of rows that the transaction has removed (is_old) and written. Two versions of one row have the same pair.
-- If the row has moved to another partition, its old version names that table as partner. Large objects have the tabs -1 to -3.
-- Tab -4 names the pairs that a transaction which is left out has changed too.
-- Tab 0 has the foreign keys of that time, each followed by the values that referred to nothing even then.
CREATE TEMP TABLE undo_line (tab integer, is_old boolean, pair uuid, partner integer, line text) ON COMMIT DROP;
COPY pg_temp.undo_line FROM stdin;
-- ROWS

-- FUNCTIONS

-- A row that has moved to another partition is in two stages. It counts where it is now.
CREATE FUNCTION pg_temp.undo_counts(t pg_temp.undo_table) RETURNS TABLE (
    inserted bigint, set_back bigint, deleted bigint, conflicts bigint, merged bigint, mergeable bigint, open bigint, left_wrong bigint)
LANGUAGE plpgsql AS $$
BEGIN
    RETURN QUERY EXECUTE format($sql$
        SELECT count(*) FILTER (WHERE conflict IS NULL AND kind = 'd'),
            count(*) FILTER (WHERE conflict IS NULL AND (kind = 'u' OR partner IS NOT NULL)),
            count(*) FILTER (WHERE conflict IS NULL AND kind = 'i' AND partner IS NULL), count(conflict),
            count(*) FILTER (WHERE conflict IS NULL AND is_merged), count(*) FILTER (WHERE is_mergeable AND NOT is_merged),
            (SELECT count(*) FROM %1$s WHERE NOT undone), count(*) FILTER (WHERE conflict IS NOT NULL AND NOT undone)
        FROM %1$s WHERE kind <> 'd' OR partner IS NULL$sql$, t.stage);
END $$;

-- The rows are named in a result and not in a message, because messages go to the server's log.
CREATE FUNCTION pg_temp.undo_conflicts(t pg_temp.undo_table) RETURNS TABLE ("row" text, conflict text) LANGUAGE plpgsql AS $$
BEGIN
    RETURN QUERY EXECUTE format($sql$
        SELECT left(%s, 200), conflict FROM %s s WHERE conflict IS NOT NULL AND (kind <> 'd' OR partner IS NULL)
        ORDER BY undone, is_dependent, id LIMIT 1000$sql$, t.identity, t.stage);
END $$;

-- ROW SECURITY
-- Old rows need not meet a constraint that is NOT VALID.
-- CONSTRAINTS
:tidemark_drop
DO $$ BEGIN PERFORM pg_temp.undo_compare(); END $$;
SELECT coalesce(sum(open), 0) + :undo_lost = 0 AND NOT EXISTS (SELECT FROM pg_temp.undo_lost_object) AS undo_is_done
    FROM pg_temp.undo_table t, pg_temp.undo_counts(t) \gset
\if :undo_is_done
\echo 'The rows are already as they were before @WORK@@SCOPE@. Nothing was changed.'
ROLLBACK;
\else
DO $$ BEGIN PERFORM pg_temp.undo_all(); END $$;
SELECT sum(conflicts) + :undo_lost AS undo_conflicts, sum(conflicts) + :undo_lost > 0 AS undo_has_conflicts, sum(merged) AS undo_merged,
    sum(mergeable) AS undo_mergeable, sum(mergeable) > 0 AS undo_can_merge, sum(left_wrong) + :undo_lost AS undo_left,
    sum(left_wrong) + :undo_lost > 0 AS undo_is_partial, :undo_lost > 0 AS undo_has_lost
    FROM pg_temp.undo_table t, pg_temp.undo_counts(t) \gset
\if :undo_has_conflicts
\echo 'Rows with conflicts:' :undo_conflicts '(up to 1000 of each table are shown)'
SELECT t.name AS "table", c.* FROM pg_temp.undo_table t, pg_temp.undo_conflicts(t) c;
\if :undo_has_lost
\echo :undo_lost 'of them were inserted by a transaction that is left out, and deleted within the period. This script does not have them.'
\endif
\if :undo_can_merge
\echo 'psql -v merge_columns=on would merge' :undo_mergeable 'of them, in which later work has changed only other columns.'
\echo 'Check first that this work has not used the wrong values.'
\endif
\if :skip_conflicts
\else
DO $$ BEGIN
    RAISE 'later work is in conflict with undoing @WORK@; nothing was changed'
        USING HINT = 'Correct these rows and run the script again, or leave them out: psql -v skip_conflicts=on';
END $$;
\endif
\endif
SELECT n AS undo_objects, n > 0 AS undo_has_objects FROM pg_temp.undo_large_objects() n \gset
SELECT count(*) > 0 AS undo_has_added, coalesce(string_agg(t.name || '.' || c.name, ', ' ORDER BY tab, n), '') AS undo_added
    FROM pg_temp.undo_table t JOIN pg_temp.undo_column c USING (tab) WHERE is_added AND only_columns IS NULL \gset
-- SEQUENCES
SELECT t.name AS "table", inserted, set_back, deleted, left_wrong AS left_out FROM pg_temp.undo_table t, pg_temp.undo_counts(t);
-- The session may go on, and run the script again.
DISCARD TEMP;
:tidemark_add
-- FINISHED
COMMIT;
\if :undo_has_objects
\echo 'Large objects that are back:' :undo_objects
\endif
\if :undo_has_added
\echo 'These columns were added since. Updated rows keep their values, and deleted rows come back with the default:' :undo_added
\endif
\if :merge_columns
\echo 'Merged rows:' :undo_merged
\endif
\if :undo_is_partial
\echo '@SUBJECT@ was NOT undone completely. Rows that were left out:' :undo_left
\else
\echo '@SUBJECT@ is undone@SCOPE@.'
\endif
\endif
