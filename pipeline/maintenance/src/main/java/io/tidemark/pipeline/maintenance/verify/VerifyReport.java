package io.tidemark.pipeline.maintenance.verify;

import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.search.gaps.LostPeriod;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code verify} has found in one system of one repository.
 *
 * @param backups the backups that were looked at
 * @param objects how many objects were read
 * @param bytes about how large they are in the repository
 * @param left how many objects were not read, because the time was up
 * @param damage all that is known now, also from earlier runs
 * @param repaired the objects that were taken from another repository
 * @param notRepaired why the others were not
 * @param unchecked why something could be called neither sound nor damaged, such as a missing key
 * @param notRecorded why the repository does not remember what was found; null if it does
 * @param isQuick whether packs and WAL were only authenticated
 */
public record VerifyReport(
        SystemIdentifier system,
        List<BackupLabel> backups,
        long objects,
        long bytes,
        long left,
        KnownDamage damage,
        List<LostPeriod> lost,
        List<String> repaired,
        List<String> notRepaired,
        List<RuntimeException> unchecked,
        @Nullable String notRecorded,
        boolean isQuick) {}
