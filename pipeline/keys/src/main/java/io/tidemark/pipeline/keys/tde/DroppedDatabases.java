package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the files in {@code pg_tde/} whose database no longer exists. DROP DATABASE leaves them behind. pg_tde does not rotate their
 * principal key afterwards, and asks for it only if an upgrade converts the key files.
 *
 * <p>In case of doubt a database exists, because somebody may destroy the key of a database that is called dropped.
 */
public final class DroppedDatabases {
    private DroppedDatabases() {}

    /** Returns the databases that have files, without the two numbers that stand for the server and the default key. */
    static Set<Long> owners(TdeFiles files) {
        Set<Long> owners = new TreeSet<>(files.databases());
        owners.addAll(files.providerOwners());
        owners.remove(PrincipalKeyHeader.Info.SERVER);
        owners.remove(PrincipalKeyHeader.Info.DEFAULT);
        return owners;
    }

    /**
     * Returns the same files, and notes the databases that have a directory in no tablespace. Blocks.
     *
     * @param files read before this call: CREATE DATABASE makes the directory before any key
     */
    public static TdeFiles marked(TdeFiles files, Path dataDirectory) {
        Set<Long> dropped = owners(files);
        Path base = dataDirectory.resolve("base");
        keepMissing(dropped, base);
        try {
            // Without any database, this is a copy of the key files, or a directory that is being restored.
            if (dropped.isEmpty() || entries(base, "[0-9]*").isEmpty()) {
                return files;
            }
            Path links = dataDirectory.resolve("pg_tblspc");
            for (Path tablespace : Files.notExists(links) ? List.<Path>of() : entries(links, "[0-9]*")) {
                List<Path> versions = entries(tablespace, "PG_*");
                if (versions.isEmpty()) {
                    // The tablespace is not mounted.
                    return files;
                }
                versions.forEach(version -> keepMissing(dropped, version));
            }
        } catch (IOException | DirectoryIteratorException unknown) {
            return files;
        }
        // ALTER DATABASE may have moved a database there meanwhile.
        keepMissing(dropped, base);
        return files.withDropped(dropped);
    }

    private static void keepMissing(Set<Long> databases, Path place) {
        databases.removeIf(database -> !Files.notExists(place.resolve(database.toString()), LinkOption.NOFOLLOW_LINKS));
    }

    private static List<Path> entries(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(found::add);
        }
        return found;
    }
}
