package io.tidemark.pipeline.restore.settings;

import static io.tidemark.pipeline.restore.request.Note.Kind.ROUTINE;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.pipeline.base.secret.QuotedSecrets;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.ServerSetting;
import java.util.List;

/** Tells the user about lines that a restore has removed from {@code postgresql.auto.conf}. Pure. */
public final class RemovedSettings {
    private static final String REMARK = "taken out of postgresql.auto.conf: ";

    private RemovedSettings() {}

    /** A comment after the value may have a secret too, so the line is shown only if it has none. */
    private static String text(String line) {
        String name = AutoConf.name(line);
        String shown = QuotedSecrets.inSetting(name, AutoConf.value(line));
        boolean isHarmless =
                shown.equals(AutoConf.value(line)) && !(line.contains("#") && QuotedSecrets.seemToBeIn(line));
        return REMARK + (isHarmless ? line : name + " = '" + shown + "'");
    }

    /**
     * Returns the note about a removed line. It is routine if the line had no effect, is written again, is left from an earlier recovery, or if the
     * plan has already said that its setting changes.
     *
     * @param settings the new settings
     */
    public static Note note(String line, List<ServerSetting> settings, List<Note> ofPlan) {
        return (isRoutine(line, settings, ofPlan) ? ROUTINE : SERVER).of(text(line));
    }

    private static boolean isRoutine(String line, List<ServerSetting> settings, List<Note> ofPlan) {
        String name = AutoConf.name(line);
        String value = AutoConf.value(line);
        return (value.isEmpty() && line.endsWith("''"))
                || settings.stream()
                        .anyMatch(one -> one.name().equals(name) && one.value().equals(value))
                || (name.equals(InheritedSettings.DELAY) && value.equals("0"))
                || name.startsWith("recovery_target")
                || (name.equals("restore_command") && value.contains("archive-get"))
                || ofPlan.stream().anyMatch(note -> note.settings().contains(name));
    }
}
