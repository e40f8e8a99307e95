package io.tidemark.pipeline.search.find;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.recovery.WalTimes;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.server.ServerAnswer;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.search.rows.RowSearch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds events in the archived WAL of one cluster to which a restore can go. It searches all timelines, and reports an event once if two timelines
 * share it. Missing segments are skipped, and so are those that cannot be read or decrypted, which {@link Reach} names. So an empty result does not
 * prove that nothing happened.
 */
public final class LogSearch {
    private static final int MOST_LOOKED_AT = 64;

    private final ArchivedLog log;
    private final List<ArchivedPath> paths;

    /** Only the searches that need names use it, and of those only one may run at a time. */
    private final Inventory inventory;

    private LogSearch(ArchivedLog log, Inventory inventory, List<ArchivedPath> paths) {
        this.inventory = inventory;
        this.log = log;
        this.paths = List.copyOf(paths);
    }

    /**
     * The period that the readable WAL covers.
     *
     * @param from when the first transaction ended; null if none did
     * @param to when the last transaction ended; null if none did
     * @param unreadable segments that searches have skipped because they are damaged or their key is missing, each with the reason
     */
    public record Reach(
            SystemIdentifier system,
            @Nullable Instant from,
            @Nullable Instant to,
            @Json.Hidden SortedMap<WalSegmentName, String> unreadable) {}

    /**
     * Returns a search in the repository's WAL; empty if it has no WAL.
     *
     * @param wanted the cluster's system identifier; null for the newest cluster that has WAL
     */
    public static Optional<LogSearch> of(Repository repository, @Nullable SystemIdentifier wanted) {
        return awaitOptional(ArchivedLog.of(repository, wanted)).map(LogSearch::of);
    }

    static LogSearch of(ArchivedLog log) {
        return of(log, new Inventory(log.objects(), log.system()));
    }

    /** For a caller that has an inventory of the same system already. */
    public static LogSearch of(ArchivedLog log, Inventory inventory) {
        List<ArchivedPath> paths = ArchivedPath.all(log, inventory, new WalEnds(log).spans(null));
        return new LogSearch(
                log.withLongPrepared(paths.stream().map(ArchivedPath::spans).toList()), inventory, paths);
    }

    /** Does the same for a caller that has listed all WAL, which spares the requests for the ends of timelines and for expired segments. */
    static LogSearch ofListed(WalView wal, WalSegmentSize size) {
        ArchivedLog log = wal.log(size).ofListed(wal.model(size).timelines().wal()::contains);
        return new LogSearch(log, wal.system(), ArchivedPath.all(log, wal.system(), wal.spans(size)));
    }

    /** Returns the same search without segments that have not been inspected yet. It answers sooner, since it need not read them. */
    LogSearch ofInspected() {
        return new LogSearch(log.ofInspected(), inventory, paths);
    }

    /** Returns the same search with a limit for the segments that are not indexed; see {@link ArchivedLog#asking}. */
    LogSearch asking(Predicate<WalSegmentName> unindexed) {
        return new LogSearch(log.asking(unindexed), inventory, paths);
    }

    /** Returns whether the search of {@link #ofInspected} has skipped segments. */
    boolean hasPassedOver() {
        return log.hasPassedOver();
    }

    /** Returns the WAL on the way to the newest timeline. */
    private List<LogSpan> newest() {
        return paths.isEmpty() ? List.of() : paths.get(0).spans();
    }

    /** Returns the period that the readable WAL covers. */
    public Reach reach() {
        var ends = await(Mono.zip(
                first(log.forwards(newest(), LogSearch::hasEnds)), first(log.backwards(newest(), LogSearch::hasEnds))));
        return new Reach(
                log.system(),
                ends.getT1().map(LogFacts.Ends::from).orElse(null),
                ends.getT2().map(LogFacts.Ends::to).orElse(null),
                new TreeMap<>(log.unreadable()));
    }

    /** Returns where the WAL of the newest timeline ends; empty if there is none. */
    public Optional<SearchEnd> end(ServerAnswer server) {
        return paths.stream().findFirst().map(path -> SearchEnd.of(log, path, server));
    }

    private static boolean hasEnds(LogFacts facts) {
        return facts.ends() != null;
    }

    private static Mono<Optional<LogFacts.Ends>> first(Flux<SegmentLog> segments) {
        return segments.next().mapNotNull(found -> found.facts().ends()).singleOptional();
    }

