package io.tidemark.pipeline.tools.kmip;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Writes a key into a new file that only its owner can read. The file is stored durably, or deleted if something fails. Blocks.
 */
final class RevealedFile {
    private RevealedFile() {}

    /** Checks the file before the key is fetched, so that a wrong name fails early. */
    static void requireFree(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (file.getFileName() == null || directory == null || !Files.isDirectory(directory)) {
            throw new UsageError("--reveal " + file + ": there is no such directory");
        }
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw exists(file, null);
        }
    }

    /** @param key lent */
    static void write(Path file, byte[] key) {
        try {
            SmallFile.create(file, key, "rw-------");
        } catch (FileAlreadyExistsException there) {
            throw exists(file, there);
        } catch (IOException failure) {
            throw new StoreFailed("cannot write " + file + ": " + failure, failure);
        }
    }

    private static RefusedForSafety exists(Path file, @Nullable Throwable cause) {
        return new RefusedForSafety(
                file + " exists: a key is written into a new file only", "name a file that does not exist yet", cause);
    }
}
