package io.tidemark.pipeline.postgres.wal.log;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the records that begin in one segment, or in several segments together. Transaction IDs and OIDs are unsigned 32
 * bits in a long. The lists have the order of the log.
 *
 * @param records number of records
 * @param xids range of all transaction IDs; null if no transaction wrote anything
 * @param ends of transactions; null if none ended
 * @param parameters the highest values in the log, which a server needs to replay it; null if there were none
 * @param removals commits that remove relations or files of relations
 * @param transactions the transactions that wrote the most
 * @param damage positions of records with a wrong length or CRC-32C; replay ends there
 * @param cut the parts that are incomplete, because there was too much, or because a record continues in the next segment
 * @param changed the files in which rows were inserted, updated or deleted
 * @param seam null if it is not known for all of these segments
 */
public record LogFacts(
        long records,
        @Nullable XidRange xids,
        @Nullable Ends ends,
        @Nullable Parameters parameters,
        List<RestorePoint> restorePoints,
        List<Checkpoint> checkpoints,
        List<NewTimeline> newTimelines,
        List<Removal> removals,
        List<DatabaseRemoval> databaseRemovals,
        List<TablespaceChange> tablespaceChanges,
        List<Named> names,
        List<Transaction> transactions,
        List<Lsn> damage,
        Set<Part> cut,
        ChangedFiles changed,
        @Nullable Seam seam) {

    /** The names of the restore points with which {@code check} tests archiving begin with this. */
    public static final String POINT_OF_CHECK = "tidemark-check-";

    /**
     * The version of the inspection, increased if searches can no longer rely on earlier results. Results of older versions are
     * not used; the segment is then inspected again.
     */
    public static final int INSPECTOR = 3;

    public static final LogFacts NONE = new LogFacts(
            0,
            null,
            null,
            null,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Set.of(),
            ChangedFiles.NONE,
            null);

    /** How many of the largest transactions are kept. */
    public static final int MOST_TRANSACTIONS = 8;

    /** The parts that may be incomplete. */
    public enum Part {
        /** One more transaction ended, but its time is in the next segment. */
        ENDS,
        RESTORE_POINTS,
        CHECKPOINTS,
        NEW_TIMELINES,
        REMOVALS,
        DATABASE_REMOVALS,
        TABLESPACE_CHANGES,
        NAMES,
        /** The record continues in the next segment. */
        PARAMETERS,
        DAMAGE,
        /** A long record that may end a transaction continues in the next segment. */
        LONG_RECORD,
        /** An earlier release has left out long commits and aborts, and there are signs of one. */
        LONG_ENDS,
        /** A PREPARE TRANSACTION of more than 1 MiB may begin here. An earlier release may have left out the end of that transaction. */
        LONG_PREPARE,
        /**
         * An end may be missing although nothing points to it. The header of the last record continues in the next segment, or an earlier
         * release has left out long records: COMMIT PREPARED then leaves no sign.
         */
        UNSEEN_ENDS
    }

    /**
     * The lowest and the highest ID, unsigned. If the IDs wrapped around in between, the range contains IDs that did not occur.
     */
    public record XidRange(long least, long greatest) {
        public boolean contains(long xid) {
            return xid >= least && xid <= greatest;
        }

        /** Returns whether the IDs may have wrapped around, so that it is not known which one is the oldest. */
        public boolean wraps() {
            return greatest - least > Integer.MAX_VALUE;
        }

        /** Returns whether one of the transactions may be this one, or have begun after it. */
        public boolean reaches(long xid) {
            return wraps() || (int) (greatest - xid) >= 0;
        }

        XidRange and(XidRange other) {
            return new XidRange(Math.min(least, other.least), Math.max(greatest, other.greatest));
        }
    }

    /**
     * Counts how transactions ended, prepared ones included. Transactions that end at the same moment may be logged in another
     * order than that of their times.
     *
     * @param from the earliest time
     * @param to the latest time
     * @param last position of the last record
     */
    public record Ends(long commits, long aborts, Instant from, Instant to, Lsn last) {
        Ends and(Ends next) {
            return new Ends(
                    commits + next.commits,
                    aborts + next.aborts,
                    from.isBefore(next.from) ? from : next.from,
                    to.isAfter(next.to) ? to : next.to,
                    next.last);
        }
    }

    /** Settings such as {@code max_connections}, which a standby must have at least as high as the primary. */
    public record Parameters(
            int connections, int workerProcesses, int walSenders, int preparedTransactions, int locks) {
        Parameters and(Parameters other) {
            return new Parameters(
                    Math.max(connections, other.connections),
                    Math.max(workerProcesses, other.workerProcesses),
                    Math.max(walSenders, other.walSenders),
                    Math.max(preparedTransactions, other.preparedTransactions),
                    Math.max(locks, other.locks));
        }
    }

    /** A restore point, which {@code recovery_target_name} can name. */
    public record RestorePoint(Lsn lsn, Instant time, String name) {}

    /**
     * @param redo where replay from this checkpoint begins
     * @param time in whole seconds
     */
    public record Checkpoint(Lsn lsn, Lsn redo, Instant time) {}

    /** A record that begins a timeline. */
    public record NewTimeline(Lsn lsn, Instant time, TimelineId timeline, TimelineId previous) {}

    /**
     * A commit that removes files of relations. DROP does that, and so does each command that writes a relation again, such as
     * TRUNCATE, VACUUM FULL and REINDEX.
     *
     * @param lsn position of the commit record
     * @param dropped OIDs of the dropped relations
     * @param locked OIDs of the relations that the transaction had locked exclusively, as far as the segment contains that
     * @param files numbers of the removed files, one for each relation that lost its file
     */
    public record Removal(
            Lsn lsn, long xid, Instant time, long database, List<Long> dropped, List<Long> locked, List<Long> files) {
        public Removal {
            dropped = List.copyOf(dropped);
            locked = List.copyOf(locked);
            files = List.copyOf(files);
        }
    }

    /** A record that removes the files of a database. DROP DATABASE commits only after it. */
    public record DatabaseRemoval(Lsn lsn, long xid, long database) {}

    /** @param location null if the tablespace was dropped */
    public record TablespaceChange(
            Lsn lsn, long xid, long tablespace, @Nullable String location) {}

    /**
     * An object was created or renamed, or got another file. Changes of transactions that were rolled back in the same segment
     * are left out.
     */
    public record Named(Lsn lsn, long xid, CatalogChange change) {}

    /**
     * What one transaction wrote.
     *
     * @param bytes total length of its records, with page images
     */
    public record Transaction(long xid, long records, long bytes) {
        private Transaction and(Transaction other) {
            return new Transaction(xid, records + other.records, bytes + other.bytes);
        }
    }

    public LogFacts {
        restorePoints = List.copyOf(restorePoints);
        checkpoints = List.copyOf(checkpoints);
        newTimelines = List.copyOf(newTimelines);
        removals = List.copyOf(removals);
        databaseRemovals = List.copyOf(databaseRemovals);
        tablespaceChanges = List.copyOf(tablespaceChanges);
        names = List.copyOf(names);
        transactions = List.copyOf(transactions);
        damage = List.copyOf(damage);
        cut = Set.copyOf(cut);
    }

    /** Returns the latest time that a record has. Empty if none has one. */
    public Optional<Instant> latestTime() {
        return Stream.of(
                        Stream.ofNullable(ends).map(Ends::to),
                        checkpoints.stream().map(Checkpoint::time),
                        restorePoints.stream().map(RestorePoint::time))
                .flatMap(times -> times)
                .max(Comparator.naturalOrder());
    }

    /** Whether a part may be incomplete. */
    public boolean isCut(Part part) {
        return cut.contains(part);
    }

    /** Whether a transaction may have ended that {@link #ends} does not count. Only the records can tell. */
    public boolean mayLackAnEnd() {
        return isCut(Part.ENDS) || isCut(Part.UNSEEN_ENDS);
    }

    /** Returns the same facts with one more incomplete part. */
    public LogFacts with(Part incomplete) {
        Set<Part> less = EnumSet.of(incomplete);
        less.addAll(cut);
        return copy(checkpoints, removals, less);
    }

    /** Returns the same facts with one incomplete part less. */
    public LogFacts without(Part complete) {
        return copy(
                checkpoints,
                removals,
                cut.stream().filter(part -> part != complete).collect(Collectors.toSet()));
    }

    private LogFacts copy(List<Checkpoint> otherCheckpoints, List<Removal> otherRemovals, Set<Part> otherCut) {
        return new LogFacts(
                records,
                xids,
                ends,
                parameters,
                restorePoints,
                otherCheckpoints,
                newTimelines,
                otherRemovals,
                databaseRemovals,
                tablespaceChanges,
                names,
                transactions,
                damage,
                otherCut,
                changed,
                seam);
    }

    /**
     * Joins these facts with those of the following WAL.
     *
     * @param most the largest length of a list; the first entries stay
     */
    public LogFacts and(LogFacts next, int most) {
        Set<Part> less = EnumSet.noneOf(Part.class);
        less.addAll(cut);
        if (ends != null && next.ends != null) {
            // The missing end lies between the two segments, so the joined range of times includes it.
            less.remove(Part.ENDS);
        }
        less.addAll(next.cut);
        return new LogFacts(
                records + next.records,
                merged(xids, next.xids, XidRange::and),
                merged(ends, next.ends, Ends::and),
                merged(parameters, next.parameters, Parameters::and),
                joined(restorePoints, next.restorePoints, most, Part.RESTORE_POINTS, less),
                joined(checkpoints, next.checkpoints, most, Part.CHECKPOINTS, less),
                joined(newTimelines, next.newTimelines, most, Part.NEW_TIMELINES, less),
                joined(removals, next.removals, most, Part.REMOVALS, less),
                joined(databaseRemovals, next.databaseRemovals, most, Part.DATABASE_REMOVALS, less),
                joined(tablespaceChanges, next.tablespaceChanges, most, Part.TABLESPACE_CHANGES, less),
                joined(names, next.names, most, Part.NAMES, less),
                largest(Stream.concat(transactions.stream(), next.transactions.stream())
                        .collect(Collectors.toMap(Transaction::xid, one -> one, Transaction::and))
                        .values()),
                joined(damage, next.damage, most, Part.DAMAGE, less),
                less,
                changed.and(next.changed, most),
                seamWith(next));
    }

    /** Whether it is not known how the records link to their neighbours, as in metadata up to version 1.4.0. */
    public boolean lacksSeam() {
        return seam == null && records > 0;
    }

    private @Nullable Seam seamWith(LogFacts next) {
        return lacksSeam() || next.lacksSeam() ? null : merged(seam, next.seam, Seam::and);
    }

    /**
     * Returns the same facts with shorter lists, for the index.
     *
     * @param most the largest length of each list, also of the lists in a removal
     */
    public LogFacts shortened(int most) {
        List<Removal> small = removals.stream()
                .filter(one -> one.dropped().size() <= most
                        && one.locked().size() <= most
                        && one.files().size() <= most)
                .toList();
        return NONE.and(
                small.size() < removals.size() ? copy(checkpoints, small, cut).with(Part.REMOVALS) : this, most);
    }

    /** Returns false only if no commit drops a column. Facts without a seam are from a release that did not note this. */
    public boolean mayDropColumns() {
        return isCut(Part.REMOVALS)
                || changed.mayChange(RowChange.Kind.UPDATED, Set.of(ChangedFiles.DROPPED_COLUMN))
                || (seam == null && ends != null);
    }

    /** Returns the same facts without checkpoints, which are numerous and rarely needed. */
    public LogFacts withoutCheckpoints() {
        return checkpoints.isEmpty() ? this : copy(List.of(), removals, cut).with(Part.CHECKPOINTS);
    }

    /** Returns the transactions that wrote the most, the largest first. */
    static List<Transaction> largest(Collection<Transaction> all) {
        return all.stream()
                .sorted(Comparator.comparingLong(Transaction::bytes).reversed().thenComparingLong(Transaction::xid))
                .limit(MOST_TRANSACTIONS)
                .toList();
    }

    private static <T> @Nullable T merged(@Nullable T a, @Nullable T b, BinaryOperator<T> both) {
        if (a == null) {
            return b;
        }
        return b == null ? a : both.apply(a, b);
    }

    private static <T> List<T> joined(List<T> first, List<T> next, int most, Part part, Set<Part> cut) {
        if (next.isEmpty()) {
            return first;
        }
        List<T> all = new ArrayList<>(first);
        all.addAll(next);
        if (all.size() <= most) {
            return all;
        }
        cut.add(part);
        return all.subList(0, most);
    }
}
