package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.WholeNumber;
import java.util.List;

/**
 * The settings {@code compression.*}.
 *
 * @param level of Zstandard, 1 to 19. Higher levels would need more than the window of 8 MiB that the repository's format
 *     promises to readers
 */
public record CompressionSettings(int level) {
    static final Setting<Integer> LEVEL = new Setting<>(
            "compression.level",
            new WholeNumber(1, 19, null),
            "1",
            Disclosure.OPEN,
            "Zstandard's level, for backups and WAL. Level 3 takes up to twice the processor time of level 1. It does not make most tables smaller; long text and integer indexes do, by a tenth to a fifth"
                    + " ([measured](../decisions/0005-compression-level.md)).",
            "1");

    static final List<Setting<?>> ALL = List.of(LEVEL);

    static CompressionSettings read(SettingValues values) {
        return new CompressionSettings(values.required(LEVEL));
    }
}
