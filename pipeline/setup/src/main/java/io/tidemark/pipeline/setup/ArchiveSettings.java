package io.tidemark.pipeline.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellLine;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.ServerSigns;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a server has set for archiving.
 *
 * @param running the values that are in force
 * @param written the values in its configuration files, which win at the next restart
 */
public record ArchiveSettings(String version, Map<String, String> running, Map<String, String> written) {
    private static final String NAMES =
            "('archive_mode', 'archive_command', 'archive_library', 'archive_timeout', 'wal_level', 'max_wal_senders', 'pg_tde.wal_encrypt',"
                    + " 'summarize_wal', 'data_checksums', 'wal_log_hints')";
    private static final String COMMAND = "archive_command";
    private static final String HINTS = "wal_log_hints";
    private static final String MODE = "archive_mode";
    private static final String SUMMARIZER = "summarize_wal";

    /** While archiving is off, the server shows this in place of archive_command. */
    private static final String HIDDEN = "(disabled)";

    /** With these commands people keep archive_mode on, so that they need no restart later. */
    private static final Set<String> PLACEHOLDERS =
            Set.of("", "true", "/bin/true", "/usr/bin/true", ":", "cd .", "exit 0");

    private static final Set<String> OFF = Set.of("off", "false", "no", "0");

    public ArchiveSettings {
        running = Map.copyOf(running);
        written = Map.copyOf(written);
    }

    /** Fails unless the session is a superuser's, on the server in this directory. */
    public static ArchiveSettings read(PostgresConnection session, Path dataDirectory) {
        if (!"on".equals(session.server().parameters().get("is_superuser"))) {
            throw new UsageError(
                    "setup changes the server's settings, and its role at "
                            + session.server().where() + " is not a superuser",
                    "name a superuser: --connection 'user=postgres ...'");
        }
        Path theirs = Path.of(await(session.show("data_directory")));
        if (!ServerSigns.isSame(theirs, dataDirectory)) {
            throw new UsageError(
                    "the connection leads to the server in " + theirs + ", and not to that in " + dataDirectory,
                    "correct --connection or --data-directory");
        }
        return new ArchiveSettings(
                session.server().parameters().getOrDefault("server_version", "").replaceFirst(" .*", ""),
                values(session, "SELECT name, setting FROM pg_catalog.pg_settings WHERE name IN " + NAMES),
                values(
                        session,
                        "SELECT lower(name), setting FROM pg_catalog.pg_file_settings WHERE lower(name) IN " + NAMES
                                + " ORDER BY seqno"));
    }

    /** Returns about how much room a restored copy of the server needs: that of all databases. */
    public static long bytesOfACopy(PostgresConnection session) {
        return Long.parseLong(
                values(session, "SELECT 'all', sum(pg_catalog.pg_database_size(oid)) FROM pg_catalog.pg_database")
                        .getOrDefault("all", "0"));
    }

    private static Map<String, String> values(PostgresConnection session, String sql) {
        Map<String, String> values = new HashMap<>();
        await(session.query(sql))
                .rows()
                .forEach(row -> values.put(String.valueOf(row.text(0)), String.valueOf(row.text(1))));
        return values;
    }

    private String next(String name) {
        String value =
                written.getOrDefault(name, running.getOrDefault(name, "")).strip();
        return value.equals(HIDDEN) ? "" : value;
    }

    /** Returns the server in a few words. */
    public String described() {
        return "PostgreSQL " + version + (hasPgTde() ? " with pg_tde" : "");
    }

    public boolean hasPgTde() {
        return running.containsKey("pg_tde.wal_encrypt");
    }

    /** Whether the server archives now, and not only after a restart. */
    private boolean isArchiving() {
        return !OFF.contains(running.getOrDefault(MODE, "off"));
    }

