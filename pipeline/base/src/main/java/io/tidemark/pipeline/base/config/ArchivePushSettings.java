package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.time.Duration;
import java.util.List;

/**
 * The settings {@code archive-push.*}.
 *
 * @param deadline the longest time that the command takes. If the file is not stored durably by then, the command ends with
 *     exit code 10
 */
public record ArchivePushSettings(Duration deadline) {
    static final Setting<Duration> DEADLINE = new Setting<>(
            "archive-push.deadline",
            new SettingType.Time("1s", "1d"),
            "60s",
            Disclosure.OPEN,
            "The longest time that archive-push takes. If the file is not stored durably by then, it ends with exit code 10, and PostgreSQL"
                    + " tries again.",
            "60s");

    static final List<Setting<?>> ALL = List.of(DEADLINE);

    static ArchivePushSettings read(SettingValues values) {
        return new ArchivePushSettings(values.required(DEADLINE));
    }
}
