package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.StandbyRound.Outcome;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.StandbyConfiguration;
import io.tidemark.pipeline.archive.standby.StandbyNotes;
import io.tidemark.pipeline.archive.standby.StandbyNotes.Kind;
import io.tidemark.pipeline.archive.standby.UnfinishedMarks;
import io.tidemark.pipeline.event.EventKind;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.wal.WalFileName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * One call of archive-get by a standby. Any answer may be the last one before a promotion, and nothing shows that reliably. So the standby always
 * gets all that can be delivered, and a doubt never stops it: it hears "absent", and {@link PromotionVerdict} looks at the doubt again. Signs of a
 * promotion decide only how long a call waits. See docs/decisions/0009-promotions.md.
 */
final class StandbyCall {
    /** How long the first round waits for a key. Each later one waits a second longer. */
    static final Duration KEY_LIMIT = Duration.ofSeconds(5);

    /** How long a round waits for a key that was not available a moment ago. Such a round counts only if it leaves no doubt. */
    private static final Duration SHORT_KEY_LIMIT = Duration.ofSeconds(1);

    /** How long a standby waits for a key if it is behind and has not streamed since. Its key server may only be slow. */
    private static final Duration LONG_KEY_LIMIT = Duration.ofSeconds(30);

    private final ArchiveQuestions questions;
    private final Origin origin;
    private final FetchRequest request;
    private final Mono<Lsn> received;
    private final StandbyNotes notes;
    private final @Nullable StreamingStandby streaming;
    private final boolean isLastStep;
    private volatile boolean sawPromoteFile;

    /** Writes a file to its destination. */
    interface Target {
        /** @param keyLimit how long to wait for the principal key of pg_tde */
        Mono<Void> write(FoundFile found, Duration keyLimit);
    }

    private StandbyCall(
            ArchiveQuestions questions,
            FetchRequest request,
            Mono<Lsn> received,
            @Nullable TimeMarks marks,
            boolean isLastStep)
            throws IOException {
        this.questions = questions;
        this.origin = questions.origin();
        this.request = request;
        this.received = received;
        this.notes = new StandbyNotes(origin.directory());
        this.isLastStep = isLastStep;
        this.sawPromoteFile = origin.hasPromoteFile();
        this.streaming = marks == null
                ? null
                : StreamingStandby.begin(questions, request, marks, isLastStep).orElse(null);
    }

    /**
     * Begins a call. Empty unless the server is a standby, or at the last step of a promotion. Blocks.
     *
     * @param received emits how much WAL the server has; empty if that is not known
     * @param marks null without {@code --standby}
     */
    static Optional<StandbyCall> begin(
            ArchiveQuestions questions, FetchRequest request, Mono<Lsn> received, @Nullable TimeMarks marks)
            throws IOException {
        boolean isLastStep = PromotionVerdict.isLastStep(questions.origin(), request.file());
        return isLastStep || questions.origin().isStandby()
                ? Optional.of(new StandbyCall(questions, request, received, marks, isLastStep))
                : Optional.empty();
    }

    /** Emits the answer. It is a doubt only if a promotion is refused. Blocks for a moment. */
    Mono<Answer> answer(Duration patience, Target target) {
        if (isLastStep) {
            return new PromotionVerdict(questions, request, notes, streaming, received).answer(patience, target);
        }
        Mono<Outcome> quick = streaming != null && streaming.lackedKeyLately()
                ? round(target, SHORT_KEY_LIMIT).filter(outcome -> outcome.doubt() == null)
                : Mono.empty();
        return quick.switchIfEmpty(
                        round(target, streaming != null && streaming.isBehind() ? LONG_KEY_LIMIT : KEY_LIMIT))
                .flatMap(first -> untilSure(first, new Waiting(target, patience, 0, questions.nowMillis())))
                .flatMap(this::ended);
    }

    /** @param since when the patience has begun, in milliseconds */
    private record Waiting(Target target, Duration patience, int round, long since) {}

    private Mono<Outcome> round(Target target, Duration keyLimit) {
        return Mono.defer(() -> {
            StandbyRound round = new StandbyRound(questions, request, streaming, received, keyLimit);
            return round.deliver(found -> marked(found).then(target.write(found, keyLimit)))
                    .publishOn(questions.files())
                    .doOnNext(outcome -> {
                        if (streaming != null) {
                            Optional.ofNullable(outcome.doubt()).ifPresent(streaming::note);
                            if (round.lackedKey()) {
                                streaming.noteLackOfKey();
                            }
                        }
                    });
        });
    }

