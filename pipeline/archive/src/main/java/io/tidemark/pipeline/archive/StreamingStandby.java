package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.StandbyNotes;
import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventKind;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * What {@code --standby} adds to one call of archive-get: the only exception to "doubt never ends a recovery". If the store does not answer, a
 * standby that was streaming a moment ago is promoted without it. So an outage of the store does not block a
 * failover.
 *
 * <p>Each call may be a new process, so what must be remembered is in {@link TimeMarks}. Marks from before the server's start do not count.
 */
final class StreamingStandby {

    /** A fetch that ends within this time needs no further request. */
    private static final Duration BETWEEN_PROBES = Duration.ofSeconds(1);

    private static final Duration PROBE = Duration.ofSeconds(5);

    private static final Duration SHORT_PROBE = Duration.ofSeconds(1);

    /** A promotion asks for several files, and must not wait long for each. For this time after an outage was seen, calls wait only briefly. */
    private static final Duration OUTAGE_COUNTS = Duration.ofSeconds(20);

    private static final Duration RECENTLY = Duration.ofMinutes(10);

    private final FetchRequest request;
    private final TimeMarks marks;
    private final Scheduler files;
    private final EventLog events;
    private final String server;
    private final Instant started;
    private final Set<String> probed = ConcurrentHashMap.newKeySet();
    private final boolean isLastStep;

    private StreamingStandby(
            ArchiveQuestions questions, FetchRequest request, TimeMarks marks, Instant started, boolean isLastStep)
            throws IOException {

        this.request = request;
        this.marks = marks;
        this.isLastStep = isLastStep;
        this.files = questions.files();
        this.events = questions.events();
        this.server = questions.origin().directory().toRealPath().toString();
        this.started = started;
    }

    /** Begins a call, and notes whether the server has streamed until now. Empty if the server does not run. Blocks. */
    static Optional<StreamingStandby> begin(
            ArchiveQuestions questions, FetchRequest request, TimeMarks marks, boolean isLastStep) throws IOException {
        Origin origin = questions.origin();
        StreamingSigns signs = new StreamingSigns(origin.directory());
        Optional<Instant> started = signs.serverStart();
        if (started.isEmpty()) {
            return Optional.empty();
        }
        StreamingStandby standby = new StreamingStandby(questions, request, marks, started.get(), isLastStep);
        if (isLastStep) {
            // The newest segment is the new timeline's, and no sign of a stream. The store gets one more full chance.
            return Optional.of(standby);
        }
        // The option may have been added since the last call.
        Optional<Instant> answered = new StandbyNotes(origin.directory()).lastAnswer();
        if (standby.marked("asked")
                .or(() -> answered)
                .map(signs::isWrittenAfter)
                .orElseGet(() -> signs.isBegunAfter(started.get(), request.file()))) {
            standby.mark("streamed");
            // The stream has brought newer WAL than the gap that was seen before it.
            marks.unmark(standby.subject("gap"));
        }
        return Optional.of(standby);
    }

    /** Ends the call. Blocks. */
    void end(Answer answer) {
        if (answer instanceof Answer.Found && request.file() instanceof WalFileName.Segment) {
            marks.unmark(subject("gap"));
        }
        // Without an earlier call, only the request for a segment can show that the server has streamed.
        if (request.file() instanceof WalFileName.Segment || marked("asked").isPresent()) {
            mark("asked");
        }
    }

    /** Remembers an answer that shows WAL in the archive which this server does not have. Blocks. */
    void note(Answer.InDoubt doubt) {
        if (doubt.doubt() == Doubt.GAP
                || ((doubt.doubt() == Doubt.WRONG || doubt.doubt() == Doubt.BEHIND)
                        && request.file() instanceof WalFileName.Segment)) {
            mark("gap");
        }
    }

