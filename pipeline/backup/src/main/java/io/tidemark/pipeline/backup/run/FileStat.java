package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Seen;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the file system says of a path without following links. If two of these are equal, the file is taken as unchanged; that
 * is safe for a directory that no server writes.
 *
 * @param mode type and permission bits, as in {@code stat}
 * @param changed when the content or the inode was last changed ({@code ctime}); programs cannot set this time
 */
public record FileStat(long device, long inode, int mode, long size, Instant modified, Instant changed) {
    private static final int TYPE = 0170000;
    private static final int DIRECTORY = 0040000;
    private static final int REGULAR = 0100000;
    private static final int LINK = 0120000;

    public static FileStat of(Path path) throws IOException {
        Map<String, Object> found =
                Files.readAttributes(path, "unix:dev,ino,mode,size,lastModifiedTime,ctime", LinkOption.NOFOLLOW_LINKS);
        return new FileStat(
                ((Number) present(found, "dev")).longValue(),
                ((Number) present(found, "ino")).longValue(),
                ((Number) present(found, "mode")).intValue(),
                ((Number) present(found, "size")).longValue(),
                ((FileTime) present(found, "lastModifiedTime")).toInstant(),
                ((FileTime) present(found, "ctime")).toInstant());
    }

    /** Returns what a server said of a file that is not on this machine. */
    public static FileStat ofServer(TarEntry.Kind kind, int permissions, long size, Instant modified) {
        int type = switch (kind) {
            case FILE -> REGULAR;
            case DIRECTORY -> DIRECTORY;
            case LINK -> LINK;
        };
        return new FileStat(0, 0, type | permissions, size, modified, modified);
    }

    /** Returns the same with the size that the file had when it was opened, because a server may have changed it since. */
    public FileStat withSize(long now) {
        return now == size ? this : new FileStat(device, inode, mode, now, modified, changed);
    }

    /**
     * Returns what a manifest keeps of it; null if the file is not on this machine.
     *
     * @param crc32c of the file's bytes
     */
    @Nullable
    public Seen seen(int crc32c) {
        return inode == 0 ? null : new Seen(inode, modified, changed, crc32c);
    }

    public boolean isDirectory() {
        return (mode & TYPE) == DIRECTORY;
    }

    public boolean isFile() {
        return (mode & TYPE) == REGULAR;
    }

    public boolean isLink() {
        return (mode & TYPE) == LINK;
    }

    public FileMode permissions() {
        return new FileMode(mode & 07777);
    }

    private static Object present(Map<String, Object> found, String name) {
        Object value = found.get(name);
        if (value == null) {
            throw new IllegalStateException("a file system without " + name + ", which every Unix has");
        }
        return value;
    }
}
