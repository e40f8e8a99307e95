package io.tidemark.pipeline.tools.migration;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The settings that pgBackRest sees for one stanza. It takes the first value that it finds in the command line, the environment,
 * {@code [stanza:command]}, {@code [stanza]}, {@code [global:command]} and {@code [global]}.
 *
 * @param global the sections {@code [global]} and {@code [global:…]}
 * @param own the sections of this stanza
 * @param outside variables, and then options
 */
record Stanza(List<ToolSetting> global, List<ToolSetting> own, List<ToolSetting> outside) {
    /** Returns the settings of one command. */
    SettingList of(String command) {
        return new SettingList(layers(command));
    }

    /** Returns the settings of {@code backup}. Those that it lacks come from {@code archive-push}, if they name a place. */
    SettingList ofBackups() {
        List<ToolSetting> all = new ArrayList<>(layers("archive-push"));
        all.removeIf(one -> !one.name().matches("(repo|pg)[0-9]+-(?!retention).*"));
        all.addAll(layers("backup"));
        return new SettingList(all);
    }

    /** Returns the settings in sections for commands other than {@code backup}. */
    List<ToolSetting> ofOtherCommands() {
        List<ToolSetting> all = new ArrayList<>(global);
        all.addAll(own);
        all.removeIf(isFor("").or(isFor("backup")));
        return all;
    }

    /** Returns the settings with the weakest first. pgBackRest ignores the place of a server in a global section. */
    private List<ToolSetting> layers(String command) {
        List<ToolSetting> all = new ArrayList<>();
        global.stream().filter(isFor("")).forEach(all::add);
        global.stream().filter(isFor(command)).forEach(all::add);
        all.removeIf(one -> one.name().startsWith("pg"));
        own.stream().filter(isFor("")).forEach(all::add);
        own.stream().filter(isFor(command)).forEach(all::add);
        all.addAll(outside);
        return all;
    }

    private static Predicate<ToolSetting> isFor(String command) {
        return one -> one.section().replaceFirst("^[^:]*:?", "").strip().equals(command);
    }
}
