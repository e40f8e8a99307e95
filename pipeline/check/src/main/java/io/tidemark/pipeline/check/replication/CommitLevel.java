package io.tidemark.pipeline.check.replication;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The {@code synchronous_commit} of sessions whose role and database do not set it. A session sees only its own value, so the role
 * or the database of {@code check} may hide the server's.
 *
 * @param remedy the SQL that makes commits wait
 */
record CommitLevel(String value, String remedy) {
    private static final String OF_SERVER =
            "ALTER SYSTEM SET synchronous_commit = on; SELECT pg_catalog.pg_reload_conf();";
    private static final String OF_ALL_ROLES = "ALTER ROLE ALL RESET synchronous_commit;";

    private static final String IN_SESSION = """
            SELECT setting, source,
                   (SELECT split_part(one, '=', 2) FROM pg_catalog.pg_db_role_setting, unnest(setconfig) AS one
                     WHERE setrole = 0 AND setdatabase = 0 AND one ~* '^synchronous_commit=') AS of_all_roles
              FROM pg_catalog.pg_settings WHERE name = 'synchronous_commit'""";

    /** The last line wins, and without any the default is on. */
    private static final String IN_FILES = """
            SELECT coalesce((SELECT setting FROM pg_catalog.pg_file_settings
                              WHERE lower(name) = 'synchronous_commit' AND error IS NULL
                              ORDER BY seqno DESC LIMIT 1), 'on')""";

    private static final Set<String> SERVER_SOURCES =
            Set.of("default", "environment variable", "configuration file", "command line", "override");
    private static final Set<String> NOT_WAITING = Set.of("off", "local", "false", "no", "0");

    /** Returns empty if the session's own value hides it, and the role has no other way to see it. */
    static Optional<CommitLevel> read(PostgresConnection connection, ServerAccess access) {
        QueryResult.Row row = await(connection.query(IN_SESSION)).single();
        String ofAllRoles = row.text("of_all_roles");
        if (ofAllRoles != null) {
            return Optional.of(new CommitLevel(ofAllRoles, OF_ALL_ROLES));
        }
        String source = String.valueOf(row.text("source"));
        String value = row.text("setting");
        if (!SERVER_SOURCES.contains(source)) {
            // Options of the connection string would apply to the replication connection too.
            value = source.equals("client") ? null : inReplication(access);
        }
        return Optional.ofNullable(value == null ? inFiles(connection) : value)
                .map(found -> new CommitLevel(found, OF_SERVER));
    }

    /** PostgreSQL does not apply the settings of roles and databases to a physical replication connection. */
    private static @Nullable String inReplication(ServerAccess access) {
        AtomicReference<String> shown = new AtomicReference<>();
        try {
            access.with(SessionMode.REPLICATION, session -> shown.set(await(session.show("synchronous_commit"))));
            return shown.get();
        } catch (PostgresFailed refused) {
            return null;
        }
    }

    /** This is the second choice: it needs a superuser, and the server may not have read its files again. */
    private static @Nullable String inFiles(PostgresConnection connection) {
        try {
            return await(connection.query(IN_FILES)).single().text(0);
        } catch (PostgresFailed refused) {
            return null;
        }
    }

    boolean waits() {
        return !NOT_WAITING.contains(value.toLowerCase(Locale.ROOT));
    }
}
