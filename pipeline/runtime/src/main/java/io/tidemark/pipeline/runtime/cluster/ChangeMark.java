package io.tidemark.pipeline.runtime.cluster;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;

/**
 * Tells the service of this host that a command has changed a repository of a cluster, so that the service reads it again. The mark is
 * the time of an empty file, which only the service creates. The methods block and never fail: without the mark, the service sees the
 * change at its next regular reading.
 */
public record ChangeMark(Path file) {

    public static ChangeMark of(Site site, ClusterSettings cluster) {
        return new ChangeMark(site.keys().memoryDirectory().resolve("changes-of-" + cluster.name()));
    }

    /** Call this after the change. The time moves by at least a second, because some file systems keep no finer times. */
    public void set(Instant now) {
        try {
            Instant next = time().plusSeconds(1);
            Files.getFileAttributeView(file, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(FileTime.from(now.isAfter(next) ? now : next), null, null);
        } catch (IOException noService) {
            // No service watches this cluster, or it belongs to another user.
        }
    }

    /** Returns a value that is different after each {@link #set}. Creates the file if it is missing. */
    public Instant watch() {
        try {
            if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.createDirectories(
                        file.resolveSibling(""),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                Files.createFile(file);
            }
            return time();
        } catch (IOException noPlace) {
            return Instant.MIN;
        }
    }

    private Instant time() throws IOException {
        return Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toInstant();
    }
}
