package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Ends a standby's requests within seconds if a store or a key server hangs, because the standby cannot stream meanwhile. A slow download is not
 * ended. A standby asks for several files in a row, so the limits are shorter for a while after an outage.
 *
 * @param marks null if nothing can be remembered
 * @param waited how long a promotion has waited already, which makes the limits longer; null if the shorter limits may be used
 */
record OutageWatch(
        ArchiveQuestions questions,
        @Nullable TimeMarks marks,
        @Nullable Duration waited) {
    private static final Duration BRIEFLY = Duration.ofSeconds(1);
    private static final Duration FOR_A_STORE = Duration.ofSeconds(5);
    static final Duration FOR_A_KEY = Duration.ofSeconds(10);
    private static final Duration OUTAGE_COUNTS = Duration.ofSeconds(20);
    private static final long MOST_EXTRA_SECONDS = 60;
    private static final String KEY = "key";

    /** Returns how long to wait for a key. Blocks. */
    Duration keyLimit() {
        return isAway(KEY) ? BRIEFLY : extended(FOR_A_KEY);
    }

    /** Returns a limit with a quarter of the time that was waited, so that a store or a key server that is only slow gets its chance. */
    Duration extended(Duration limit) {
        return waited == null ? limit : limit.plusSeconds(Math.min(waited.toSeconds() / 4, MOST_EXTRA_SECONDS));
    }

    /** Remembers that a key was not available, if the failure says so. Blocks. */
    void note(Throwable failure) {
        if (failure instanceof KeysFailed keys && keys.isTransient()) {
            mark(KEY);
        }
    }

    /** Returns the repository with a time limit for its opening. */
    ConfiguredRepository limited(ConfiguredRepository repository, Duration limit) {
        return repository.openedBy(new TimeLimit(limit, questions.files())
                .on(repository.opening(), Repository::close)
                .onErrorMap(
                        TimeoutException.class,
                        late -> new KeysFailed(
                                KeysFailed.Reason.UNREACHABLE,
                                "repository \"" + repository.name() + "\" was not opened within " + limit.toSeconds()
                                        + " s: its key server or its store is slow",
                                null,
                                late)));
    }

    /** Returns the result of the work, or fails as soon as the store does not answer a small request beside it. */
    <T> Mono<T> during(ConfiguredRepository repository, Mono<T> work) {
        Mono<T> watched = Mono.firstWithSignal(
                work,
                Mono.delay(BRIEFLY, questions.files())
                        .then(probe(repository, extended(FOR_A_STORE)))
                        .repeat()
                        .then(Mono.never()));
        return Mono.defer(() ->
                        isAway(repository.place()) ? probe(repository, BRIEFLY).then(watched) : watched)
                .subscribeOn(questions.files());
    }

    /** A refusal is an answer too. */
    private Mono<Void> probe(ConfiguredRepository repository, Duration limit) {
        return repository
                .store()
                .flatMap(store -> RepositoryAccess.marker(store).timeout(limit, questions.files()))
                .onErrorComplete(error -> !(error instanceof TimeoutException))
                .publishOn(questions.files())
                .onErrorMap(late -> {
                    mark(repository.place());
                    return new StoreFailed(
                            "repository \"" + repository.name() + "\" did not answer within " + limit.toSeconds()
                                    + " s",
                            late);
                })
                .then();
    }

    /** A failure under the shorter limit does not make the outage last longer. */
    private void mark(String what) {
        if (marks != null && !isAway(what)) {
            marks.mark(subject(what));
        }
    }

    private boolean isAway(String what) {
        Instant now = Instant.ofEpochMilli(questions.nowMillis());
        return waited == null
                && marks != null
                && marks.markedAt(subject(what))
                        .filter(time -> Duration.between(time, now).abs().compareTo(OUTAGE_COUNTS) < 0)
                        .isPresent();
    }

    private String subject(String what) {
        return "standby " + questions.origin().directory().toAbsolutePath() + " away " + what;
    }
}
