package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.OwnFile;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a file with a secret, and refuses it if other users can read it. Blocks: call it on the scheduler for files. */
public final class PrivateFile {
    private PrivateFile() {}

    /**
     * Checks only the owner and the mode, for a file that a library reads later.
     *
     * @throws UsageError if others can read the file, or it belongs to somebody else. A missing file is not reported here but
     *     by the code that reads it, except where that error would show a path that looks like a key
     */
    public static void requirePrivate(String what, Path path) {
        requirePrivate(what, path, null);
    }

    /** Does the same for a file that may belong to a PostgreSQL server: see {@link #read(String, Path, int, Path)}. */
    public static void requirePrivate(String what, Path path, @Nullable Path dataDirectory) {
        try {
            require(what, path, dataDirectory);
        } catch (IOException e) {
            if (!KeyLikeText.shown(path).equals(path.toString())) {
                // The error of the code that reads the file would show the path.
                throw new KeysFailed(what + " " + KeyLikeText.shown(path) + " does not exist", e);
            }
        }
    }

    private static void require(String what, Path path, @Nullable Path dataDirectory) throws IOException {
        OwnFile file = OwnFile.of(path);
        if (dataDirectory == null || !Files.isDirectory(dataDirectory)) {
            file.requirePrivate(what);
        } else {
            file.requirePrivateToServer(what, OwnFile.of(dataDirectory));
        }
    }

    /**
     * Returns the content. The caller owns the array and must wipe it.
     *
     * @param what the file's name in errors, for example {@code key file}
     * @param mostBytes a longer file is refused
     * @throws UsageError if others can read the file, or it belongs to somebody else
     * @throws KeysFailed if the file is missing, unreadable or too long
     */
    public static byte[] read(String what, Path path, int mostBytes) {
        return read(what, path, mostBytes, null);
    }

    /**
     * Does the same for a file that a PostgreSQL server may have made. The file may belong to the server's user; and if the
     * data directory is open to its group, that group may read the file. Such a file is as private as the server's data.
     *
     * @param dataDirectory of the server; null for a file that must belong to the caller
     */
    public static byte[] read(String what, Path path, int mostBytes, @Nullable Path dataDirectory) {
        try {
            require(what, path, dataDirectory);
            // Read without a channel or a buffered reader, so that the secret exists only in the array that is
            // returned.
            try (InputStream in = Files.newInputStream(path)) {
                byte[] content = in.readNBytes(mostBytes + 1);
                if (content.length > mostBytes) {
                    throw new KeysFailed(what + " " + path + " is longer than " + mostBytes + " bytes");
                }
                return content;
            }
        } catch (NoSuchFileException e) {
            throw new KeysFailed(Reason.ABSENT, what + " " + KeyLikeText.shown(path) + " does not exist", null, e);
        } catch (AccessDeniedException e) {
            throw new KeysFailed(Reason.DENIED, what + " " + path + " may not be read by this user", null, e);
        } catch (IOException e) {
            throw new KeysFailed(what + " " + path + " cannot be read: " + e.getMessage(), e);
        }
    }
}
