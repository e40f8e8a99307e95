package io.tidemark.pipeline.daemon.fetch;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalFetcher;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.daemon.fetch.Look.Outcome;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.pipeline.runtime.MemoryBudget;
import io.tidemark.pipeline.runtime.MemoryBudget.Lease;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Answers archive-get for one data directory. When PostgreSQL has got a segment, the next ones are fetched, so that they are there when
 * it asks for them. {@link WalFetcher#ahead} decides whether each of them waits in a file or in memory.
 *
 * <p>If fetching ahead fails, nobody notices: the segment is fetched when PostgreSQL asks for it. That a segment was missing is
 * never remembered. May be called from any thread.
 */
final class FetchAhead implements AutoCloseable {
    /**
     * How many segments are fetched at a time. PostgreSQL wants the first of them first, so more would only slow that one down.
     */
    private static final int AT_ONCE = 2;

    private static final long IDLE_SECONDS = 60;

    /** How long the first segments wait for their server. */
    private static final long RESTORE_MINUTES = 30;

    private final MemoryBudget memory;
    private final Scheduler timer;
    private final LatestCalls calls = new LatestCalls();
    private final Disposable.Swap idle = Disposables.swap();
    private final Disposable.Swap planning = Disposables.swap();

    private final Window window = new Window();
    private final Map<WalSegmentName, Look> looks = new HashMap<>();
    private final Set<Look> running = new HashSet<>();
    private @Nullable Asker asker;

    /** The last call, if it was for a segment. The next calls will name the same destination. */
    private @Nullable FetchRequest replaying;

    /** Whether the files of earlier daemons were removed. */
    private final AtomicBoolean hasCleanedUp = new AtomicBoolean();

    /**
     * Segments that were fetched for one asker are not used for another.
     *
     * @param repositories that the calls name; empty for all
     */
    private record Asker(Origin origin, List<String> repositories, RecoveryRules rules) {
        FetchRequest request(WalSegmentName segment, Path destination) {
            return new FetchRequest(new WalFileName.Segment(segment), destination, rules, BranchPoints.none());
        }
    }

    /**
     * @param memory for segments that are fetched ahead, as far as nothing else needs it
     * @param timer drops all segments after a minute without a call
     */
    FetchAhead(MemoryBudget memory, Scheduler timer) {
        this.memory = memory;
        this.timer = timer;
    }

    /**
     * Answers one call as {@link WalFetcher#fetch} does. A later call for the same destination ends an earlier one.
     *
     * @param origin its directory is absolute
     * @param repositories that the call names, and the fetcher asks; empty for all
     */
    Mono<Answer> fetch(Origin origin, List<String> repositories, WalFetcher fetcher, FetchRequest request) {
        Asker asker = new Asker(origin, List.copyOf(repositories), request.rules());
        return Mono.defer(() -> {
            AtomicBoolean found = new AtomicBoolean();
            return calls.run(request.destination(), admission -> answer(asker, fetcher, request, admission))
                    .doOnNext(answer -> found.set(answer instanceof Answer.Found))
                    // The next segments are looked for only after the answer, since PostgreSQL waits for that.
                    .doAfterTerminate(() -> {
                        if (found.get() && request.file() instanceof WalFileName.Segment segment) {
                            lookBehind(asker, fetcher, segment.name());
                        }
                    });
        });
    }

    /** See {@link Recoveries#expect}. */
    void expect(
            Origin origin, List<String> repositories, WalFetcher fetcher, WalSegmentName first, RecoveryRules rules) {
        Asker expected = new Asker(origin, List.copyOf(repositories), rules);
        forget();
        synchronized (this) {
            asker = expected;
            replaying = null;
            window.openAt(Stream.iterate(first, one -> one.next(origin.segmentSize()))
                    .limit(Window.MOST)
                    .map(List::of)
                    .toList());
        }
        idle.update(timer.schedule(this::forget, RESTORE_MINUTES, TimeUnit.MINUTES));
        fill(expected, fetcher);
    }

    private Mono<Answer> answer(Asker asker, WalFetcher fetcher, FetchRequest request, Admission admission) {
        return Mono.defer(() -> {
            stayAwake();
            Look ahead = taken(asker, request);
            Mono<Answer> ordinary = fetcher.fetch(request, admission);
            Mono<Answer> cleanUp = cleanUp(fetcher, request).then(Mono.empty());
            return ahead == null
                    ? cleanUp.switchIfEmpty(ordinary)
                    : Mono.using(
                                    () -> ahead,
                                    look -> cleanUp.switchIfEmpty(delivered(look, fetcher, request, admission)),
                                    this::close)
                            .switchIfEmpty(ordinary);
        });
    }

    /**
     * PostgreSQL ends each recovery with a request for a history file, to choose its new timeline. So no file of ours is left when the server
     * opens. Source: PostgreSQL 18, {@code findNewestTimeLine} (timeline.c).
     */
    private Mono<Void> cleanUp(WalFetcher fetcher, FetchRequest request) {
        boolean isFirst = request.isOfServer() && !hasCleanedUp.getAndSet(true);
        return isFirst || request.file() instanceof WalFileName.History
                ? fetcher.removeWrittenAhead(request)
                : Mono.empty();
    }

    /** Delivers a segment that was fetched ahead; empty if that fails for any reason. */
    private static Mono<Answer> delivered(Look look, WalFetcher fetcher, FetchRequest request, Admission admission) {
        return look.held()
                .flatMap(held -> fetcher.deliver(held, request, admission))
                .onErrorResume(Exception.class, error -> Mono.empty());
    }

    private @Nullable Look taken(Asker now, FetchRequest request) {
        List<Look> others;
        Look taken = null;
        synchronized (this) {
            boolean isSegment = request.file() instanceof WalFileName.Segment;
            boolean hasReplayEnded = replaying != null && !isSegment;
            others = now.equals(asker) && !hasReplayEnded ? List.of() : cleared();
            asker = now;
            replaying = isSegment ? request : null;
            if (request.file() instanceof WalFileName.Segment segment) {
                window.ask(segment.name());
                taken = looks.remove(segment.name());
            }
        }
        others.forEach(this::close);
        return taken;
    }

    private void lookBehind(Asker now, WalFetcher fetcher, WalSegmentName replayed) {
        planning.update(fetcher.following(replayed, Window.MOST)
                // The answer to PostgreSQL does not depend on this, so a pg_wal that cannot be read is no failure.
                .onErrorResume(Exception.class, error -> Mono.empty())
                .subscribe(following -> {
                    List<Look> far = new ArrayList<>();
                    synchronized (this) {
                        if (now.equals(asker) && replaying != null) {
                            window.moveTo(following).forEach(name -> drop(name, far));
                        }
                    }
                    far.forEach(this::close);
                    fill(now, fetcher);
                }));
    }

    private void drop(WalSegmentName name, List<Look> dropped) {
        Look look = looks.remove(name);
        if (look != null) {
            dropped.add(look);
        }
    }

    private void fill(Asker now, WalFetcher fetcher) {
        while (true) {
            WalSegmentName name;
            Path destination;
            Look look;
            synchronized (this) {
                Optional<WalSegmentName> next = window.next();
                if (next.isEmpty() || running.size() >= AT_ONCE || !now.equals(asker)) {
                    return;
                }
                Optional<Lease> room = room(now.origin().segmentSize().bytes());
                if (room.isEmpty()) {
                    return;
                }
                name = next.get();
                destination = replaying == null ? Path.of(name.toString()) : replaying.destination();
                look = new Look(room.get());
                window.begin();
                looks.put(name, look);
                running.add(look);
            }
            look.start(fetcher.ahead(now.request(name, destination)), outcome -> {
                ended(name, look, outcome);
                fill(now, fetcher);
            });
        }
    }

    /**
     * Takes memory for a segment. Half of the budget stays free for other work, since a segment may wait in memory for a while.
     */
    private Optional<Lease> room(long bytes) {
        return memory.free() - bytes < memory.total() / 2 ? Optional.empty() : memory.tryTake(bytes);
    }

    private void ended(WalSegmentName name, Look look, Outcome outcome) {
        synchronized (this) {
            if (!running.remove(look) || outcome == Outcome.HELD) {
                return;
            }
            looks.remove(name, look);
            window.notFound(name);
        }
        look.close();
    }

    private void close(Look look) {
        synchronized (this) {
            running.remove(look);
        }
        look.close();
    }

    /** Returns how many segments wait, in memory or in files. */
    synchronized int waitingSegments() {
        return looks.size()
                - (int) looks.values().stream().filter(running::contains).count();
    }

    private void stayAwake() {
        idle.update(timer.schedule(this::forget, IDLE_SECONDS, TimeUnit.SECONDS));
    }

    /** Drops the segments that wait or are on their way. Running calls of archive-get go on. */
    void forget() {
        List<Look> all;
        synchronized (this) {
            all = cleared();
        }
        all.forEach(this::close);
    }

    private List<Look> cleared() {
        List<Look> all = List.copyOf(looks.values());
        looks.clear();
        window.clear();
        return all;
    }

    @Override
    public void close() {
        idle.dispose();
        planning.dispose();
        forget();
    }
}
