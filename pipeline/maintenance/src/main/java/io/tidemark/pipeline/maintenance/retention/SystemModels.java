package io.tidemark.pipeline.maintenance.retention;

import io.tidemark.pipeline.catalog.recovery.RecoveryModel;

/**
 * What can be restored from the backups of one system.
 *
 * @param stored has everything that is there. A backup that restores here may be worth keeping
 * @param sound lacks all that is known to be damaged. Only this model proves that one backup can replace another
 */
public record SystemModels(RecoveryModel stored, RecoveryModel sound) {}
