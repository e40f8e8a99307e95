package io.tidemark.pipeline.maintenance.expire;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a backup in one repository after a user held or released it.
 *
 * @param missing what a restore would not find; empty if the backup is complete, or was not checked
 * @param walTo the last WAL segment that a recovery from it can reach without a gap; null if there is none, or it was not
 *     checked
 */
public record HoldReport(
        String repository,
        BackupLabel label,
        Standing standing,
        List<String> missing,
        @Nullable WalSegmentName walTo) {
    public HoldReport {
        missing = List.copyOf(missing);
    }

    /** What happened to the backup. */
    public enum Standing {
        /** It is kept until a user releases it. */
        HELD,
        /** It had expired. It was brought back and is now held. */
        BROUGHT_BACK,
        /** Only the policy decides about it from now on. */
        RELEASED,
        /** It cannot be held any more: its grace time had passed. */
        REMOVED
    }
}
