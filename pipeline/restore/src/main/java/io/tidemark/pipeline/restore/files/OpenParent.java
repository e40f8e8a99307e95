package io.tidemark.pipeline.restore.files;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps the directory of the last file open, because the next file of a batch usually lies in the same one. For one thread. */
final class OpenParent implements AutoCloseable {
    private @Nullable Path path;
    private @Nullable SecureDirectoryStream<Path> open;

    interface Opening {
        SecureDirectoryStream<Path> parentOf(Path file) throws IOException;
    }

    /** Returns the directory of a file, lent until the next call. */
    SecureDirectoryStream<Path> of(Path file, Opening opening) throws IOException {
        SecureDirectoryStream<Path> parent = open;
        if (parent == null || !Objects.equals(file.getParent(), path)) {
            close();
            parent = opening.parentOf(file);
            open = parent;
            path = file.getParent();
        }
        return parent;
    }

    @Override
    public void close() throws IOException {
        try (SecureDirectoryStream<Path> closed = open) {
            open = null;
        }
    }
}
