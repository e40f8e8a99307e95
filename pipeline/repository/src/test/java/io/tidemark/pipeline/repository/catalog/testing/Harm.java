package io.tidemark.pipeline.repository.catalog.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** What can happen to a stored object. */
public enum Harm {
    FLIPPED_BIT,
    CUT,
    SWAPPED,
    DELETED;

    /** @param other another sealed object of the same repository */
    public void to(Path object, Path other) throws IOException {
        byte[] bytes = Files.readAllBytes(object);
        Files.delete(object);
        switch (this) {
            case FLIPPED_BIT -> {
                bytes[bytes.length / 2] ^= 4;
                Files.write(object, bytes);
            }
            case CUT -> Files.write(object, Arrays.copyOf(bytes, bytes.length / 2));
            case SWAPPED -> Files.copy(other, object);
            case DELETED -> {}
        }
    }
}
