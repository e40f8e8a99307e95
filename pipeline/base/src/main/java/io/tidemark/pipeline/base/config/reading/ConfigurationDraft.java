package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.StrayCharacter;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Writes a new configuration file for a user. Each value is checked by the declaration of its setting before it is accepted.
 */
public final class ConfigurationDraft {
    /** Values that need no quotes in YAML. */
    private static final Pattern PLAIN =
            Pattern.compile("[A-Za-z0-9/][A-Za-z0-9/._+=-]*(:[A-Za-z0-9/][A-Za-z0-9/._+=-]*)*");

    private static final List<String> ORDER = List.of("cluster", "repository", "keys");

    private final Map<String, Line> lines = new LinkedHashMap<>();

    /** @param origin written behind the value as a comment; empty for none */
    private record Line(String value, String origin) {}

    /**
     * Sets a value, unless the setting has one already.
     *
     * @param origin where the value comes from, written behind it as a comment; empty for none
     * @return what was expected, if the value is refused; otherwise empty
     */
    public Optional<String> set(String key, String value, String origin) {
        return set(key, new Line(value, origin), value);
    }

    /** Does the same for a value that may have several lines, such as a query. */
    public Optional<String> setLines(String key, String value) {
        return set(key, new Line(value, ""), value.replace('\n', ' ').replace('\t', ' '));
    }

    private Optional<String> set(String key, Line line, String visible) {
        Setting<?> setting =
                Settings.of(Setting.split(key)).orElseThrow(() -> new IllegalArgumentException("no setting " + key));
        if (setting.type().parse(line.value()).isEmpty() || !isText(visible)) {
            return Optional.of(setting.type().expected());
        }
        lines.putIfAbsent(key, line);
        return Optional.empty();
    }

    public ConfigurationDraft copy() {
        ConfigurationDraft copy = new ConfigurationDraft();
        copy.lines.putAll(lines);
        return copy;
    }

    /** Adds a cluster that has no settings of its own. */
    public void declare(String cluster) {
        lines.putIfAbsent("cluster." + cluster, new Line("{}", ""));
    }

    public boolean has(String key) {
        return lines.containsKey(key);
    }

    /** Returns the names that the file has in a group, for example in {@code cluster}. */
    public List<String> names(String group) {
        return lines.keySet().stream()
                .filter(key -> key.startsWith(group + "."))
                .map(key -> Setting.split(key).get(1))
                .distinct()
                .toList();
    }

    /** Returns whether the file has any setting of a group, for example of {@code repository}. */
    public boolean hasGroup(String group) {
        return lines.keySet().stream().anyMatch(key -> key.startsWith(group + "."));
    }

    /** Refuses invisible characters and line ends. No value that a user meant contains them. */
    private static boolean isText(String value) {
        return value.chars().noneMatch(c -> Character.isISOControl(c) || c >= 0xd800 && c <= 0xdfff || c >= 0xfffe)
                && StrayCharacter.in(value).isEmpty();
    }

    /** Returns the text of the file, as {@link ConfigurationReader} can read it. */
    public String yaml() {
        Map<String, Object> tree = new LinkedHashMap<>();
        ORDER.stream().filter(this::hasGroup).forEach(group -> tree.put(group, new LinkedHashMap<>()));
        lines.forEach((key, line) -> {
            if (!line.value().equals("{}") || !hasGroup(key)) {
                put(tree, Setting.split(key), line);
            }
        });
        StringBuilder text = new StringBuilder();
        write(tree, 0, text);
        return text.toString();
    }

    @SuppressWarnings("unchecked") // each value in the tree is a Line or another map
    private static void put(Map<String, Object> tree, List<String> key, Line line) {
        Map<String, Object> level = tree;
        for (String part : key.subList(0, key.size() - 1)) {
            level = (Map<String, Object>) level.computeIfAbsent(part, name -> new LinkedHashMap<String, Object>());
        }
        level.put(key.get(key.size() - 1), line);
    }

    @SuppressWarnings("unchecked")
    private static void write(Map<String, Object> level, int depth, StringBuilder text) {
        String margin = "  ".repeat(depth);
        level.forEach((name, content) -> {
            boolean item = !name.isEmpty() && name.chars().allMatch(c -> c >= '0' && c <= '9');
            if (content instanceof Line line) {
                text.append(margin)
                        .append(item ? "- " : name + ": ")
                        .append(written(line))
                        .append('\n');
            } else if (item) {
                StringBuilder below = new StringBuilder();
                write((Map<String, Object>) content, depth + 1, below);
                text.append(margin).append("- ").append(below.substring(margin.length() + 2));
            } else {
                text.append(margin).append(name).append(":\n");
                write((Map<String, Object>) content, depth + 1, text);
            }
        });
    }

    /** Returns a value as YAML. */
    static String scalar(String value) {
        return written(new Line(value, ""));
    }

    private static String written(Line line) {
        String value = line.value();
        if (value.indexOf('\n') >= 0 || value.indexOf('\t') >= 0) {
            return '"'
                    + value.replace("\\", "\\\\")
                            .replace("\"", "\\\"")
                            .replace("\n", "\\n")
                            .replace("\t", "\\t")
                    + '"';
        }
        boolean plain = value.equals("{}")
                || !value.equals("null") && PLAIN.matcher(value).matches();
        return (plain ? value : "'" + value.replace("'", "''") + "'")
                + (line.origin().isEmpty() ? "" : "    # " + line.origin().replaceAll("[\\s\\p{C}]+", " "));
    }

    /** Returns the faults that {@link ConfigurationReader} would report for the file; empty if there are none. */
    public List<String> faults() {
        Faults faults = new Faults();
        List<Given> given = YamlSettings.read(yaml(), "draft", faults);
        var unused = Configuration.read(new GivenValues(given, faults));
        if (faults.isEmpty()) {
            return List.of();
        }
        TidemarkException all = faults.exception();
        List<String> words = new ArrayList<>(all.details());
        if (words.isEmpty()) {
            words.add(String.valueOf(all.getMessage()));
        }
        return words;
    }
}
