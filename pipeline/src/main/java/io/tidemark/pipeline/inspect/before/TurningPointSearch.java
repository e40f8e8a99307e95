package io.tidemark.pipeline.inspect.before;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.catalog.names.DropSearch;
import io.tidemark.pipeline.catalog.names.RemovedObjects;
import io.tidemark.pipeline.catalog.names.WantedName;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.inspect.find.ArchivedPath;
import io.tidemark.pipeline.inspect.find.TimelinePaths;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.history.ParallelTimelines;
import io.tidemark.pipeline.restore.history.TimelinesInUse;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.rmgr.MainData;
import io.tidemark.pipeline.wal.rmgr.XactData;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Searches one repository for the newest transaction that ran a given DROP or TRUNCATE. Searches along one timeline: the one that the
 * user names, or the one that a restore to the newest moment follows.
 */
public final class TurningPointSearch {
    private static final int MOST_OTHERS = 10;
    private static final int MOST_NAMES = 5;

    private final String repository;
    private final ArchivedLog log;
    private final ArchivedPath path;
    private final DropSearch removals;

    private TurningPointSearch(String repository, ArchivedLog log, ArchivedPath path, DropSearch removals) {
        this.repository = repository;
        this.log = log;
        this.path = path;
        this.removals = removals;
    }

    /**
     * Returns the position before the statement. Fails with {@link RefusedForSafety} if no transaction matches; the message
     * names similar objects.
     *
     * @param asked says which system and which timeline is meant
     */
    public static Mono<TurningPoint> find(
            Repository repository, RestoreRequest asked, UndoneStatement statement, Scheduler cpu) {
        return ArchivedLog.of(repository, asked.system())
                .delayUntil(log -> requireDecided(repository, log, asked))
                .flatMap(log -> of(repository.name(), repository.objects(), log, asked.timeline(), cpu))
                .switchIfEmpty(Mono.error(() -> new RefusedForSafety(
                        repository + " has no WAL" + (asked.timeline() == null ? "" : " of that timeline")
                                + ", so what was dropped cannot be found",
                        "tidemark info shows what the repository has")))
                .flatMap(search -> search.find(statement));
    }

    private static Mono<Void> requireDecided(Repository repository, ArchivedLog log, RestoreRequest asked) {
        return log.spans()
                .filter(spans ->
                        spans.size() > 1 && asked.timeline() == null && asked.follow() != RestoreRequest.Follow.LATEST)
                .flatMap(spans -> sequential(() -> TimelinesInUse.of(repository, log.system())))
                .filter(TimelinesInUse::isUndecided)
                .flatMap(inUse -> Mono.error(
                        ParallelTimelines.undecided(inUse.newest().orElseThrow(), inUse.parallel(), List.of())));
    }

    /**
     * Returns the search; empty if there is no WAL.
     *
     * @param timeline null for the newest one that is not abandoned
     */
    static Mono<TurningPointSearch> of(
            String repository, SealedObjects objects, ArchivedLog log, @Nullable TimelineId timeline, Scheduler cpu) {
        return log.spans()
                .flatMap(spans -> timeline == null
                        ? TimelinePaths.of(objects, log, spans)
                                .flatMapIterable(paths -> paths)
                                .next()
                        : TimelinePaths.to(timeline, objects, log, spans))
                .map(path -> new TurningPointSearch(repository, log, path, new DropSearch(log, objects, cpu)));
    }

    Mono<TurningPoint> find(UndoneStatement statement) {
        return removals.newestFirst(path.spans(), statement.wanted())
                .filter(statement::isOf)
                .take(1 + MOST_OTHERS)
                .transform(inTurn(
                        removed -> removals.lastPositionWith(path.spans(), removed)
                                .map(position -> new TurningPoint.Other(removed, position)),
                        1))
                .collectList()
                .delayUntil(found -> requireNoneSkipped(statement, found))
                .flatMap(found -> found.isEmpty() ? nothing(statement) : turningPoint(found));
    }

