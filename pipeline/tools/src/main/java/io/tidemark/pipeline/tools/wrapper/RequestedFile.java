package io.tidemark.pipeline.tools.wrapper;

import java.nio.file.Path;

/**
 * The file that PostgreSQL wants to archive or restore.
 *
 * @param name the value of {@code %f}
 * @param given the value of {@code %p}, which the inner command gets; it has the same working directory
 * @param path {@code %p} as a path
 */
public record RequestedFile(String name, String given, Path path) {}
