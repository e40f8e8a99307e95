package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.time.Duration;
import java.util.List;

/**
 * The settings {@code archive-get.*}.
 *
 * @param deadline the longest time that the command takes. If it cannot say by then whether the file exists, it ends with an
 *     exit code that stops recovery
 * @param patience how long the command tries again after a gap in the archive before it reports that, unless the server is a standby
 */
public record ArchiveGetSettings(Duration deadline, Duration patience) {
    static final Setting<Duration> DEADLINE = new Setting<>(
            "archive-get.deadline",
            new SettingType.Time("1s", "1d"),
            "5m",
            Disclosure.OPEN,
            "The longest time that archive-get takes. If it does not know by then whether the file exists, it ends with an exit code that"
                    + " stops recovery.",
            "5m");

    static final Setting<Duration> PATIENCE = new Setting<>(
            "archive-get.patience",
            new SettingType.Time("0s", "1d"),
            "5m",
            Disclosure.OPEN,
            "How long archive-get waits for a segment that is missing although later ones exist. A standby does not wait, and its promotion waits"
                    + " without a limit.",
            "5m");

    static final List<Setting<?>> ALL = List.of(DEADLINE, PATIENCE);

    static ArchiveGetSettings read(SettingValues values) {
        return new ArchiveGetSettings(values.required(DEADLINE), values.required(PATIENCE));
    }
}
