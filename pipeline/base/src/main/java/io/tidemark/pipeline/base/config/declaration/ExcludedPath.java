package io.tidemark.pipeline.base.config.declaration;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A path in the data directory that backups leave out. It is never one of the names that PostgreSQL, pg_tde, Patroni or Tidemark use there.
 * A backup also refuses paths that only this server needs, such as an included file.
 */
public record ExcludedPath() implements SettingType<String> {
    private static final Set<String> NEEDED = Set.of(
            "base",
            "global",
            "PG_VERSION",
            "open_pg_tde",
            "postgresql.conf",
            "postgresql.auto.conf",
            "backup_label",
            "backup_manifest",
            "tablespace_map",
            "standby.signal",
            "recovery.signal",
            "patroni.dynamic.json");

    @Override
    public Optional<String> parse(String text) {
        return advice(text).isEmpty() ? Optional.of(plain(text)) : Optional.empty();
    }

    /** People also write {@code log/}, {@code log/*} and {@code ./log}. */
    @Override
    public String plain(String text) {
        List<String> parts = new ArrayList<>(List.of(text.split("/", -1)));
        parts.removeIf(part -> part.isEmpty() || part.equals("."));
        if (parts.size() > 1 && parts.get(parts.size() - 1).equals("*")) {
            parts.remove(parts.size() - 1);
        }
        return (text.startsWith("/") ? "/" : "") + String.join("/", parts);
    }

    @Override
    public String expected() {
        return "a path in the data directory that the server does not need, such as log";
    }

    @Override
    public String advice(String text) {
        String path = plain(text);
        List<String> parts = List.of(path.split("/", -1));
        if (path.startsWith("/") || parts.contains("..")) {
            return "; write it relative to the data directory, and without ..";
        }
        if (path.isEmpty() || path.chars().anyMatch(c -> c < ' ' || c == '*' || c == '?')) {
            return "; name one file or directory, without wildcards";
        }
        return isNeeded(parts.get(0)) ? "; a restore needs all of " + parts.get(0) : "";
    }

    /** Each major version may bring a new directory that begins with {@code pg_}. */
    private static boolean isNeeded(String name) {
        boolean hasLogs = name.equals("pg_upgrade_output.d")
                || name.endsWith(".log")
                || name.startsWith("pg_log") && !name.equals("pg_logical");
        return NEEDED.contains(name) || !hasLogs && (name.startsWith("pg_") || name.startsWith("tidemark."));
    }
}
