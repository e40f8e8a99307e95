package io.tidemark.pipeline.repository.catalog.manifest;

/**
 * A part of a file and the place of its bytes: the {@code length} bytes at {@code offset} of the file are stored at {@code
 * offsetInChunk} of the chunk. All numbers are bytes.
 */
public record Extent(long offset, long length, LayoutChunk chunk, long offsetInChunk) {}
