package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.RepositoryOutages;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores one file in the optional repositories. They get it if they are quick enough, and their failures never fail the push. A
 * repository that has made a push wait is skipped for a while, since otherwise every segment would wait for it. {@code tidemark
 * copy} brings what it has missed.
 */
final class OptionalPushes {
    /**
     * A repository that fails sooner than this costs no time. It is tried for each segment, so it misses nothing when it is
     * back.
     */
    private static final Duration SLOW = Duration.ofSeconds(1);

    private final List<ConfiguredRepository> repositories;
    private final RepositoryOutages outages;
    private final Clock clock;
    private final EventLog events;

    OptionalPushes(List<ConfiguredRepository> repositories, RepositoryOutages outages, Clock clock, EventLog events) {
        this.repositories = repositories.stream()
                .filter(repository -> !repository.required())
                .toList();
        this.outages = outages;
        this.clock = clock;
        this.events = events;
    }

    /**
     * Completes when each repository has the file, has failed, or has used up its time.
     *
     * @param store stores the file in one of them
     * @param isFailure whether an error is a failure of the repository; any other error is passed on
     * @param enough when it completes, the repositories that are not done are given up
     */
    Mono<Void> run(
            WalFileName file,
            Function<ConfiguredRepository, Mono<Void>> store,
            Predicate<Throwable> isFailure,
            Mono<Void> enough) {
        if (repositories.isEmpty()) {
            return Mono.empty();
        }
        Map<String, ConfiguredRepository> unfinished = new ConcurrentHashMap<>();
        return Flux.fromIterable(repositories)
                .transform(sideBySide(
                        repository -> outages.pausedUntil(repository.place())
                                .map(Optional::of)
                                .defaultIfEmpty(Optional.empty())
                                .flatMap(until -> until.isPresent()
                                        ? skipped(file, repository, until.get())
                                        : tried(file, repository, store, isFailure)
                                                .doOnSubscribe(s -> unfinished.put(repository.name(), repository))
                                                .doOnTerminate(() -> unfinished.remove(repository.name()))),
                        repositories.size()))
                .then()
                // A repository that hangs is remembered before its push is cancelled: Reactor gives the thread of a
                // cancelled task to the next task, although a system call may hold that thread for ever.
                .takeUntilOther(enough.then(Mono.defer(() -> Flux.fromIterable(List.copyOf(unfinished.values()))
                        .transform(inTurn(repository -> away(ArchiveEvent.OPTIONAL_LAGS, file, repository, null)))
                        .then())));
    }

    private Mono<Void> skipped(WalFileName file, ConfiguredRepository repository, Instant until) {
        return Mono.fromRunnable(() -> events.report(
                event(ArchiveEvent.OPTIONAL_SKIPPED, file, repository).with("until", until)));
    }

    private Mono<Void> tried(
            WalFileName file,
            ConfiguredRepository repository,
            Function<ConfiguredRepository, Mono<Void>> store,
            Predicate<Throwable> isFailure) {
        return Mono.defer(() -> {
            Instant start = clock.instant();
            return store.apply(repository)
                    .then(Mono.defer(() -> back(file, repository)))
                    .onErrorResume(isFailure, error -> failed(file, repository, start, error));
        });
    }

    private Mono<Void> back(WalFileName file, ConfiguredRepository repository) {
        return outages.answered(repository.place())
                .filter(Boolean::booleanValue)
                .doOnNext(wasAway -> events.report(event(ArchiveEvent.OPTIONAL_BACK, file, repository)))
                .then();
    }

    private Mono<Void> failed(WalFileName file, ConfiguredRepository repository, Instant start, Throwable error) {
        boolean answered = error instanceof IntegrityFailed;
        if (!answered && Duration.between(start, clock.instant()).compareTo(SLOW) >= 0) {
            return away(ArchiveEvent.OPTIONAL_FAILED, file, repository, error);
        }
        return Mono.fromRunnable(
                () -> events.report(withReason(event(ArchiveEvent.OPTIONAL_FAILED, file, repository), error)));
    }

    private Mono<Void> away(
            EventKind kind, WalFileName file, ConfiguredRepository repository, @Nullable Throwable error) {
        Event event = withReason(event(kind, file, repository), error);
        return outages.failed(repository.place())
                .map(until -> event.with("until", until))
                .defaultIfEmpty(event)
                .doOnNext(events::report)
                .then();
    }

    private static Event event(EventKind kind, WalFileName file, ConfiguredRepository repository) {
        return Event.of(kind).with("file", file).with("repository", repository.name());
    }

    private static Event withReason(Event event, @Nullable Throwable error) {
        return error == null ? event : event.because(error);
    }
}