    /** Returns when the last transaction on the newest timeline was committed; empty if there is none. */
    Optional<Instant> lastCommit() {
        return new WalTimes(log).lastCommit(newest());
    }

    /** Returns the commits that are next to a time, ordered by time: at most {@code most} before and {@code most} after it. */
    public List<LogEvent> commits(Instant time, int most) {
        return NearestCommits.of(
                        paths.stream().map(path -> near(path, time, most)).toList(), most)
                .stream()
                .map(this::along)
                .toList();
    }

    /** Collects the commits next to a time on one path. After the newest segment with a commit before that time, only later commits follow. */
    private NearestCommits near(ArchivedPath path, Instant time, int most) {
        NearestCommits near = new NearestCommits(time, most, path);
        AtomicReference<@Nullable WalSegmentName> newest = new AtomicReference<>();
        awaitFirst(log.backwards(path.own(), facts -> hasCommit(facts, time)), found -> {
            newest.compareAndSet(null, found.segment());
            awaitDone(log.records(found.segment(), near));
            return near.isFullBefore();
        });
        WalSegmentName read = newest.get();
        if (!near.isFullAfter()) {
            List<LogSpan> rest = read == null ? path.own() : ArchivedPath.behind(path.own(), read, path.size());
            awaitFirst(log.forwards(rest, facts -> hasCommit(facts, Instant.MAX)), found -> {
                awaitDone(log.records(found.segment(), near));
                return near.isFullAfter();
            });
        }
        return near;
    }

    /** Returns whether the segment may have a commit up to that time. If the segment's last record continues in the next segment, that record may be the only commit. */
    private static boolean hasCommit(LogFacts facts, Instant until) {
        LogFacts.Ends ends = facts.ends();
        boolean isCut = facts.isCut(LogFacts.Part.ENDS);
        return ends == null
                ? isCut
                : (ends.commits() > 0 || isCut) && !ends.from().isAfter(until);
    }

    /** Returns whether all WAL between two records is archived. Only the first segments between them are checked. */
    boolean isWhole(WalLocation earlier, WalLocation later) {
        int bytes = log.segmentSize().bytes();
        Lsn from = earlier.lsn().alignedDown(bytes).plus(bytes);
        long segments = Math.min(MOST_LOOKED_AT, later.lsn().alignedDown(bytes).distanceFrom(from) / bytes);
        return paths.stream()
                .filter(path -> segments > 0 && path.contains(earlier) && path.contains(later))
                .limit(1)
                .allMatch(path ->
                        await(log.forwards(path.between(from, from.plus(segments * bytes)), LogQuestion.ANYTHING)
                                        .count())
                                == segments);
    }

    /**
     * Returns the newest restore points, ordered by time.
     *
     * @param name null for all names
     */
    List<LogEvent> restorePoints(@Nullable String name, TimeWindow window, int most) {
        Predicate<LogFacts.RestorePoint> wanted =
                point -> (name == null || name.equals(point.name())) && window.contains(point.time());
        LogQuestion question = facts -> facts.isCut(LogFacts.Part.RESTORE_POINTS)
                || facts.restorePoints().stream().anyMatch(wanted);
        return lastOf(most, path -> {
            List<LogEvent> events = new ArrayList<>();
            awaitFirst(log.backwards(path.own(), question), found -> {
                events.addAll(
                        0,
                        restorePoints(found).stream()
                                .filter(wanted)
                                .map(point -> new LogEvent(
                                        LogEvent.Kind.RESTORE_POINT,
                                        path.at(point.lsn()),
                                        0,
                                        point.time(),
                                        List.of(point.name()),
                                        null))
                                .toList());
                return events.size() >= most;
            });
            return events.stream().skip(Math.max(0, events.size() - most));
        });
    }

    private List<LogFacts.RestorePoint> restorePoints(SegmentLog found) {
        if (!found.facts().isCut(LogFacts.Part.RESTORE_POINTS)) {
            return found.facts().restorePoints();
        }
        List<LogFacts.RestorePoint> all = new ArrayList<>();
        awaitDone(log.records(found.segment(), record -> {
            if (MainData.of(record) instanceof XlogData.RestorePoint point) {
                all.add(new LogFacts.RestorePoint(record.start().lsn(), point.time(), point.name()));
            }
        }));
        return all;
    }

