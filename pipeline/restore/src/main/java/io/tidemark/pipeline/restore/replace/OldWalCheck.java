package io.tidemark.pipeline.restore.replace;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.StandbySettings;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.ObjectData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.stops.MinimalWal;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import io.tidemark.pipeline.restore.unarchived.WalKeys;
import io.tidemark.pipeline.search.names.BackupNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@link UnarchivedWal} that a plan replays, record by record, and decides what the restored {@code pg_wal} gets.
 * PostgreSQL takes any fault in a file there for the end of the WAL, and is promoted without the commits after it. So the restore
 * must refuse instead. One use.
 */
public final class OldWalCheck {
    private static final String WITHOUT =
            OldCluster.Consent.WITHOUT_OLD_WAL + " restores what the repository has, without its commits";

    private final RestoreRequest request;
    private final Draft draft;
    private final WalSegmentSize size;
    private final UnarchivedWal wal;
    private final List<WalSegmentName> replayed;
    private final LastTransaction.Latest transactions = new LastTransaction.Latest();
    private final Map<Long, String> tablespaces = new LinkedHashMap<>();
    private StandbySettings needed = StandbySettings.NONE;
    /** Where the first record that was read says that the one before it begins. */
    private @Nullable Lsn linkBack;

    private @Nullable Lsn lastRecord;
    private Lsn recordsEnd = Lsn.INVALID;

    public OldWalCheck(RestoreRequest request, Draft draft) {
        this.request = request;
        this.draft = draft;
        this.size = draft.segmentSize();
        this.wal = draft.system().unarchived();
        this.replayed = new ArrayList<>(wal.within(draft.wal(), draft.path(), size));
    }

    /**
     * Fails with {@link RefusedForSafety} or {@link IntegrityFailed} if recovery would end before the target.
     *
     * @param end where recovery ends
     */
    public KeptWal run(ManifestSurvey survey, End end) {
        requireReadable(end);
        try {
            read();
        } catch (IOException e) {
            throw unreadable(e);
        }
        requireJoint();
        return kept(survey);
    }

    private static RefusedForSafety unreadable(IOException why) {
        return new RefusedForSafety("cannot read the WAL of the old cluster: " + SystemWords.of(why), WITHOUT, why);
    }

    /** Where recovery ends. */
    public enum End {
        /** At a record that the plan has found. */
        AT_RECORD,
        /** At the end of the WAL: the target is the latest point, or a time that no later transaction follows. */
        OF_WAL
    }

