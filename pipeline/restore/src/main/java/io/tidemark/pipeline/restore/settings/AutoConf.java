package io.tidemark.pipeline.restore.settings;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites {@code postgresql.auto.conf} for the recovery. Settings that would contradict the new ones are removed: with two
 * {@code recovery_target…} of different kinds, for example, the server does not start. All other lines stay as they were, byte
 * for byte. Source: PostgreSQL 17, {@code ParseConfigFp} (guc-file.l), {@code error_multiple_recovery_targets}
 * (xlogrecovery.c).
 */
public final class AutoConf {

    private static final Pattern NAME = Pattern.compile("\\s*([A-Za-z_][A-Za-z0-9_$.]*)(?:[\\s=].*|)", Pattern.DOTALL);

    private static final Pattern VALUE =
            Pattern.compile("^\\s*[A-Za-z_][A-Za-z0-9_$.]*\\s*=?\\s*(?:'((?:[^'\\\\]|''|\\\\.)*)'|([^\\s#']+))");

    private AutoConf() {}

    /**
     * The new file, and the lines that were removed.
     *
     * @param content decoded as Latin-1, which keeps every byte
     */
    public record Rewritten(String content, List<String> removed) {
        public Rewritten {
            removed = List.copyOf(removed);
        }

        public byte[] bytes() {
            return content.getBytes(StandardCharsets.ISO_8859_1);
        }
    }

    /**
     * Removes old settings and appends the new ones.
     *
     * @param old the file in the backup; empty if there was none
     * @param settings the new settings. Older lines with the same names are removed, unless they must count again later
     * @param unwanted the names of further settings whose lines are removed
     * @param heading a comment above the new settings: one line without {@code #}
     */
    public static Rewritten rewrite(byte[] old, List<ServerSetting> settings, Set<String> unwanted, String heading) {
        StringBuilder content = new StringBuilder(old.length + 1024);
        List<String> removed = new ArrayList<>();
        String text = TemporaryUntil.OPEN.without(new String(old, StandardCharsets.ISO_8859_1));
        for (int at = 0; at < text.length(); ) {
            int newline = text.indexOf('\n', at);
            int end = newline < 0 ? text.length() : newline;
            String line = text.substring(at, end);
            if (isOurs(line, settings, unwanted)) {
                removed.add(line.strip());
            } else {
                content.append(line).append('\n');
            }
            at = end + 1;
        }
        content.append("# ").append(heading).append('\n');
        for (ServerSetting setting : settings) {
            byte[] utf8 = setting.line().getBytes(StandardCharsets.UTF_8);
            content.append(new String(utf8, StandardCharsets.ISO_8859_1)).append('\n');
        }
        return new Rewritten(content.toString(), removed);
    }

    /** The origin's own line for such a setting stays. The later line counts until it is taken out again. */
    private static boolean isForAWhile(ServerSetting setting) {
        return SettingsOfRecovery.OF_RECOVERY.contains(setting.name())
                || FillingSettings.NEEDED.contains(setting)
                || setting.equals(SummarizerSetting.PAUSED)
                || TemporaryUntil.isMark(setting);
    }

    /** Returns whether a file gives a setting exactly this value. */
    static boolean has(String file, ServerSetting setting) {
        return line(setting.name(), List.of(file))
                .map(AutoConf::value)
                .filter(setting.value()::equals)
                .isPresent();
    }

    private static boolean isOurs(String line, List<ServerSetting> settings, Set<String> unwanted) {
        String name = name(line);
        return settings.stream()
                        .anyMatch(one -> one.name().equals(name)
                                && (!isForAWhile(one) || one.value().equals(value(line))))
                || unwanted.contains(name)
                || name.equals("recovery_target")
                || name.startsWith("recovery_target_");
    }

    /**
     * Returns the line that sets a setting. Empty if no file has it.
     *
     * @param files the configuration files; later ones override earlier ones
     */
    public static Optional<String> line(String setting, List<String> files) {
        String found = null;
        for (String file : files) {
            for (String line : file.split("\n", -1)) {
                found = name(line).equals(setting) ? line : found;
            }
        }
        return Optional.ofNullable(found);
    }

    /** Returns the value that PostgreSQL reads from a line. Empty for a line without a value. */
    public static String value(String line) {
        Matcher matcher = VALUE.matcher(line);
        if (!matcher.find()) {
            return "";
        }
        String quoted = matcher.group(1);
        return quoted == null
                ? String.valueOf(matcher.group(2))
                : quoted.replace("''", "'").replaceAll("\\\\(.)", "$1");
    }

    /** Returns the name that a line sets, in lower case; empty if it sets none. PostgreSQL lets "=" be left out. */
    public static String name(String line) {
        Matcher matcher = NAME.matcher(line);
        return matcher.matches() ? matcher.group(1).toLowerCase(Locale.ROOT) : "";
    }
}
