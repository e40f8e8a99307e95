package io.tidemark.pipeline.maintenance.reencrypt;

import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run. Objects, bytes and backups are those of this run.
 *
 * @param nodes the nodes that have written to the source when they should no longer have
 * @param onlyElsewhere what other repositories of the old configuration have, or may have, and the new one lacks
 */
public record ReencryptionReport(
        State state,
        String from,
        String to,
        long objects,
        long bytes,
        List<BackupLabel> backups,
        List<String> nodes,
        @Message List<String> leftOut,
        @Message List<String> onlyElsewhere,
        @Message List<String> problems,
        long problemCount,
        @Json.IfPresent @Nullable Export export,
        @Json.Hidden InitReport sheet) {
    /**
     * An exported backup.
     *
     * @param needs the principal keys of pg_tde without which its rows cannot be read; empty if it restores alone
     * @param keepsInternalKeys false if a restore without the origin's principal keys must make new ones
     */
    public record Export(
            BackupLabel backup, int postgres, boolean encrypted, boolean keepsInternalKeys, List<String> needs) {}

    public enum State {
        /** The new repository cannot be used yet. */
        UNFINISHED,
        /** The run was to finish, but the source was written meanwhile. */
        STILL_WRITTEN,
        /** The new repository can be used, and has no full backup of its own yet. */
        FINISHED,
        /** The source was written after the finish. That is copied now. */
        WRITTEN_LATER,
        /** The new repository has all that the source has, and a full backup of its own. */
        REPLACED,
        EXPORTED
    }
}
