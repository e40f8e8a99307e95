/**
 * Reports which archived WAL is missing, and which moments cannot be restored because of it.
 * Start with {@link io.tidemark.pipeline.inspect.gaps.GapReport}. Each {@link io.tidemark.pipeline.inspect.gaps.WalGap} is one gap.
 * Flow: what the repository holds, and what was deleted on purpose -> each path through the timelines -> gaps -> the backups around each
 * gap. Only reads. docs/recover/wal.md describes the command.
 */
@NullMarked
package io.tidemark.pipeline.inspect.gaps;

import org.jspecify.annotations.NullMarked;
