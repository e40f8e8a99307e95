package io.tidemark.pipeline.tools.migration;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads files with environment variables: a shell script, systemd's {@code EnvironmentFile}, Docker's {@code env_file}, or
 * {@code /proc/PID/environ}, which has zero bytes between the variables.
 */
final class VariableText {
    private static final Pattern NAME =
            Pattern.compile("[ \\t]*(?:(export|ENV|declare -x|typeset -x)[ \\t]+)?([A-Za-z_][A-Za-z0-9_]*)=");
    private static final Pattern NEXT = Pattern.compile("[ \\t]+[A-Za-z_][A-Za-z0-9_]*=");

    private final String text;
    private final Path file;
    private final SettingPlace.Form form;
    private final List<ToolSetting> settings = new ArrayList<>();
    private int at;
    private int number = 1;
    /** Whether a quote without an end was found. After that, the end of a quote is searched only in the same line. */
    private boolean hasOpenQuote;

    /** Quotes before this position are plain characters, because one of them has no end. */
    private int plainUntil;

    private VariableText(String text, Path file, SettingPlace.Form form) {
        this.text = text;
        this.file = file;
        this.form = form;
    }

    static List<ToolSetting> read(String text, Path file, SettingPlace.Form form) {
        if (text.indexOf('\0') >= 0) {
            return ofProcess(text, file);
        }
        VariableText variables = new VariableText(text, file, form);
        variables.read();
        return variables.settings;
    }

    private static List<ToolSetting> ofProcess(String text, Path file) {
        List<ToolSetting> settings = new ArrayList<>();
        int number = 0;
        for (String variable : text.split("\0", -1)) {
            number++;
            int equals = variable.indexOf('=');
            if (equals > 0) {
                settings.add(new ToolSetting(
                        new SettingPlace(file.toString(), number, SettingPlace.Form.HIDDEN),
                        "",
                        variable.substring(0, equals),
                        variable.substring(equals + 1)));
            }
        }
        return settings;
    }

    private void read() {
        Matcher name = NAME.matcher(text);
        boolean several = false;
        while (at < text.length()) {
            if (name.region(at, text.length()).lookingAt()) {
                several = name.group(1) != null || several;
                boolean first = at == 0 || text.charAt(at - 1) == '\n';
                at = name.end();
                int line = number;
                String value = value(several);
                boolean rest =
                        first && text.substring(name.end(), lineEnd()).strip().equals(value);
                SettingPlace place = new SettingPlace(file.toString(), line, form);
                settings.add(new ToolSetting(
                        number > line ? place.hidden() : rest ? place : place.ofWord(), "", name.group(2), value));
                if (several && at < text.length() && (text.charAt(at) == ' ' || text.charAt(at) == '\t')) {
                    continue;
                }
            }
            if (at < text.length() && text.charAt(at) == ';') {
                at++;
                continue;
            }
            several = false;
            toNextLine();
        }
    }

    private int lineEnd() {
        int end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end;
    }

    private void toNextLine() {
        at = Math.min(lineEnd() + 1, text.length());
        number++;
    }

    /**
     * Reads a value up to the end of the line, a comment or a semicolon. A quoted part can have several lines.
     *
     * @param words whether the value also ends before another variable, as after {@code export}
     */
    private String value(boolean words) {
        StringBuilder value = new StringBuilder();
        Matcher next = NEXT.matcher(text);
        while (at < text.length()) {
            char c = text.charAt(at);
            boolean blank = c == ' ' || c == '\t';
            if (c == '\n'
                    || c == ';'
                    || blank && at + 1 < text.length() && text.charAt(at + 1) == '#'
                    || blank && words && next.region(at, text.length()).lookingAt()) {
                break;
            }
            int end = c == '"' || c == '\'' ? closing(c) : -1;
            if (end >= 0) {
                quoted(text.substring(at + 1, end), c, value);
                at = end + 1;
            } else {
                value.append(c);
                at++;
            }
        }
        return value.toString().strip();
    }

    /** Returns the end of the quote that begins at the current position, or -1 if it has none. */
    private int closing(char quote) {
        if (at < plainUntil) {
            return -1;
        }
        for (int i = at + 1; i < text.length(); i++) {
            if (text.charAt(i) == '\\' && quote == '"') {
                i++;
            } else if (text.charAt(i) == quote) {
                return i;
            } else if (text.charAt(i) == '\n' && hasOpenQuote) {
                break;
            }
        }
        hasOpenQuote = true;
        plainUntil = lineEnd();
        return -1;
    }

    private void quoted(String content, char quote, StringBuilder value) {
        for (int i = 0; i < content.length(); i++) {
            char c = content.charAt(i);
            boolean escape = quote == '"' && c == '\\' && i + 1 < content.length();
            if (escape && "\\\"$`".indexOf(content.charAt(i + 1)) >= 0) {
                i++;
                c = content.charAt(i);
            }
            number += c == '\n' ? 1 : 0;
            value.append(c);
        }
    }
}