    /** Fails if a segment that could not be read may hold a later statement of the same kind, or the only one. */
    private Mono<Void> requireNoneSkipped(UndoneStatement statement, List<TurningPoint.Other> found) {
        Lsn newest = found.isEmpty() ? Lsn.INVALID : found.get(0).position();
        return Mono.justOrEmpty(log.firstUnreadable(
                        segment -> segment.end(log.segmentSize()).isAfter(newest),
                        "may hold " + (found.isEmpty() ? "the " : "a later ") + statement + ", and",
                        found.isEmpty()
                                ? "--time or --lsn restores to a point in the WAL before it"
                                : "--lsn " + newest
                                        + " --exclusive restores to just before the last one that was found"))
                .flatMap(Mono::error);
    }

    private Mono<TurningPoint> turningPoint(List<TurningPoint.Other> found) {
        TurningPoint.Other newest = found.get(0);
        return later(newest)
                .map(later -> new TurningPoint(
                        repository,
                        log.system(),
                        newest.removed(),
                        newest.position(),
                        path.timeline(),
                        later.count,
                        later.until,
                        found.subList(1, found.size())));
    }

    /** The transactions that were committed after a position, without the one that removed the object. */
    private static final class Later {
        private long count;
        private @Nullable Instant until;

        void add(long commits, Instant last) {
            count += commits;
            until = until == null || last.isAfter(until) ? last : until;
        }
    }

    private Mono<Later> later(TurningPoint.Other from) {
        Lsn first = from.position().alignedDown(log.segmentSize().bytes());
        Later later = new Later();
        return log.search(behind(first), LogSpan.Order.OLDEST_FIRST, facts -> facts.ends() != null)
                .transform(inTurn(
                        found -> isAround(found.segment(), from) ? exactly(found, from, later) : add(found, later), 1))
                .then(Mono.just(later));
    }

    private List<LogSpan> behind(Lsn first) {
        List<LogSpan> spans = new ArrayList<>();
        for (LogSpan span : path.spans()) {
            if (!span.last().start(log.segmentSize()).isBefore(first)) {
                spans.add(
                        span.first().start(log.segmentSize()).isBefore(first)
                                ? new LogSpan(WalSegmentName.of(span.timeline(), first, log.segmentSize()), span.last())
                                : span);
            }
        }
        return spans;
    }

    /**
     * Returns whether the segment can contain the position or the commit of the removal, so that its records must be read one
     * by one. The commit of a DROP DATABASE can be in the next segment.
     */
    private boolean isAround(WalSegmentName segment, TurningPoint.Other from) {
        WalSegmentName removal = from.removed().segment();
        return !segment.start(log.segmentSize())
                .isAfter(removal.next(log.segmentSize()).start(log.segmentSize()));
    }

    private Mono<Void> exactly(SegmentLog found, TurningPoint.Other from, Later later) {
        return log.records(found.segment(), record -> {
                    if (!record.start().lsn().isBefore(from.position())
                            && record.xid() != from.removed().xid()
                            && MainData.of(record) instanceof XactData.Commit commit) {
                        later.add(1, commit.completion().time());
                    }
                })
                .then();
    }

    private static Mono<Void> add(SegmentLog found, Later later) {
        LogFacts.Ends ends = found.facts().ends();
        if (ends != null && ends.commits() > 0) {
            later.add(ends.commits(), ends.to());
        }
        return Mono.empty();
    }

    private Mono<TurningPoint> nothing(UndoneStatement statement) {
        return removals.newestFirst(path.spans(), WantedName.ANY)
                .take(1000)
                .collectList()
                .flatMap(all -> Mono.error(new RefusedForSafety(
                        "no " + statement + " was found in the WAL that repository \"" + repository + "\" has, "
                                + reach(),
                        hint(statement, all))));
    }

    private String reach() {
        return path.spans().get(0).first() + " to "
                + path.spans().get(path.spans().size() - 1).last();
    }

    private static String hint(UndoneStatement statement, List<RemovedObjects> all) {
        String names = all.stream()
                .flatMap(one -> one.objects().stream()
                        .filter(object -> object.name() != null)
                        .map(object -> new Near(
                                statement.wanted().distance(object),
                                object.how() + " " + (one.isDatabase() ? "database " : "") + object)))
                .sorted(Comparator.comparingInt(Near::distance))
                .map(Near::text)
                .distinct()
                .limit(MOST_NAMES)
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? "nothing was dropped or truncated there; tidemark wal find shows commits and restore points"
                : "there were: " + names + "; tidemark wal find --dropped lists all";
    }

    /** A removed object, with the distance between its name and the one that was searched for. */
    private record Near(int distance, String text) {}
}
