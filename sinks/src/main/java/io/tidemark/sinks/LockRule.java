package io.tidemark.sinks;

/**
 * A rule by which the storage service itself locks each new object against deletion.
 *
 * @param mode {@code governance} or {@code compliance}
 */
public record LockRule(String mode, long days) {}
