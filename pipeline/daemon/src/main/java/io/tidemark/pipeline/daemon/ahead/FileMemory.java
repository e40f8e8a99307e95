package io.tidemark.pipeline.daemon.ahead;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.runtime.MemoryBudget;
import io.tidemark.sinks.upload.PartMemory;

/** Computes how much of the daemon's memory budget one file takes while it is archived. */
final class FileMemory {
    /** For each repository: a frame before and after compression, and the buffers between the stages. */
    private static final long STAGES = 8L << 20;

    private FileMemory() {}

    /**
     * A file that waits for the files in front of it keeps its last part of each upload. So there must never be more files under
     * way than a bucket has parts: the first file would get none, and all would wait for each other.
     */
    static long of(Configuration configuration, long budget) {
        long bytes = 0;
        long forItsTurn = 0;
        for (RepositorySettings repository : configuration.repositories().values()) {
            if (!repository.required()) {
                continue;
            }
            bytes += STAGES + Compress.extraBytes(configuration.compression().level());
            int partBytes = repository.place().partBytes();
            if (partBytes > 0) {
                long share = PartMemory.share(
                        MemoryBudget.partsOfWal(budget), configuration.buckets().size());
                long parts = Math.max(1, share / partBytes);
                bytes += partBytes;
                forItsTurn = Math.max(forItsTurn, budget / (parts + 1) + 1);
            }
        }
        return Math.max(STAGES, Math.max(bytes, forItsTurn));
    }
}
