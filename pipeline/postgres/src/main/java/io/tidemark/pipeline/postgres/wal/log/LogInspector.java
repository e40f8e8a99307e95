package io.tidemark.pipeline.postgres.wal.log;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.LongEnd;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.Seam;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.SelectiveReading;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.XactOperation;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChanges;
import io.tidemark.pipeline.postgres.wal.log.LogFacts.Part;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects {@link LogFacts} from the records of one segment, in order. For one thread. */
public final class LogInspector implements SelectiveReading {
    /** XLOG_SWITCH. Source: PostgreSQL 17, pg_control.h. */
    private static final int SWITCH = 0x40;

    /** The largest length of each list. */
    private static final int MOST = 512;

    /** The largest number of dropped or locked relations in one removal. */
    private static final int MOST_RELATIONS = 2048;

    /** The metadata names the lengths of so many relations. */
    private static final int MOST_LENGTHS = 128;

    /** A longer commit or abort is rare, and often continues in the next segment. So searches can afford to read it. */
    private static final int LONG_END_BYTES = 8 << 10;

    /** The same for a record of an unknown kind. Records with a few page images are shorter. */
    private static final int LONG_RECORD_BYTES = 64 << 10;

    private final int most;
    private final int mostRelations;
    private final List<LogFacts.RestorePoint> restorePoints = new ArrayList<>();
    private final List<LogFacts.Checkpoint> checkpoints = new ArrayList<>();
    private final List<LogFacts.NewTimeline> newTimelines = new ArrayList<>();
    private final List<LogFacts.Removal> removals = new ArrayList<>();
    private final List<LogFacts.DatabaseRemoval> databaseRemovals = new ArrayList<>();
    private final List<LogFacts.TablespaceChange> tablespaceChanges = new ArrayList<>();
    private final List<LogFacts.Named> names = new ArrayList<>();
    private final CatalogChanges changes = new CatalogChanges();
    private final Function<WalRecord, Optional<CatalogChange>> catalogs;
    private final LargestTransactions transactions = new LargestTransactions();
    private final ChangedFiles.Collected changed = new ChangedFiles.Collected(MOST);
    private final RelationLengths.Collected lengths = new RelationLengths.Collected(MOST_RELATIONS);
    private final Map<Long, List<Long>> locks = new HashMap<>();
    private final Set<Part> cut = EnumSet.noneOf(Part.class);
    private long records;
    private boolean switched;
    private boolean prepares;
    private LogFacts.@Nullable Ends ends;
    private LogFacts.@Nullable XidRange xids;
    private LogFacts.@Nullable Parameters parameters;

    public LogInspector() {
        this(MOST, MOST_RELATIONS, null);
    }

    private LogInspector(int most, int mostRelations, @Nullable Function<WalRecord, Optional<CatalogChange>> catalogs) {
        this.catalogs = catalogs == null ? changes::of : catalogs;
        this.most = most;
        this.mostRelations = mostRelations;
    }

    /** Returns an inspector without limits, for a segment whose facts are {@linkplain LogFacts#isCut cut}. */
    public static LogInspector ofEverything() {
        return new LogInspector(Integer.MAX_VALUE, Integer.MAX_VALUE, null);
    }

    /** @param catalogs returns the row that a record writes. It may know what earlier segments have done */
    public static LogInspector ofEverything(Function<WalRecord, Optional<CatalogChange>> catalogs) {
        return new LogInspector(Integer.MAX_VALUE, Integer.MAX_VALUE, catalogs);
    }

    @Override
    public Wanted wants(int resourceManager, int operation) {
        switched |= resourceManager == RmgrId.XLOG.number() && operation == SWITCH;
        prepares = XactOperation.of(resourceManager, operation) == XactOperation.PREPARE;
        Wanted wanted = RecordsWithFacts.wanted(resourceManager, operation);
        return wanted == Wanted.NAMES
                        && cut.contains(Part.NAMES)
                        && resourceManager != RmgrId.XLOG.number()
                        && RowChange.Kind.of(resourceManager, operation) == null
                ? Wanted.NOTHING
                : wanted;
    }

    @Override
    public void changesRows(RowChange.Kind kind, int file) {
        changed.add(kind, file);
    }

    @Override
    public void addsPage(int database, int file, int block) {
        lengths.grown(new RelationLengths.Length(
                Integer.toUnsignedLong(database), Integer.toUnsignedLong(file), Integer.toUnsignedLong(block) + 1));
    }

    @Override
    public void passed(long xid, int totalLength) {
        records++;
        if (prepares && totalLength > WalReader.MAIN_DATA_BYTES) {
            cut.add(Part.LONG_PREPARE);
        }
        if (xid != 0) {
            seen(xid);
            transactions.wrote(xid, totalLength);
        }
    }

