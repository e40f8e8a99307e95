package io.tidemark.pipeline.archive.batch;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tells the launcher which calls of one command are done already. The receipt of a WAL file has a line for each file that the
 * work depended on, and then the line {@code end}. The launcher compares each line with what {@code stat} says now.
 *
 * <p>Nothing here is made durable. Each receipt names {@code postmaster.pid}, so none counts after a crash of the machine. The
 * launcher removes receipts that it has used or cannot use. The methods block.
 */
final class Receipts {
    /** The name of the directory in {@code pg_wal}. It has a directory for each command. */
    private static final String DIRECTORY = "tidemark-batch";

    /**
     * A wrapper may give each call another environment. Then each call is another command, and no receipt is ever used. This
     * limits the work and the space that are wasted on that.
     */
    private static final int MOST_COMMANDS = 4;

    private final Path dataDirectory;
    private final Path place;
    private final StringBuilder shared = new StringBuilder();

    /** @param command as in {@link Batch.Call} */
    Receipts(Path dataDirectory, String command) {
        this.dataDirectory = dataDirectory;
        this.place = Path.of("pg_wal", DIRECTORY, command);
    }

    /** Makes the directory. Returns false if too many other commands have one. */
    boolean begin() throws IOException {
        Path all = Files.createDirectories(dataDirectory.resolve("pg_wal").resolve(DIRECTORY));
        try (Stream<Path> commands = Files.list(all)) {
            if (commands.count() >= MOST_COMMANDS) {
                return false;
            }
        }
        Files.createDirectory(dataDirectory.resolve(place));
        return true;
    }

    /** Makes all receipts depend on the present state of these files, which need not exist. Call this before they are read. */
    void dependOn(List<Path> files) throws IOException {
        for (Path file : files) {
            shared.append(line(file));
        }
    }

    /** Returns where a fetched segment waits, relative to the data directory. */
    Path placeOf(String name) {
        return place.resolve(name + ".wal");
    }

    /** @param line the {@link #line} of the WAL file itself */
    void write(String name, String line) throws IOException {
        Files.writeString(dataDirectory.resolve(place).resolve(name), shared + line + "end\n");
    }

    /** Returns what {@code stat -L -c '%i:%s:%.9Z'} prints, or a minus for a missing file, and then the path. */
    String line(Path file) throws IOException {
        if (file.toString().contains("\n")) {
            throw new IOException("the name of " + file + " has more than one line");
        }
        try {
            Map<String, Object> found = Files.readAttributes(dataDirectory.resolve(file), "unix:ino,size,ctime");
            if (!(found.get("ino") instanceof Long inode && found.get("ctime") instanceof FileTime time)) {
                throw new IOException("the file system does not say when " + file + " was changed");
            }
            Instant changed = time.toInstant();
            return String.format(
                    Locale.ROOT,
                    "%s:%s:%d.%09d %s\n",
                    Long.toUnsignedString(inode),
                    found.get("size"),
                    changed.getEpochSecond(),
                    changed.getNano(),
                    file);
        } catch (NoSuchFileException missing) {
            return "- " + file + "\n";
        }
    }

    /** Removes the directory if the batch has left nothing in it. */
    void end() throws IOException {
        for (Path directory : List.of(place, Path.of("pg_wal", DIRECTORY))) {
            try {
                Files.deleteIfExists(dataDirectory.resolve(directory));
            } catch (DirectoryNotEmptyException inUse) {
                return;
            }
        }
    }
}
