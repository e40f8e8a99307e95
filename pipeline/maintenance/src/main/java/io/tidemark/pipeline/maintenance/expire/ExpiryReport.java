package io.tidemark.pipeline.maintenance.expire;

import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.maintenance.retention.Objection;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.json.Json;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an expiry did in one repository, or what it would do.
 *
 * @param backups all complete backups, the oldest first
 * @param expiredSegments how many WAL segments are no longer needed but not deleted yet
 * @param deletedObjects how many objects of backups and of WAL were deleted
 * @param deletedBytes their size
 * @param deletedSegments how many WAL segments were among them
 * @param left what this run did not look at, with the reason; not an error
 * @param problems damage because of which things were not removed
 * @param refused objects that the store refused to delete: the first thousand
 * @param refusedCount how many such objects there are
 */
public record ExpiryReport(
        String repository,
        boolean dryRun,
        List<Outcome> backups,
        long expiredSegments,
        long deletedObjects,
        long deletedBytes,
        long deletedSegments,
        List<String> left,
        @Message List<String> problems,
        List<String> refused,
        long refusedCount) {

    public ExpiryReport {
        backups = List.copyOf(backups);
        left = List.copyOf(left);
        problems = List.copyOf(problems);
        refused = List.copyOf(refused);
    }

    /**
     * What happens to one backup.
     *
     * @param reasons in words for people
     * @param until nothing of the backup is deleted before this time; null if it is kept or already removed
     */
    public record Outcome(
            BackupLabel label,
            SystemIdentifier system,
            Fate fate,
            @Message List<String> reasons,
            @Json.IfPresent @Nullable Instant until,
            @Json.Hidden @Nullable Objection objection) {
        Outcome because(@Nullable Objection why) {
            return new Outcome(label, system, fate, reasons, until, why);
        }

        public Outcome {
            reasons = List.copyOf(reasons);
        }
    }

    /** What an expiry decides about a backup. */
    public enum Fate {
        KEPT,
        /** No rule keeps it. It will be deleted after its grace time. */
        EXPIRED,
        /** It had expired, but now a rule keeps it again. */
        BROUGHT_BACK,
        /** Its grace time has passed, and it cannot be restored any more. */
        REMOVED
    }
}
