package io.tidemark.pipeline.maintenance.retention;

import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import java.util.Set;

/**
 * What can be restored from the backups of one system.
 *
 * @param stored has everything that is there. A backup that restores here may be worth keeping
 * @param sound lacks all that is known to be damaged. Only this model proves that one backup can replace another
 */
public record SystemModels(RecoveryModel stored, RecoveryModel sound) {
    /** Returns the same models, in which some more backups are not sound. */
    public SystemModels withoutSound(Set<Header> backups) {
        return new SystemModels(
                stored,
                new RecoveryModel(
                        sound.timelines(),
                        sound.backups().stream()
                                .filter(one -> !backups.contains(one))
                                .toList()));
    }
}
