/**
 * Reports which archived WAL is missing, and which moments cannot be restored because of it.
 * Start with {@link io.tidemark.pipeline.search.gaps.GapReport}. Each {@link io.tidemark.pipeline.search.gaps.WalGap} is one gap.
 * Flow: what the repository holds, and what was deleted on purpose -> each path through the timelines -> gaps -> the backups around each
 * gap. Only reads. docs/recover/wal.md describes the command.
 */
@NullMarked
package io.tidemark.pipeline.search.gaps;

import org.jspecify.annotations.NullMarked;