    @Override
    public void goesOn(int resourceManager, int operation, int totalLength) {
        cut.addAll(RecordsWithFacts.parts(resourceManager, operation));
        if (resourceManager == RmgrId.STORAGE.number() && operation == RelationLengths.TRUNCATE) {
            lengths.missed();
        }
        if (totalLength > LONG_END_BYTES
                && XactOperation.of(resourceManager, operation).isEnd()) {
            cut.add(Part.LONG_RECORD);
        }
    }

    @Override
    public void goesOnUnknown(long xid, int totalLength) {
        cut.add(totalLength > LONG_RECORD_BYTES ? Part.LONG_RECORD : Part.UNSEEN_ENDS);
        if (totalLength > WalReader.MAIN_DATA_BYTES) {
            cut.add(Part.LONG_PREPARE);
        }
        if (xid != 0) {
            for (RowChange.Kind kind : RowChange.Kind.values()) {
                changed.add(kind, 0);
            }
        }
    }

    @Override
    public int mostEntries() {
        return Math.min(mostRelations, LongEnd.MOST_ENTRIES);
    }

    @Override
    public void accept(WalRecord record) {
        Lsn lsn = record.start().lsn();
        if (!cut.contains(Part.NAMES)) {
            catalogs.apply(record)
                    .ifPresent(change -> add(names, new LogFacts.Named(lsn, record.xid(), change), Part.NAMES));
        }
        Optional<EndRecord> end = EndRecord.of(record);
        if (end.isPresent()) {
            if (end.get().isCommit() && end.get().completion().invalidations() > 0 && XactData.mayDropColumns(record)) {
                changed.addDroppedColumn();
            }
            ended(end.get());
            return;
        }
        RelationLengths.Length.truncatedBy(record).ifPresent(lengths::truncated);
        MainData data = MainData.of(record);
        if (data instanceof XlogData about) {
            log(lsn, about);
        } else if (data instanceof ObjectData about) {
            object(record, about);
        }
    }

    /** Returns whether a record has ended the segment before it was full. */
    public boolean isSwitched() {
        return switched;
    }

    /**
     * Returns the facts of the records so far.
     *
     * @param damage positions of records with a wrong length or CRC-32C
     */
    public LogFacts facts(List<Lsn> damage) {
        return facts(damage, null);
    }

    /** Returns the facts of a whole segment, which a check has fed to this inspector. */
    public LogFacts facts(SegmentReport checked) {
        return facts(checked.badRecords(), checked.seam());
    }

    private LogFacts facts(List<Lsn> damage, @Nullable Seam seam) {
        if (damage.size() >= SegmentReport.MAX_BAD_RECORDS) {
            cut.add(Part.DAMAGE);
        }
        if (changes.lacksRow() || changes.lacksEntries()) {
            cut.add(Part.NAMES);
        }
        return new LogFacts(
                records,
                xids,
                ends,
                parameters,
                restorePoints,
                checkpoints,
                newTimelines,
                removals,
                databaseRemovals,
                tablespaceChanges,
                names,
                transactions.largest(),
                damage,
                cut,
                changed.result(lengths.result(MOST_LENGTHS)),
                seam);
    }

    private void log(Lsn lsn, XlogData data) {
        if (data instanceof XlogData.RestorePoint point) {
            add(restorePoints, new LogFacts.RestorePoint(lsn, point.time(), point.name()), Part.RESTORE_POINTS);
        } else if (data instanceof XlogData.Checkpoint checkpoint) {
            add(checkpoints, new LogFacts.Checkpoint(lsn, checkpoint.redo(), checkpoint.time()), Part.CHECKPOINTS);
            if (!checkpoint.timeline().equals(checkpoint.previousTimeline())) {
                add(
                        newTimelines,
                        new LogFacts.NewTimeline(
                                lsn, checkpoint.time(), checkpoint.timeline(), checkpoint.previousTimeline()),
                        Part.NEW_TIMELINES);
            }
        } else if (data instanceof XlogData.ParameterChange change) {
            LogFacts.Parameters own = new LogFacts.Parameters(
                    change.maxConnections(),
                    change.maxWorkerProcesses(),
                    change.maxWalSenders(),
                    change.maxPreparedTransactions(),
                    change.maxLocksPerTransaction());
            parameters = parameters == null ? own : parameters.and(own);
        } else if (data instanceof XlogData.EndOfRecovery end) {
            add(
                    newTimelines,
                    new LogFacts.NewTimeline(lsn, end.time(), end.timeline(), end.previousTimeline()),
                    Part.NEW_TIMELINES);
        }
    }

