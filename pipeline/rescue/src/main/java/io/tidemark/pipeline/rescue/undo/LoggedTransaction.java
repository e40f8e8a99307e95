package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths;
import io.tidemark.pipeline.postgres.wal.log.TransactionEnd;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.restore.holes.HoleSearch;
import io.tidemark.pipeline.restore.holes.Holes;
import io.tidemark.pipeline.restore.holes.WholeDatabaseNeeded;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.search.before.UndonePeriod;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the WAL says about one committed transaction, or about those of a period together.
 *
 * @param xid for a period, that of the first undone transaction
 * @param commit where its commit record begins; for a period, that of the last undone one
 * @param xids its own ID and those of its committed subtransactions, each with the ID of the top-level transaction
 * @param files those in which it has changed rows
 * @param rekeyed those of them in which it may have updated a key
 * @param dropped the files that its commit removes
 * @param changesCatalogs false if it has certainly run no DDL; a period does not say that
 * @param isComplete false if it may have begun before the backup, so that {@code files} may lack some
 * @param period null for one transaction
 */
public record LoggedTransaction(
        long xid,
        Lsn commit,
        Map<Long, Long> xids,
        Set<RelFileLocator> files,
        Set<RelFileLocator> rekeyed,
        List<RelFileLocator> dropped,
        boolean changesCatalogs,
        boolean isComplete,
        @Nullable Period period) {

    /**
     * @param undone how many transactions are undone
     * @param staying those of {@code xids} whose work stays
     * @param firstRecord no record of the transactions is earlier
     */
    public record Period(int undone, Set<Long> staying, Lsn firstRecord, Lsn lastCommit) {}

    private static final long SHARED = 0;
    private static final Pattern CHECKPOINT =
            Pattern.compile("(?m)^CHECKPOINT LOCATION: ([0-9A-F]{1,8}/[0-9A-F]{1,8})$");

    /**
     * Reads the WAL of a plan.
     *
     * @param xid without its epoch
     * @param from a position that is not after the commit
     * @throws RefusedForSafety if the WAL has no commit of this transaction
     */
    public static LoggedTransaction find(RestorePlan plan, long xid, Lsn from) {
        return find(plan, xid, from, null);
    }

    /** Does the same, and gives the trail all changes of rows, also those before the backup if the archive still has them. */
    public static LoggedTransaction find(RestorePlan plan, long xid, Lsn from, @Nullable RowTrail trail) {
        ReplayedLog log = plan.draft().log();

        TransactionEnd ends = new TransactionEnd(xid);
        TransactionEnd.End end = log.readUntil(
                        log.search(from, plan.draft().walEnd(), LogSpan.Order.OLDEST_FIRST, any -> true),
                        ends,
                        ends::own)
                .orElse(null);
        log.requireAllRead();
        if (end == null || end.how() != TransactionEnd.How.COMMITTED) {
            throw new RefusedForSafety(
                    "transaction " + xid
                            + (end == null
                                    ? " has no commit that can be read in the archived WAL"
                                    : end.how() == TransactionEnd.How.ROLLED_BACK
                                            ? " was rolled back: there is nothing to undo"
                                            : " is a part of transaction " + end.xid()),
                    end != null && end.how() == TransactionEnd.How.SUBTRANSACTION
                            ? "name that one: --xid " + end.xid()
                            : "`tidemark wal find` lists transactions");
        }
        Map<Long, Long> xids = new HashMap<>(Map.of(xid, xid));
        end.subtransactions().forEach(subtransaction -> xids.put(subtransaction, xid));
        Reading reading = new Reading(xids.keySet(), end.lsn(), trail);
        Lsn redo = plan.draft().backup().redo();
        boolean isComplete = beganAfterBackup(plan, xid);
        if (trail != null && !isComplete) {
            segmentsBefore(log, redo, xid).forEach(segment -> awaitDone(log.records(segment, reading)));
        }
        reading.read(log, redo);
        XactData.Completion commit = Optional.ofNullable(reading.commit)
                .filter(EndRecord::hasAllRemovals)
                .orElseThrow(() -> new RefusedForSafety(
                        "transaction " + xid + " removes too many files to tell which tables it has changed",
                        "restore a copy to just before it: --xid " + xid + " with --exclusive"))
                .completion();
        return new LoggedTransaction(
                xid,
                end.lsn(),
                xids,
                reading.files,
                reading.rekeyed,
                commit.droppedRelations(),
                commit.invalidations() > 0,
                isComplete,
                null);
    }

    /** Reads the WAL of a period once, however many transactions it has. The plan ends at its start. */
    public static LoggedTransaction find(RestorePlan plan, UndonePeriod.Found found, RowTrail trail) {
        ReplayedLog log = plan.draft().log();
        NavigableMap<Lsn, Boolean> stays = new TreeMap<>();
        found.undone().forEach(one -> stays.put(one.lsn(), false));
        found.staying().forEach(one -> stays.put(one.lsn(), true));
        Map<Long, Long> xids = new HashMap<>();
        Set<Long> staying = new HashSet<>();
        for (WalSegmentName segment :
                stays.keySet().stream().map(log::segmentAt).distinct().toList()) {
            awaitDone(log.records(segment, record -> {
                Boolean own = stays.get(record.start().lsn());
                if (own != null) {
                    EndRecord commit = EndRecord.commit(record).orElseThrow();
                    commit.xids().forEach(one -> xids.put(one, commit.xid()));
                    staying.addAll(own ? commit.xids() : List.of());
                }
            }));
        }
        trail.followDeletes();
        Reading reading = new Reading(xids.keySet(), found.commits().last(), trail);
        reading.read(log, found.firstRecord());
        return new LoggedTransaction(
                found.undone().get(0).xid(),
                found.undone().get(found.undone().size() - 1).lsn(),
                xids,
                reading.files,
                reading.rekeyed,
                List.of(),
                /* changesCatalogs= */ false,
                /* isComplete= */ true,
                new Period(
                        found.undone().size(),
                        staying,
                        found.firstRecord(),
                        found.commits().last()));
    }

    /** Collects the changes of rows by some transactions, up to a commit. */
    private static final class Reading implements Consumer<WalRecord> {
        private final Set<Long> xids;
        private final Lsn last;
        private final @Nullable RowTrail trail;
        private final Set<RelFileLocator> files = new HashSet<>();
        private final Set<RelFileLocator> rekeyed = new HashSet<>();
        private @Nullable EndRecord commit;

        Reading(Set<Long> xids, Lsn last, @Nullable RowTrail trail) {
            this.xids = xids;
            this.last = last;
            this.trail = trail;
        }

        void read(ReplayedLog log, Lsn from) {
            long least = Collections.min(xids);
            long greatest = Collections.max(xids);
            LogQuestion wrote = facts -> facts.xids() != null
                    && facts.xids().least() <= greatest
                    && facts.xids().greatest() >= least;
            awaitDone(log.search(from, last.alignedDown(log.segmentSize().bytes()), LogSpan.Order.OLDEST_FIRST, wrote)
                    .map(ReplayedLog.Found::segment)
                    .concatWithValues(log.segmentAt(last))
                    .transform(inTurn(segment -> log.records(segment, this), 1)));
            log.requireAllRead();
        }

        @Override
        public void accept(WalRecord record) {
            if (record.start().lsn().equals(last)) {
                commit = EndRecord.commit(record).orElse(null);
            }
            if (trail != null && xids.contains(record.xid())) {
                RelationLengths.Length.truncatedBy(record)
                        .filter(length -> length.pages() == 0)
                        .ifPresent(length -> trail.addEmptied(record, length));
            }
            if (RowChange.Kind.of(record.resourceManager().number(), record.operation()) == null
                    || record.start().lsn().isAfter(last)) {
                return;
            }
            if (trail != null) {
                trail.noteChange(record);
            }
            if (xids.contains(record.xid())) {
                record.blocks().forEach(block -> files.add(block.relation()));
                if (RowChange.mayChangeKey(record)) {
                    rekeyed.add(record.blocks().get(0).relation());
                }
                if (trail != null) {
                    trail.add(record);
                }
            }
        }
    }

    /** Returns the segments before the backup's first one, back to one that cannot be read or has only older transactions. The transaction may have still earlier records. */
    private static Deque<WalSegmentName> segmentsBefore(ReplayedLog log, Lsn redo, long xid) {
        Deque<WalSegmentName> segments = new ArrayDeque<>();
        int bytes = log.segmentSize().bytes();
        for (Lsn end = redo.alignedDown(bytes); end.isAfter(new Lsn(bytes)); end = end.plus(-bytes)) {
            WalSegmentName segment = log.segmentAt(end.plus(-bytes));
            Set<Boolean> areOlder = new HashSet<>();
            try {
                awaitDone(log.records(segment, record -> {
                    if (record.xid() != 0) {
                        areOlder.add((int) (record.xid() - xid) < 0);
                    }
                }));
            } catch (RuntimeException unread) {
                if (Unreadable.isDamagedOrMissing(unread) || Unreadable.isDamagedOrWithoutKey(unread)) {
                    break;
                }
                throw unread;
            }
            if (areOlder.equals(Set.of(true))) {
                break;
            }
            segments.addFirst(segment);
        }
        return segments;
    }

    /** The checkpoint with which the backup begins has the next ID that was free then. */
    private static boolean beganAfterBackup(RestorePlan plan, long xid) {
        ReplayedLog log = plan.draft().log();
        Matcher label =
                CHECKPOINT.matcher(Objects.toString(plan.draft().backup().backupLabel(), ""));
        Lsn checkpoint =
                label.find() ? Lsn.parse(label.group(1)) : plan.draft().backup().redo();
        AtomicBoolean later = new AtomicBoolean();
        awaitDone(log.records(log.segmentAt(checkpoint), record -> {
                    if (record.start().lsn().equals(checkpoint)
                            && MainData.of(record) instanceof XlogData.Checkpoint found) {
                        later.set((int) (xid - found.nextXid()) >= 0);
                    }
                })
                .onErrorComplete(Unreadable::isDamagedOrWithoutKey));
        return later.get();
    }

    /** For messages: {@code transaction 7412}. */
    public String words() {
        return period == null ? "transaction " + xid : "the period of " + Plural.of(period.undone(), "transaction");
    }

    /** Returns the database in which it has changed rows; empty if the WAL does not show one. */
    public Optional<Long> database() {
        return files.stream()
                .map(RelFileLocator::database)
                .filter(database -> database != SHARED)
                .findFirst();
    }

    /** Returns the files that an undo of all its tables can do without. */
    public Holes holes(HoleSearch search) {
        if (!isComplete) {
            throw new WholeDatabaseNeeded("transaction " + xid
                    + " may have begun before the backup, so its tables are not known; --table NAME names them");
        }
        return search.besidesFiles(withDropped());
    }

    private Set<RelFileLocator> withDropped() {
        Set<RelFileLocator> all = new HashSet<>(files);
        all.addAll(dropped);
        return all;
    }

    /** Returns a query for the OIDs of the relations in which it has changed rows, or whose row in {@code pg_class} it has written. Run it on the later state. */
    String changedRelations() {
        return relationsOf(files) + " UNION SELECT oid FROM pg_class WHERE relkind = 'r' AND xmin::text::int8 <@ "
                + xidRanges();
    }

    private static String relationsOf(Set<RelFileLocator> files) {
        return "SELECT pg_filenode_relation(space::oid, file::oid)::oid AS oid FROM (VALUES (0::int8, 0::int8)"
                + files.stream()
                        .map(file -> ", (" + file.tablespace() + ", " + file.relation() + ")")
                        .collect(Collectors.joining())
                + ") files (space, file) WHERE file <> 0";
    }

    /** Returns the IDs as a constant of SQL. Those of subtransactions mostly follow each other. */
    private String xidRanges() {
        StringJoiner ranges = new StringJoiner(",", "'{", "}'::int8multirange");
        long[] sorted =
                xids.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
        int first = 0;
        for (int i = 0; i < sorted.length; i++) {
            if (i + 1 == sorted.length || sorted[i + 1] != sorted[i] + 1) {
                ranges.add("[" + sorted[first] + "," + sorted[i] + "]");
                first = i + 1;
            }
        }
        return ranges.toString();
    }

    /**
     * Returns the tables in which the transaction has changed rows, or which it has dropped or emptied.
     *
     * @param server at a target before the commit
     * @param but tables that the caller knows of, with their schemas and quoted
     */
    public List<String> tables(ScratchServer server, String database, List<String> but) {
        String query = "SELECT DISTINCT c.oid::regclass::text FROM (" + relationsOf(withDropped())
                + ") f JOIN pg_class c USING (oid)"
                + " WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384 AND c.oid <> ALL (ARRAY["
                + but.stream().map(SqlText::literal).collect(Collectors.joining(", "))
                + "]::regclass[]) ORDER BY 1";
        return server.in(database, session -> awaitList(session.rows(query).map(row -> value(row, 0))));
    }
}
