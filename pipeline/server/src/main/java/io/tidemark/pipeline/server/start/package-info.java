/**
 * Starts PostgreSQL on a restored directory, follows its recovery, and proves that it has ended where the plan says.
 * Start with {@link io.tidemark.pipeline.server.start.RecoveryWatch}; {@code ServerStart} closes a restored server, and {@code ServerPreparation} makes it right.
 * Flow: ServerProcess -> RecoveryWatch -> the new timeline's history file -> ExpectedEnd -> Recovered -> DatabaseTrial.
 * Never takes a server that runs for one that has reached its target, and never relies on the words of its log for that.
 * Source: docs/recover/rehearse.md; PostgreSQL 17, {@code StartupXLOG} (xlog.c) and {@code getRecoveryStopReason} (xlogrecovery.c).
 */
@NullMarked
package io.tidemark.pipeline.server.start;

import org.jspecify.annotations.NullMarked;
