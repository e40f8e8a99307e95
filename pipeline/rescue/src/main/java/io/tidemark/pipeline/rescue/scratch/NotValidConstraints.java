package io.tidemark.pipeline.rescue.scratch;

import java.util.Locale;

/**
 * A constraint that was added {@code NOT VALID} lets old rows stay, but would refuse them when they come back. So a script drops it, and adds it
 * again in the same transaction. Pure.
 */
public final class NotValidConstraints {
    /**
     * A drop also takes the copies in partitions and children, which each come back as they were: valid or not, with a name or a definition of their
     * own.
     */
    private static final String QUERY = """
            WITH RECURSIVE related (oid) AS (
                SELECT oid::oid FROM (%s) named (oid) UNION SELECT inhparent FROM pg_inherits, related WHERE inhrelid = related.oid),
            used (oid) AS (
                SELECT atttypid FROM pg_attribute, related WHERE attrelid = related.oid
                UNION SELECT part FROM used JOIN pg_type t USING (oid),
                    unnest(ARRAY[typbasetype, typelem] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid)) part),
            family (oid, depth, first_name) AS (
                SELECT oid, 0, conname FROM pg_constraint
                WHERE NOT convalidated AND coninhcount = 0 AND conparentid = 0 AND (contype <> 'f' OR %s) AND (
                    conrelid IN (SELECT oid FROM related JOIN pg_class USING (oid) WHERE pg_has_role(relowner, 'USAGE'))
                    OR contypid IN (SELECT oid FROM used JOIN pg_type USING (oid) WHERE pg_has_role(typowner, 'USAGE')))
                UNION SELECT c.oid, depth + 1, first_name
                FROM family JOIN pg_constraint k USING (oid) JOIN pg_inherits ON inhparent = k.conrelid
                JOIN pg_constraint c ON c.conrelid = inhrelid AND c.contype = k.contype AND c.coninhcount > 0
                WHERE CASE k.contype WHEN 'c' THEN c.conname = k.conname WHEN 'n' THEN (
                    SELECT count(DISTINCT attname) = 1 FROM pg_attribute WHERE (attrelid, attnum) IN ((k.conrelid, k.conkey[1]), (c.conrelid, c.conkey[1]))) END),
            copies AS (
                SELECT oid, depth, conname, CASE contypid WHEN 0 THEN 'TABLE ' || conrelid::regclass ELSE 'DOMAIN ' || contypid::regtype END AS object,
                    depth = 0 OR conislocal AND NOT convalidated AS is_own, NOT conislocal AND conname <> first_name AS has_own_name,
                    convalidated AND NOT conislocal AS loses_proof, obj_description(oid, 'pg_constraint') AS comment
                FROM (SELECT DISTINCT ON (oid) * FROM family ORDER BY oid, depth DESC) deepest JOIN pg_constraint USING (oid))
            SELECT coalesce(string_agg(format('ALTER %%s DROP CONSTRAINT %%I;', object, conname), ' ' ORDER BY depth) FILTER (WHERE is_own), '') AS %3$s_drop,
                concat(
                    string_agg(format('ALTER %%s ADD CONSTRAINT %%I %%s;', object, conname, pg_get_constraintdef(oid)), ' ' ORDER BY depth DESC)
                        FILTER (WHERE is_own OR has_own_name),
                    string_agg(format('ALTER %%s VALIDATE CONSTRAINT %%I;', object, conname), ' ') FILTER (WHERE loses_proof),
                    string_agg(format('COMMENT ON CONSTRAINT %%I ON %%s IS %%L;', conname, regexp_replace(object, '^TABLE ', ''), comment), ' ')
                        FILTER (WHERE comment IS NOT NULL)) AS %3$s_add
            FROM copies""";

    private NotValidConstraints() {}

    /**
     * Returns lines for psql that set the variables {@code PREFIX_drop} and {@code PREFIX_add}. Both need the safe search path.
     *
     * @param tables a query for their OIDs
     * @param foreignKeys the condition under which these are dropped too
     */
    public static String variables(String prefix, String tables, String foreignKeys) {
        return query(prefix, tables, foreignKeys) + " \\gset\n";
    }

    /** Returns the query whose two columns have these names. */
    static String query(String prefix, String tables, String foreignKeys) {
        return String.format(Locale.ROOT, QUERY, tables, foreignKeys, prefix);
    }
}
