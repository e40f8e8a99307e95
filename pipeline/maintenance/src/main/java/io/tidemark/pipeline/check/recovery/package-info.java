/**
 * Checks what a restore could bring back if the server were lost now: up to which moment, and from how old a backup.
 * Start with {@link io.tidemark.pipeline.check.recovery.RecoveryProbe}.
 * Flow: the backup and the WAL that a restore to now would use, found by their names -> what is missing -> findings.
 * Never reads the content of WAL or packs. A restore verifies it.
 */
@NullMarked
package io.tidemark.pipeline.check.recovery;

import org.jspecify.annotations.NullMarked;
