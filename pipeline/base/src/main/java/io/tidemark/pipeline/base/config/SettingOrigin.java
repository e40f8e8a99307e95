package io.tidemark.pipeline.base.config;

import java.util.Optional;

/**
 * Where a value of the configuration comes from.
 *
 * @param name of the file or of the variable; otherwise empty
 * @param line in the file; otherwise 0
 */
public record SettingOrigin(Kind kind, String name, int line) {
    public static final SettingOrigin BY_DEFAULT = new SettingOrigin(Kind.DEFAULT, "", 0);

    public enum Kind {
        DEFAULT,
        FILE,
        ENVIRONMENT,
        OPTION
    }

    public static SettingOrigin file(String file, int line) {
        return new SettingOrigin(Kind.FILE, file, line);
    }

    public static SettingOrigin environment(String variable) {
        return new SettingOrigin(Kind.ENVIRONMENT, variable, 0);
    }

    public static SettingOrigin option() {
        return new SettingOrigin(Kind.OPTION, "", 0);
    }

    public boolean isGiven() {
        return kind != Kind.DEFAULT;
    }

    public boolean isOption() {
        return kind == Kind.OPTION;
    }

    public boolean isEnvironment() {
        return kind == Kind.ENVIRONMENT;
    }

    public Optional<String> inFile() {
        return kind == Kind.FILE ? Optional.of(name) : Optional.empty();
    }

    /** Returns the words for people. */
    public String text() {
        return switch (kind) {
            case DEFAULT -> "default";
            case FILE -> name + ":" + line;
            case ENVIRONMENT -> "environment " + name;
            case OPTION -> "--set";
        };
    }
}
