package io.tidemark.pipeline.restore.server;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.List;

/** Tells the user about lines that a restore has removed from {@code postgresql.auto.conf}. Pure. */
public final class RemovedSettings {
    private static final String REMARK = "taken out of postgresql.auto.conf: ";

    private RemovedSettings() {}

    /** A standby's {@code primary_conninfo} may have a password, which must not reach a log. */
    public static String remark(String line) {
        boolean secret =
                AutoConf.name(line).equals("primary_conninfo") && line.matches("(?is).*(password|://[^/]*:[^/]*@).*");
        return REMARK + (secret ? "primary_conninfo (not shown, because it may contain a password)" : line);
    }

    /**
     * Returns whether a remark is about a removed line that the user need not hear of: the line had no effect, is written again, is left
     * from an earlier recovery, or the plan has already said that its setting changes.
     *
     * @param settings the new settings
     * @param told what the plan has said
     */
    public static boolean isRoutine(String remark, List<ServerSetting> settings, List<String> told) {
        if (!remark.startsWith(REMARK)) {
            return false;
        }
        String line = remark.substring(REMARK.length());
        String name = AutoConf.name(line);
        String value = AutoConf.value(line);
        return (value.isEmpty() && line.endsWith("''"))
                || settings.stream()
                        .anyMatch(one -> one.name().equals(name) && one.value().equals(value))
                || name.startsWith("recovery_target")
                || (name.equals("restore_command") && value.contains("archive-get"))
                || told.stream().anyMatch(note -> note.contains(name));
    }
}
