package io.tidemark.sinks;

/**
 * The file system of a store.
 *
 * @param freeBytes how much of it this user can still fill
 */
public record DiskSpace(long freeBytes, long totalBytes) {}