    /** Returns the repository's answer, or {@link Doubt#OUTAGE} as soon as its store does not answer. A slow download is not ended. */
    Mono<Answer> watching(ConfiguredRepository repository, Mono<Answer> asking) {
        Mono<Answer> watch = Mono.delay(BETWEEN_PROBES, files)
                .then(probe(repository, PROBE))
                .repeat()
                .next();
        // A failure that may pass can also be that of a key server, or of one object.
        Mono<Answer> asked =
                asking.flatMap(answer -> answer instanceof Answer.InDoubt doubt && doubt.doubt() == Doubt.UNREACHABLE
                        ? probe(repository, PROBE).defaultIfEmpty(answer)
                        : Mono.just(answer));
        Mono<Answer> watched = Mono.firstWithSignal(asked, watch);
        return Mono.defer(() -> isYoung(outage(repository), OUTAGE_COUNTS)
                        ? probe(repository, isLastStep && probed.add(repository.name()) ? PROBE : SHORT_PROBE)
                                .switchIfEmpty(watched)
                        : watched)
                .subscribeOn(files);
    }

    /** Reads the repository's marker. Empty if the store answers, even with a refusal. */
    private Mono<Answer> probe(ConfiguredRepository repository, Duration limit) {
        return repository
                .store()
                .flatMap(store -> RepositoryAccess.marker(store).timeout(limit, files))
                .then(Mono.<Throwable>empty())
                .onErrorResume(
                        TimeoutException.class,
                        late -> Mono.just(new StoreFailed(
                                "repository \"" + repository.name() + "\" did not answer within " + limit.toSeconds()
                                        + " s",
                                late)))
                .onErrorResume(
                        Exception.class,
                        error -> error instanceof StoreException store && store.isTransient()
                                ? Mono.just(error)
                                : Mono.empty())
                .publishOn(files)
                .map(why -> {
                    if (!isYoung(outage(repository), OUTAGE_COUNTS)) {
                        mark(outage(repository));
                        events.report(event(ArchiveEvent.STORE_AWAY)
                                .with("repository", repository.name())
                                .with("why", SystemWords.of(why)));
                    }
                    return new Answer.InDoubt(repository.name(), Doubt.OUTAGE, why);
                });
    }

    /** Remembers that a key was not available. Blocks. */
    void noteLackOfKey() {
        mark("key");
    }

    /** Returns whether that was a moment ago. Blocks. */
    boolean lackedKeyLately() {
        return isYoung("key", OUTAGE_COUNTS);
    }

    /** Returns whether a call since the last stream has seen WAL that this server lacks. Blocks. */
    boolean isBehind() {
        return marked("gap").isPresent();
    }

    /** Returns whether a promotion may go on despite this doubt about a file. Blocks. */
    boolean excuses(FetchRequest doubted, Answer.InDoubt doubt) {
        return doubt.doubt() == Doubt.OUTAGE && objection(doubted).isEmpty();
    }

    /** Returns why a promotion may not go on without the archive; empty if it may. Blocks. */
    Optional<String> objection(FetchRequest doubted) {
        if (isBehind() || doubted.isPlanned()) {
            return Optional.of("the archive is known to have WAL that this server has not replayed");
        }
        return isYoung("streamed", RECENTLY)
                ? Optional.empty()
                : Optional.of("it has not streamed in the last " + RECENTLY.toMinutes() + " minutes");
    }

    private Event event(EventKind kind) {
        return Event.of(kind).with("file", request.file());
    }

    private static String outage(ConfiguredRepository repository) {
        return "away " + repository.place();
    }

    private String subject(String what) {
        return "standby " + server + " " + what;
    }

    private void mark(String what) {
        marks.mark(subject(what));
    }

    private Optional<Instant> marked(String what) {
        return marks.markedAt(subject(what)).filter(time -> !time.isBefore(started));
    }

    private boolean isYoung(String what, Duration limit) {
        Instant now = Instant.ofEpochMilli(files.now(TimeUnit.MILLISECONDS));
        return marked(what)
                .filter(time -> !time.isAfter(now) && time.plus(limit).isAfter(now))
                .isPresent();
    }
}
