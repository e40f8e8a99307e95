package io.tidemark.sinks;

/**
 * A rule by which the storage service itself locks each new object against deletion.
 *
 * @param mode {@code governance} or {@code compliance}
 */
public record DefaultLock(String mode, long days) {}
