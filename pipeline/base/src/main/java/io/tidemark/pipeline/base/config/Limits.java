package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.WholeNumber;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code limits.*}.
 *
 * @param memoryBytes the most memory that all buffers of the process use together
 * @param workers number of threads for compression and cryptography; at least 1
 * @param upload bytes a second to all repositories together; null for no limit
 * @param download bytes a second from all repositories together; null for no limit
 */
public record Limits(
        long memoryBytes,
        int workers,
        @Nullable Long upload,
        @Nullable Long download) {
    static final Setting<Long> MEMORY = new Setting<>(
            "limits.memory",
            new SettingType.Size("16MiB", "1TiB"),
            "256MiB",
            Disclosure.OPEN,
            "The most memory that the buffers of a backup or a restore use together, however many workers and files there are."
                    + " Each scheduled backup is a process of its own with this limit. The daemon itself archives with at most 96 MiB, or"
                    + " 12 MiB for each processor if that is more. A backup needs 32 MiB for each worker to keep all of them busy.",
            "256MiB");

    static final Setting<Integer> WORKERS = new Setting<>(
            "limits.workers",
            new WholeNumber(
                    1, 256, new Choice.Word<>("auto", Runtime.getRuntime().availableProcessors())),
            "auto",
            Disclosure.OPEN,
            "The number of threads for compression and cryptography. `auto`: one for each processor.",
            "auto");

    static final Setting<Long> UPLOAD = new Setting<>(
            "limits.upload",
            new SettingType.Rate("64KiB", "1TiB"),
            Disclosure.OPEN,
            "The most that one process sends to all its repositories together in one second. An archive-push that no daemon serves"
                    + " is a process of its own. Without it, there is no limit.",
            "100MiB");

    static final Setting<Long> DOWNLOAD = new Setting<>(
            "limits.download",
            new SettingType.Rate("64KiB", "1TiB"),
            Disclosure.OPEN,
            "The most that one process reads from all its repositories together in one second. Without it, there is no limit.",
            "100MiB");

    static final List<Setting<?>> ALL = List.of(MEMORY, WORKERS, UPLOAD, DOWNLOAD);

    public boolean anyRate() {
        return upload != null || download != null;
    }

    static Limits read(SettingValues values) {
        return new Limits(
                values.required(MEMORY), values.required(WORKERS), values.orNull(UPLOAD), values.orNull(DOWNLOAD));
    }
}
