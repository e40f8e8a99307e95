package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.secret.KeyLikeText;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The configuration, together with the origin of each value.
 *
 * @param remarks one line for each setting that was written but has no effect
 */
public record EffectiveConfiguration(Configuration configuration, List<Line> lines, List<String> remarks, Text file) {
    /**
     * The configuration file as it was read.
     *
     * @param content empty if there is no file
     */
    public record Text(String name, String content) {}

    /**
     * One setting that is in force.
     *
     * @param value as written, or the default
     */
    public record Line(String key, String value, SettingOrigin origin) {
        /**
         * Returns the value for display. Text that looks like a key, written by mistake where a name or a path belongs, is left
         * out.
         */
        public String shown() {
            int equals = key.contains(".server-settings.") ? value.indexOf('=') : -1;
            return KeyLikeText.shownValue(
                    equals < 0
                            ? value
                            : value.substring(0, equals + 1)
                                    + QuotedSecrets.inSetting(value.substring(0, equals), value.substring(equals + 1)));
        }
    }

    public EffectiveConfiguration {
        lines = List.copyOf(lines);
        remarks = List.copyOf(remarks);
    }

    /** Returns the values that the user has given, by their keys. */
    public Map<String, String> given() {
        Map<String, String> values = new LinkedHashMap<>();
        lines.stream().filter(line -> line.origin().isGiven()).forEach(line -> values.put(line.key(), line.value()));
        return values;
    }

    /** Returns the same as lines for people. */
    public List<String> givenLines() {
        return lines.stream()
                .filter(line -> line.origin().isGiven())
                .map(line -> line.key() + ": " + line.shown())
                .toList();
    }

    /** Returns the files that the settings name, such as keys, certificates and credentials. They need not exist. Blocks. */
    public List<Path> namedFiles() {
        List<Path> files = new ArrayList<>();
        for (Line line : lines()) {
            String path = line.value().startsWith("file:") ? line.value().substring("file:".length()) : line.value();
            if (path.startsWith("/") && path.indexOf(0) < 0 && !Files.isDirectory(Path.of(path))) {
                files.add(Path.of(path));
            }
        }
        return files;
    }
}
