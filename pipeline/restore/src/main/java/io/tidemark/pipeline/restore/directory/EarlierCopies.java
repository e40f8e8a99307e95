package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The data directories that {@code restore --become} has replaced. A timer repeats that command, so only the last one is kept. A cluster that
 * another command has renamed is never removed. If this is interrupted, the next run continues it. Blocks.
 */
public final class EarlierCopies {
    /** Marks a renamed directory that may be removed. It is removed last. */
    private static final String MARK = "tidemark.replaced";

    private EarlierCopies() {}

    /**
     * Removes the directories that earlier runs have renamed, and renames the present one. If there is none, as after a failed run, nothing is removed.
     *
     * @return what the user should know
     */
    public static List<String> setAside(Path root, Instant now, Moves moves) throws IOException {
        if (!RenamedCluster.isClusterIn(root)) {
            var unused = RenamedCluster.renameOld(root, now, moves);
            return List.of();
        }
        // A copy that has not ended its recovery has no rows of its own, and must not push out the one before it.
        boolean wasUsed = Files.notExists(RestoredPaths.RECOVERY_SIGNAL.under(root));
        for (Path earlier : RenamedCluster.renamedFrom(root)) {
            if (Files.exists(earlier.resolve(MARK))
                    && (wasUsed || Files.exists(RestoredPaths.RECOVERY_SIGNAL.under(earlier)))
                    && ServerSigns.in(earlier).verdict() != ServerSigns.Verdict.RUNS) {
                remove(earlier);
            }
        }
        List<Path> others = RenamedCluster.renamedFrom(root);
        var unused = RenamedCluster.renameOld(root, now, moves);
        List<String> remarks = new ArrayList<>();
        for (Path renamed : RenamedCluster.renamedFrom(root)) {
            if (!others.contains(renamed)) {
                mark(renamed);
                remarks.add("the cluster that was there is in '" + renamed + "' until the next restore with --become");
            }
        }
        return remarks;
    }

    private static void mark(Path renamed) throws IOException {
        Files.writeString(
                renamed.resolve(MARK),
                "the next restore with --become removes this directory, unless you remove this file\n");
    }

    private static void remove(Path cluster) throws IOException {
        for (Path linked : RenamedCluster.linkedFrom(cluster).values()) {
            if (RenamedCluster.isSetAside(linked)) {
                DirectoryTree.remove(linked, linked.resolve(MARK));
            }
        }
        DirectoryTree.remove(cluster, cluster.resolve(MARK));
    }
}
