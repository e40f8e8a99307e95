package io.tidemark.pipeline.search.names;

/**
 * A version of a row in a backup, which counts or may still come to count. The WAL says how the transactions end that the backup leaves open.
 *
 * @param madeBy the open transaction that has made it; 0 if its creation is committed
 * @param removedBy the open transaction that has deleted or replaced it; 0 if there is none
 */
public record StoredVersion<T>(T row, long madeBy, long removedBy) {}
