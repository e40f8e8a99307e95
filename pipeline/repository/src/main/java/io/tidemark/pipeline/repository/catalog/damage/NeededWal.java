package io.tidemark.pipeline.repository.catalog.damage;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.util.List;

/**
 * The WAL that a recovery from one of some backups may read: all that comes after the beginning of one of them and has not expired.
 * Without a backup, that is all WAL.
 */
public record NeededWal(List<Header> backups, ExpiredWal expired) {
    public boolean has(WalSegmentName segment) {
        return expired.rangeOf(segment) == null
                && (backups.isEmpty()
                        || backups.stream()
                                .anyMatch(
                                        backup -> segment.fits(backup.cluster().segmentSize())
                                                && backup.timeline().compareTo(segment.timeline()) <= 0
                                                && segment.end(backup.cluster().segmentSize())
                                                        .isAfter(backup.redo())));
    }

    /** Whether a recovery may read the history file of a timeline. */
    public boolean has(TimelineId timeline) {
        return !timeline.equals(TimelineId.FIRST)
                && (backups.isEmpty()
                        || backups.stream().anyMatch(backup -> backup.timeline().compareTo(timeline) <= 0));
    }

    /** Whether a backup needs some of these segments to become consistent. The backup of a stopped directory contains that WAL. */
    public static boolean isOwn(Header backup, LogSpan span) {
        WalSegmentSize size = backup.cluster().segmentSize();
        return backup.origin() != BackupOrigin.STOPPED
                && span.last().compareTo(WalSegmentName.of(backup.timeline(), backup.redo(), size)) >= 0
                && span.first()
                                .compareTo(WalSegmentName.of(
                                        backup.timeline(), backup.stop().lsn().plus(-1), size))
                        <= 0;
    }
}
