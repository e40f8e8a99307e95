package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.host.ShellLine;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One call of a {@code barman-cloud-…} program, which has no configuration file. Source: Barman 3.17, barman/clients/cloud_*.py.
 *
 * @param options by their long names
 */
record BarmanCloudCall(ToolSetting url, ToolSetting server, List<ToolSetting> options) {
    private static final Pattern PROGRAM = Pattern.compile("(.*/)?barman-cloud-(wal-archive|backup|backup-delete)");
    private static final Pattern FLAG = Pattern.compile(
            "-[vqtzjV]+|--(verbose|quiet|test|gzip|bzip2|xz|snappy|zstd|lz4|immediate-checkpoint|dry-run|check-object-lock)");
    private static final Map<String, String> LONG_NAMES = Map.ofEntries(
            Map.entry("-P", "--aws-profile"),
            Map.entry("--profile", "--aws-profile"),
            Map.entry("--credential", "--azure-credential"),
            Map.entry("-e", "--encryption"),
            Map.entry("-h", "--host"),
            Map.entry("-p", "--port"),
            Map.entry("-U", "--user"),
            Map.entry("-d", "--dbname"),
            Map.entry("-r", "--retention-policy"),
            Map.entry("-m", "--minimum-redundancy"));

    /** Returns the calls in a line for the shell, also those in the quoted argument of a wrapper such as {@code su -c}. */
    static List<BarmanCloudCall> in(ToolSetting line) {
        List<BarmanCloudCall> calls = new ArrayList<>();
        for (List<String> words : ShellLine.parse(line.value()).commands()) {
            of(line, words).ifPresent(calls::add);
            words.stream()
                    .filter(word -> word.contains("barman-cloud-") && word.contains(" "))
                    .flatMap(word -> ShellLine.parse(word).commands().stream())
                    .forEach(inner -> of(line, inner).ifPresent(calls::add));
        }
        return calls;
    }

    private static Optional<BarmanCloudCall> of(ToolSetting line, List<String> command) {
        Deque<String> words = new ArrayDeque<>(command);
        while (!words.isEmpty() && !PROGRAM.matcher(words.getFirst()).matches()) {
            words.removeFirst();
        }
        if (words.isEmpty()) {
            return Optional.empty();
        }
        ToolSetting program =
                new ToolSetting(line.place(), "", words.removeFirst().replaceFirst(".*/", ""), "");
        List<ToolSetting> options = new ArrayList<>();
        List<String> plain = new ArrayList<>();
        while (!words.isEmpty()) {
            String word = words.removeFirst();
            if (word.length() > 1 && word.startsWith("-")) {
                options.add(option(line.place(), word, words));
            } else if (!plain.isEmpty() || word.contains("://") || word.startsWith("$")) {
                // Other words before the URL are more values of --tags.
                plain.add(word);
            }
        }
        return plain.size() < 2
                ? Optional.empty()
                : Optional.of(new BarmanCloudCall(program.with(plain.get(0)), program.with(plain.get(1)), options));
    }

    /** @param rest the words after this one; the option's value is taken from them */
    private static ToolSetting option(SettingPlace place, String word, Deque<String> rest) {
        if (FLAG.matcher(word).matches()) {
            return new ToolSetting(place, "", word, "true");
        }
        int end = word.startsWith("--") ? (word + "=").indexOf('=') : 2;
        String name = word.substring(0, end);
        String value = end < word.length()
                ? word.substring(end).replaceFirst("^=", "")
                : Objects.requireNonNullElse(rest.pollFirst(), "");
        return new ToolSetting(place, "", name, value).named(LONG_NAMES.getOrDefault(name, name));
    }

    /** Returns the lines of a script or crontab that have a call. A line that ends with a backslash goes on in the next one. */
    static List<ToolSetting> lines(String text, Path file, SettingPlace.Form form) {
        List<ToolSetting> found = new ArrayList<>();
        StringBuilder joined = new StringBuilder();
        int first = 1;
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            if (line.endsWith("\\")) {
                joined.append(line, 0, line.length() - 1);
                continue;
            }
            SettingPlace place = new SettingPlace(file.toString(), first, form).ofWord();
            ToolSetting whole = new ToolSetting(
                    first == number ? place : place.hidden(),
                    "",
                    "",
                    joined.append(line).toString().strip());
            if (!whole.value().startsWith("#") && !in(whole).isEmpty()) {
                found.add(whole);
            }
            joined.setLength(0);
            first = number + 1;
        }
        return found;
    }
}
