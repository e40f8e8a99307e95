package io.tidemark.pipeline.restore;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.OtherCluster;
import io.tidemark.pipeline.restore.settings.RecoverySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Reads from a data directory whether a refresh has made it. The methods block. */
final class RefreshSigns {
    private RefreshSigns() {}

    /**
     * Returns whether the cluster is still in the recovery of a refresh, or is on the timeline that a refresh has given it. A marker would not
     * do: each backup would carry it, and the refreshes of earlier releases have none.
     */
    static boolean in(Path root) throws IOException {
        if (Files.exists(RestoredPaths.RECOVERY_SIGNAL.under(root))) {
            return RecoverySettings.isOfRefresh(
                    ServerConfiguration.ofLastStart(root).getOrDefault("restore_command", ""));
        }
        TimelineId timeline = TimelineId.of(Math.max(1, highestTimeline(root)));
        Path file = root.resolve("pg_wal").resolve(String.format(Locale.ROOT, "%08X.history", timeline.number()));
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try {
            List<TimelineHistory.Ancestor> ancestors =
                    TimelineHistory.parse(timeline, WholeFile.SMALL.text(file)).ancestors();
            return !ancestors.isEmpty()
                    && OtherCluster.keepsItsDistance(
                            ancestors.get(ancestors.size() - 1).timeline().number(), timeline.number());
        } catch (IllegalArgumentException damaged) {
            return false;
        }
    }

    /** Returns the highest timeline in {@code pg_wal}, which the server may not have archived; 0 if there is none. */
    static long highestTimeline(Path root) throws IOException {
        Path wal = root.resolve("pg_wal");
        if (!Files.isDirectory(wal)) {
            return 0;
        }
        try (Stream<Path> files = Files.list(wal)) {
            return files.flatMap(file -> WalFileName.parse(String.valueOf(file.getFileName())).stream())
                    .mapToLong(name -> name.timeline().number())
                    .max()
                    .orElse(0);
        }
    }
}