    private Mono<?> marked(FoundFile found) {
        WalSegmentName segment = request.file().segment().orElse(null);
        Lsn end = found.writtenEnd();
        return segment == null || end == null || end.equals(segment.end(origin.segmentSize()))
                ? Mono.empty()
                : blocking(() -> {
                    new UnfinishedMarks(origin.directory()).add(segment);
                    return segment;
                });
    }

    private Mono<Outcome> untilSure(Outcome last, Waiting waiting) {
        if (!sawPromoteFile && origin.hasPromoteFile()) {
            // The last commits may be younger than that round's listing. And the promotion gets the whole patience.
            sawPromoteFile = true;
            return again(waiting, questions.nowMillis());
        }
        Answer.InDoubt doubt = last.doubt();
        if (doubt == null
                || questions.nowMillis() - waiting.since() >= waiting.patience().toMillis()) {
            return Mono.just(last);
        }
        return blocking(() -> isWorthWaiting(doubt)).flatMap(waits -> {
            if (!waits) {
                return Mono.just(last);
            }
            if (waiting.round() == 0) {
                report(ArchiveEvent.RETRYING, doubt);
            }
            return Mono.delay(Pauses.after(waiting.round()), questions.files())
                    .flatMap(paused -> again(waiting, waiting.since()));
        });
    }

    private Mono<Outcome> again(Waiting before, long since) {
        Waiting next = new Waiting(before.target(), before.patience(), before.round() + 1, since);
        return round(next.target(), KEY_LIMIT.plusSeconds(next.round())).flatMap(outcome -> untilSure(outcome, next));
    }

    /**
     * A server cannot replay WAL that turns up at the last step of its promotion, so the time to wait is now. But it does not stream while it
     * waits. With {@code --standby} it therefore waits only as long as it has no primary.
     */
    private boolean isWorthWaiting(Answer.InDoubt doubt) throws IOException {
        if (streaming == null) {
            return true;
        }
        if (streaming.excuses(request, doubt)) {
            return false;
        }
        return sawPromoteFile
                || ((doubt.doubt() != Doubt.OUTAGE || hasReplayedItsOwnWal())
                        && !new StandbyConfiguration(origin.directory()).primaryAnswers());
    }

    /** A server that starts asks for each file that it has in {@code pg_wal} too. At their end it asks for the same segment again and again. */
    private boolean hasReplayedItsOwnWal() throws IOException {
        List<WalFileName> doubted = notes.of(Kind.DOUBTED);
        return request.file() instanceof WalFileName.Segment asked
                && doubted.contains(asked)
                && doubted.stream()
                        .flatMap(file -> file.segment().stream())
                        .allMatch(segment ->
                                segment.withTimeline(asked.timeline()).equals(asked.name()));
    }

    /** Ends a call whose file came from memory. */
    Mono<Answer> ended(Answer answer) {
        return ended(Outcome.of(answer));
    }

    private Mono<Answer> ended(Outcome outcome) {
        return blocking(() -> {
            WalFileName file = request.file();
            Answer answer = outcome.answer();
            if (file instanceof WalFileName.Segment segment) {
                notes.forgetBefore(segment.name());
                notes.add(Kind.ASKED, file);
                if (answer instanceof Answer.Found) {
                    notes.add(Kind.FETCHED, file);
                }
            }
            if (outcome.doubt() == null) {
                notes.remove(Kind.DOUBTED, file);
            } else {
                notes.add(Kind.DOUBTED, file);
                report(
                        answer instanceof Answer.Found ? ArchiveEvent.IN_DOUBT : ArchiveEvent.STANDBY_TOLD_ABSENT,
                        outcome.doubt());
            }
            if (streaming != null) {
                streaming.end(outcome.doubt() == null ? answer : outcome.doubt());
            }
            return answer instanceof Answer.Found && DivergedLeader.takesBack(origin, request, questions.events())
                    ? new Answer.Absent()
                    : answer;
        });
    }

    private void report(EventKind kind, Answer.InDoubt doubt) {
        questions.events().report(ArchiveEvent.about(kind, request, doubt));
    }

    private <T> Mono<T> blocking(Callable<T> work) {
        return Mono.fromCallable(work).subscribeOn(questions.files());
    }
}