    private void object(WalRecord record, ObjectData data) {
        Lsn lsn = record.start().lsn();
        if (data instanceof ObjectData.ExclusiveLocks exclusive) {
            exclusive
                    .locks()
                    .forEach(lock -> locks.computeIfAbsent(lock.xid(), xid -> new ArrayList<>())
                            .add(lock.relation()));
        } else if (data instanceof ObjectData.DropDatabase drop) {
            add(
                    databaseRemovals,
                    new LogFacts.DatabaseRemoval(lsn, record.xid(), drop.database()),
                    Part.DATABASE_REMOVALS);
        } else if (data instanceof ObjectData.CreateTablespace create) {
            add(
                    tablespaceChanges,
                    new LogFacts.TablespaceChange(lsn, record.xid(), create.tablespace(), create.location()),
                    Part.TABLESPACE_CHANGES);
        } else if (data instanceof ObjectData.DropTablespace drop) {
            add(
                    tablespaceChanges,
                    new LogFacts.TablespaceChange(lsn, record.xid(), drop.tablespace(), null),
                    Part.TABLESPACE_CHANGES);
        }
    }

    private void ended(EndRecord end) {
        seen(end.xid());
        LogFacts.Ends own =
                new LogFacts.Ends(end.isCommit() ? 1 : 0, end.isCommit() ? 0 : 1, end.time(), end.time(), end.lsn());
        ends = ends == null ? own : ends.and(own);
        List<Long> subtransactions = end.subtransactions().held();
        if (!names.isEmpty() && subtransactions.size() < end.subtransactions().size()) {
            cut.add(Part.NAMES);
        }
        List<Long> locked = forget(end.xid(), subtransactions);
        if (!end.isCommit()) {
            names.removeIf(name -> name.xid() == end.xid() || subtransactions.contains(name.xid()));
            return;
        }
        if (!subtransactions.isEmpty()) {
            names.replaceAll(name -> subtransactions.contains(name.xid())
                    ? new LogFacts.Named(name.lsn(), end.xid(), name.change())
                    : name);
        }
        removal(end, locked);
    }

    private void removal(EndRecord end, List<Long> locked) {
        if (!end.hasAllRemovals()) {
            cut.add(Part.REMOVALS);
        }
        XactData.Completion commit = end.completion();
        if (commit.droppedStatistics().isEmpty() && commit.droppedRelations().isEmpty()) {
            return;
        }
        List<XactData.Statistics> dropped = commit.droppedStatistics().stream()
                .filter(one -> one.kind() == XactData.Statistics.RELATION)
                .toList();
        if (dropped.isEmpty() && commit.droppedRelations().isEmpty()) {
            return;
        }
        long database = dropped.isEmpty()
                ? commit.droppedRelations().get(0).database()
                : dropped.get(0).database();
        add(
                removals,
                new LogFacts.Removal(
                        end.lsn(),
                        end.xid(),
                        commit.time(),
                        database,
                        bounded(dropped.stream()
                                .map(XactData.Statistics::object)
                                .toList()),
                        bounded(locked),
                        bounded(commit.droppedRelations().stream()
                                .map(RelFileLocator::relation)
                                .toList())),
                Part.REMOVALS);
    }

    /**
     * Forgets what was kept for a transaction, because it has ended.
     *
     * @return the relations that it had locked
     */
    private List<Long> forget(long xid, List<Long> subtransactions) {
        transactions.end(xid);
        subtransactions.forEach(transactions::end);
        if (locks.isEmpty()) {
            return List.of();
        }
        Set<Long> locked = new LinkedHashSet<>(locks.getOrDefault(xid, List.of()));
        locks.remove(xid);
        for (Long one : subtransactions) {
            locked.addAll(locks.getOrDefault(one, List.of()));
            locks.remove(one);
        }
        return List.copyOf(locked);
    }

    private void seen(long xid) {
        if (xid == 0) {
            // The record's first bytes, with the ID, are in the previous segment.
            return;
        }
        if (xids == null || !xids.contains(xid)) {
            LogFacts.XidRange own = new LogFacts.XidRange(xid, xid);
            xids = xids == null ? own : xids.and(own);
        }
    }

    private List<Long> bounded(List<Long> relations) {
        if (relations.size() <= mostRelations) {
            return relations;
        }
        cut.add(Part.REMOVALS);
        return relations.subList(0, mostRelations);
    }

    private <T> void add(List<T> all, T one, Part part) {
        if (all.size() < most) {
            all.add(one);
        } else {
            cut.add(part);
        }
    }
}
