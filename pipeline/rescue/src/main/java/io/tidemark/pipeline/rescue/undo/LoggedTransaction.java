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
import io.tidemark.pipeline.postgres.wal.log.TransactionEnd;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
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
import java.util.ArrayList;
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
 * @param commit where its commit record begins; for a period, that of the last one
 * @param xids its own ID, and those of its committed subtransactions
 * @param pages the pages in which it has changed rows, by their files
 * @param dropped the files that its commit removes
 * @param isComplete false if it may have begun before the backup, so that {@code pages} may lack some
 * @param period null for one transaction
 */
public record LoggedTransaction(
        long xid,
        Lsn commit,
        Set<Long> xids,
        Map<RelFileLocator, Pages> pages,
        List<RelFileLocator> dropped,
        boolean isComplete,
        @Nullable Period period) {

    /**
     * @param undone how many transactions are undone
     * @param staying those of {@code xids} whose work stays
     */
    public record Period(int undone, Set<Long> staying) {}

    private static final long SHARED = 0;
    private static final Pattern CHECKPOINT =
            Pattern.compile("(?m)^CHECKPOINT LOCATION: ([0-9A-F]{1,8}/[0-9A-F]{1,8})$");

    /** The first and the last of some pages. */
    public record Pages(long first, long last) {
        static final Pages ALL = new Pages(0, 0xFFFF_FFFEL);

        Pages and(Pages other) {
            return new Pages(Math.min(first, other.first), Math.max(last, other.last));
        }
    }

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
        Set<Long> xids = new HashSet<>(end.subtransactions());
        xids.add(xid);
        return read(plan, xid, end.lsn(), xids, trail, null);
    }

    /** Reads the WAL of a period once, however many transactions it has. The plan ends before the first one. */
    public static LoggedTransaction find(RestorePlan plan, UndonePeriod.Found found, RowTrail trail) {
        ReplayedLog log = plan.draft().log();
        NavigableMap<Lsn, Boolean> stays = new TreeMap<>();
        found.undone().forEach(one -> stays.put(one.lsn(), false));
        found.between().forEach(one -> stays.put(one.lsn(), true));
        Set<Long> xids = new HashSet<>();
        Set<Long> staying = new HashSet<>();
        for (WalSegmentName segment :
                stays.keySet().stream().map(log::segmentAt).distinct().toList()) {
            awaitDone(log.records(segment, record -> {
                Boolean own = stays.get(record.start().lsn());
                if (own != null) {
                    List<Long> all = EndRecord.commit(record).orElseThrow().xids();
                    xids.addAll(all);
                    staying.addAll(own ? all : List.of());
                }
            }));
        }
        trail.followDeletes();
        return read(
                plan,
                found.undone().get(0).xid(),
                stays.lastKey(),
                xids,
                trail,
                new Period(found.undone().size(), staying));
    }

    private static LoggedTransaction read(
            RestorePlan plan, long xid, Lsn commit, Set<Long> xids, @Nullable RowTrail trail, @Nullable Period period) {
        ReplayedLog log = plan.draft().log();
        Lsn redo = plan.draft().backup().redo();
        long least = Collections.min(xids);
        long greatest = Collections.max(xids);
        Map<RelFileLocator, Pages> pages = new HashMap<>();
        List<RelFileLocator> dropped = new ArrayList<>();
        Consumer<WalRecord> reading = record -> {
            if (record.start().lsn().equals(commit)) {
                dropped.addAll(EndRecord.commit(record)
                        .filter(EndRecord::hasAllRemovals)
                        .orElseThrow(() -> new RefusedForSafety(
                                "transaction " + xid + " removes too many files to tell which tables it has changed",
                                "restore a copy to just before it: --xid " + xid + " with --exclusive"))
                        .completion()
                        .droppedRelations());
            } else if (xids.contains(record.xid())
                    && RowChange.Kind.of(record.resourceManager().number(), record.operation()) != null) {
                record.blocks()
                        .forEach(block ->
                                pages.merge(block.relation(), new Pages(block.block(), block.block()), Pages::and));
                if (trail != null) {
                    trail.add(record);
                }
            }
        };
        long oldest = Collections.min(xids, (one, other) -> (int) (one - other));
        boolean isComplete = beganAfterBackup(plan, oldest);
        if (trail != null && !isComplete) {
            Deque<WalSegmentName> earlier = new ArrayDeque<>();
            isComplete = addSegmentsBefore(log, redo, oldest, earlier) && period != null;
            earlier.forEach(segment -> awaitDone(log.records(segment, reading)));
        }
        if (period != null && !isComplete) {
            throw new RefusedForSafety(
                    "transaction " + oldest + " of the period may have begun before the WAL that the archive has",
                    "begin the period later, and undo that transaction alone: --xid " + oldest);
        }
        Lsn last = commit.alignedDown(log.segmentSize().bytes());
        LogQuestion wrote = facts -> facts.xids() != null
                && facts.xids().least() <= greatest
                && facts.xids().greatest() >= least;
        awaitDone(log.search(redo, last, LogSpan.Order.OLDEST_FIRST, wrote)
                .map(ReplayedLog.Found::segment)
                .concatWithValues(log.segmentAt(commit))
                .transform(inTurn(segment -> log.records(segment, reading), 1)));
        log.requireAllRead();
        return new LoggedTransaction(xid, commit, xids, pages, dropped, isComplete, period);
    }

    /** Adds the segments before the backup's first one. Returns whether it has come to one with only older transactions, and not to one that cannot be read. */
    private static boolean addSegmentsBefore(ReplayedLog log, Lsn redo, long xid, Deque<WalSegmentName> segments) {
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
                    return false;
                }
                throw unread;
            }
            if (areOlder.equals(Set.of(true))) {
                return true;
            }
            segments.addFirst(segment);
        }
        return true;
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
        return pages.keySet().stream()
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
        return search.besidesFiles(pages.keySet());
    }

    /** Returns a query for the relation of each file, with the columns oid, first and last. */
    static String relationsOf(Map<RelFileLocator, Pages> files) {
        return "SELECT pg_filenode_relation(space::oid, file::oid)::oid AS oid, first, last FROM (VALUES (0::int8, 0::int8, 0::int8, 0::int8)"
                + files.entrySet().stream()
                        .map(file -> ", (" + file.getKey().tablespace() + ", "
                                + file.getKey().relation() + ", "
                                + file.getValue().first() + ", "
                                + file.getValue().last() + ")")
                        .collect(Collectors.joining())
                + ") files (space, file, first, last) WHERE file <> 0";
    }

    /** Returns the IDs as a constant of SQL. Those of subtransactions mostly follow each other. */
    String xidRanges() {
        StringJoiner ranges = new StringJoiner(",", "'{", "}'::int8multirange");
        long[] sorted = xids.stream().mapToLong(Long::longValue).sorted().toArray();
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
        Map<RelFileLocator, Pages> files = new HashMap<>(pages);
        dropped.forEach(file -> files.put(file, Pages.ALL));
        String query =
                "SELECT DISTINCT c.oid::regclass::text FROM (" + relationsOf(files) + ") f JOIN pg_class c USING (oid)"
                        + " WHERE relkind = 'r' AND relpersistence <> 't' AND c.oid >= 16384 AND c.oid <> ALL (ARRAY["
                        + but.stream().map(SqlText::literal).collect(Collectors.joining(", "))
                        + "]::regclass[]) ORDER BY 1";
        return server.in(database, session -> awaitList(session.rows(query).map(row -> value(row, 0))));
    }
}
