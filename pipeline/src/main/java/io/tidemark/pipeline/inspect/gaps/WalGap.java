package io.tidemark.pipeline.inspect.gaps;

import com.google.gson.annotations.SerializedName;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.json.Json;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Missing WAL, while there is later WAL on the same path.
 *
 * @param why whether it was deleted on purpose
 * @param lastCommit when the last transaction before the gap ended; null if there is none
 * @param before the backup from which a restore can reach the gap; null if there is none, so that the gap prevents no restore
 * @param after the first backup after the gap, from which restores are possible again; null if there is none
 * @param lost the moments that cannot be restored because of the gap; null if there are none
 */
public record WalGap(
        WalSegmentName first,
        WalSegmentName last,
        long segments,
        Why why,
        @Nullable Instant lastCommit,
        @SerializedName("backupBefore") @Nullable BackupLabel before,
        @SerializedName("backupAfter") @Nullable BackupLabel after,
        @Json.Hidden @Nullable Lost lost) {

    /** Why the segments are missing. */
    public enum Why {
        EXPIRED,
        LOST
    }

    /**
     * A period to which no restore is possible.
     *
     * @param to the end of the first backup after the gap; null if there is no such backup
     */
    public record Lost(Instant from, @Nullable Instant to) {}
}
