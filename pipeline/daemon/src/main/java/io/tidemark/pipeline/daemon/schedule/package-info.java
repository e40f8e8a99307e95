/**
 * Takes backups and runs other jobs by schedule, when the daemon runs as a service.
 * Start with {@link io.tidemark.pipeline.daemon.schedule.ScheduledJobs}; {@link io.tidemark.pipeline.daemon.schedule.Timetable} computes
 * the times.
 * Flow: the clock -> the last time that was due -> the repository, which shows whether its backup exists -> a backup -> expiry.
 * All steps after the second run in a child process: {@link io.tidemark.pipeline.daemon.schedule.ScheduledJob}.
 * Never stores its state on disk, because the repository shows what is missing. Never takes threads or memory from archiving.
 * {@code JobKind} lists the jobs; the others go the same way as backups.
 * Source: docs/operate/schedules.md.
 */
@NullMarked
package io.tidemark.pipeline.daemon.schedule;

import org.jspecify.annotations.NullMarked;
