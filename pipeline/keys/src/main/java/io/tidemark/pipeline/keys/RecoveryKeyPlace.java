package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** Remembers, in a file beside the public recovery key, where the private one was written. The methods block. */
public final class RecoveryKeyPlace {
    private RecoveryKeyPlace() {}

    public static void record(Path publicKey, Path privateKey) throws IOException {
        Files.deleteIfExists(note(publicKey));
        SmallFile.create(note(publicKey), privateKey.toString().getBytes(StandardCharsets.UTF_8), "rw-------");
    }

    /** Returns the private key if it is still where it was written. */
    public static Optional<Path> stillHere(Path publicKey) {
        try {
            return Optional.of(Path.of(WholeFile.SMALL.utf8(note(publicKey)))).filter(Files::isRegularFile);
        } catch (IOException | InvalidPathException notMadeBySetup) {
            return Optional.empty();
        }
    }

    private static Path note(Path publicKey) {
        return Path.of(publicKey + ".private-half");
    }
}
