package io.tidemark.pipeline.backup.run;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.util.Optional;

/**
 * The cluster that is backed up now, as far as it decides which earlier backup can be the parent.
 *
 * @param position how far the server has come on its timeline
 * @param checksumVersion as in pg_control; 0 for no checksums
 */
public record BackedUpCluster(
        SystemIdentifier system,
        TimelineId timeline,
        Lsn position,
        int blockSize,
        int relationSegmentBlocks,
        WalSegmentSize segmentSize,
        int checksumVersion) {

    /** Returns the cluster of a stopped directory. */
    public static BackedUpCluster of(Header header) {
        ClusterFacts cluster = header.cluster();
        return new BackedUpCluster(
                cluster.systemIdentifier(),
                header.timeline(),
                header.stop().lsn(),
                cluster.blockSize(),
                cluster.relationSegmentBlocks(),
                cluster.segmentSize(),
                cluster.checksumVersion());
    }

    /**
     * Returns why a backup cannot be the parent; empty if it can.
     *
     * @param own history of this cluster's present timeline
     * @param earlier history of the backup's timeline
     */
    Optional<String> refusal(Header backup, TimelineHistory own, TimelineHistory earlier) {
        return shape(backup.cluster()).or(() -> way(backup, own, earlier));
    }

    private Optional<String> shape(ClusterFacts cluster) {
        if (cluster.blockSize() != blockSize
                || cluster.relationSegmentBlocks() != relationSegmentBlocks
                || !cluster.segmentSize().equals(segmentSize)) {
            return Optional.of("its pages or segments have other sizes");
        }
        return cluster.checksumVersion() == checksumVersion
                ? Optional.empty()
                : Optional.of("data checksums were switched " + (checksumVersion == 0 ? "off" : "on") + " since");
    }

    /** Returns why the backup is not part of this cluster's own past; empty if it is. */
    Optional<String> way(Header backup, TimelineHistory own, TimelineHistory earlier) {
        Lsn stop = backup.stop().lsn();
        if (backup.timeline().equals(timeline)) {
            return stop.isAfter(position)
                    ? Optional.of("it ends at " + stop + ", and this server has come to " + position + " only")
                    : Optional.empty();
        }
        if (!own.descendsFrom(earlier)) {
            return Optional.of("its timeline " + backup.timeline().number() + " is not one that timeline "
                    + timeline.number() + " comes from");
        }
        return own.endOf(backup.timeline())
                .filter(stop::isAfter)
                .map(left -> "timeline " + timeline.number() + " left timeline "
                        + backup.timeline().number() + " at " + left + ", before the end of that backup");
    }
}
