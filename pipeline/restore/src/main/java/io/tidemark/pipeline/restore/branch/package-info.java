/**
 * Chooses a branch of the WAL, if a repository has several contents of one WAL file because two servers archived the same names.
 * Start with {@link io.tidemark.pipeline.restore.branch.BranchChoice}.
 * Flow: segments with several contents -> BranchReading (which content continues which) -> WalBranches -> BranchDecision -> WalBranch, or a
 * question to the user.
 * Source: docs/recover/branches.md.
 */
@NullMarked
package io.tidemark.pipeline.restore.branch;

import org.jspecify.annotations.NullMarked;
