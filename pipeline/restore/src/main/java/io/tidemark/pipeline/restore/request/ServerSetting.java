package io.tidemark.pipeline.restore.request;

/**
 * One setting in {@code postgresql.auto.conf}. {@link #line} writes the value as PostgreSQL reads it: in single quotes, with
 * quotes doubled and backslashes escaped. A line end is written as {@code \n}, because a real one would end the setting. The
 * names of an extension's settings have a dot. Source: PostgreSQL 17, {@code DeescapeQuotedString}
 * (src/backend/utils/misc/guc-file.l).
 */
public record ServerSetting(String name, String value) {
    public ServerSetting {
        if (!name.matches("[a-z_]+(\\.[a-z_]+)?") || value.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("invalid setting: " + name);
        }
    }

    public String line() {
        String quoted = value.replace("\\", "\\\\")
                .replace("'", "''")
                .replace("\n", "\\n")
                .replace("\r", "\\r");
        return name + " = '" + quoted + "'";
    }
}
