package io.tidemark.pipeline.tools.migration;

/**
 * A remark about a setting that is not in the new configuration.
 *
 * @param place file and line
 * @param advice what to do instead; empty if nothing needs to be done
 */
public record Remark(String place, String setting, String advice) {
    static Remark of(ToolSetting written, String advice) {
        return new Remark(written.place().toString(), written.shown(), advice);
    }
}
