package io.tidemark.pipeline.server.corrections;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The statements with which dblink, the foreign data wrappers and the subscriptions of one database cannot connect, and those that allow it again. A text has the
 * database's encoding, and may have a password.
 */
public record Disconnection(String object, String cut, String mend) {
    /** No host has this address, so libpq refuses it before it tries any other. */
    private static final String NOWHERE = "'disconnected-by-tidemark'";

    private static final String OF_LIBPQ =
            "(w.fdwvalidator = 0 OR w.fdwvalidator::regproc::text ~ '(postgres|postgresql|dblink)_fdw_validator$')";

    private static final String SERVERS = "SELECT format('server %I', srvname),"
            + " format('ALTER SERVER %I OPTIONS (%s hostaddr %L)', srvname, CASE WHEN old IS NULL THEN 'ADD' ELSE 'SET' END, "
            + NOWHERE + "),"
            + " format('ALTER SERVER %I OPTIONS (%s)', srvname, coalesce('SET hostaddr ' || quote_literal(old), 'DROP hostaddr'))"
            + " FROM pg_foreign_server s JOIN pg_foreign_data_wrapper w ON w.oid = srvfdw"
            + " LEFT JOIN LATERAL (SELECT option_value FROM pg_options_to_table(srvoptions) WHERE option_name = 'hostaddr') o (old) ON true"
            + " WHERE " + OF_LIBPQ + " AND old IS DISTINCT FROM " + NOWHERE;

    /** Each other wrapper has options of its own. */
    private static final String WRAPPERS = "SELECT format('foreign data wrapper %I', fdwname),"
            + " format('ALTER FOREIGN DATA WRAPPER %I NO HANDLER', fdwname),"
            + " format('ALTER FOREIGN DATA WRAPPER %I HANDLER %s', fdwname, fdwhandler::regproc)"
            + " FROM pg_foreign_data_wrapper w WHERE fdwhandler <> 0 AND fdwhandler::regproc::text !~ '(^|[.])file_fdw_handler$'"
            + " AND fdwhandler::regproc::text !~ '(^|[.])postgres_fdw_handler$'";

    /**
     * A superuser needs no privilege, so these functions get a library that does not exist. Without its validator, postgres_fdw takes no new address. Its
     * handler stays, because even {@code information_schema.tables} calls that.
     */
    private static final String FUNCTIONS = """
        SELECT format('the functions of %s', regexp_replace(probin, '.*/', '')),
            format('UPDATE pg_catalog.pg_proc SET probin = %L WHERE oid = ANY (%L)', 'disconnected-by-tidemark/' || probin, array_agg(oid)),
            format('UPDATE pg_catalog.pg_proc SET probin = %L WHERE oid = ANY (%L)', probin, array_agg(oid))
        FROM pg_proc WHERE probin !~ '^disconnected-by-tidemark/' AND (prosrc = 'postgres_fdw_validator'
            OR probin ~ '(^|/)dblink([.]so)?$' AND prosrc !~ '^dblink_(build_sql_.*|get_pkey|current_query|fdw_validator)$') GROUP BY probin""";

    /** If one of them used a connection, nobody could log in any more. */
    private static final String LOGIN_TRIGGERS = """
        SELECT format('login trigger %I', evtname), format('ALTER EVENT TRIGGER %I DISABLE', evtname),
            format('ALTER EVENT TRIGGER %I ENABLE%s', evtname, CASE evtenabled WHEN 'A' THEN ' ALWAYS' WHEN 'R' THEN ' REPLICA' END)
        FROM pg_event_trigger WHERE evtevent = 'login' AND evtenabled <> 'D'
            AND EXISTS (SELECT FROM pg_foreign_data_wrapper)""";

    /** These can reach another server too, and a copy may need them. */
    private static final String REMAINING = """
        SELECT format('functions in %I', lanname) FROM pg_language l WHERE lanispl AND NOT lanpltrusted AND EXISTS (SELECT FROM pg_proc WHERE prolang = l.oid)
        UNION ALL SELECT format('the program of foreign table %s', ftrelid::regclass) FROM pg_foreign_table
            WHERE EXISTS (SELECT FROM pg_options_to_table(ftoptions) WHERE option_name = 'program')
        UNION ALL SELECT format('extension %I', extname) FROM pg_extension WHERE extname IN ('http', 'pg_net', 'pg_curl', 'plproxy')""";

    private static final String OWN_SUBSCRIPTIONS =
            " FROM pg_subscription WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())";

    /** Without a slot, DROP SUBSCRIPTION leaves the publisher's alone. */
    private static final String SLOTS = "SELECT format('subscription %I', subname),"
            + " format('ALTER SUBSCRIPTION %1$I DISABLE; ALTER SUBSCRIPTION %1$I SET (slot_name = NONE)', subname),"
            + " format('ALTER SUBSCRIPTION %I SET (slot_name = %L)', subname, subslotname)"
            + " || CASE WHEN subenabled THEN format('; ALTER SUBSCRIPTION %I ENABLE', subname) ELSE '' END"
            + OWN_SUBSCRIPTIONS + " AND subslotname IS NOT NULL";

    /** It would still drop the slots of tables that are being copied. From PostgreSQL 19 on, ALTER SUBSCRIPTION may try the new address. */
    private static final String PUBLISHERS = "SELECT format('subscription %I', subname),"
            + " format('UPDATE pg_subscription SET subconninfo = %L WHERE oid = %s', 'password=none hostaddr=' || "
            + NOWHERE + ", oid),"
            + " format('ALTER SUBSCRIPTION %I CONNECTION %L', subname, subconninfo)"
            + OWN_SUBSCRIPTIONS + " AND strpos(subconninfo, " + NOWHERE + ") = 0";

    /** Returns all that can still connect, in the order of their cuts. The session is a superuser's. */
    static List<Disconnection> all(PostgresConnection session) {
        return of(session, List.of(SERVERS, WRAPPERS, FUNCTIONS, LOGIN_TRIGGERS, SLOTS, PUBLISHERS));
    }

    /** Returns words for what could reach another server and is left as it is. */
    static List<String> remaining(PostgresConnection session) {
        return await(session.query(REMAINING)).rows().stream()
                .map(row -> requireNonNull(row.text(0)))
                .toList();
    }

    /** Returns those that a dump keeps. None of them has a password. */
    public static List<Disconnection> forDump(PostgresConnection session) {
        return of(session, List.of(SERVERS, SLOTS));
    }

    private static List<Disconnection> of(PostgresConnection session, List<String> queries) {
        return queries.stream()
                .flatMap(query -> await(session.query(query)).rows().stream())
                .map(row -> new Disconnection(
                        requireNonNull(row.text(0)), requireNonNull(row.text(1)), requireNonNull(row.text(2))))
                .toList();
    }

    /** Runs the statements in one transaction, in which no event trigger of the user's fires. */
    public static void carryOut(PostgresConnection session, List<Disconnection> all) {
        await(session.query("BEGIN READ WRITE; SET LOCAL session_replication_role = replica; "
                + all.stream().map(one -> one.cut + "; ").collect(Collectors.joining()) + "COMMIT"));
    }

    @Override
    public String toString() {
        return object;
    }
}
