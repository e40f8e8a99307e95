package io.tidemark.pipeline.inspect.find;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogQuestion;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.log.LogSpan.Order;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.catalog.names.WantedName;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XlogData;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds events in the archived WAL of one cluster to which a restore can go. It searches all timelines, and reports an event
 * once if two timelines share it. Missing segments are skipped, and so are those
 * that cannot be read or decrypted, which {@link Reach} names. So an empty result
 * does not prove that nothing happened.
 */
public final class LogSearch {
    private static final int MOST_LOOKED_AT = 64;

    private final SealedObjects objects;
    private final ArchivedLog log;
    private final List<ArchivedPath> paths;

    private LogSearch(SealedObjects objects, ArchivedLog log, List<ArchivedPath> paths) {
        this.objects = objects;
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
            SortedMap<WalSegmentName, String> unreadable) {}

    /**
     * Returns a search in the repository's WAL; empty if it has no WAL.
     *
     * @param wanted the cluster's system identifier; null for the newest cluster that has WAL
     */
    public static Mono<LogSearch> of(Repository repository, @Nullable SystemIdentifier wanted) {
        return ArchivedLog.of(repository, wanted).flatMap(log -> of(repository.objects(), log));
    }

    static Mono<LogSearch> of(SealedObjects objects, ArchivedLog log) {
        return log.spans()
                .flatMap(spans -> TimelinePaths.of(objects, log, spans))
                .map(paths -> new LogSearch(objects, log, paths));
    }

    /**
     * Returns the same search without segments that have not been inspected yet. It answers sooner, since it need not read
     * them.
     */
    public LogSearch ofInspected() {
        return new LogSearch(objects, log.ofInspected(), paths);
    }

    /** Returns whether the search of {@link #ofInspected} has skipped segments. */
    public boolean hasPassedOver() {
        return log.hasPassedOver();
    }

    /** Returns the period that the readable WAL covers. */
    public Mono<Reach> reach() {
        return Mono.zip(
                end(Order.OLDEST_FIRST).map(found -> List.of(found.from())).defaultIfEmpty(List.of()),
                end(Order.NEWEST_FIRST).map(found -> List.of(found.to())).defaultIfEmpty(List.of()),
                (from, to) -> new Reach(
                        log.system(),
                        from.isEmpty() ? null : from.get(0),
                        to.isEmpty() ? null : to.get(0),
                        new TreeMap<>(log.unreadable())));
    }

    private Mono<LogFacts.Ends> end(Order order) {
        return Flux.fromIterable(paths)
                .take(1)
                .transform(inTurn(path -> search(path.spans(), order, facts -> facts.ends() != null), 1))
                .next()
                .mapNotNull(found -> found.facts().ends());
    }

    /** Returns when the last transaction on the newest timeline was committed; empty if there is none. */
    public Mono<Instant> lastCommit() {
        return Flux.fromIterable(paths)
                .take(1)
                .transform(inTurn(
                        path -> search(path.spans(), Order.NEWEST_FIRST, facts -> hasCommit(facts, Instant.MAX))
                                .transform(inTurn(found -> lastCommit(path, found), 1)),
                        1))
                .next();
    }

    private Mono<Instant> lastCommit(ArchivedPath path, SegmentLog found) {
        LogFacts.Ends ends = found.facts().ends();
        if (ends != null && ends.aborts() == 0 && !found.facts().isCut(LogFacts.Part.ENDS)) {
            return Mono.just(ends.to());
        }
        return Mono.defer(() -> {
            NearestCommits last = new NearestCommits(Instant.MAX, 1, path);
            return read(found, last)
                    .then(Mono.defer(() -> Mono.justOrEmpty(NearestCommits.of(List.of(last), 1).stream()
                            .map(LogEvent::time)
                            .findFirst())));
        });
    }

    /** Returns the commits that are next to a time, ordered by time: at most {@code most} before and {@code most} after it. */
    public Mono<List<LogEvent>> commits(Instant time, int most) {
        return Flux.fromIterable(paths)
                .transform(inTurn(path -> near(path, new NearestCommits(time, most, path)), 1))
                .collectList()
                .map(near ->
                        NearestCommits.of(near, most).stream().map(this::along).toList());
    }

