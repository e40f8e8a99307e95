package io.tidemark.pipeline.search.rows;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.search.names.CatalogCommit;
import io.tidemark.pipeline.search.names.DdlReading;
import io.tidemark.pipeline.search.names.LoggedOutcomes;
import io.tidemark.pipeline.search.names.NameSources;
import io.tidemark.pipeline.search.names.NameSources.Stretch;
import io.tidemark.pipeline.search.names.TableNames;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** Counts changed rows along one path through the timelines. For one thread. */
public final class RowSearch {

    /** Limit for the segments that are read to count the rows of one transaction. */
    private static final int MOST_OF_ONE = 128;

    private static final int MOST_DOUBTS = 5;

    private final ArchivedLog log;
    private final WalSegmentSize size;
    private final Inventory inventory;
    private final NameSources sources;
    private final List<LogSpan> way;
    private @Nullable Loaded loaded;

    /** The names that were read last. The largest transactions are usually in the same stretch. */
    private record Loaded(Stretch stretch, Lsn until, DdlReading ddl) {}

    /**
     * What a search could not see.
     *
     * @param isKnown whether any table had the wanted name
     * @param doubts why there may be more transactions, each as the end of a sentence. Segments that cannot be read are named by {@link
     *     ArchivedLog#unreadable}.
     */
    public record Searched(boolean isKnown, List<String> doubts) {
        public Searched {
            doubts = List.copyOf(doubts);
        }
    }

    /**
     * The rows and the DDL of one transaction.
     *
     * @param isComplete false if only a part of its WAL was read
     */
    public record Counted(List<TableRows> tables, TransactionDdl ddl, boolean isComplete) {
        public Counted {
            tables = List.copyOf(tables);
        }
    }

    /**
     * @param way spans of the path, the oldest first, without overlaps
     * @param cpu runs the reading of names out of backups
     */
    public RowSearch(ArchivedLog log, Inventory inventory, List<LogSpan> way, Scheduler cpu) {
        this.log = log;
        this.size = log.segmentSize();
        this.inventory = inventory;
        this.sources = new NameSources(log, inventory, cpu);
        this.way = List.copyOf(way);
    }

    /**
     * Passes on each transaction that has changed a table and committed, in the order of the log. So it does with each one whose rows may belong
     * to that table.
     *
     * @param from earlier records are not counted, even if their transaction commits later
     * @param to is not included; {@link LogSpan#END} for all
     */
    public Searched ofTable(WantedRows wanted, Lsn from, Lsn to, Consumer<CommittedRows> commits) {
        List<Stretch> stretches = stretches(from, to).stream()
                .filter(stretch -> !spans(stretch, to).isEmpty())
                .toList();
        if (stretches.isEmpty()) {
            return new Searched(/* isKnown= */ false, List.of());
        }
        Stretch last = stretches.get(stretches.size() - 1);
        DdlReading lastNames = names(last, earlier(to, last.end()));
        Set<TableNames.Id> atTheEnd = lastNames.names().named(wanted.table()).until().entrySet().stream()
                .filter(table -> table.getValue().equals(LogSpan.END))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        OpenTransactions open = new OpenTransactions();
        Set<String> doubts = new LinkedHashSet<>();
        boolean isKnown = false;
        TableReading before = null;
        for (Stretch stretch : stretches) {
            Lsn end = earlier(to, stretch.end());
            DdlReading names = stretch.equals(last) ? lastNames : names(stretch, end);
            Header backup = stretch.backup();
            if (backup != null && !names.names().hasStoredNames()) {
                doubts.add("the names of tables cannot be read from backup " + backup.label());
            }
            TableReading reading = new TableReading(log, wanted, stretch, names, atTheEnd, open);
            if (before != null) {
                reading.follow(before);
            }
            before = reading;
            read(spans(stretch, to), found -> reading.read(found, later(from, stretch.from()), end, commits), doubts);
            isKnown |= reading.knowsTheName();
        }
        List<String> shown = new ArrayList<>(doubts.stream().limit(MOST_DOUBTS).toList());
        if (to.equals(LogSpan.END)) {
            open.lastRunning(new LoggedOutcomes(log, way))
                    .ifPresent(xid -> shown.add("transaction " + xid
                            + " may have changed the table too, and its end is not in the archive"));
        }
        return new Searched(isKnown, shown);
    }

    /** Describes the segments that are missing from a position on, each as the end of a sentence. */
    public Set<String> gapsFrom(Lsn from) {
        Set<String> gaps = new LinkedHashSet<>();
        read(LogSpan.between(way, from, LogSpan.END, size), found -> Optional.empty(), gaps);
        return gaps;
    }

    private List<LogSpan> spans(Stretch stretch, Lsn to) {
        return LogSpan.between(way, stretch.namesFrom(), earlier(to, stretch.end()), size);
    }

