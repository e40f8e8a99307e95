package io.tidemark.pipeline.repository.catalog.cluster;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** The content of the few files that say what a cluster must have. It is asked only for files that the backup has. The methods may block. */
public interface ClusterFiles {
    /** Returns the first MiB of a file, or more. Empty if the content is not at hand. */
    Optional<byte[]> beginning(FilePath file);

    /** Passes on the pages of a catalog, each lent during the call. It passes none if the content is not at hand. */
    void pages(FilePath file, Consumer<ByteBuffer> pages);
}
