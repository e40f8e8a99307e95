package io.tidemark.pipeline.search.gaps;

import com.google.gson.annotations.SerializedName;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.WalTimes;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.find.ArchivedPath;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a path that no recovery gets through.
 *
 * @param why whether it was deleted on purpose
 * @param cause what is wrong with the first segment
 * @param lastCommit when the last transaction before the gap was committed; null if there is none
 * @param before the backup from which a restore can reach the gap; null if there is none, so that the gap prevents no restore
 * @param after the first backup after the gap, from which restores are possible again; null if there is none
 * @param lost the moments that cannot be restored because of the gap; null if there are none
 */
public record WalGap(
        WalSegmentName first,
        WalSegmentName last,
        long segments,
        Why why,
        GapCause cause,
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

    /**
     * Finds out which moments a gap of a path costs.
     *
     * @param sound the backups that can be restored
     */
    static WalGap of(WalView.Gap found, ArchivedPath path, ArchivedLog log, List<Header> sound) {
        LogSpan gap = found.span();
        Lsn start = gap.first().start(path.size());
        Lsn end = found.cause() == GapCause.BREAK ? start : gap.last().end(path.size());
        Instant lastCommit =
                new WalTimes(log).lastCommit(path.between(Lsn.INVALID, start)).orElse(null);
        List<Header> backups = sound.stream()
                .filter(path::contains)
                .sorted(Comparator.comparing(Header::label))
                .toList();
        Header before = backups.stream()
                .filter(backup -> !backup.stop().lsn().isAfter(start))
                .max(Comparator.comparing(backup -> backup.stop().lsn()))
                .orElse(null);
        Header after = backups.stream()
                .filter(backup -> !needed(backup).isBefore(end))
                .min(Comparator.comparing(backup -> backup.stop().lsn()))
                .orElse(null);
        Lost lost = null;
        if (before != null) {
            Instant from = before.stop().time();
            lost = new Lost(
                    lastCommit == null || lastCommit.isBefore(from) ? from : lastCommit,
                    after == null ? null : after.stop().time());
        }
        return new WalGap(
                gap.first(),
                gap.last(),
                gap.count(path.size()),
                found.cause() == GapCause.EXPIRED ? Why.EXPIRED : Why.LOST,
                found.cause(),
                lastCommit,
                before == null ? null : before.label(),
                after == null ? null : after.label(),
                lost);
    }

    /** Returns the position from which a restore of this backup needs WAL. The backup of a stopped directory contains the WAL that it needs. */
    private static Lsn needed(Header backup) {
        return backup.origin() == BackupOrigin.STOPPED ? backup.stop().lsn() : backup.redo();
    }
}
