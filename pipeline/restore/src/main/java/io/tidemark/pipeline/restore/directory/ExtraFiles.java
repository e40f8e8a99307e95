package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Set;

/**
 * Removes the files and directories of a stopped cluster that the backup does not have. This comes before anything is written
 * there. Links are removed and never followed.
 *
 * <p>To save memory, it keeps a hash of eight bytes for each file of the backup and not its path. If two paths had the same
 * hash, a file would stay that should go; the restore finds it at the end, when it counts the entries of each directory.
 * Blocks: for the scheduler of files.
 */
public final class ExtraFiles {
    private final Set<FilePath> directories;
    private final Places places;
    private final KeptFiles kept;
    private long[] files = new long[1024];
    private int count;

    /** @param directories the directories of the backup */
    public ExtraFiles(Places places, Set<FilePath> directories, KeptFiles kept) {
        this.places = places;
        this.directories = directories;
        this.kept = kept;
    }

    /** Adds a file of the backup, which stays. */
    public void expect(FilePath file) {
        if (count == files.length) {
            files = Arrays.copyOf(files, count * 2);
        }
        files[count++] = digest(file);
    }

    /** Returns the FNV-1a hash with 64 bits. */
    private static long digest(FilePath file) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : file.bytes()) {
            hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
        }
        return hash;
    }

    /** Removes everything else. Called once, after all files of the backup were added. */
    // secure() returns the stream that it was given, or closes it
    @SuppressWarnings("StreamResourceLeak")
    public void clear() throws IOException {
        Arrays.sort(files, 0, count);
        try (SecureDirectoryStream<Path> root = SafeDirectory.secure(Files.newDirectoryStream(places.root()))) {
            for (Path entry : root) {
                clear(root, entry.getFileName(), FilePath.nameOf(entry));
            }
        }
        for (LinkedDirectory place : places.outside()) {
            if (Files.isDirectory(place.directory())) {
                clear(place);
            }
        }
    }

    @SuppressWarnings("StreamResourceLeak")
    private void clear(LinkedDirectory place) throws IOException {
        try (SecureDirectoryStream<Path> inside = SafeDirectory.secure(Files.newDirectoryStream(place.directory()))) {
            clearInside(inside, place.link());
        }
    }

    private void clearInside(SecureDirectoryStream<Path> inside, FilePath directory) throws IOException {
        for (Path entry : inside) {
            clear(inside, entry.getFileName(), directory.child(FilePath.nameOf(entry)));
        }
    }

    private void clear(SecureDirectoryStream<Path> parent, Path name, FilePath path) throws IOException {
        if (RenamedCluster.isIgnored(name) || kept.has(path) || isMarker(path)) {
            return;
        }
        BasicFileAttributes found = attributes(parent, name);
        if (places.at(path).isPresent()) {
            // A link stays until it is replaced, so that the next run finds the disk if this one is interrupted.
            if (!found.isSymbolicLink()) {
                removeAll(parent, name);
            }
        } else if (found.isDirectory()) {
            boolean stays = directories.contains(path);
            try (SecureDirectoryStream<Path> inside = parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
                clearInside(inside, path);
            }
            if (!stays) {
                parent.deleteDirectory(name);
            }
        } else if (!found.isRegularFile() || !stays(path)) {
            parent.deleteFile(name);
        }
    }

    private static void removeAll(SecureDirectoryStream<Path> parent, Path name) throws IOException {
        if (!attributes(parent, name).isDirectory()) {
            parent.deleteFile(name);
            return;
        }
        try (SecureDirectoryStream<Path> inside = parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : inside) {
                removeAll(inside, entry.getFileName());
            }
        }
        parent.deleteDirectory(name);
    }

    private boolean isMarker(FilePath path) {
        return path.name().equals(RestoreMarker.NAME)
                && (path.isAtTop() || places.at(RestoredPaths.directoryOf(path)).isPresent());
    }

    private boolean stays(FilePath file) {
        return Arrays.binarySearch(files, 0, count, digest(file)) >= 0;
    }

    private static BasicFileAttributes attributes(DirectoryStream<Path> parent, Path name) throws IOException {
        return ((SecureDirectoryStream<Path>) parent)
                .getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes();
    }
}
