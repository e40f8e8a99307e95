/**
 * Shows what can be restored from a repository, timeline by timeline, and when what happened.
 * Start with {@link io.tidemark.pipeline.search.timeline.RecoveryMapReader}. Its result is a {@link
 * io.tidemark.pipeline.search.timeline.RecoveryMap}.
 * Flow: Inventory -> runs of segments; with backups and history files -> what can be replayed; facts about WAL give the times -> RecoveryMap
 * -> text, JSON, HTML. Only reads, and mostly facts about WAL, not the WAL itself. It gives an overview; a restore makes its own plan.
 * docs/recover/timeline.md describes the command.
 */
@NullMarked
package io.tidemark.pipeline.search.timeline;

import org.jspecify.annotations.NullMarked;
