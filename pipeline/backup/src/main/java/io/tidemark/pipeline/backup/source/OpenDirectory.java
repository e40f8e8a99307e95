package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A directory that is read entry by entry, in the order of the names' bytes. That is the order of a manifest, so small files that are
 * neighbours there are neighbours in a pack too, and a restore reads many with one request. A very large directory is listed several times,
 * each time for the next names, so that memory has a limit. Blocks on files; for one thread at a time.
 */
final class OpenDirectory {
    /** A name takes about 60 bytes. */
    private static final int NAMES_AT_ONCE = 1 << 16;

    private final @Nullable FilePath path;
    private final Path directory;
    private final int atOnce;
    private Iterator<Path> names = Collections.emptyIterator();
    /** The last name of the present listing if others follow it; otherwise null. */
    private @Nullable Path goesOnAfter;

    /** Hashes of the names of the initialisation forks in the last listing, sorted. */
    private int[] initForks = {};

    private OpenDirectory(@Nullable FilePath path, Path directory, int atOnce) {
        this.path = path;
        this.directory = directory;
        this.atOnce = atOnce;
    }

    /** @param path the directory's path in the backup; null for the data directory itself */
    static OpenDirectory open(@Nullable FilePath path, Path directory) throws IOException {
        // A large heap saves listings: it lends a 64th of itself.
        return open(path, directory, (int)
                Math.max(NAMES_AT_ONCE, Math.min(1 << 20, Runtime.getRuntime().maxMemory() / 64 / 120)));
    }

    static OpenDirectory open(@Nullable FilePath path, Path directory, int atOnce) throws IOException {
        OpenDirectory opened = new OpenDirectory(path, directory, atOnce);
        opened.list(null);
        return opened;
    }

    /** Returns a directory that seems to have this entry only. */
    static OpenDirectory ofOne(FilePath path, Path entry) {
        Path absolute = entry.toAbsolutePath();
        OpenDirectory one = new OpenDirectory(path, absolute, 1);
        // Resolving an absolute path returns that path.
        one.names = List.of(absolute).iterator();
        return one;
    }

    /** Returns the path that an entry has in the backup. */
    FilePath pathOf(Path entry) {
        FilePath name = FilePath.nameOf(entry);
        return path == null ? name : path.child(name);
    }

    /** Returns the next entry; null at the end. */
    @Nullable
    Path next() throws IOException {
        if (!names.hasNext() && goesOnAfter != null) {
            try {
                list(goesOnAfter);
            } catch (NoSuchFileException dropped) {
                return null;
            }
        }
        return names.hasNext() ? directory.resolve(names.next()) : null;
    }

    /**
     * Returns whether a file in this directory is content of an unlogged relation. PostgreSQL creates that again from the
     * initialisation fork at the end of recovery. So it does no harm if a fork that was created after the listing is missed.
     */
    boolean isUnloggedContent(RelationSegment relation) {
        if (initForks.length == 0 || relation.locator().database() == 0 || relation.fork() == ForkNumber.INIT) {
            return false;
        }
        String fork = relation.locator().relation() + ForkNumber.INIT.suffix();
        return Arrays.binarySearch(initForks, fork.hashCode()) >= 0 && Files.exists(directory.resolve(fork));
    }

    private void list(@Nullable Path after) throws IOException {
        IntStream.Builder forks = IntStream.builder();
        List<Path> found = new ArrayList<>();
        Path last = null;
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                Path name = entry.getFileName();
                // A path keeps its text once it was asked for it. So this asks the path that is not kept.
                if (entry.toString().endsWith(ForkNumber.INIT.suffix())) {
                    forks.add(name.toString().hashCode());
                }
                if ((after == null || name.compareTo(after) > 0) && (last == null || name.compareTo(last) < 0)) {
                    found.add(name);
                    if (found.size() == 2 * atOnce) {
                        Collections.sort(found);
                        found.subList(atOnce, found.size()).clear();
                        last = found.get(atOnce - 1);
                    }
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        // A name that is removed and made again during the listing may come twice.
        names = found.stream().sorted().distinct().iterator();
        goesOnAfter = last;
        initForks = forks.build().sorted().toArray();
    }
}
