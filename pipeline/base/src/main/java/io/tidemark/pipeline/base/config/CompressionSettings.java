package io.tidemark.pipeline.base.config;

/**
 * The settings {@code compression.*}.
 *
 * @param level of Zstandard, 1 to 19. Higher levels would need more than the window of 8 MiB that the repository's format
 *     promises to readers
 */
public record CompressionSettings(int level) {}