    private void requireReadable(End end) {
        Path first = wal.unreadable().entrySet().stream()
                .filter(one -> end == End.OF_WAL && isNext(one.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
        if (first == null) {
            return;
        }
        WalKeys keys = wal.reader().keysOf(first);
        KeysFailed lack = keys.lack();
        if (lack != null) {
            throw new RefusedForSafety(
                    "the repository does not have the last WAL of the old cluster, from '" + first
                            + "' on, and pg_tde's key for it is not available: " + lack.getMessage(),
                    "bring back the key server, or say where the key is: cluster.<name>.tde.providers. " + WITHOUT,
                    lack);
        }
        throw new IntegrityFailed(
                "'" + first + "' may hold the last commits, and is damaged: it is not a WAL segment of this cluster"
                        + (keys.files().hasKeys() ? ", or pg_tde has encrypted it with a key that is lost" : ""),
                WITHOUT);
    }

    /** Returns whether a segment would continue the WAL of the plan. */
    private boolean isNext(WalSegmentName segment) {
        return segment.fits(size)
                && !segment.start(size).isBefore(draft.walEnd())
                && draft.path().segmentAt(segment.start(size), size).equals(segment);
    }

    /** Reads each row of segments that follow each other. The repository may have those between two rows. */
    private void read() throws IOException {
        for (int from = 0, to = 1; from < replayed.size(); from = to++) {
            while (to < replayed.size()
                    && replayed.get(to).start(size).equals(replayed.get(to - 1).end(size))) {
                to++;
            }
            List<WalSegmentName> row = replayed.subList(from, to);
            WalEnd end = wal.reader()
                    .read(
                            row.get(0),
                            row.stream().map(this::file).toList(),
                            draft.path().history(),
                            this::take);
            recordsEnd = end.recordsEnd();
            if (end.kind() != WalEnd.Kind.INPUT && goesOnAfter(end, row)) {
                requireTargetBefore(end, row.get(0));
                return;
            }
        }
        if (!replayed.isEmpty()
                && isPosition()
                && !isReached(replayed.get(0))
                && wal.has(requireNonNull(draft.wal().through()))) {
            throw new RefusedForSafety(
                    "the target is not reached: the last record in the WAL of the old cluster "
                            + (lastRecord == null ? "is earlier" : "begins at " + lastRecord),
                    "--latest restores all archived WAL");
        }
    }

    private Path file(WalSegmentName segment) {
        return requireNonNull(wal.segments().get(segment));
    }

    private void take(WalRecord record) {
        if (lastRecord == null && record.start().lsn().isBefore(replayed.get(0).end(size))) {
            linkBack = record.previous();
        }
        if (MinimalWal.beginsWith(record)
                && !record.start().lsn().isBefore(draft.backup().redo())
                && !isTargetPassed(replayed.get(0))) {
            throw new IntegrityFailed(
                    "the old cluster has set wal_level = minimal at "
                            + record.start().lsn() + ", and no recovery gets past that",
                    WITHOUT);
        }
        lastRecord = record.start().lsn();
        transactions.take(record);
        MainData data = MainData.of(record);
        if (data instanceof XlogData.ParameterChange change) {
            needed = needed.or(StandbySettings.of(change));
        } else if (data instanceof ObjectData.CreateTablespace
                && request.destination().lineage() == Destination.Lineage.COPY) {
            throw new RefusedForSafety(
                    "the WAL of the old cluster creates a tablespace at " + lastRecord
                            + ", and a copy would write into its directory",
                    "--same-cluster if the old cluster is no longer running");
        } else if (data instanceof ObjectData.CreateTablespace created
                && record.start().lsn().isBefore(draft.until())) {
            tablespaces.put(created.tablespace(), created.location());
        }
    }

    /** Returns whether the server has written more after the last sound record. A crash leaves at most the rest of one page. */
    private boolean goesOnAfter(WalEnd end, List<WalSegmentName> row) throws IOException {
        WalSegmentName last = row.get(row.size() - 1);
        if (!last.equals(draft.wal().through()) || end.at().isBefore(last.start(size))) {
            return true;
        }
        int page = draft.backup().cluster().walBlockSize();
        Lsn start = last.start(size);
        Path file = file(last);
        long ending = end.at().alignedDown(page).distanceFrom(start);
        // After a restart, pg_tde goes on under a new key. Without that key, its pages look like the end of the WAL.
        long next = ending < size.bytes() && wal.reader().isOwnPage(file, ending) ? ending + page : ending;
        boolean goesOn = next < size.bytes() && !wal.reader().isUnwritten(file, next);
        for (long offset = ending + page; offset < size.bytes() && !goesOn; offset += page) {
            goesOn = wal.reader().isOwnPage(file, offset);
        }
        // A server that still runs may have written this page just now.
        return goesOn
                && ServerSigns.serverUsing(requireNonNull(file.getParent())).isEmpty();
    }

    private void requireTargetBefore(WalEnd damage, WalSegmentName first) {
        if (!isTargetPassed(first)) {
            throw new IntegrityFailed(
                    "the WAL of the old cluster in '" + file(first).getParent()
                            + "' is damaged, and goes on after the damage: " + damage.why()
                            + (wal.reader().keysOf(file(first)).files().hasKeys()
                                    ? ". Or pg_tde has encrypted the rest with a key that is lost"
                                    : ""),
                    (lastRecord == null ? "" : "--lsn " + lastRecord + " restores all that comes before the damage. ")
                            + WITHOUT);
        }
        // PostgreSQL would archive the damaged segment, and later restores would stop at it.
        replayed.removeIf(segment -> segment.start(size).isAfter(recordsEnd));
    }

    private boolean isTargetPassed(WalSegmentName first) {
        LastTransaction.End last = transactions.end();
        return switch (request.goal().target().kind()) {
            case LATEST -> false;
            case TIME -> last != null && !last.replacesTargetOf(request.goal());
            case IMMEDIATE, LSN, XID, NAME -> isReached(first);
        };
    }

    private boolean isPosition() {
        return request.goal().target().kind() == RecoveryTarget.Kind.LSN;
    }

    /** PostgreSQL stops at the first record that begins at the target's position or after it. */
    private boolean isReached(WalSegmentName first) {
        return !draft.until().plus(-1).isAfter(lastRecord == null ? first.start(size) : lastRecord);
    }

    /** Fails if the first segment belongs to another history than the archived one before it. */
    private void requireJoint() {
        WalSegmentName before = draft.archivedThrough();
        if (linkBack == null || before == null || replayed.isEmpty()) {
            return;
        }
        AtomicReference<@Nullable Lsn> last = new AtomicReference<>();
        boolean known = await(draft.log()
                .records(before, record -> last.set(record.start().lsn()))
                // The last record may be longer than a segment, and is not read then.
                .map(end -> end.kind() != WalEnd.Kind.INPUT)
                .defaultIfEmpty(true)
                .onErrorReturn(Unreadable::isFromRepository, false)
                .onErrorMap(IOException.class, OldWalCheck::unreadable));
        if (known && last.get() != null && !Objects.equals(linkBack, last.get())) {
            throw new RefusedForSafety(
                    "'" + file(replayed.get(0)) + "' does not continue segment " + before
                            + " of the repository: one of them is damaged, or the server was set back",
                    WITHOUT);
        }
    }

    private KeptWal kept(ManifestSurvey survey) {
        Map<WalFileName, Path> placed = new LinkedHashMap<>();
        Set<WalFileName> ready = new HashSet<>();
        for (WalSegmentName segment : replayed) {
            // The backup of a stopped directory has its last segment itself. The old cluster may have more of it, or
            // less.
            if (!survey.ownWal().contains(segment)
                    || !recordsEnd.isBefore(draft.backup().stop().lsn())) {
                placed.put(new WalFileName.Segment(segment), file(segment));
                if (!recordsEnd.isBefore(segment.end(size)) || !segment.equals(replayed.get(replayed.size() - 1))) {
                    ready.add(new WalFileName.Segment(segment));
                }
            }
        }
        draft.segmentsAtBranchPoint()
                .filter(wal::has)
                .forEach(segment -> placed.put(new WalFileName.Segment(segment), file(segment)));
        wal.companions().forEach((name, file) -> {
            placed.put(name, file);
            ready.add(name);
        });
        return new KeptWal(placed, ready, needed, tablespaces, wal);
    }

    /**
     * Fails if the old cluster has WAL that a search of the archive for a DROP or a TRUNCATE should have seen. Blocks.
     *
     * @throws RefusedForSafety if that WAL removes a table or a database, or may do so
     */
    public static void requireNoLaterDrop(UnarchivedWal wal) {
        String what = "";
        if (!wal.unreadable().isEmpty() || !wal.timelines().isEmpty()) {
            what = "may drop something";
        }
        for (WalSegmentName segment : wal.segments().keySet()) {
            LogInspector inspector = new LogInspector();
            readRecords(wal, segment, inspector::accept);
            LogFacts facts = inspector.facts(List.of());
            if (!facts.removals().isEmpty()) {
                LogFacts.Removal last = facts.removals().get(facts.removals().size() - 1);
                what = "drops, truncates or rewrites something in transaction " + last.xid() + " at "
                        + TargetTime.setting(last.time());
            } else if (!facts.databaseRemovals().isEmpty()) {
                what = "drops a database in transaction "
                        + facts.databaseRemovals().get(0).xid();
            }
        }
        if (!what.isEmpty()) {
            throw new RefusedForSafety(
                    "--before has searched the archive, but the old cluster has later WAL, which " + what,
                    "start the old server and shut it down again, so that it archives this WAL; or give --xid with --exclusive. "
                            + OldCluster.Consent.WITHOUT_OLD_WAL + " takes what the archive shows");
        }
    }

    /**
     * Fails if the old cluster has WAL that a search of the archive for a DELETE or an UPDATE should have seen. Blocks.
     *
     * @param found the position that the search has found
     * @throws RefusedForSafety if that WAL changes rows of any table of the database in this way, or may do so
     */
    public static void requireNoLaterRows(UnarchivedWal wal, RowChange.Kind kind, long database, Lsn found) {
        AtomicBoolean changes = new AtomicBoolean(
                !wal.unreadable().isEmpty() || !wal.timelines().isEmpty());
        for (WalSegmentName segment : wal.segments().keySet()) {
            readRecords(wal, segment, record -> {
                RowChange change = RowChange.of(record);
                if (change != null
                        && change.kind() == kind
                        && change.file().database() == database
                        && change.file().relation() >= BackupNames.FIRST_OF_USERS) {
                    changes.set(true);
                }
            });
        }
        if (changes.get()) {
            throw new RefusedForSafety(
                    "--before has searched the archive, but the old cluster has later WAL, in which rows of that table may be "
                            + kind.name().toLowerCase(Locale.ROOT),
                    "start the old server and shut it down again, so that it archives this WAL; or take what was found: --lsn "
                            + found + " --exclusive instead of --before");
        }
    }

    private static void readRecords(UnarchivedWal wal, WalSegmentName segment, Consumer<WalRecord> records) {
        try {
            wal.records(segment, records);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }
}
