package io.tidemark.pipeline.inspect.timeline;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.holdings.RootInfo.SystemOf;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.holdings.WalLedger;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.sinks.ObjectMissing;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads everything that {@link LaneBuilder} needs to know about one cluster. For one use. */
final class SystemReader {
    private static final int AT_ONCE = 4;

    private final Repository repository;
    private final SystemOf system;
    private final WalSegmentSize size;
    private final long searched;
    private final ArchivedLog log;
    private final List<String> doubts = new ArrayList<>();

    /** @param searched how many of the newest segments are searched for restore points and damage */
    SystemReader(Repository repository, SystemOf system, WalSegmentSize size, long searched) {
        this.repository = repository;
        this.system = system;
        this.size = size;
        this.searched = searched;
        this.log = new ArchivedLog(repository.objects(), system.system(), size);
    }

    Mono<SystemLanes> lanes() {
        return Mono.zip(WalLedger.of(repository.objects(), system.system()), runs(), histories())
                .flatMap(all -> {
                    ExpiredWal expired = all.getT1();
                    TreeMap<TimelineId, List<LogSpan>> runs = all.getT2();
                    Map<TimelineId, TimelineHistory> histories = all.getT3();
                    return found(runs).flatMap(found -> {
                        DamagedSegments.split(runs, found, size);
                        ReplayableWal replayable = new ReplayableWal(
                                size,
                                runs,
                                histories,
                                system.backups().stream()
                                        .filter(backup -> backup.isKept())
                                        .map(backup -> Objects.requireNonNull(backup.header()))
                                        .toList());
                        return Mono.zip(forks(replayable), times(replayable))
                                .map(known -> new SystemLanes(
                                        system.system(),
                                        new LaneBuilder(
                                                        system,
                                                        replayable,
                                                        known.getT1(),
                                                        known.getT2(),
                                                        expired,
                                                        found)
                                                .lanes(),
                                        all()));
                    });
                });
    }

    private List<String> all() {
        List<String> all = new ArrayList<>(doubts);
        log.unreadable().forEach((segment, why) -> all.add("what segment " + segment + " says: " + why));
        return all;
    }

    private Mono<TreeMap<TimelineId, List<LogSpan>>> runs() {
        return repository
                .objects()
                .names(ObjectNames.walPrefix(system.system()))
                .collect(() -> new WalRuns(size), WalRuns::add)
                .map(WalRuns::all);
    }

    private Mono<Map<TimelineId, TimelineHistory>> histories() {
        return Flux.fromIterable(system.timelines())
                .filter(Timeline::history)
                .map(Timeline::timeline)
                .flatMapSequential(
                        timeline -> repository
                                .objects()
                                .smallFile(
                                        ObjectNames.history(system.system(), timeline),
                                        TimelineHistory.MAX_BYTES,
                                        facts -> {})
                                .map(text -> TimelineHistory.parse(
                                        timeline,
                                        StandardCharsets.ISO_8859_1.decode(text).toString()))
                                .onErrorResume(SystemReader::isOneObjects, why -> {
                                    doubts.add("where timeline " + timeline
                                            + " comes from is not known: its history file" + " cannot be read");
                                    return Mono.empty();
                                }),
                        AT_ONCE,
                        1)
                .collectMap(TimelineHistory::timeline);
    }

    /** Returns the segments with restore points or damage, the newest timeline first. */
    private Mono<List<SegmentLog>> found(TreeMap<TimelineId, List<LogSpan>> runs) {
        List<LogSpan> asked = new ArrayList<>();
        long left = searched;
        for (List<LogSpan> ofTimeline : runs.descendingMap().values()) {
            for (int i = ofTimeline.size() - 1; i >= 0 && left > 0; i--) {
                LogSpan run = newest(ofTimeline.get(i), left);
                left -= segments(run);
                asked.add(run);
            }
        }
        if (left <= 0) {
            doubts.add("restore points are shown of the newest " + searched
                    + " segments of WAL alone: `tidemark timeline`" + " shows all");
        }
        return log.search(asked, LogSpan.Order.NEWEST_FIRST, SystemReader::isTelling)
                .filter(segment -> isTelling(segment.facts()))
                .doOnNext(segment -> {
                    if (segment.facts().isCut(LogFacts.Part.RESTORE_POINTS)) {
                        doubts.add("segment " + segment.segment() + " has more restore points than are shown");
                    }
                })
                .collectList();
    }