    /** Returns whether all WAL between two records is archived. Only the first segments between them are checked. */
    public Mono<Boolean> isWhole(WalLocation earlier, WalLocation later) {
        WalSegmentSize size = log.segmentSize();
        Lsn from = earlier.lsn().alignedDown(size.bytes()).plus(size.bytes());
        Lsn to = later.lsn().alignedDown(size.bytes());
        long segments = Math.min(MOST_LOOKED_AT, to.distanceFrom(from) / size.bytes());
        return Flux.fromIterable(paths)
                .filter(path -> segments > 0 && path.contains(earlier) && path.contains(later))
                .take(1)
                .transform(inTurn(
                        path -> log.search(
                                        path.between(from, from.plus(segments * size.bytes()), size),
                                        Order.OLDEST_FIRST,
                                        LogQuestion.ANYTHING)
                                .count(),
                        1))
                .next()
                .map(there -> there == segments)
                .defaultIfEmpty(true);
    }

    /**
     * Collects the commits next to a time on one path. After the newest segment with a commit before that time, only later
     * commits follow.
     */
    private Mono<NearestCommits> near(ArchivedPath path, NearestCommits near) {
        LogQuestion before = facts -> hasCommit(facts, near.time());
        return search(path.own(), Order.NEWEST_FIRST, before)
                .transform(inTurn(found -> read(found, near), 1))
                .takeUntil(found -> near.isFullBefore())
                .map(SegmentLog::segment)
                .reduce((newest, older) -> newest)
                .map(newest -> ArchivedPath.behind(path.own(), newest, log.segmentSize()))
                .defaultIfEmpty(path.own())
                .flatMapMany(rest -> near.isFullAfter()
                        ? Flux.empty()
                        : search(rest, Order.OLDEST_FIRST, facts -> hasCommit(facts, Instant.MAX)))
                .transform(inTurn(found -> read(found, near), 1))
                .takeUntil(found -> near.isFullAfter())
                .then(Mono.just(near));
    }

    /**
     * Returns whether the segment may have a commit up to that time. If the segment's last record continues in the next
     * segment, that record may be the only commit.
     */
    private static boolean hasCommit(LogFacts facts, Instant until) {
        LogFacts.Ends ends = facts.ends();
        boolean isCut = facts.isCut(LogFacts.Part.ENDS);
        return ends == null
                ? isCut
                : (ends.commits() > 0 || isCut) && !ends.from().isAfter(until);
    }

    private Mono<SegmentLog> read(SegmentLog found, NearestCommits near) {
        return log.records(found.segment(), near).then(Mono.just(found));
    }

    /**
     * Returns the newest restore points, ordered by time.
     *
     * @param name null for all names
     */
    public Mono<List<LogEvent>> restorePoints(@Nullable String name, TimeWindow window, int most) {
        Predicate<LogFacts.RestorePoint> wanted =
                point -> (name == null || name.equals(point.name())) && window.contains(point.time());
        LogQuestion question = facts -> facts.isCut(LogFacts.Part.RESTORE_POINTS)
                || facts.restorePoints().stream().anyMatch(wanted);
        return newest(
                question,
                (path, found) -> restorePoints(found)
                        .map(points -> points.stream()
                                .filter(wanted)
                                .map(point -> new LogEvent(
                                        LogEvent.Kind.RESTORE_POINT,
                                        path.at(point.lsn()),
                                        0,
                                        point.time(),
                                        List.of(point.name()),
                                        null))
                                .toList()),
                most);
    }

    private Mono<List<LogFacts.RestorePoint>> restorePoints(SegmentLog found) {
        if (!found.facts().isCut(LogFacts.Part.RESTORE_POINTS)) {
            return Mono.just(found.facts().restorePoints());
        }
        return Mono.defer(() -> {
            List<LogFacts.RestorePoint> all = new ArrayList<>();
            return log.records(found.segment(), record -> {
                        if (MainData.of(record) instanceof XlogData.RestorePoint point) {
                            all.add(new LogFacts.RestorePoint(record.start().lsn(), point.time(), point.name()));
                        }
                    })
                    .then(Mono.just(all));
        });
    }

