package io.tidemark.pipeline.repository.stage;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellWord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes a new configuration file, completely or not at all. Never overwrites an existing file. */
public final class NewFile {
    private NewFile() {}

    /**
     * Writes the file. Blocks.
     *
     * @throws RefusedForSafety if the file exists
     */
    public static void write(Path file, String text) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new UsageError(
                    "there is no directory " + directory,
                    "as root: install -d -m 0700 -o postgres " + ShellWord.of(String.valueOf(directory)));
        }
        try {
            SmallFile.createWhole(file, text.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        } catch (FileAlreadyExistsException there) {
            throw new RefusedForSafety(
                    file + " exists, and is not overwritten",
                    "name another file with --out, or move that one away",
                    there);
        } catch (IOException failure) {
            throw new StoreFailed("cannot write " + file + ": " + SystemWords.of(failure), failure);
        }
    }
}
