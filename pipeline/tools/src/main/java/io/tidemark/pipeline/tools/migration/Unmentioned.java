package io.tidemark.pipeline.tools.migration;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Makes sure that no setting vanishes without a word. Each translation says which settings it was given. At the end, a remark names each
 * one that is neither in the new configuration nor in another remark. A setting that only repeats another one needs none.
 */
final class Unmentioned {

    /** The translations take such a value for what Tidemark does anyway. */
    private static final Pattern OFF = Pattern.compile("(?i)|n|no|false|f|off|0");

    private final List<ToolSetting> given = new ArrayList<>();
    private final Set<Written> mentioned = new HashSet<>();

    /** Recognises a setting after its name, its value or the form of its place has been changed. */
    private record Written(String file, int line, String name) {
        static Written of(ToolSetting setting) {
            return new Written(setting.place().file(), setting.place().line(), setting.original());
        }
    }

    /** @param settings with the names that the translation uses, the weakest first */
    void expect(List<ToolSetting> settings) {
        given.addAll(settings);
    }

    void mention(ToolSetting setting) {
        mentioned.add(Written.of(setting));
    }

    /** Called once, after all translations. */
    void report(TranslationTarget target) {
        Map<Written, ToolSetting> left = new LinkedHashMap<>();
        given.stream()
                .filter(one -> !mentioned.contains(Written.of(one)))
                .forEach(one -> left.put(Written.of(one), one));
        Map<String, List<ToolSetting>> read = given.stream()
                .filter(one -> !one.name().isEmpty() && (!left.containsKey(Written.of(one)) || isOff(one)))
                .collect(Collectors.groupingBy(ToolSetting::name));
        for (ToolSetting one : left.values()) {
            Optional<ToolSetting> instead = read.getOrDefault(one.name(), List.of()).stream()
                    .filter(other -> applyTogether(one, other))
                    .reduce((weaker, stronger) -> stronger);
            if (isOff(one)) {
                target.unneeded(one);
            } else if (instead.isEmpty()) {
                target.remark(
                        one,
                        Safekeeping.advice(one)
                                .orElse(
                                        "was left out: if you need what it does, `tidemark config reference` lists Tidemark's settings"));
            } else if (!instead.get().value().equals(one.value())) {
                target.remark(one, "was left out, because " + instead.get() + " was taken instead");
            }
        }
    }

    static boolean isOff(ToolSetting setting) {
        return OFF.matcher(setting.value()).matches();
    }

    /** The settings of two stanzas or servers have nothing to do with each other. */
    private static boolean applyTogether(ToolSetting one, ToolSetting other) {
        return owner(one).isEmpty() || owner(other).isEmpty() || owner(one).equals(owner(other));
    }

    private static String owner(ToolSetting setting) {
        return setting.section().replaceFirst("\\s*:.*", "").replaceFirst("^(global|barman|DEFAULT)$", "");
    }
}
