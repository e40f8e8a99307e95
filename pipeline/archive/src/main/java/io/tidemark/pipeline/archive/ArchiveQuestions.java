package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.SegmentDecryption;
import io.tidemark.pipeline.postgres.pgwal.ProvidedWal;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.sinks.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Asks the repositories for a file of one server, once, and makes one answer of theirs.
 *
 * @param repositories in the order in which they are asked
 * @param deadline time limit for one repository
 */
record ArchiveQuestions(
        List<ConfiguredRepository> repositories,
        Origin origin,
        ServerKeys server,
        Duration deadline,
        Scheduler files,
        EventLog events) {
    private static final Duration HEAD_START = Duration.ofSeconds(5);

    /** Asks until one has the file. The answer is "absent" only if all say so. */
    Mono<Answer> askAll(FetchRequest request, Function<ConfiguredRepository, Mono<Answer>> asking) {
        return inTurn(asking)
                .takeUntil(answer -> answer instanceof Answer.Found)
                .collectList()
                .map(list -> combined(request, list));
    }

    /**
     * Emits the answer of one repository.
     *
     * @param steps search the repository, unless it is still open and has the segment under its own name
     */
    Mono<Answer> ask(
            ConfiguredRepository repository,
            FetchRequest request,
            Function<FoundFile, Mono<Void>> target,
            Function<RepositorySearch, Mono<Answer>> steps) {
        // Only a repository that was opened anew may say that a file is absent.
        return orDoubt(
                repository,
                repository
                        .ifKept(opened -> search(opened, request, target).deliverIfOrdinary())
                        .switchIfEmpty(repository.use(opened -> steps.apply(search(opened, request, target)))));
    }

    /** Turns a failure, and the end of the deadline, into a doubt. */
    Mono<Answer> orDoubt(ConfiguredRepository repository, Mono<Answer> asking) {
        // An Error is a fault of this process and says nothing about the file.
        return asking.timeout(deadline, files)
                .onErrorResume(Exception.class, error -> Mono.just(doubt(repository, error)));
    }

    RepositorySearch search(Repository repository, FetchRequest request, Function<FoundFile, Mono<Void>> target) {
        return new RepositorySearch(repository, decrypting(repository), origin, request, target, files, events);
    }

    /** Returns a repository's objects, with the server's keys for the segments that pg_tde still encrypts. */
    SealedObjects decrypting(Repository repository) {
        return repository.objects().with(new SegmentDecryption(server::principals));
    }

    /** Returns the repositories whose doubts count for a standby. If it asks only optional ones, they stand for the required ones. */
    List<ConfiguredRepository> required() {
        List<ConfiguredRepository> required =
                repositories.stream().filter(ConfiguredRepository::required).toList();
        return required.isEmpty() ? repositories : required;
    }

    long nowMillis() {
        return files.now(TimeUnit.MILLISECONDS);
    }

    /** Asks each repository when the one before it has answered, or has been silent for {@link #HEAD_START}. */
    <T> Flux<T> inTurn(Function<ConfiguredRepository, Mono<T>> asking) {
        return Flux.defer(() -> {
            List<Sinks.Empty<Void>> finished = new ArrayList<>();
            return Flux.range(0, repositories.size())
                    .transform(sideBySide(
                            i -> {
                                Sinks.Empty<Void> done = Sinks.empty();
                                finished.add(done);
                                Mono<T> asked = asking.apply(repositories.get(i))
                                        .doFinally(signal -> {
                                            var unused = done.tryEmitEmpty();
                                        });
                                return i == 0
                                        ? asked
                                        : turnOf(finished.get(i - 1), i).then(asked);
                            },
                            repositories.size()));
        });
    }

    private Mono<Void> turnOf(Sinks.Empty<Void> before, int place) {
        return Mono.firstWithSignal(
                before.asMono(),
                Mono.delay(Duration.ofNanos(HEAD_START.toNanos() * place), files)
                        .then());
    }

    static Answer doubt(ConfiguredRepository repository, Throwable error) {
        if (error instanceof TimeoutException) {
            return new Answer.InDoubt(
                    repository.name(),
                    Doubt.UNREACHABLE,
                    new StoreFailed("repository \"" + repository.name() + "\" did not answer in time", error));
        }
        boolean passing = (error instanceof StoreException store && store.isTransient())
                || (error instanceof TidemarkException ours && ours.isTransient());
        return new Answer.InDoubt(repository.name(), passing ? Doubt.UNREACHABLE : Doubt.WRONG, error);
    }

    private Answer combined(FetchRequest request, List<Answer> answers) {
        for (Answer answer : answers) {
            if (answer instanceof Answer.Found) {
                return answer;
            }
        }
        List<Answer.InDoubt> doubts = answers.stream()
                .filter(answer -> answer instanceof Answer.InDoubt)
                .map(answer -> (Answer.InDoubt) answer)
                .toList();
        if (doubts.isEmpty()) {
            return new Answer.Absent();
        }
        if (doubts.stream().allMatch(doubt -> doubt.doubt() == Doubt.GAP)
                && ProvidedWal.has(origin.directory(), request.file())) {
            return new Answer.Absent();
        }
        // A gap is reported first: the missing file may still arrive, so it is worth asking again.
        Answer.InDoubt told = doubts.stream()
                .filter(doubt -> doubt.doubt() == Doubt.GAP)
                .findFirst()
                .orElse(doubts.get(0));
        doubts.stream()
                .filter(doubt -> doubt != told)
                .forEach(doubt -> events.report(ArchiveEvent.about(ArchiveEvent.IN_DOUBT, request, doubt)));
        return told;
    }
}
