package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.archive.standby.UnfinishedMarks;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Asks all repositories once for a standby's file, under the limits of an {@link OutageWatch}. The methods block. */
final class StandbyRound {
    /** A store may answer small requests, and hang in a download or a listing. */
    private static final Duration WITHOUT_A_BYTE = Duration.ofSeconds(15);

    private final ArchiveQuestions questions;
    private final FetchRequest request;
    private final OutageWatch watch;
    private final Duration keyLimit;
    private final Function<FoundFile, Mono<Void>> target;
    private final PgWalReader own;
    private final UnfinishedSegment unfinished;
    private final AtomicLong buffers = new AtomicLong();

    StandbyRound(OutageWatch watch, FetchRequest request, Delivery delivery, Admission admission) {
        this.questions = watch.questions();
        this.request = request;
        this.watch = watch;
        this.keyLimit = watch.keyLimit();
        Delivery limited = delivery.withPatience(keyLimit);
        this.target = found -> limited.write(
                found.with(() -> found.plaintext().get().doOnNext(any -> buffers.incrementAndGet())),
                request,
                admission);
        this.own = new PgWalReader(questions, keyLimit);
        this.unfinished = new UnfinishedSegment(questions, own);
    }

    /** Delivers the file if a repository has all of it. */
    Answer complete() {
        return noted(await(questions.askAll(
                request,
                repository -> watched(repository, ask(watch.limited(repository, keyLimit)))
                        .defaultIfEmpty(new Answer.Absent()))));
    }

    private Mono<Answer> ask(ConfiguredRepository repository) {
        return questions.ask(
                repository,
                request,
                target,
                search -> search.deliverIfFound()
                        .switchIfEmpty(
                                search.proveAbsence(AbsenceProof.Signs.IN_THE_WAL, unfinished.offersOf(repository))));
    }

    /** Empty if an optional repository is in doubt, which is only logged. */
    private Mono<Answer> watched(ConfiguredRepository repository, Mono<Answer> asking) {
        return questions
                .orDoubt(repository, watch.during(repository, Mono.firstWithSignal(asking, silence())))
                .filter(answer -> {
                    if (answer instanceof Answer.InDoubt doubt
                            && questions.required().stream()
                                    .noneMatch(one -> one.name().equals(repository.name()))) {
                        questions.events().report(ArchiveEvent.about(ArchiveEvent.IN_DOUBT, request, doubt));
                        return false;
                    }
                    return true;
                });
    }

    private Mono<Answer> silence() {
        AtomicLong seen = new AtomicLong();
        return Mono.delay(watch.extended(WITHOUT_A_BYTE), questions.files())
                .repeat(() -> seen.getAndSet(buffers.get()) != seen.get())
                .then(Mono.error(TimeoutException::new));
    }

    /** Returns how far the beginning reaches that {@link #complete} has seen; empty if there was none. */
    Optional<Lsn> unfinishedEnd() {
        return unfinished.end();
    }

    /** Delivers that beginning, if it reaches further than the file in {@code pg_wal}. */
    Answer unfinished(WalSegmentName segment) {
        Mono<?> mark = Mono.fromCallable(() -> {
                    new UnfinishedMarks(questions.origin().directory()).add(segment);
                    return segment;
                })
                .subscribeOn(questions.files());
        Mono<Answer> delivering = unfinished
                .deliver(request, found -> mark.then(target.apply(found)))
                .defaultIfEmpty(new Answer.Absent());
        for (; unfinished.end().isPresent(); unfinished.dropLongest()) {
            Optional<Answer> answer = awaitOptional(watched(unfinished.source(), delivering));
            if (answer.isPresent()) {
                return noted(answer.get());
            }
        }
        return new Answer.Absent();
    }

    /** Returns how much WAL the server has without the repositories, at least and at most. The two differ if its file cannot be decrypted. */
    Bounds ownWal(WalSegmentName segment, StandbyState state) throws IOException {
        WalSegmentSize size = questions.origin().segmentSize();
        Path file = awaitOptional(own.file(segment)).orElse(null);
        Lsn told = Collections.max(List.of(segment.start(size), file == null ? state.replayed() : state.received()));
        if (file == null || !told.isBefore(segment.end(size))) {
            return new Bounds(told, told);
        }
        Optional<Lsn> read = awaitOptional(own.end(segment).onErrorComplete(Exception.class));
        Lsn least = Collections.max(List.of(told, read.orElse(told)));
        boolean isExact = read.isPresent() || state.received().isValid();
        return new Bounds(least, isExact ? least : segment.start(size).plus(PgWalReader.lengthWithoutZeros(file)));
    }

    record Bounds(Lsn least, Lsn most) {}

    private Answer noted(Answer answer) {
        if (answer instanceof Answer.InDoubt doubt) {
            watch.note(doubt.why());
        }
        return answer;
    }
}
