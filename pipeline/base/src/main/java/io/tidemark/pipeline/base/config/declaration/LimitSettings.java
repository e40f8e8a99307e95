package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.util.List;

/**
 * Declares the settings for the resources of a process, {@code limits.*} and {@code compression.*}. {@link Settings} includes
 * them.
 */
public final class LimitSettings {
    public static final Setting<Long> MEMORY = new Setting<>(
            "limits.memory",
            new SettingType.Size("16MiB", "1TiB"),
            "256MiB",
            Disclosure.OPEN,
            "The most memory that the buffers of a backup or a restore use together, however many workers and files there are."
                    + " Each scheduled backup is a process of its own with this limit. The daemon itself archives with at most 96 MiB, or"
                    + " 12 MiB for each processor if that is more. A backup needs 32 MiB for each worker to keep all of them busy.",
            "256MiB");

    public static final Setting<Integer> WORKERS = new Setting<>(
            "limits.workers",
            new WholeNumber(
                    1, 256, new Choice.Word<>("auto", Runtime.getRuntime().availableProcessors())),
            "auto",
            Disclosure.OPEN,
            "The number of threads for compression and cryptography. `auto`: one for each processor.",
            "auto");

    public static final Setting<Long> UPLOAD = new Setting<>(
            "limits.upload",
            new SettingType.Rate("64KiB", "1TiB"),
            null,
            Disclosure.OPEN,
            "The most that one process sends to all its repositories together in one second. An archive-push that no daemon serves"
                    + " is a process of its own. Without it, there is no limit.",
            "100MiB");

    public static final Setting<Long> DOWNLOAD = new Setting<>(
            "limits.download",
            new SettingType.Rate("64KiB", "1TiB"),
            null,
            Disclosure.OPEN,
            "The most that one process reads from all its repositories together in one second. Without it, there is no limit.",
            "100MiB");

    public static final Setting<Integer> COMPRESSION_LEVEL = new Setting<>(
            "compression.level",
            new WholeNumber(1, 19, null),
            "1",
            Disclosure.OPEN,
            "Zstandard's level, for backups and WAL. Level 3 takes up to twice the processor time of level 1. It does not make most tables smaller; long text and integer indexes do, by a tenth to a fifth"
                    + " ([measured](../decisions/0005-compression-level.md)).",
            "1");

    static final List<Setting<?>> ALL = List.of(MEMORY, WORKERS, UPLOAD, DOWNLOAD, COMPRESSION_LEVEL);

    private LimitSettings() {}
}
