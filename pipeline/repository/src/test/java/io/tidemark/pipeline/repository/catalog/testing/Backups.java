package io.tidemark.pipeline.repository.catalog.testing;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes headers of backups for tests. */
public final class Backups {
    public static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    public static final ClusterFacts CLUSTER =
            new ClusterFacts(SYSTEM, 17, 1700, 202406281, WalSegmentSize.DEFAULT, 8192, 8192, 131072, 1);

    private Backups() {}

    public static Header header(String label, int timeline, String redo, String stop, String stopTime) {
        return header(label, timeline, redo, stop, stopTime, BackupOrigin.STOPPED, null, null);
    }

    public static Header header(
            String label,
            int timeline,
            String redo,
            String stop,
            String stopTime,
            BackupOrigin origin,
            @Nullable String backupLabel,
            @Nullable String tablespaceMap) {
        Instant time = Instant.parse(stopTime);
        return new Header(
                new BackupLabel(label),
                BackupKind.FULL,
                null,
                CLUSTER,
                new Node("db1-0a1b2c"),
                origin,
                new TimelineId(timeline),
                Lsn.parse(redo),
                new WalPoint(Lsn.parse(redo), time),
                new WalPoint(Lsn.parse(stop), time),
                backupLabel,
                tablespaceMap,
                new FileMode(0700));
    }

    public static Header withDirectoryMode(Header header, int mode) {
        return changed(header, header.cluster(), new FileMode(mode), header.libraries());
    }

    /** Returns the header for a backup of another cluster. */
    public static Header of(ClusterFacts cluster, Header header) {
        return changed(header, cluster, header.directoryMode(), header.libraries());
    }

    private static Header changed(Header header, ClusterFacts cluster, FileMode mode, @Nullable String libraries) {
        return new Header(
                header.label(),
                header.backup(),
                header.parent(),
                cluster,
                header.node(),
                header.origin(),
                header.timeline(),
                header.redo(),
                header.start(),
                header.stop(),
                header.backupLabel(),
                header.tablespaceMap(),
                mode,
                libraries,
                List.of(),
                null);
    }

    public static Header withLibraries(Header header, String libraries) {
        return changed(header, header.cluster(), header.directoryMode(), libraries);
    }
}
