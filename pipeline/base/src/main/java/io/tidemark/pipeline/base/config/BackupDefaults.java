package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.WholeNumber;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code backup.*}.
 *
 * @param checkpoint how fast the server writes the checkpoint with which a backup begins
 * @param maxRateBytes the most bytes a second that the server sends; null for no limit
 * @param archiveTimeout the backup fails if none of the WAL that it needs arrives in the repository for so long
 * @param reading who reads the files of a running server
 * @param changes how an incremental backup finds what has changed
 * @param format the format number of new backups
 */
public record BackupDefaults(
        Checkpoint checkpoint,
        @Nullable Long maxRateBytes,
        Duration archiveTimeout,
        Reading reading,
        Changes changes,
        int format) {
    public static final Setting<Checkpoint> CHECKPOINT = new Setting<>(
            "backup.checkpoint",
            Choice.of(Checkpoint.SPREAD, Checkpoint.FAST),
            "spread",
            Disclosure.OPEN,
            "How the server writes the checkpoint with which a backup begins. `spread` puts little load on its disks and takes minutes (see"
                    + " checkpoint_timeout and checkpoint_completion_target); `fast` begins at once.",
            "spread");

    public static final Setting<Long> MAX_RATE = new Setting<>(
            "backup.max-rate",
            new SettingType.Rate("32KiB", "1GiB"),
            Disclosure.OPEN,
            "The most that the server sends in one second, so that a backup does not slow down the server's users. Without it, the server"
                    + " sends as fast as the repositories can store.",
            "50MiB");

    static final Setting<Duration> ARCHIVE_TIMEOUT = new Setting<>(
            "backup.archive-timeout",
            new SettingType.Time("1s", "7d"),
            "5m",
            Disclosure.OPEN,
            "A backup is complete only when its WAL is in the repositories. If none of this WAL arrives for this long, the backup fails and"
                    + " says why.",
            "5m");

    public static final Setting<Reading> READ = new Setting<>(
            "backup.read",
            Choice.of(Reading.AUTO, Reading.FILES, Reading.CONNECTION),
            "auto",
            Disclosure.OPEN,
            "Who reads the data of a running server. `files`: Tidemark reads the data directory with several workers, which is faster and"
                    + " puts less load on the server. For this it must run on the server's host as the owner of the files, with a role that may call"
                    + " pg_backup_start. `connection`: the server sends the data. `auto`: `files` if that is possible and backup.max-rate is not set.",
            "auto");

    public static final Setting<Changes> CHANGES = new Setting<>(
            "backup.changes",
            Choice.of(Changes.COMPARE, Changes.SUMMARIES),
            "compare",
            Disclosure.OPEN,
            "How an incremental backup finds the pages that have changed. `compare`: it reads each file that was written, and compares all its pages."
                    + " `summaries`: it reads only the blocks that the server's WAL summaries name. That needs PostgreSQL 17 or later with summarize_wal, and a backup"
                    + " that reads the server's files. In any doubt the backup compares, and says why.",
            "summaries");

    static final Setting<Integer> FORMAT = new Setting<>(
            "backup.format",
            new WholeNumber(1, 2, null),
            "2",
            Disclosure.OPEN,
            "The format of new backups. `2` compares pages by a faster MAC, and saves much processor time. Every release reads both formats. After a"
                    + " return to `1`, the next backup may be a full one.",
            "1");

    static final List<Setting<?>> ALL = List.of(CHECKPOINT, MAX_RATE, ARCHIVE_TIMEOUT, READ, CHANGES, FORMAT);

    /** How an incremental backup finds the pages that have changed. */
    public enum Changes {
        COMPARE,
        SUMMARIES
    }

    /** The two kinds of checkpoint that PostgreSQL offers for a backup. */
    public enum Checkpoint {
        SPREAD,
        FAST
    }

    /** Who reads the files of a running server. */
    public enum Reading {
        /** Tidemark reads the files itself if it can, otherwise the server sends them. */
        AUTO,
        FILES,
        CONNECTION
    }

    static BackupDefaults read(SettingValues values) {
        return new BackupDefaults(
                values.required(CHECKPOINT),
                values.orNull(MAX_RATE),
                values.required(ARCHIVE_TIMEOUT),
                values.required(READ),
                values.required(CHANGES),
                values.required(FORMAT));
    }
}
