package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.failure.Detour;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import io.tidemark.pipeline.stage.Buffers;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Asks all repositories once for a standby's file. Where a key is not available, {@link StandbyLag} says whether that matters. One use. */
final class StandbyRound {
    private final ArchiveQuestions questions;
    private final FetchRequest request;
    private final @Nullable StreamingStandby streaming;
    private final Duration keyLimit;
    private final UnfinishedSegment unfinished;
    private final StandbyLag lag;
    private volatile boolean lackedKey;

    /**
     * @param answer "found" or "absent": the most that the standby can be given
     * @param doubt why the archive may have more; null if it has not
     */
    record Outcome(Answer answer, Answer.@Nullable InDoubt doubt) {
        static Outcome of(Answer answer) {
            return answer instanceof Answer.InDoubt doubt
                    ? new Outcome(new Answer.Absent(), doubt)
                    : new Outcome(answer, null);
        }
    }

    /** Ends the delivery of a file that is only compared. */
    private static final class NotWanted extends Detour {
        private static final long serialVersionUID = 1L;

        NotWanted() {
            super("the standby no longer replays WAL");
        }
    }

    /**
     * @param streaming null without {@code --standby}
     * @param keyLimit how long to wait for a key
     */
    StandbyRound(
            ArchiveQuestions questions,
            FetchRequest request,
            @Nullable StreamingStandby streaming,
            Mono<Lsn> received,
            Duration keyLimit) {
        this.questions = questions;
        this.request = request;
        this.streaming = streaming;
        this.keyLimit = keyLimit;
        OwnWal own = new OwnWal(questions, keyLimit);
        this.unfinished = new UnfinishedSegment(questions, own);
        this.lag = new StandbyLag(questions, request, own, received);
    }

    /** Delivers the file, or the beginning that one repository has of it, even if another one cannot be asked. */
    Mono<Outcome> deliver(Function<FoundFile, Mono<Void>> target) {
        return run(
                target,
                Mono.defer(() ->
                        unfinished.deliver(request, target).flatMap(answer -> compared(unfinished.source(), answer))));
    }

    /** Delivers nothing. The outcome has a doubt unless the standby has all commits that the archive has in this file. */
    Mono<Outcome> compare() {
        return run(
                found -> Buffers.drained(found.plaintext().get()).then(Mono.error(NotWanted::new)),
                Mono.defer(() -> unfinished.isOffered()
                        ? compared(unfinished.source(), ArchiveQuestions.doubt(unfinished.source(), new NotWanted()))
                        : Mono.empty()));
    }

    /** Returns whether the finished round needed a key that was not available. */
    boolean lackedKey() {
        return lackedKey;
    }

    private Mono<Outcome> run(Function<FoundFile, Mono<Void>> target, Mono<Answer> beginning) {
        return questions
                .askAll(request, repository -> watched(repository, ask(repository, target)))
                .map(Outcome::of)
                .flatMap(whole -> whole.answer() instanceof Answer.Found
                                || (whole.doubt() != null && !unfinished.isOffered())
                        ? Mono.just(whole)
                        : Mono.defer(() -> unfinished.isOffered() ? watched(unfinished.source(), beginning) : beginning)
                                .map(Outcome::of)
                                .map(part -> new Outcome(part.answer(), graver(whole.doubt(), part.doubt())))
                                .defaultIfEmpty(whole));
    }

    /** {@code --standby} may excuse an outage, so any other doubt must not hide behind one. */
    private static Answer.@Nullable InDoubt graver(Answer.@Nullable InDoubt one, Answer.@Nullable InDoubt other) {
        return one == null || (one.doubt() == Doubt.OUTAGE && other != null) ? other : one;
    }

    private Mono<Answer> watched(ConfiguredRepository repository, Mono<Answer> asking) {
        return streaming == null ? asking : streaming.watching(repository, asking);
    }

    private Mono<Answer> ask(ConfiguredRepository repository, Function<FoundFile, Mono<Void>> target) {
        AtomicBoolean opened = new AtomicBoolean();
        Mono<Repository> opening = streaming == null
                ? repository.opening()
                : new TimeLimit(keyLimit, questions.files())
                        .on(repository.opening(), Repository::close)
                        .onErrorMap(
                                TimeoutException.class,
                                late -> new KeysFailed(
                                        KeysFailed.Reason.UNREACHABLE,
                                        "repository \"" + repository.name() + "\" was not opened within "
                                                + keyLimit.toSeconds() + " s: its key server or its store is slow",
                                        null,
                                        late));
        return questions
                .ask(repository.openedBy(opening.doOnNext(any -> opened.set(true))), request, target, unfinished)
                .flatMap(answer -> opened.get() ? compared(repository, answer) : comparedByNames(repository, answer));
    }

    /** For a repository that can be read. */
    private Mono<Answer> compared(ConfiguredRepository repository, Answer answer) {
        return answer instanceof Answer.InDoubt doubt
                        && (doubt.why() instanceof KeysFailed || doubt.why() instanceof NotWanted)
                ? judged(repository, doubt, repository.use(opened -> lag.against(opened.store(), opened.objects())))
                : Mono.just(answer);
    }

    /** A key that is wrong, and not just away, may mean that this is not the cluster's repository. Then its names prove nothing. */
    private Mono<Answer> comparedByNames(ConfiguredRepository repository, Answer answer) {
        return streaming != null
                        && answer instanceof Answer.InDoubt doubt
                        && doubt.why() instanceof KeysFailed why
                        && why.isTransient()
                ? judged(
                        repository,
                        doubt,
                        repository
                                .store()
                                .flatMap(store -> RepositoryAccess.marker(store).then(lag.against(store, null))))
                : Mono.just(answer);
    }

    private Mono<Answer> judged(
            ConfiguredRepository repository, Answer.InDoubt doubt, Mono<StandbyLag.Lag> comparison) {
        if (doubt.why() instanceof KeysFailed) {
            lackedKey = true;
        }
        return questions.orDoubt(
                repository,
                comparison
                        .<Answer>map(found -> switch (found) {
                            case NONE -> new Answer.Absent();
                            case BEHIND -> new Answer.InDoubt(doubt.repository(), Doubt.BEHIND, doubt.why());
                            case UNKNOWN -> new Answer.InDoubt(doubt.repository(), Doubt.OUTAGE, doubt.why());
                        })
                        .defaultIfEmpty(doubt));
    }
}
