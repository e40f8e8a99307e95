package io.tidemark.pipeline.base.config;

import java.time.Duration;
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
}
