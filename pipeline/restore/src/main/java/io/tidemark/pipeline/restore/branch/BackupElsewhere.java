package io.tidemark.pipeline.restore.branch;

import io.tidemark.pipeline.base.failure.Detour;

/**
 * Says that the chosen backup was made on another branch of the WAL than the one that is restored. {@code RecoveryPathSearch} then
 * tries an earlier backup.
 */
public final class BackupElsewhere extends Detour {
    private static final long serialVersionUID = 1L;

    /** @param why becomes a note of the plan */
    BackupElsewhere(String why) {
        super(why);
    }
}
