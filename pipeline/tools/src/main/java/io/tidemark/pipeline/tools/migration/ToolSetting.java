package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.util.Locale;

/**
 * One setting of another tool. {@link #toString} leaves out the value, because it can be a secret.
 *
 * @param section the section of an ini file, or the path in YAML; empty elsewhere
 * @param name the name that the translation uses; empty for a line that is no setting
 * @param original the name in the file
 */
record ToolSetting(SettingPlace place, String section, String name, String value, String original) {
    ToolSetting(SettingPlace place, String section, String name, String value) {
        this(place, section, name, value, name);
    }

    /** Returns the same setting with the name that the translation uses. */
    ToolSetting named(String other) {
        return new ToolSetting(place, section, other, value, original);
    }

    /** Returns the same setting with another value. */
    ToolSetting with(String other) {
        return new ToolSetting(place, section, name, other, original);
    }

    /** Returns whether the value means yes in any of the tools. */
    boolean isYes() {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "y", "yes", "true", "t", "on", "1" -> true;
            default -> false;
        };
    }

    /**
     * Returns the name for messages. Text that looks like a key is hidden, because a line of a key that has several lines can
     * look like a setting.
     */
    String shown() {
        return original.isEmpty() ? "this line" : KeyLikeText.hidden(original);
    }

    @Override
    public String toString() {
        return place + " " + shown();
    }
}
