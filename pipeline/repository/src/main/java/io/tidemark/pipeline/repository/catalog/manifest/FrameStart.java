package io.tidemark.pipeline.repository.catalog.manifest;

import org.jspecify.annotations.Nullable;

/**
 * The start of a Zstandard frame in a manifest. Each frame begins with a new line.
 *
 * @param offset in the manifest's content, in bytes
 * @param firstPath the path in the frame's first line; null if that is not a file line
 */
public record FrameStart(long offset, @Nullable FilePath firstPath) {}
