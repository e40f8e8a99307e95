package io.tidemark.pipeline.maintenance.reencrypt;

import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of one run.
 *
 * @param from the repository to read; null for the first required one
 * @param backup the only backup to export; null for the whole history
 * @param finish whether nothing writes to the source any more, so that the new repository may become usable
 * @param acceptsDamage whether to do without what cannot be read
 * @param notStolen names of recipients that the old and the new repository may share
 */
public record ReencryptionRequest(
        @Nullable String from,
        @Nullable BackupLabel backup,
        boolean finish,
        boolean acceptsDamage,
        List<String> notStolen,
        Initialise.RecoveryKey recoveryKey) {}
