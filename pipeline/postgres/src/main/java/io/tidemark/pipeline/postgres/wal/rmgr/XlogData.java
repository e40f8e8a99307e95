package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records about the log itself. Transaction IDs, multixact IDs and OIDs are unsigned 32 bits in a long.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/catalog/pg_control.h, src/include/access/xlog_internal.h.
 */
public sealed interface XlogData extends MainData {

    /** The setting {@code wal_level}, in PostgreSQL's order. */
    enum WalLevel {
        MINIMAL,
        REPLICA,
        LOGICAL
    }

    /** Whether the checkpoint was made when the server stopped, or while it was running. */
    enum CheckpointKind {
        SHUTDOWN,
        ONLINE
    }

    enum Setting {
        OFF,
        ON;

        static Setting of(boolean on) {
            return on ? ON : OFF;
        }
    }

    /**
     * @param redo where replay from this checkpoint begins
     * @param previousTimeline differs from {@code timeline} if the checkpoint begins a timeline
     * @param walLevel null before PostgreSQL 17
     * @param logicalDecoding null before PostgreSQL 19, where it depends only on {@code wal_level}
     * @param nextXid 64 bits, with its epoch
     * @param time in whole seconds
     */
    record Checkpoint(
            CheckpointKind kind,
            Lsn redo,
            TimelineId timeline,
            TimelineId previousTimeline,
            Setting fullPageWrites,
            @Nullable WalLevel walLevel,
            @Nullable Setting logicalDecoding,
            long nextXid,
            long nextOid,
            Multixacts multixacts,
            OldestTransaction oldestTransaction,
            Instant time,
            CommitTimestamps commitTimestamps,
            long oldestActiveXid)
            implements XlogData {}

    /** The next multixact, and the oldest one that is still needed. */
    record Multixacts(long next, long nextOffset, long oldest, long oldestDatabase) {}

    /** The oldest transaction whose ID may still be in a table. */
    record OldestTransaction(long xid, long database) {}

    /** The transactions whose commit times are kept; 0 for none. */
    record CommitTimestamps(long oldestXid, long newestXid) {}

    /** The point where replay from the next checkpoint begins. Since PostgreSQL 17. */
    record CheckpointRedo(WalLevel walLevel) implements XlogData {}

    /** A record without effect. */
    record Noop() implements XlogData {}

    /** OIDs up to this one may be used. */
    record NextOid(long oid) implements XlogData {}

    /** The rest of the segment is unused. */
    record Switch() implements XlogData {}

    /** The end of the online backup that began at {@code start}. From here on, a copy is consistent. */
    record BackupEnd(Lsn start) implements XlogData {}

    /** Settings have changed that a standby needs to know. */
    record ParameterChange(
            int maxConnections,
            int maxWorkerProcesses,
            int maxWalSenders,
            int maxPreparedTransactions,
            int maxLocksPerTransaction,
            WalLevel walLevel,
            Setting walLogHints,
            Setting trackCommitTimestamp)
            implements XlogData {}

    /** A restore point, which {@code recovery_target_name} can name. */
    record RestorePoint(Instant time, String name) implements XlogData {}

    /** The setting {@code full_page_writes} has changed. */
    record FullPageWrites(Setting setting) implements XlogData {}

    /** The log has started or stopped to contain what logical decoding needs. Since PostgreSQL 19. */
    record LogicalDecoding(Setting setting) implements XlogData {}

    /**
     * A timeline begins without a checkpoint.
     *
     * @param walLevel null before PostgreSQL 17
     */
    record EndOfRecovery(
            Instant time,
            TimelineId timeline,
            TimelineId previousTimeline,
            @Nullable WalLevel walLevel) implements XlogData {}

    /** Images of whole pages, for a change that has no record of its own. */
    record FullPageImages(Cause cause) implements XlogData {}

    /** Says whether whole pages were logged because of hint bits. */
    enum Cause {
        HINT,
        OTHER
    }

    /** The record at {@code overwritten} was given up, because a crash had cut it. */
    record OverwriteContrecord(Lsn overwritten, Instant time) implements XlogData {}

    /** Converts PostgreSQL's number of a level, as it is in the log. */
    static Optional<WalLevel> walLevel(int number) {
        WalLevel[] levels = WalLevel.values();
        return number >= 0 && number < levels.length ? Optional.of(levels[number]) : Optional.empty();
    }
}