    private static boolean isTelling(LogFacts facts) {
        return !facts.restorePoints().isEmpty()
                || !facts.damage().isEmpty()
                || facts.isCut(LogFacts.Part.RESTORE_POINTS)
                || facts.isCut(LogFacts.Part.DAMAGE);
    }

    private long segments(LogSpan run) {
        return Long.divideUnsigned(run.last().end(size).distanceFrom(run.first().start(size)), size.bytes());
    }

    private LogSpan newest(LogSpan run, long most) {
        return segments(run) <= most
                ? run
                : new LogSpan(
                        WalSegmentName.of(
                                run.timeline(), new Lsn(run.last().end(size).value() - most * size.bytes()), size),
                        run.last());
    }

    private Mono<Map<TimelineId, RecoveryMap.Fork>> forks(ReplayableWal replayable) {
        return Flux.fromIterable(replayable.timelines())
                .transform(inTurn(
                        timeline -> Mono.justOrEmpty(replayable.parent(timeline))
                                .flatMap(left -> new ForkReader(log, replayable, timeline, left).fork())
                                .map(fork -> Map.entry(timeline, fork)),
                        1))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue);
    }

    private Mono<Map<LogSpan, RunTimes>> times(ReplayableWal replayable) {
        return Flux.fromIterable(replayable.runs().values())
                .flatMapIterable(runs -> runs)
                .flatMapSequential(run -> times(replayable, run).map(times -> Map.entry(run, times)), AT_ONCE, 1)
                .collectMap(Map.Entry::getKey, Map.Entry::getValue);
    }

    /**
     * The period in which a run of WAL was written.
     *
     * @param commit the last commit in it; null if there is none
     */
    record RunTimes(
            @Nullable Instant from,
            @Nullable Instant until,
            @Nullable Instant commit) {}

    private Mono<RunTimes> times(ReplayableWal replayable, LogSpan run) {
        Lsn own = replayable
                .parent(run.timeline())
                .map(TimelineHistory.Ancestor::end)
                .orElse(Lsn.INVALID);
        Mono<RunTimes> ends = Mono.zip(
                        ends(run, LogSpan.Order.OLDEST_FIRST, own), ends(run, LogSpan.Order.NEWEST_FIRST, own))
                .map(both -> new RunTimes(
                        both.getT1().from(), both.getT2().to(), both.getT2().to()));
        return ends.switchIfEmpty(Mono.zip(archived(run.first()), archived(run.last()))
                        .map(both -> new RunTimes(both.getT1(), both.getT2(), null)))
                .defaultIfEmpty(new RunTimes(null, null, null));
    }

    /** @param own where the timeline begins. Transactions that ended before this position belong to the parent timeline. */
    private Mono<LogFacts.Ends> ends(LogSpan run, LogSpan.Order order, Lsn own) {
        return log.search(
                        List.of(run),
                        order,
                        facts -> facts.ends() != null && !facts.ends().last().isBefore(own))
                .mapNotNull(segment -> segment.facts().ends())
                .next();
    }

    private Mono<Instant> archived(WalSegmentName segment) {
        return log.of(segment)
                .map(SegmentLog::archived)
                .onErrorComplete(why -> why instanceof ObjectMissing || why instanceof KeysFailed);
    }

    private static boolean isOneObjects(Throwable why) {
        return why instanceof ObjectMissing
                || why instanceof TidemarkException
                || why instanceof IllegalArgumentException;
    }
}