    /**
     * Returns the newest drops and truncations, ordered by time.
     *
     * @param cpu runs the reading of relation names out of backups
     */
    public Mono<List<LogEvent>> losses(WantedName wanted, TimeWindow window, int most, Scheduler cpu) {
        LossSearch search = new LossSearch(log, objects, cpu);
        return Flux.fromIterable(paths)
                .transform(
                        inTurn(path -> search.newestFirst(path, wanted, window).take(most), 1))
                .transform(events -> lastOf(events, most))
                .single();
    }

    /**
     * Returns the earliest time in the last segments of the newest timeline, so that a question can be limited to those.
     * Returns {@link Instant#MIN} if there are not more segments than that.
     */
    public Mono<Instant> sinceLast(int segments) {
        return paths.isEmpty() ? Mono.just(Instant.MIN) : new TimePositions(log, paths.get(0)).sinceLast(segments);
    }

    /**
     * Returns the transactions that had a number, the oldest first. There is more than one only if transaction numbers have
     * wrapped around.
     */
    public Mono<List<WrittenTransaction>> transactions(long xid) {
        return Flux.fromIterable(paths)
                .transform(inTurn(path -> new TransactionSearch(log, path).of(xid), 1))
                .map(this::along)
                .distinct(WrittenTransaction::last)
                .sort(Comparator.comparing(found -> found.last().lsn()))
                .collectList();
    }

    /** Returns the transactions that wrote the most WAL in a period, ordered by where they ended in the log. */
    public Mono<List<WrittenTransaction>> biggest(TimeWindow window, int most) {
        return Flux.fromIterable(paths)
                .transform(inTurn(path -> new BiggestSearch(log, path).in(window, most), 1))
                .map(this::along)
                .distinct(WrittenTransaction::last)
                .sort(Comparator.comparingLong(WrittenTransaction::bytes).reversed())
                .take(most)
                .sort(Comparator.comparing(found -> found.last().lsn()))
                .collectList();
    }

    /** Reads the wanted events out of one segment. */
    @FunctionalInterface
    interface Reading {
        Mono<List<LogEvent>> in(ArchivedPath path, SegmentLog found);
    }

    /** Returns the newest events of all paths, ordered by time. */
    Mono<List<LogEvent>> newest(LogQuestion question, Reading reading, int most) {
        return Flux.fromIterable(paths)
                .transform(inTurn(
                        path -> search(path.own(), Order.NEWEST_FIRST, question)
                                .transform(inTurn(found -> reading.in(path, found), 1))
                                .concatMapIterable(events -> reversed(events))
                                .take(most),
                        1))
                .transform(events -> lastOf(events, most))
                .single();
    }

    private Mono<List<LogEvent>> lastOf(Flux<LogEvent> events, int most) {
        return events.map(this::along)
                .distinct()
                .sort(LogEvent.BY_TIME)
                .collectList()
                .map(all -> all.subList(Math.max(0, all.size() - most), all.size()));
    }

    private Flux<SegmentLog> search(List<LogSpan> spans, Order order, LogQuestion question) {
        return log.search(order == Order.NEWEST_FIRST ? reversed(spans) : spans, order, question);
    }

    private static <T> List<T> reversed(List<T> list) {
        List<T> other = new ArrayList<>(list);
        Collections.reverse(other);
        return other;
    }

    /** Adds the timeline that a restore must follow, if there are several. */
    private LogEvent along(LogEvent event) {
        return paths.size() < 2 ? event : event.along(along(event.at()));
    }

    private WrittenTransaction along(WrittenTransaction found) {
        return paths.size() < 2 ? found : found.along(along(found.last()));
    }

    private TimelineId along(WalLocation location) {
        return paths.stream()
                .filter(path -> path.contains(location))
                .findFirst()
                .map(ArchivedPath::timeline)
                .orElse(location.timeline());
    }
}
