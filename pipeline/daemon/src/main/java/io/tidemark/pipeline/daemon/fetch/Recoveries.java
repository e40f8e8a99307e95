package io.tidemark.pipeline.daemon.fetch;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalFetcher;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.runtime.MemoryBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** All servers that recover through this daemon, or follow the archive as standbys, under one configuration. */
public final class Recoveries implements Disposable {
    private final MemoryBudget memory;
    private final Scheduler timer;
    private final Map<Path, FetchAhead> servers = new ConcurrentHashMap<>();
    private volatile boolean disposed;

    /** @param timer drops segments that nobody has asked for */
    public Recoveries(MemoryBudget memory, Scheduler timer) {
        this.memory = memory;
        this.timer = timer;
    }

    /**
     * Answers as {@link WalFetcher#fetch(FetchRequest)} does, and then fetches the next segments ahead. A later call for
     * the same destination ends an earlier one with {@link io.tidemark.pipeline.base.failure.Busy}.
     *
     * @param origin its directory is absolute
     * @param repositories that the call names, and the fetcher asks; empty for all
     */
    public Mono<Answer> fetch(Origin origin, List<String> repositories, WalFetcher fetcher, FetchRequest request) {
        return Mono.defer(() -> {
            FetchAhead server = servers.computeIfAbsent(origin.directory(), any -> new FetchAhead(memory, timer));
            return server.fetch(origin, repositories, fetcher, request);
        });
    }

    /** Fetches the first segments of a recovery whose server has not started yet. */
    public void expect(
            Origin origin, List<String> repositories, WalFetcher fetcher, WalSegmentName first, RecoveryRules rules) {
        servers.computeIfAbsent(origin.directory(), any -> new FetchAhead(memory, timer))
                .expect(origin, repositories, fetcher, first, rules);
    }

    /** Drops the segments that wait. Running calls go on. */
    @Override
    public void dispose() {
        disposed = true;
        servers.values().forEach(FetchAhead::close);
    }

    @Override
    public boolean isDisposed() {
        return disposed;
    }
}
