package io.tidemark.pipeline.config;

/** Where a value of the configuration comes from, as a text for people. */
public record SettingOrigin(String text) {
    public static final SettingOrigin BY_DEFAULT = new SettingOrigin("default");

    public static SettingOrigin file(String file, int line) {
        return new SettingOrigin(file + ":" + line);
    }

    public static SettingOrigin environment(String variable) {
        return new SettingOrigin("environment " + variable);
    }

    public static SettingOrigin option() {
        return new SettingOrigin("--set");
    }
}
