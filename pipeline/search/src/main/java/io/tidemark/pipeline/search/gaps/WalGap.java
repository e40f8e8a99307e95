package io.tidemark.pipeline.search.gaps;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import com.google.gson.annotations.SerializedName;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.find.ArchivedPath;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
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

    /** Finds out which moments are lost without these segments of a path. */
    static WalGap of(LogSpan gap, ArchivedPath path, ArchivedLog log, Inventory system, KnownDamage damage) {
        Lsn start = gap.first().start(path.size());
        Lsn end = gap.last().end(path.size());
        Instant lastCommit = awaitOptional(
                        log.backwards(path.between(Lsn.INVALID, start), facts -> facts.ends() != null)
                                .next())
                .map(found -> found.facts().ends())
                .map(LogFacts.Ends::to)
                .orElse(null);
        List<Header> backups = damage.sound(system.keptBackups()).stream()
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
                system.expiredWal().isRemoved(gap.first()) ? Why.EXPIRED : Why.LOST,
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
