package io.tidemark.pipeline.server.start;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.sinks.StoreException;
import java.time.Instant;
import java.util.Optional;

/**
 * How long a restore and its recovery will take, at the speeds of the last rehearsal that has passed.
 *
 * @param rough whether the rehearsal was so unlike this restore that the time may be more than twice as long, or less than half
 */
public record TimeEstimate(
        long seconds, long fileSeconds, long replaySeconds, boolean rough, Instant rehearsed, String host) {
    private static final int ROUGH_FROM = 10;

    /** So much of a rehearsal's time for the files, and of that for the replay, may have gone into starting programs. */
    private static final long MOST_START_MILLIS = 5000;
    /** Up to this size, the time is that of starting and not that of the bytes. */
    private static final long SMALL_BYTES = 16 << 20;

    /** Returns the estimate for a plan; empty if its repository has no rehearsal that has passed, or cannot tell now. */
    public static Optional<TimeEstimate> of(RestorePlan plan, Instant now) {
        try {
            return Optional.ofNullable(
                            Rehearsals.of(plan.source().objects(), now).lastPassed())
                    .flatMap(last -> of(last, plan.bytesOnDisk(), plan.walBytes()));
        } catch (StoreException | TidemarkException notKnown) {
            return Optional.empty();
        }
    }

    static Optional<TimeEstimate> of(Rehearsal last, long fileBytes, long walBytes) {
        return Optional.ofNullable(last.measured()).map(then -> {
            double files = ratio(fileBytes, then.fileBytes());
            double wal = ratio(walBytes, then.walBytes());
            long fileSeconds = (long) Math.ceil(files * then.fileMillis() / 1000);
            long replaySeconds = (long) Math.ceil(wal * then.replayMillis() / 1000);
            double proportional = files * then.fileMillis() + wal * then.replayMillis();
            double afterStart = withLongStart(files, then.fileMillis()) + withLongStart(wal, then.replayMillis());
            return new TimeEstimate(
                    fileSeconds + replaySeconds,
                    fileSeconds,
                    replaySeconds,
                    Math.max(files, wal) > ROUGH_FROM
                            || Math.max(proportional, afterStart) > 2 * Math.min(proportional, afterStart),
                    last.finished(),
                    last.host());
        });
    }

    private static double withLongStart(double ratio, long millis) {
        long start = Math.min(millis, MOST_START_MILLIS);
        return start + ratio * (millis - start);
    }

    private static double ratio(long now, long then) {
        return (double) Math.max(now, SMALL_BYTES) / Math.max(then, SMALL_BYTES);
    }
}
