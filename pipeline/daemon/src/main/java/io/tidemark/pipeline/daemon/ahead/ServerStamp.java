package io.tidemark.pipeline.daemon.ahead;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state of the files that change when a server stops, starts, or gets other settings. After such a change, its
 * archive_command may be another one.
 */
record ServerStamp(List<String> files) {
    /** Blocks. */
    static ServerStamp of(Path dataDirectory) {
        return new ServerStamp(Stream.of("postmaster.pid", "postgresql.conf", "postgresql.auto.conf")
                .map(name -> state(dataDirectory.resolve(name)))
                .toList());
    }

    private static String state(Path file) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            return found.fileKey() + " " + found.size() + " " + found.lastModifiedTime();
        } catch (IOException missing) {
            return "";
        }
    }
}