    /** Offers each segment to a reading, and notes those that are missing or damaged. */
    private void read(List<LogSpan> spans, Function<SegmentLog, Optional<WalEnd>> reading, Set<String> doubts) {
        AtomicReference<Lsn> expected =
                new AtomicReference<>(spans.get(0).first().start(size));
        awaitEach(log.forwards(spans, LogQuestion.ANYTHING), found -> {
            missing(
                            expected.getAndSet(found.segment().end(size)),
                            found.segment().start(size))
                    .ifPresent(doubts::add);
            reading.apply(found)
                    .filter(early -> early.kind() != WalEnd.Kind.INPUT && early.kind() != WalEnd.Kind.UNWRITTEN)
                    .ifPresent(early -> doubts.add("segment " + found.segment() + " is damaged: " + early.why()));
        });
        missing(
                        requireNonNull(expected.get()),
                        spans.get(spans.size() - 1).last().end(size))
                .ifPresent(doubts::add);
    }

    /** Describes the segments from one position up to another, which a search did not get, unless they have all expired. */
    private Optional<String> missing(Lsn from, Lsn to) {
        return !from.isBefore(to)
                ? Optional.empty()
                : LogSpan.names(LogSpan.between(way, from, to, size), size)
                        .filter(segment -> !inventory.expiredWal().isRemoved(segment))
                        .findFirst()
                        .map(segment -> "segment " + segment + " is missing or cannot be read");
    }

    /**
     * Counts the rows of one transaction in all tables, and finds its DDL.
     *
     * @param xids of the transaction and of its subtransactions
     * @param first where its first record begins
     * @param last where its last record begins
     */
    public Counted ofTransaction(NavigableSet<Long> xids, Lsn first, Lsn last) {
        OneTransaction found = new OneTransaction(xids, first, last);
        TransactionDdl ddl = TransactionDdl.NONE;
        int left = MOST_OF_ONE;
        boolean isComplete = true;
        for (Stretch stretch : stretches(first, last.plus(1))) {
            Lsn begin = later(first, stretch.from());
            Lsn end = earlier(last.plus(1), stretch.end());
            List<LogSpan> spans = LogSpan.between(way, begin, end, size);
            List<SegmentLog> all = awaitList(log.forwards(spans, LogQuestion.ANYTHING));
            List<WalSegmentName> read = new ArrayList<>();
            for (SegmentLog segment : all) {
                boolean hasTheEnd = segment.segment().end(size).isAfter(last);
                if (hasTheEnd || (mayHave(segment.facts(), xids) && left-- > 0)) {
                    read.add(segment.segment());
                }
            }
            isComplete &= left >= 0
                    && all.size()
                            == spans.stream()
                                    .mapToLong(span -> span.count(size))
                                    .sum();
            if (read.isEmpty()) {
                continue;
            }
            DdlReading names = names(stretch, end);
            read.forEach(segment -> awaitDone(log.records(segment, record -> {
                if (!record.start().lsn().isBefore(begin)
                        && record.start().lsn().isBefore(end)) {
                    found.take(record, names.names());
                }
            })));
            if (found.commit != null) {
                ddl = new DdlOfCommit(log, way, stretch, last).find(found.commit, names, found.catalogs);
            }
        }
        return new Counted(found.rows(), ddl, isComplete);
    }

    /** Collects the records of one transaction. */
    private static final class OneTransaction {
        private final NavigableSet<Long> xids;
        private final Lsn first;
        private final Lsn last;
        private final OpenTransactions open = new OpenTransactions();
        private final CatalogRows catalogs = new CatalogRows();

        /** Null until the commit has come, and if it changes no catalog. */
        private @Nullable CatalogCommit commit;

        OneTransaction(NavigableSet<Long> xids, Lsn first, Lsn last) {
            this.xids = xids;
            this.first = first;
            this.last = last;
        }

        void take(WalRecord record, TableNames names) {
            Lsn at = record.start().lsn();
            if (at.equals(last)) {
                commit = EndRecord.of(record)
                        .flatMap(end -> CatalogCommit.of(record, end))
                        .orElse(null);
            }
            RowChange change = xids.contains(record.xid()) ? RowChange.of(record) : null;
            if (change == null) {
                return;
            }
            catalogs.add(change);
            TableNames.Owner owner = names.ownerOf(change.file(), at);
            if (owner != null && !open.completesMove(record.xid(), change)) {
                open.of(xids.first(), new OpenTransactions.Part(owner, first), names, at, Belonging.WANTED)
                        .add(change, names, at, Belonging.WANTED);
            }
        }

        List<TableRows> rows() {
            return CountedRows.named(CountedRows.summed(open.end(List.of(xids.first()))));
        }
    }

    private static boolean mayHave(LogFacts facts, NavigableSet<Long> xids) {
        LogFacts.XidRange range = facts.xids();
        return range != null
                && !xids.subSet(range.least(), true, range.greatest(), true).isEmpty();
    }

    private List<Stretch> stretches(Lsn from, Lsn to) {
        return sources.stretches(way).stream()
                .filter(stretch -> later(from, stretch.from()).isBefore(earlier(to, stretch.end())))
                .toList();
    }

    private DdlReading names(Stretch stretch, Lsn until) {
        Loaded known = loaded;
        if (known != null && known.stretch().equals(stretch) && !known.until().isBefore(until)) {
            return known.ddl();
        }
        DdlReading names = sources.ddl(way, stretch, until);
        loaded = new Loaded(stretch, until, names);
        return names;
    }

    private static Lsn later(Lsn a, Lsn b) {
        return a.isAfter(b) ? a : b;
    }

    private static Lsn earlier(Lsn a, Lsn b) {
        return a.isBefore(b) ? a : b;
    }
}
