package io.tidemark.pipeline.restore.directory;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Where the files of the old cluster have gone since the plan was made. */
public final class Moves {
    private final Map<Path, Path> moved = new HashMap<>();

    /** Records that a file, or a directory with everything in it, has a new name. */
    public void add(Path from, Path to) {
        moved.put(from, to);
    }

    /** Returns where a file is now. */
    public Path now(Path file) {
        for (Path above = file; above != null; above = above.getParent()) {
            Path to = moved.get(above);
            if (to != null) {
                return to.resolve(above.relativize(file));
            }
        }
        return file;
    }
}
