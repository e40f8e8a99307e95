package io.tidemark.pipeline.rescue.scratch;

import java.util.Locale;

/**
 * The search path with which the user's functions find what they find in production. It may have other people's functions and
 * operators, so it is set only for statements that run the user's functions, and these statements name everything with its schema.
 */
final class SearchPath {
    /** The path for all other statements. */
    static final String SAFE = "pg_catalog, pg_temp";

    private static final String OF_ROLE = """
        replace(replace(coalesce(
            (SELECT substr(setting, 13) FROM pg_db_role_setting, unnest(setconfig) AS setting
             WHERE starts_with(setting, 'search_path=') AND setrole IN (0, %1$s)
                 AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
             ORDER BY setrole DESC, setdatabase DESC LIMIT 1),
            (SELECT coalesce(nullif(btrim(setting), ''), '""') FROM pg_file_settings WHERE lower(name) = 'search_path'
             ORDER BY seqno DESC LIMIT 1),
            '"$user", public'), '"$user"', '$user'), '$user', quote_ident(pg_get_userbyid(%1$s)))""";

    private SearchPath() {}

    /**
     * Returns an SQL expression for the path with which a role begins its sessions in this database.
     *
     * @param role an expression for its OID
     */
    static String ofRole(String role) {
        return String.format(Locale.ROOT, OF_ROLE, role);
    }
}
