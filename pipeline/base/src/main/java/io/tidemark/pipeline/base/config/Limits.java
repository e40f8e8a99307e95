package io.tidemark.pipeline.base.config;

import org.jspecify.annotations.Nullable;

/**
 * The settings {@code limits.*}.
 *
 * @param memoryBytes the most memory that all buffers of the process use together
 * @param workers number of threads for compression and cryptography; at least 1
 * @param upload bytes a second to all repositories together; null for no limit
 * @param download bytes a second from all repositories together; null for no limit
 */
public record Limits(
        long memoryBytes,
        int workers,
        @Nullable Long upload,
        @Nullable Long download) {

    public boolean anyRate() {
        return upload != null || download != null;
    }
}
