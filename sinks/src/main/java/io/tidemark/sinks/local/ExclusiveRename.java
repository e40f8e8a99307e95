package io.tidemark.sinks.local;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;

/** Renames a file in one step, and only if the new name is free. {@code Files.move} checks first, so two writers could both succeed. */
public interface ExclusiveRename {

    /** @throws FileAlreadyExistsException if the name is taken */
    void rename(Path from, Path to) throws IOException;
}
