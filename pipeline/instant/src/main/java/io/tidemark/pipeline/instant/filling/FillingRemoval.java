package io.tidemark.pipeline.instant.filling;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.MountedDirectories;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.restore.directory.DirectoryTree;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.host.FileSystemProgram;
import io.tidemark.pipeline.restore.unarchived.WalSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import reactor.core.scheduler.Scheduler;

/** Decides which files a user may have removed, and removes them. It never touches a claim. The methods block. */
record FillingRemoval(FillingDirectory filling) {
    /** Returns whether somebody has removed the cluster, as {@code rm -rf} does up to the mount. No commit is left that could be lost. */
    boolean isOnlyRemains() {
        Path data = filling.dataDirectory();
        return filling.exists()
                && Files.notExists(data.resolve(PgControl.PATH), LinkOption.NOFOLLOW_LINKS)
                && Files.notExists(RestoredPaths.WAL.under(data), LinkOption.NOFOLLOW_LINKS)
                && RestoreMarker.in(data).isEmpty();
    }

    void requireCopy() throws IOException {
        Path data = filling.dataDirectory();
        if (!filling.exists()) {
            throw new RefusedForSafety(
                    "'" + data + "' has no filling: it is an ordinary data directory",
                    "stop its server, and remove it yourself");
        }
        filling.requireNotStray();
        if (!isOnlyRemains() && !WalSource.isCopy(data)) {
            throw new RefusedForSafety(
                    "'" + data + "' is not a copy: it archives its WAL, or its restore was interrupted",
                    "to replace it, run `tidemark restore --in-place`, or the interrupted restore, again");
        }
    }

    /** Removes the data directory, on which nothing is mounted any more. Returns what the user should know. */
    List<String> removeCopy() throws IOException {
        Path data = filling.dataDirectory();
        List<String> notes = RenamedCluster.linkedFrom(data).values().stream()
                .filter(place -> !place.startsWith(data))
                .map(place -> "the copy's files in '" + place + "' are left: remove them yourself")
                .toList();
        // If this is interrupted, no server can start on the rest.
        Files.deleteIfExists(data.resolve(PgControl.PATH));
        DirectoryTree.removeContent(data, filling.path());
        if (!MountedDirectories.mountPoints().contains(data.toString())
                && Files.isWritable(requireNonNull(data.getParent()))) {
            Files.delete(data);
        }
        return notes;
    }

    /** Removes a stray filling, while the server may run. Does nothing if there is no filling. */
    void removeStray(Scheduler timer) throws IOException {
        if (!filling.exists()) {
            return;
        }
        if (!filling.isStray()) {
            throw new RefusedForSafety(
                    "the filling of '" + filling.dataDirectory() + "' is not a stray one. Nothing was removed",
                    ShownCommand.of("filling", filling.dataDirectory()) + " says what it needs");
        }
        // Tidemark 1.3.0 may have mounted it.
        FileSystemProgram.kill(filling, timer);
        // A directory named base goes last, so that the rest is still seen as stray if this is interrupted.
        Path files = FillingDirectory.BASE.under(filling.path());
        Files.deleteIfExists(filling.recordFile());
        DirectoryTree.removeContent(filling.path(), Files.isDirectory(files) ? files : filling.mountPoint());
        Files.delete(filling.path());
    }
}
