package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that keep a session in production from writing rows into temporary files, which pg_tde does not encrypt. Every script and every printed
 * command takes them from here. The server checks the limit before it writes, so a statement that needs such a file fails and leaves nothing.
 */
public final class LoadGuard {
    private static final String LIMIT = "temp_file_limit=0";
    private static final String MEMORY = "1GB";

    /** For the options of a superuser's connection, as {@code name=value}. */
    public static final List<String> SETTINGS =
            Stream.concat(Stream.of(LIMIT), inMemory(MEMORY)).toList();

    /** What the user can do if a statement has failed at the limit. */
    public static final String WAY_ON = "raise work_mem and maintenance_work_mem in the command, and run it again."
            + " If the server's temporary files are on an encrypted disk, you can remove " + LIMIT + " instead";

    /** The owner of a table needs a GRANT for the limit. */
    private static final String REQUIRE_PRIVILEGE = """
        DO $$ BEGIN
            IF NOT pg_catalog.has_parameter_privilege('temp_file_limit', 'SET') THEN
                RAISE insufficient_privilege USING MESSAGE = 'this role may not forbid temporary files, which pg_tde does not encrypt; nothing was changed',
                    HINT = pg_catalog.format('Run the script as a superuser, or after GRANT SET ON PARAMETER temp_file_limit TO %I.', current_user);
            END IF;
        END $$;
        """;

    private LoadGuard() {}

    /** Workers exchange their rows through temporary files, however much memory they have. */
    private static Stream<String> inMemory(String memory) {
        return Stream.of(
                "work_mem=" + memory,
                "maintenance_work_mem=" + memory,
                "max_parallel_workers_per_gather=0",
                "max_parallel_maintenance_workers=0");
    }

    /** Returns whether the database has encrypted tables. A load reads other tables too, for foreign keys and materialized views. Blocks. */
    public static boolean isNeeded(PostgresConnection session) {
        return !awaitList(
                        session.rows(
                                "SELECT FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE starts_with(amname, 'tde_heap') LIMIT 1"))
                .isEmpty();
    }

    /** Returns statements for the beginning of a transaction, on one line and without single quotes. */
    static String forCommand() {
        return statements('"' + MEMORY + '"');
    }

    /** Returns the same as lines for psql, whose variable {@code work_mem} gives more memory. */
    public static String forScript() {
        return "-- pg_tde encrypts temporary tables, but no temporary files. Give -v work_mem=4GB if the script fails with \"temp_file_limit\".\n"
                + ScriptFrame.variable("work_mem", MEMORY) + REQUIRE_PRIVILEGE + statements(":'work_mem'") + "\n";
    }

    private static String statements(String memory) {
        return "SET LOCAL " + LIMIT + ";"
                + inMemory(memory).map(setting -> " SET LOCAL " + setting + ";").collect(Collectors.joining());
    }
}
