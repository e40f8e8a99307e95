package io.tidemark.pipeline.tools.migration;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads ini files of pgBackRest and Barman. The tools take a comment after a value, and quotes around it, as part of the value.
 * Nobody wants that, so this class removes them. In Barman's files, a line with deeper indentation continues the value before
 * it.
 */
final class IniText {
    private static final Pattern SECTION = Pattern.compile("\\[([^\\]]*)\\].*");
    private static final Pattern SETTING = Pattern.compile("([A-Za-z][A-Za-z0-9_-]*)\\s*[=:]\\s*(.*)");
    private static final Pattern COMMENT = Pattern.compile("\\s[#;].*");

    private final Path file;
    private final SettingPlace.Form form;
    private final List<ToolSetting> settings = new ArrayList<>();
    private String section = "";
    private int indent;

    private IniText(Path file, SettingPlace.Form form) {
        this.file = file;
        this.form = form;
    }

    static List<ToolSetting> read(String text, Path file, SettingPlace.Form form) {
        IniText ini = new IniText(file, form);
        int number = 0;
        for (String line : text.split("\n", -1)) {
            ini.line(line.stripTrailing(), ++number);
        }
        return ini.settings;
    }

    /** Returns whether the first line that is not empty or a comment begins a section. */
    static boolean is(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !isNothing(line))
                .findFirst()
                .filter(line -> SECTION.matcher(line).matches())
                .isPresent();
    }

    static boolean isNothing(String line) {
        return line.isEmpty() || line.startsWith("#") || line.startsWith(";");
    }

    private void line(String line, int number) {
        String content = line.strip();
        if (isNothing(content)) {
            return;
        }
        Matcher head = SECTION.matcher(content);
        if (head.matches()) {
            section = head.group(1).strip();
            indent = Integer.MAX_VALUE;
            return;
        }
        int depth = line.indexOf(content);
        Matcher setting = SETTING.matcher(content);
        boolean begins =
                setting.matches() && (depth <= indent || setting.group(1).indexOf('-') > 0);
        if (begins) {
            indent = depth;
            String value = value(setting.group(2));
            SettingPlace place = new SettingPlace(file.toString(), number, form);
            settings.add(new ToolSetting(
                    value.equals(setting.group(2)) ? place : place.ofWord(), section, setting.group(1), value));
        } else if (!settings.isEmpty() && depth > indent) {
            ToolSetting last = settings.remove(settings.size() - 1);
            String whole = last.value() + " " + value(content);
            settings.add(new ToolSetting(last.place().hidden(), last.section(), last.name(), whole));
        } else {
            settings.add(new ToolSetting(new SettingPlace(file.toString(), number, form), section, "", ""));
        }
    }

    private static String value(String written) {
        String value = COMMENT.matcher(" " + written).replaceFirst("").strip();
        boolean quoted = value.startsWith("\"") && value.length() > 1 && value.indexOf('"', 1) == value.length() - 1;
        return quoted ? value.substring(1, value.length() - 1) : value;
    }
}