    /**
     * Returns the newest drops and truncations, ordered by time.
     *
     * @param cpu runs the reading of relation names out of backups
     */
    List<LogEvent> losses(WantedName wanted, TimeWindow window, int most, Scheduler cpu) {
        LossSearch search = new LossSearch(log, inventory, cpu);
        return lastOf(most, path -> search.newestFirst(path, wanted, window).limit(most));
    }

    /**
     * Returns the newest drops and truncations, also of columns, ordered by time. WAL that has not been inspected yet is skipped.
     *
     * @param segments how many of the newest segments are searched
     */
    public List<LogEvent> newestLosses(int segments, int most) {
        TimeWindow window = new TimeWindow(sinceLast(segments), Instant.MAX);
        LossSearch search =
                new LossSearch(log.ofInspected(), inventory, log.objects().cpu());
        return lastOf(most, path -> search.ofAllKinds(path, window, most));
    }

    /** Returns the transactions that inserted, updated and deleted the most rows of a table: at most {@code most} of each kind. */
    LogQuery.Found changes(WantedName table, TimeWindow window, int most, Scheduler cpu) {
        TableSearch search = new TableSearch(table, window, most);
        paths.forEach(path -> search.along(path, log, new RowSearch(log, inventory, path.spans(), cpu)));
        return search.found(at -> paths.size() < 2 ? null : along(at));
    }

    /** Returns the newest events of all paths, ordered by time. */
    private List<LogEvent> lastOf(int most, Function<ArchivedPath, Stream<LogEvent>> events) {
        List<LogEvent> all = paths.stream()
                .flatMap(events)
                .map(this::along)
                .distinct()
                .sorted(LogEvent.BY_TIME)
                .toList();
        return all.subList(Math.max(0, all.size() - most), all.size());
    }

    /**
     * Returns the earliest end of a transaction in the last segments of the newest timeline, so that a question can be limited to those. Returns
     * {@link Instant#MIN} if there are not more segments than that.
     */
    Instant sinceLast(int segments) {
        List<LogSpan> spans = newest();
        WalSegmentSize size = log.segmentSize();
        long bytes = (long) segments * size.bytes();
        Lsn end = spans.isEmpty()
                ? Lsn.INVALID
                : spans.get(spans.size() - 1).last().end(size);
        if (spans.isEmpty() || !end.isAfter(spans.get(0).first().start(size).plus(bytes))) {
            return Instant.MIN;
        }
        return await(first(
                        log.forwards(LogSpan.between(spans, end.plus(-bytes), LogSpan.END, size), LogSearch::hasEnds)))
                .map(LogFacts.Ends::from)
                .orElse(Instant.MIN);
    }

    /** Returns the transactions that had a number, the oldest first. There is more than one only if transaction numbers have wrapped around. */
    List<WrittenTransaction> transactions(long xid) {
        return onAllPaths(search -> search.of(xid))
                .sorted(Comparator.comparing(found -> found.last().lsn()))
                .toList();
    }

    /** Returns the transactions that wrote the most WAL in a period, ordered by where they ended in the log. */
    List<WrittenTransaction> biggest(TimeWindow window, int most) {
        return onAllPaths(search -> search.biggest(window, most))
                .sorted(Comparator.comparingLong(WrittenTransaction::bytes).reversed())
                .limit(most)
                .sorted(Comparator.comparing(found -> found.last().lsn()))
                .toList();
    }

    private Stream<WrittenTransaction> onAllPaths(Function<TransactionSearch, List<WrittenTransaction>> question) {
        Map<WalLocation, WrittenTransaction> all = new LinkedHashMap<>();
        for (ArchivedPath path : paths) {
            question.apply(new TransactionSearch(
                            log,
                            path,
                            new RowSearch(
                                    log, inventory, path.spans(), log.objects().cpu())))
                    .forEach(found ->
                            all.putIfAbsent(found.last(), paths.size() < 2 ? found : found.along(along(found.last()))));
        }
        return all.values().stream();
    }

    /** Adds the timeline that a restore must follow, if there are several. */
    private LogEvent along(LogEvent event) {
        return paths.size() < 2 ? event : event.along(along(event.at()));
    }

    private TimelineId along(WalLocation location) {
        return paths.stream()
                .filter(path -> path.contains(location))
                .findFirst()
                .map(ArchivedPath::timeline)
                .orElse(location.timeline());
    }
}
