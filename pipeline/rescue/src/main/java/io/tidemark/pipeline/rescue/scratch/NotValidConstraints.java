package io.tidemark.pipeline.rescue.scratch;

import java.util.Locale;

/**
 * A constraint that was added {@code NOT VALID} lets old rows stay, but would refuse them when they come back. So a script drops it, and adds it
 * again in the same transaction. Pure.
 */
public final class NotValidConstraints {
    /** A constraint stays if a child table has it as valid, because adding it again would change that. */
    private static final String QUERY = """
            WITH RECURSIVE related (oid) AS (
                SELECT oid::oid FROM (%s) named (oid) UNION SELECT inhparent FROM pg_inherits, related WHERE inhrelid = related.oid),
            used (oid) AS (
                SELECT atttypid FROM pg_attribute, related WHERE attrelid = related.oid
                UNION SELECT part FROM used JOIN pg_type t USING (oid),
                    unnest(ARRAY[typbasetype, typelem] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid)) part)
            SELECT coalesce(string_agg(format('ALTER %%s DROP CONSTRAINT %%I;', object, conname), ' '), '') AS tidemark_drop,
                coalesce(string_agg(format('ALTER %%s ADD CONSTRAINT %%I %%s; COMMENT ON CONSTRAINT %%2$I ON %%4$s IS %%5$L;', object, conname,
                    pg_get_constraintdef(k.oid), regexp_replace(object, '^TABLE ', ''), obj_description(k.oid, 'pg_constraint')), ' '), '') AS tidemark_add
            FROM pg_constraint k, LATERAL (
                SELECT 'TABLE ' || conrelid::regclass, relowner FROM pg_class JOIN related USING (oid) WHERE oid = conrelid
                UNION ALL SELECT 'DOMAIN ' || contypid::regtype, typowner FROM pg_type JOIN used USING (oid) WHERE oid = contypid) o (object, owner)
            WHERE NOT convalidated AND coninhcount = 0 AND conparentid = 0 AND pg_has_role(owner, 'USAGE') AND (contype <> 'f' OR %s)
                AND NOT EXISTS (SELECT FROM pg_constraint c WHERE c.conname = k.conname AND c.coninhcount > 0 AND c.convalidated) \\gset
            """;

    private NotValidConstraints() {}

    /**
     * Returns lines for psql that set the variables {@code tidemark_drop} and {@code tidemark_add}. Both need the safe search path.
     *
     * @param tables a query for their OIDs
     * @param foreignKeys the condition under which these are dropped too
     */
    public static String variables(String tables, String foreignKeys) {
        return String.format(Locale.ROOT, QUERY, tables, foreignKeys);
    }
}
