package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.restore.draft.ReplayedSettings;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.settings.AutoConf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Settings that must be at least as high as on the origin when it wrote the WAL, such as {@code max_connections}, and are lower
 * in the backup's configuration. Pure.
 *
 * @param notes what the user should know
 */
record RaisedSettings(List<ServerSetting> settings, List<String> notes) {
    /** PostgreSQL's default values. */
    private static final Map<String, Integer> DEFAULTS = new StandbySettings(100, 8, 10, 0, 64).byName();

    RaisedSettings {
        settings = List.copyOf(settings);
        notes = List.copyOf(notes);
    }

    /**
     * @param needed what the origin had at the time of the backup, and what the WAL needs
     * @param configuration the configuration files; later ones override earlier ones
     */
    static RaisedSettings of(ReplayedSettings.Found needed, List<String> configuration) {
        List<ServerSetting> settings = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<String> raised = new ArrayList<>();
        needed.highest().byName().forEach((name, value) -> {
            if (value > configured(name, configuration)) {
                settings.add(new ServerSetting(name, Integer.toString(value)));
                raised.add(name);
            }
        });
        if (!raised.isEmpty()) {
            notes.add(
                    String.join(", ", raised) + (raised.size() == 1 ? " is" : " are")
                            + " set as high as on the origin, at the backup or later: with a lower value, recovery stops or pauses forever");
        }
        if (needed.unknown() > 0) {
            notes.add("for " + Plural.of(needed.unknown(), "WAL segment")
                    + " it is not known whether max_connections, or a similar setting that recovery needs, was raised on"
                    + " the origin: if the server pauses or stops with \"insufficient parameter settings\", raise the settings that its"
                    + " log names in postgresql.auto.conf, and start it again");
        }
        return new RaisedSettings(settings, notes);
    }

    private static int configured(String name, List<String> configuration) {
        int standard = DEFAULTS.getOrDefault(name, 0);
        return AutoConf.line(name, configuration)
                .map(AutoConf::value)
                .filter(value -> value.matches("[0-9]{1,9}"))
                .map(Integer::valueOf)
                .orElse(standard);
    }
}
