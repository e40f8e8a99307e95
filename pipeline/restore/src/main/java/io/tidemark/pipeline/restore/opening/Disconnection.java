package io.tidemark.pipeline.restore.opening;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The statements with which the foreign servers and subscriptions of one database lead nowhere, and those that connect them again. A text has the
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
            + " AND fdwhandler::regproc::text !~ '(^|[.])postgres_fdw_handler$' AND EXISTS (SELECT FROM pg_foreign_server WHERE srvfdw = w.oid)";

    private static final String OWN_SUBSCRIPTIONS =
            " FROM pg_subscription WHERE subdbid = (SELECT oid FROM pg_database WHERE datname = current_database())";

    /** Without a slot, DROP SUBSCRIPTION leaves the publisher's alone. */
    private static final String SLOTS = "SELECT format('subscription %I', subname),"
            + " format('ALTER SUBSCRIPTION %1$I DISABLE; ALTER SUBSCRIPTION %1$I SET (slot_name = NONE)', subname),"
            + " format('ALTER SUBSCRIPTION %I SET (slot_name = %L)', subname, subslotname)"
            + " || CASE WHEN subenabled THEN format('; ALTER SUBSCRIPTION %I ENABLE', subname) ELSE '' END"
            + OWN_SUBSCRIPTIONS + " AND subslotname IS NOT NULL";

    /** It would still drop the slots of tables that are being copied. */
    private static final String PUBLISHERS = "SELECT format('subscription %I', subname),"
            + " format('ALTER SUBSCRIPTION %I CONNECTION %L', subname, 'password=none hostaddr=' || " + NOWHERE + "),"
            + " format('ALTER SUBSCRIPTION %I CONNECTION %L', subname, subconninfo)"
            + OWN_SUBSCRIPTIONS + " AND strpos(subconninfo, " + NOWHERE + ") = 0";

    /** Returns all that is still connected. The session is a superuser's. */
    static List<Disconnection> all(PostgresConnection session) {
        return of(session, List.of(SERVERS, WRAPPERS, PUBLISHERS, SLOTS));
    }

    /** Returns those that a dump keeps. None of them has a password. */
    public static List<Disconnection> forDump(PostgresConnection session) {
        return of(session, List.of(SERVERS, SLOTS));
    }

    private static List<Disconnection> of(PostgresConnection session, List<String> queries) {
        return await(session.query(String.join(" UNION ALL ", queries))).rows().stream()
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
