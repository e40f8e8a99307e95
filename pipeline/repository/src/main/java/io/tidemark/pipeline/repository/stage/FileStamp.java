package io.tidemark.pipeline.repository.stage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;

/** Size, time and inode of a file. They differ if another file has taken its name, or if somebody has written to it. */
public record FileStamp(long sizeBytes, FileTime modified, long device, long inode) {

    /** @throws IOException also if this is not a regular file. Links are refused too: PostgreSQL makes none in pg_wal */
    public static FileStamp of(Path path) throws IOException {
        Map<String, Object> found = Files.readAttributes(
                path, "unix:size,lastModifiedTime,dev,ino,isRegularFile", LinkOption.NOFOLLOW_LINKS);
        if (!Boolean.TRUE.equals(found.get("isRegularFile"))) {
            throw new IOException("no regular file");
        }
        return new FileStamp(
                ((Number) value(found, "size")).longValue(),
                (FileTime) value(found, "lastModifiedTime"),
                ((Number) value(found, "dev")).longValue(),
                ((Number) value(found, "ino")).longValue());
    }

    private static Object value(Map<String, Object> found, String name) {
        Object value = found.get(name);
        if (value == null) {
            throw new IllegalStateException("the file system does not tell " + name);
        }
        return value;
    }
}