    /**
     * Returns the settings to change, so that the server archives with a command. An archive_command that runs Tidemark stays.
     *
     * @throws RefusedForSafety if something else archives this server's WAL
     */
    public Map<String, String> changes(String command) {
        String present = next(COMMAND);
        boolean isOurs = present.contains("tidemark") && present.contains("archive-push");
        if (!next("archive_library").isEmpty() || !isOurs && !PLACEHOLDERS.contains(present)) {
            throw new RefusedForSafety(
                    "the server has another archiver, which setup does not replace: "
                            + (next("archive_library").isEmpty()
                                    ? COMMAND + " = '" + QuotedSecrets.inCommand(present) + "'"
                                    : "archive_library = '" + next("archive_library") + "'"),
                    "to come from pgBackRest, WAL-G or Barman: tidemark config import. If nobody needs that archive any more, empty the setting");
        }
        Map<String, String> changes = new LinkedHashMap<>();
        if (next("wal_level").equalsIgnoreCase("minimal")) {
            changes.put("wal_level", "replica");
        }
        if (next("max_wal_senders").equals("0")) {
            changes.put("max_wal_senders", "10");
        }
        if (isOff(MODE)) {
            changes.put(MODE, "on");
        }
        if (!isOurs) {
            changes.put(COMMAND, command);
            if (next("archive_timeout").equals("0")) {
                changes.put("archive_timeout", "60s");
            }
        }
        return changes;
    }

    /** Does the same, but also replaces a command that runs nothing but Tidemark. Its paths may be those of another host. */
    public Map<String, String> changesOnNewHost(String command) {
        Map<String, String> changes = changes(command);
        ShellLine present = ShellLine.parse(next(COMMAND));
        if (!next(COMMAND).equals(command)
                && present.operators().isEmpty()
                && present.words().stream().limit(1).anyMatch(program -> ("/" + program).endsWith("/tidemark"))) {
            changes.put(COMMAND, command);
        }
        return changes;
    }

    /** Returns why backups of this server cannot use WAL summaries now; empty if they can. Blocks. */
    public Optional<String> againstSummaries(LocalServer server) {
        if (!running.containsKey(SUMMARIZER)) {
            return Optional.of("PostgreSQL " + version + " writes no WAL summaries; that needs version 17 or later");
        }
        // The summarizer begins with the oldest timeline in pg_wal. If it gets stuck there, the server keeps all WAL.
        return isOff(SUMMARIZER) && server.timelinesInWal() > 1
                ? Optional.of(
                        "pg_wal still has segments of an earlier timeline, on which the server's summarizer can get stuck")
                : Optional.empty();
    }

    /** Returns the settings to change, so that backups can use WAL summaries. */
    public Map<String, String> changesForSummaries() {
        Map<String, String> changes = new LinkedHashMap<>();
        if (isOff(SUMMARIZER)) {
            changes.put(SUMMARIZER, "on");
        }
        // Otherwise no summary names an encrypted page whose hint bits were written, and backups ignore the summaries.
        if (hasPgTde() && isOff("data_checksums") && isOff(HINTS)) {
            changes.put(HINTS, "on");
        }
        return changes;
    }

    /** Returns whether the server needs a restart after these changes. */
    public boolean needsRestart(Map<String, String> changes) {
        return !isArchiving() || changes.containsKey("max_wal_senders") || changes.containsKey(HINTS);
    }

    private boolean isOff(String name) {
        return OFF.contains(next(name).toLowerCase(Locale.ROOT));
    }

    /** Fails if the server archives with Tidemark, but not with this command. Its WAL would not reach a cluster that is added. */
    public void requireNoOtherThan(String command) {
        String present = next(COMMAND);
        if (!PLACEHOLDERS.contains(present) && !present.equals(command)) {
            throw new RefusedForSafety(
                    "the server archives as another cluster, or by another configuration: " + COMMAND + " = '"
                            + QuotedSecrets.inCommand(present) + "'",
                    "if that archive needs no more WAL: ALTER SYSTEM SET archive_command = ''; then run setup again");
        }
    }

    /** Writes settings into postgresql.auto.conf, and reloads. */
    public static void apply(PostgresConnection session, Map<String, String> changes) {
        changes.forEach((name, value) -> awaitDone(session.query("ALTER SYSTEM SET " + name + " = E'"
                + value.replace("\\", "\\\\").replace("'", "''") + "'")));
        awaitDone(session.query("SELECT pg_catalog.pg_reload_conf()"));
    }

    /** Removes settings from postgresql.auto.conf, and reloads. */
    public static void reset(PostgresConnection session, List<String> names) {
        names.forEach(name -> awaitDone(session.query("ALTER SYSTEM RESET " + name)));
        apply(session, Map.of());
    }
}
