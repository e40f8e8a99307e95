/**
 * Checks that no failover has left commits behind, and that the store locks what is kept.
 * Start with {@link io.tidemark.pipeline.check.recovery.FailoverProbe}.
 * Flow: the archived timelines and the store's locks -> findings.
 * Never reads the content of WAL or packs. A restore verifies it.
 */
@NullMarked
package io.tidemark.pipeline.check.recovery;

import org.jspecify.annotations.NullMarked;
