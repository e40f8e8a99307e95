package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.ServerUnit;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a restore may begin in a directory, and how. It may if the directory is absent or empty, or holds what an
 * interrupted restore has left, so no file of others is destroyed. Looks and changes nothing. Blocks: for the scheduler of
 * files.
 */
public final class TargetDirectory {
    private TargetDirectory() {}

    /** Returns the real path of a directory. It need not exist, but its parent must. */
    public static Path resolved(Path wanted) {
        try {
            if (Files.exists(wanted)) {
                return wanted.toRealPath();
            }
            if (Files.exists(wanted, LinkOption.NOFOLLOW_LINKS)) {
                throw new RefusedForSafety("'" + wanted + "' is a broken link");
            }
            Path parent = wanted.getParent();
            if (parent == null || !Files.isDirectory(parent)) {
                throw new RefusedForSafety(
                        "cannot restore to '" + wanted + "': its parent is not a directory",
                        "make the parent directory first");
            }
            return parent.toRealPath().resolve(wanted.getFileName());
        } catch (IOException e) {
            throw new RefusedForSafety("cannot restore to '" + wanted + "': " + e.getMessage(), e);
        }
    }

    /**
     * @param ours the marker that this restore would write
     * @param before the marker that this restore has already written with the plan of a repository that failed; null if there
     *     is none
     */
    public static DirectoryState startIn(Path directory, RestoreMarker ours, @Nullable RestoreMarker before) {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            requireOwner(directory.getParent(), directory);
            return DirectoryState.FRESH;
        }
        if (!Files.isDirectory(directory)) {
            throw new RefusedForSafety("'" + directory + "' is not a directory");
        }
        requireNoServer(directory, OldCluster.NOTHING_SAID);
        Optional<String> entry = RenamedCluster.firstEntry(directory);
        if (entry.isEmpty()) {
            requireOwner(directory, directory);
            return DirectoryState.FRESH;
        }
        Optional<RestoreMarker> marker = RestoreMarker.in(directory);
        if (marker.isEmpty()) {
            requireNoFilling(directory);
            throw new RefusedForSafety(
                    "'" + directory + "' is not empty: it has '" + entry.get() + "'",
                    "restore into a new directory, or move what is there away");
        }
        if (!marker.get().equals(before)) {
            requireUnfinished(directory, marker.get(), ours);
        }
        if (marker.get().onto() != ours.onto()) {
            throw new RefusedForSafety(
                    "'" + directory + "' holds an unfinished restore that was started with other options",
                    "run it again with the same options, " + begun(marker.get().onto()));
        }
        return marker.get().isOf(ours) ? DirectoryState.INTERRUPTED : DirectoryState.OTHER_BACKUP;
    }

    private static void requireNoFilling(Path directory) {
        FillingDirectory filling = new FillingDirectory(directory);
        filling.requireNotStray();
        if (filling.exists()) {
            throw new RefusedForSafety(
                    "'" + directory + "' holds an instant recovery whose filling has not ended",
                    ShownCommand.of("filling", "--continue", directory) + " goes on with it, and "
                            + ShownCommand.of("filling", "--discard", directory)
                            + " removes a copy. Production is replaced by a restore with --in-place");
        }
    }

    private static String begun(Destination.Onto onto) {
        return switch (onto) {
            case NOTHING -> "without --delta and --in-place";
            case STOPPED_CLUSTER -> "with --delta";
            case RENAMED_CLUSTER -> "with --in-place or --become";
        };
    }

    /**
     * Decides the same if the directory may hold a stopped copy of the cluster ({@code --delta}).
     *
     * @param system the system identifier of the backup
     */
    public static DirectoryState startOverStopped(
            Path directory,
            RestoreMarker ours,
            @Nullable RestoreMarker before,
            SystemIdentifier system,
            OldCluster old) {
        if (!Files.isDirectory(directory)
                || RenamedCluster.firstEntry(directory).isEmpty()) {
            return startIn(directory, ours, before);
        }
        requireNoServer(directory, old);
        requireNoFilling(directory);
        requireOwner(directory, directory);
        if (Files.exists(directory.resolve(PgControl.PATH), LinkOption.NOFOLLOW_LINKS)) {
            requireSystem(directory, system);
            return DirectoryState.STOPPED_CLUSTER;
        }
        RestoreMarker marker = RestoreMarker.in(directory)
                .orElseThrow(() -> new RefusedForSafety(
                        "'" + directory + "' is not empty, and is not a data directory: it has no " + PgControl.PATH,
                        "--delta is for a stopped copy of the same cluster; restore into a new directory"));
        if (!marker.equals(before)) {
            requireUnfinished(directory, marker, ours);
        }
        return DirectoryState.STOPPED_CLUSTER;
    }

    /**
     * Decides the same if the directory may hold the cluster itself, which will be renamed ({@code --in-place}). A server may
     * still run there while the plan is made.
     *
     * @param system that the directory must hold; null for any
     */
    public static DirectoryState startInPlace(
            Path directory, RestoreMarker ours, @Nullable RestoreMarker before, @Nullable SystemIdentifier system) {
        if (!Files.isDirectory(directory)
                || RenamedCluster.firstEntry(directory).isEmpty()
                || !RenamedCluster.isClusterIn(directory)) {
            return startIn(directory, ours, before);
        }
        requireOwner(directory, directory);
        if (system != null && Files.exists(directory.resolve(PgControl.PATH), LinkOption.NOFOLLOW_LINKS)) {
            requireSystem(directory, system);
        }
        RenamedCluster.requireRenamable(directory);
        return DirectoryState.FRESH;
    }

    private static void requireSystem(Path directory, SystemIdentifier system) {
        SystemIdentifier found;
        try {
            found = new SystemIdentifier(PgControl.read(directory).systemIdentifier());
        } catch (IOException | TidemarkException e) {
            throw new RefusedForSafety(
                    "cannot see which cluster '" + directory + "' holds: " + e.getMessage(),
                    "restore into a new directory, without --delta",
                    e);
        }
        if (!found.equals(system)) {
            throw new RefusedForSafety(
                    "'" + directory + "' holds another cluster: its system identifier is " + found
                            + ", that of the backup " + system,
                    "--delta is for a stopped copy of the same cluster; restore into a new directory");
        }
    }

    private static void requireUnfinished(Path directory, RestoreMarker found, RestoreMarker ours) {
        if (Files.exists(directory.resolve("global/pg_control"), LinkOption.NOFOLLOW_LINKS)) {
            throw new RefusedForSafety(
                    "'" + directory + "' holds a restore of backup " + found.label() + " that was almost finished",
                    "it can be started: remove " + RestoreMarker.NAME
                            + " there; or empty the directory and run the restore again");
        }
        if (!found.directory().equals(ours.directory())) {
            throw new RefusedForSafety(
                    "'" + directory + "' belongs to an unfinished restore to '" + found.directory() + "', begun "
                            + HostTime.exact(found.started()),
                    "finish that one first, or empty the directory");
        }
    }

    /** Fails if a server runs in the directory, or may run there without being visible from here. */
    public static void requireNoServer(Path directory, OldCluster old) {
        ServerSigns signs;
        try {
            signs = ServerSigns.in(directory);
        } catch (IOException e) {
            throw new RefusedForSafety(
                    "cannot see whether a server runs in '" + directory + "': " + SystemWords.of(e), e);
        }
        if (signs.verdict() == ServerSigns.Verdict.RUNS) {
            throw new RefusedForSafety(
                    signs.why(),
                    "stop it first ("
                            + ServerUnit.onThisHost()
                                    .command("stop", directory)
                                    .orElse("pg_ctl stop -D " + ShellWord.of(directory.toString())
                                            + ", unless a service manager runs it")
                            + "), or restore into another directory");
        }
        if (signs.verdict() == ServerSigns.Verdict.MAY_RUN && !old.allows(OldCluster.Consent.ASSUME_STOPPED)) {
            throw new RefusedForSafety(
                    signs.why(),
                    "stop it, or restore into another directory. If you are sure that it has crashed, add "
                            + OldCluster.Consent.ASSUME_STOPPED + " to --in-place or --delta");
        }
    }

    /**
     * Requires that the directory belongs to the user who runs the restore. PostgreSQL starts only as the owner of its data
     * directory.
     */
    private static void requireOwner(@Nullable Path existing, Path directory) {
        if (existing == null) {
            return;
        }
        try {
            int owner = (Integer) Files.getAttribute(existing, "unix:uid");
            int own = ownUser();
            if (owner != own && (own == 0 || existing.equals(directory))) {
                String name = Files.readAttributes(existing, PosixFileAttributes.class)
                        .owner()
                        .getName();
                throw new RefusedForSafety(
                        "'" + existing + "' belongs to " + name
                                + ", and the restored files would belong to somebody else",
                        "run the restore as " + name);
            }
        } catch (IOException | UnsupportedOperationException e) {
            throw new RefusedForSafety("cannot see who owns '" + existing + "': " + e.getMessage(), e);
        }
    }

    /** Returns the number of the user who runs the restore. */
    public static int ownUser() throws IOException {
        return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    }
}
