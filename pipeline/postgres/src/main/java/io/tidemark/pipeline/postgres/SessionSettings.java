package io.tidemark.pipeline.postgres;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The settings with which Tidemark's sessions begin, whatever the server, the database or the role has set. */
public final class SessionSettings {
    static final String SEARCH_PATH = "pg_catalog,pg_temp";

    /**
     * The owner of a database can set each of these for all its sessions. They decide whose functions and operators a query calls,
     * as whom it runs, how it is parsed, how values are printed, and whether it runs at all.
     */
    static final Map<String, String> OWN_SQL = Map.ofEntries(
            Map.entry("search_path", SEARCH_PATH),
            Map.entry("role", "none"),
            Map.entry("local_preload_libraries", ""),
            Map.entry("standard_conforming_strings", "on"),
            Map.entry("transform_null_equals", "off"),
            Map.entry("array_nulls", "on"),
            Map.entry("quote_all_identifiers", "off"),
            // Without the blank that PostgreSQL adds, by which PostgresClient tells it from a pooler.
            Map.entry("datestyle", "ISO,MDY"),
            Map.entry("intervalstyle", "postgres"),
            Map.entry("extra_float_digits", "3"),
            Map.entry("bytea_output", "hex"),
            Map.entry("client_min_messages", "notice"),
            Map.entry("default_transaction_isolation", "read committed"),
            Map.entry("exit_on_error", "off"),
            Map.entry("jit", "off"));

    /**
     * The settings with which a server ends a statement or a session after some time. A backup waits for hours, on all of its
     * sessions, so they are turned off. Parameters of the startup message win over those of server, database and role, and a
     * replication connection has no other way to set them.
     */
    private static final List<String> TIMEOUTS = List.of(
            "statement_timeout",
            "lock_timeout",
            "idle_in_transaction_session_timeout",
            "idle_session_timeout",
            "wal_sender_timeout",
            "tcp_user_timeout");

    /** Older servers would refuse a startup message with transaction_timeout. */
    static final int WITH_TRANSACTION_TIMEOUT = 17;

    private static final Pattern NAMES_A_ROLE = Pattern.compile("(?i)(-c\\s*|--)role=");

    private SessionSettings() {}

    /**
     * Returns the settings for a startup message.
     *
     * @param options of the connection string. A role that the user has chosen there stays
     */
    static Map<String, String> of(SessionMode mode, @Nullable String options) {
        Map<String, String> all = new TreeMap<>(mode == SessionMode.SQL ? OWN_SQL : Map.of());
        TIMEOUTS.forEach(timeout -> all.put(timeout, "0"));
        if (mode == SessionMode.STREAMING) {
            all.put("wal_sender_timeout", "60s");
        }
        if (options != null) {
            all.put("options", options);
            if (NAMES_A_ROLE.matcher(options).find()) {
                all.remove("role");
            }
        }
        return all;
    }

    /** Returns the settings for Tidemark's own SQL in the form of {@code PGOPTIONS}, for a server of this major version. */
    public static String asOptions(int major) {
        return of(SessionMode.SQL, null).entrySet().stream()
                .map(setting ->
                        "-c " + setting.getKey() + "=" + setting.getValue().replace(" ", "\\ "))
                .collect(Collectors.joining(
                        " ", "", major >= WITH_TRANSACTION_TIMEOUT ? " -c transaction_timeout=0" : ""));
    }
}
