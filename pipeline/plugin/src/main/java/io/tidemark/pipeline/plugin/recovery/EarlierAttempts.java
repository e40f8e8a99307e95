package io.tidemark.pipeline.plugin.recovery;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.file.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes what earlier attempts of the same Job have restored. The operator renames such a data directory to {@code pgdata_TIME}, so a Job
 * that fails a few times would fill the volume. It leaves the tablespaces alone, also after it has deleted a half-restored data directory, and
 * no restore writes over those. Only what has this Cluster's mark is removed. The methods block.
 *
 * @param tablespaces the directory that has the volume of each tablespace
 * @param cluster the uid of the Cluster
 */
public record EarlierAttempts(Path data, Path tablespaces, String cluster) {
    /** A backup leaves out the files whose names begin like this. */
    private static final String MARK = "pgsql_tmp.tidemark-recovery";

    /** Call this when the instance starts. From then on, its data directory is more than a copy of a backup. */
    public static void end(Path data, Path tablespaces) {
        try {
            for (Path volume : entries(tablespaces)) {
                Files.deleteIfExists(volume.resolve(MARK));
            }
            Files.deleteIfExists(data.resolve(MARK));
        } catch (IOException e) {
            throw new PostgresFailed("cannot remove the file " + MARK + ": " + SystemWords.of(e), e);
        }
    }

    /** Empties the tablespaces of earlier attempts, and marks those that are empty. Call this before the restore. */
    void claimTablespaces() {
        try {
            for (Path volume : entries(tablespaces)) {
                Path location = volume.resolve("data");
                if (isMarked(volume)) {
                    removeTree(location, location);
                } else if (entries(location).isEmpty()) {
                    Files.writeString(volume.resolve(MARK), cluster);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new PostgresFailed("cannot prepare the volumes in " + tablespaces + ": " + SystemWords.of(e), e);
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        }
    }

    void markThisOne() {
        try {
            Files.writeString(data.resolve(MARK), cluster);
        } catch (IOException e) {
            throw new PostgresFailed("cannot write " + data.resolve(MARK) + ": " + SystemWords.of(e), e);
        }
    }

    /** Returns the data directories that were removed. */
    List<Path> remove() {
        try (Stream<Path> beside = Files.list(requireNonNull(data.getParent()))) {
            List<Path> removed = new ArrayList<>();
            for (Path one : beside.toList()) {
                String suffix = one.toString()
                        .substring(Math.min(
                                data.toString().length(), one.toString().length()));
                if (one.toString().startsWith(data + "_") && isMarked(one)) {
                    remove(one, suffix);
                    removed.add(one);
                }
            }
            return removed;
        } catch (IOException | UncheckedIOException e) {
            throw new PostgresFailed("cannot remove an earlier attempt beside " + data + ": " + SystemWords.of(e), e);
        }
    }

    private boolean isMarked(Path directory) throws IOException {
        Path mark = directory.resolve(MARK);
        return !cluster.isEmpty()
                && Files.isRegularFile(mark)
                && WholeFile.SMALL.utf8(mark).equals(cluster);
    }

    /** The mark goes last, so that the next attempt completes this if it is interrupted. */
    private static void remove(Path directory, String suffix) throws IOException {
        Path wal = directory.resolve("pg_wal");
        if (Files.isSymbolicLink(wal)) {
            // The link still has the name from before the operator renamed the directory.
            removeTree(Path.of(Files.readSymbolicLink(wal) + suffix), null);
        }
        removeTree(directory, directory.resolve(MARK));
        removeTree(directory, null);
    }

    /** Follows no link. The directories above {@code kept} stay too. */
    private static void removeTree(Path root, @Nullable Path kept) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            try (Stream<Path> all = Files.walk(root)) {
                for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                    if (kept == null || !kept.startsWith(path)) {
                        Files.delete(path);
                    }
                }
            }
        }
    }
}
