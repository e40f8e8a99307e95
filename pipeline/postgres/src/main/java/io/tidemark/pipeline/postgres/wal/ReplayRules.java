package io.tidemark.pipeline.postgres.wal;

import org.jspecify.annotations.Nullable;

/**
 * Says which records a restored server must replay differently from its origin.
 *
 * @param key principal key of the copy; null if pg_tde's records stay unchanged
 * @param fixed these rules come before those of {@code key}
 * @param tablespaces where replay puts new tablespaces
 */
public record ReplayRules(@Nullable CopyKey key, FixedKeys fixed, CreatedTablespaces tablespaces) {}
