package io.tidemark.pipeline.restore.config;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes configuration files below two directories. It follows no link below them, and replaces no file outside of the data directory. Blocks.
 *
 * @param root the data directory, which belongs to this restore
 */
record ConfigWriter(Path root, Path base) {
    private static final String UNFINISHED = ".tidemark-new";

    /** Fails unless the file can be written, or is there already with the same content. */
    void requirePossible(Member file) throws IOException {
        Path path = file.path();
        for (Path step = path; step != null && step.startsWith(base); step = step.getParent()) {
            if (Files.isSymbolicLink(step)) {
                throw new RefusedForSafety(
                        "--with-config: '" + step + "' is a link, and no link is followed",
                        "name another directory: --config-dir DIR");
            }
        }
        if (Files.exists(path) && !isThere(file)) {
            throw new RefusedForSafety(
                    "--with-config: '" + path + "' exists with other content, and is not overwritten",
                    "to keep this configuration, leave --with-config out. Otherwise move '" + base
                            + "' away, or name another directory: --config-dir DIR");
        }
        Path existing = path;
        while (!Files.exists(existing)) {
            existing = requireNonNull(existing.getParent());
        }
        if (!existing.equals(path) && !Files.isWritable(existing)) {
            throw new RefusedForSafety(
                    "--with-config: this user may not write in '" + existing + "'",
                    "run it as PostgreSQL's user, or name another directory: --config-dir DIR");
        }
    }

    private static boolean isThere(Member file) throws IOException {
        return Files.isRegularFile(file.path(), LinkOption.NOFOLLOW_LINKS)
                && Files.size(file.path()) == file.text().length()
                && WholeFile.SETTINGS.text(file.path()).equals(file.text());
    }

    void makeDirectory(Path directory) throws IOException {
        Path parent = directory.getParent();
        boolean isOurs = (directory.startsWith(base) || directory.startsWith(root)) && !directory.equals(root);
        if (isOurs && Files.isSymbolicLink(directory)) {
            throw new IOException("'" + directory + "' is a link, and no link is followed");
        }
        if (parent == null || (!isOurs && Files.isDirectory(directory))) {
            return;
        }
        makeDirectory(parent);
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory);
            Files.setPosixFilePermissions(
                    directory, PosixFilePermissions.fromString(directory.startsWith(root) ? "rwx------" : "rwxr-xr-x"));
            SafeDirectory.sync(parent);
        }
    }

    void write(Member file) throws IOException {
        Path path = file.path();
        Path directory = requireNonNull(path.getParent());
        makeDirectory(directory);
        if (isThere(file)) {
            return;
        }
        // A data directory counts only when its control file is there. Elsewhere a file must appear whole.
        boolean isInData = path.startsWith(root);
        Path written = isInData ? path : path.resolveSibling("." + path.getFileName() + UNFINISHED);
        Files.deleteIfExists(written);
        try (FileChannel out = FileChannel.open(
                written,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            for (ByteBuffer bytes = ByteBuffer.wrap(file.text().getBytes(StandardCharsets.ISO_8859_1));
                    bytes.hasRemaining(); ) {
                out.write(bytes);
            }
            Files.setAttribute(
                    written,
                    "unix:mode",
                    file.mode().bits() & (isInData ? 0640 : 0644) | 0600,
                    LinkOption.NOFOLLOW_LINKS);
            out.force(/* metaData= */ true);
        }
        if (!isInData) {
            Files.createLink(path, written);
            Files.delete(written);
        }
        SafeDirectory.sync(directory);
    }
}
