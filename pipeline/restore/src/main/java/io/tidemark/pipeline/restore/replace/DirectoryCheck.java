package io.tidemark.pipeline.restore.replace;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import io.tidemark.pipeline.restore.unarchived.WalKeys;
import io.tidemark.pipeline.restore.unarchived.WalListing;
import io.tidemark.pipeline.restore.unarchived.WalSource;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a restore may begin in the directories of a plan. Looks and changes nothing. Blocks: for the scheduler of
 * files.
 *
 * @param backup the backup that is restored
 * @param ours the marker that this restore would write
 * @param before the marker that this restore has already written with the plan of a repository that failed; null if there is
 *     none
 */
public record DirectoryCheck(
        Destination destination,
        Header backup,
        RestoreMarker ours,
        @Nullable RestoreMarker before) {

    public DirectoryState inRoot(Path root) {
        return switch (destination.onto()) {
            case NOTHING -> TargetDirectory.startIn(root, ours, before);
            case STOPPED_CLUSTER ->
                TargetDirectory.startOverStopped(
                        root, ours, before, backup.cluster().systemIdentifier(), destination.old());
            case RENAMED_CLUSTER ->
                TargetDirectory.startInPlace(
                        root,
                        ours,
                        before,
                        destination.becomes() == null ? backup.cluster().systemIdentifier() : null);
        };
    }

    /** Checks the directory of a tablespace, or of a {@code pg_wal} outside of the data directory. */
    public void outside(Path root, LinkedDirectory place) {
        try {
            if (destination.onto() == Destination.Onto.RENAMED_CLUSTER && isUsedByOld(root, place)) {
                // Another cluster may be of any system and version.
                if (destination.becomes() == null) {
                    requireOnlyThisCluster(place);
                }
            } else if (destination.onto() == Destination.Onto.STOPPED_CLUSTER && isUsedBy(root, place)) {
                requireNamed(place);
            } else if (hasSurvived(root, place)) {
                requireOnlyThisCluster(place);
            } else {
                TargetDirectory.startIn(place.directory(), ours, before);
            }
        } catch (RefusedForSafety e) {
            throw new RefusedForSafety(
                    "'" + place.link() + "' goes to '" + place.directory() + "': " + e.getMessage(),
                    hint(root, place),
                    e);
        }
    }

    private String hint(Path root, LinkedDirectory place) {
        if (place.isWal()) {
            return "give it a location: --tablespace-map pg_wal=DIR. If these files are the cluster's own WAL, --in-place keeps"
                    + " them there and replays their last commits";
        }
        return "give it a location: --tablespace-map " + place.origin() + "=DIR"
                + (destination.onto() == Destination.Onto.NOTHING
                                || destination.becomes() != null
                                || (RenamedCluster.isClusterIn(root) && !isUsedByOld(root, place))
                        ? ""
                        : "; DIR may be this directory if its files are the old cluster's");
    }

    /**
     * Returns whether the data directory is lost, and this disk still has the old cluster's files. A tablespace does not tell whose
     * it is, so the user must have named it.
     */
    boolean hasSurvived(Path root, LinkedDirectory place) {
        return destination.onto() != Destination.Onto.NOTHING
                && destination.becomes() == null
                && !RenamedCluster.isClusterIn(root)
                && !WalSource.isUnfinishedDelta(root)
                && !isUsedByOld(root, place)
                && Files.isDirectory(place.directory())
                && RenamedCluster.firstEntry(place.directory()).isPresent()
                && RestoreMarker.in(place.directory()).isEmpty()
                && (place.isWal()
                        ? isWalDecided()
                        : place.origin().equals(destination.locations().get(place.origin())));
    }

    /** The plan reads the WAL of a disk only if the user has named it. Setting it aside unread would lose the last commits. */
    private boolean isWalDecided() {
        return destination.locations().containsKey(Destination.WAL)
                || destination.old().walFrom() != null
                || !destination.mayReplayOldClustersWal();
    }

    /**
     * Fails if production would come back without the data of some databases, unless the user insists.
     *
     * @param leftOut the names of these databases
     */
    public void requireNotProduction(Path root, Collection<String> leftOut) throws IOException {
        if (leftOut.isEmpty()
                || destination.becomes() != null
                || destination.old().allows(OldCluster.Consent.EMPTY_OTHER_DATABASES)) {
            return;
        }
        if (destination.lineage() == Destination.Lineage.SAME_CLUSTER
                || (RenamedCluster.isClusterIn(root) && !WalSource.isCopy(root))) {
            throw new RefusedForSafety(
                    "--database would leave production without the data of its other databases: "
                            + String.join(", ", new TreeSet<>(leftOut)),
                    "to get one database back, restore a copy with --to NEW-DIR --database NAME, and take it from there with pg_dump. "
                            + OldCluster.Consent.EMPTY_OTHER_DATABASES + " gives the others up");
        }
    }

    /**
     * Returns whether the stopped cluster uses this directory, it is not empty, and no interrupted restore has begun to change
     * it.
     */
    private static boolean isUsedBy(Path root, LinkedDirectory place) {
        Path link = place.link().under(root);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(place.directory())) {
            return Files.isSymbolicLink(link)
                    && link.toRealPath().equals(place.directory())
                    && entries.iterator().hasNext()
                    && RestoreMarker.in(place.directory()).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the old cluster uses this directory. Its files are moved away when the cluster is renamed. */
    private static boolean isUsedByOld(Path root, LinkedDirectory place) {
        try {
            List<Path> all = RenamedCluster.clustersAt(root);
            return !all.isEmpty() && isUsedBy(all.get(0), place);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Requires that the user has named this directory. If the data directory is a copy, its links lead to the tablespaces of
     * the original, which a running server may use. The cluster that takes the origin's place needs its WAL in any case.
     */
    private void requireNamed(LinkedDirectory place) {
        boolean named = destination.locations().containsKey(place.origin())
                || place.isWal()
                        && (destination.locations().containsKey(Destination.WAL)
                                || destination.lineage() == Destination.Lineage.SAME_CLUSTER);
        if (!named) {
            throw new RefusedForSafety(
                    "files of a cluster are there, which another server may use; if none does, say so: --tablespace-map "
                            + place.origin() + "=" + place.directory());
        }
        requireOnlyThisCluster(place);
    }

    private void requireOnlyThisCluster(LinkedDirectory place) {
        if (place.isWal()) {
            requireOwnWal(place.directory());
            return;
        }
        try (DirectoryStream<Path> entries =
                Files.newDirectoryStream(place.directory(), entry -> !RenamedCluster.isIgnored(entry))) {
            for (Path entry : entries) {
                if (!entry.getFileName().toString().equals(backup.cluster().tablespaceDirectory())) {
                    throw new RefusedForSafety(
                            "'" + entry.getFileName() + "' exists, and does not belong to this cluster");
                }
            }
        } catch (IOException e) {
            throw new RefusedForSafety("cannot look into it: " + e.getMessage(), e);
        }
    }

    private void requireOwnWal(Path directory) {
        try {
            WalListing listing = WalListing.of(
                    new WalSource(directory, null, WalSource.Age.PRESENT), backup.cluster(), WalKeys.none());
            if (listing.isOfOtherSystem()) {
                throw new RefusedForSafety("the WAL there is that of another cluster");
            }
            if (KeptWal.changesIn(directory).isEmpty()
                    && !Files.isDirectory(directory.resolve(KeptWal.STATUS.name()))) {
                throw new RefusedForSafety("it is not empty, and has no WAL");
            }
        } catch (IOException e) {
            throw new RefusedForSafety("cannot look into it: " + e.getMessage(), e);
        }
    }
}
