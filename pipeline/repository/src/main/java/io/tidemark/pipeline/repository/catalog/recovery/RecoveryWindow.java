package io.tidemark.pipeline.repository.catalog.recovery;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The period to which a repository can restore one system.
 *
 * @param backups how many backups lie on the way to the newest moment, and have the WAL that they need themselves
 * @param lastBackup when the newest of these ended. This and the next three times are null if there is none
 * @param from the earliest moment from which the WAL has no gap up to {@code until}
 * @param until the last commit or restore point before the first gap, or the end of the last backup if that is later
 * @param archived when the last segment before the first gap ended. On a quiet server that is later than {@code until}
 * @param missing the first missing segment of each gap after {@code until}, at most 20. Empty if no newer WAL is there
 * @param newestWal the last segment; null if there is none
 * @param segmentSize null if there is no backup that says it
 * @param damagedObjects how many objects that restores need are remembered as corrupt or missing
 * @param replay the WAL from the newest backup on; null if there is no backup
 * @param unexamined how many segments were not asked for damaged records. Each of them may end the period
 * @param stops the stored segments after the oldest backup at which replay ends
 * @param conflict the conflicting WAL that ends the period; null if there is none
 */
public record RecoveryWindow(
        SystemIdentifier system,
        int backups,
        @Nullable Instant lastBackup,
        @Nullable Instant from,
        @Nullable Instant until,
        @Nullable Instant archived,
        List<WalSegmentName> missing,
        @Nullable WalSegmentName newestWal,
        @Nullable WalSegmentSize segmentSize,
        int damagedObjects,
        @Nullable WalReach replay,
        long unexamined,
        SortedMap<WalSegmentName, ReplayStops.Stop> stops,
        @Nullable Conflict conflict) {
    public RecoveryWindow {
        missing = List.copyOf(missing);
    }

    /** How many gaps the WAL has after {@code until}. */
    public int gaps() {
        return missing.size();
    }

    /** Returns the same period without gaps, for a caller who knows that nothing is missing. */
    public RecoveryWindow withoutGaps() {
        return with(archived, List.of());
    }

    /** Returns the same period for a caller who knows that the last segment was written long before it was archived. */
    public RecoveryWindow archived(Instant earlier) {
        return with(earlier, missing);
    }

    private RecoveryWindow with(@Nullable Instant ended, List<WalSegmentName> gaps) {
        return new RecoveryWindow(
                system,
                backups,
                lastBackup,
                from,
                until,
                ended,
                gaps,
                newestWal,
                segmentSize,
                damagedObjects,
                replay,
                unexamined,
                stops,
                conflict);
    }

    /** Returns the beginning of a period for a text with whole seconds. It is rounded up, so that a restore accepts it. */
    public static Instant firstSecond(Instant from, Instant until) {
        Instant first = from.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
        return first.isAfter(until) ? from : first;
    }
}
