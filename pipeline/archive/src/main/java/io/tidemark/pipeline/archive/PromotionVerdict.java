package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;
import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.PromotionHold;
import io.tidemark.pipeline.archive.standby.StandbyConfiguration;
import io.tidemark.pipeline.archive.standby.StandbyNotes;
import io.tidemark.pipeline.archive.standby.StandbyNotes.Kind;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.stage.WrittenEnd;
import io.tidemark.pipeline.wal.WalFileName;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Answers the last question of a promotion, which is its one certain sign. The server has ended its replay, and has accepted no write yet. It may
 * go on if it has the commits of every file that was in doubt. Otherwise it is stopped, and stays a standby.
 *
 * @param request for the history file of the old timeline
 * @param streaming null without {@code --standby}
 * @param received emits how much WAL the server has; empty if that is not known
 */
record PromotionVerdict(
        ArchiveQuestions questions,
        FetchRequest request,
        StandbyNotes notes,
        @Nullable StreamingStandby streaming,
        Mono<Lsn> received) {
    /** A receiver stores the commits of a primary within this time. */
    private static final Duration STILL_WRITES = Duration.ofSeconds(3);

    private static final String AGAIN =
            "the server is still a standby: start it, let it replay that WAL, and promote it again. To promote it without"
                    + " the archive, start it with restore_command = ''";

    /**
     * Returns whether this is that question. PostgreSQL removes its signal file, and then asks for the history of its old timeline. Source:
     * PostgreSQL 17, {@code StartupXLOG} (xlog.c). Blocks.
     */
    static boolean isLastStep(Origin origin, WalFileName file) throws IOException {
        if (!(file instanceof WalFileName.History)
                || PostmasterPid.ifReadable(origin.directory()).isEmpty()) {
            return false;
        }
        StandbyNotes notes = new StandbyNotes(origin.directory());
        if (origin.isStandby()) {
            // The daemon may have died in this step, and the command repeats it.
            return notes.of(Kind.HELD).contains(file);
        }
        // A standby may have recovery.signal too, which PostgreSQL then leaves.
        return !notes.isEmpty()
                || (Files.notExists(origin.directory().resolve("recovery.signal"))
                        && origin.control()
                                .filter(control -> control.state() == DatabaseState.IN_ARCHIVE_RECOVERY)
                                .isPresent());
    }

    /** Emits a doubt if the promotion is refused. */
    Mono<Answer> answer(Duration patience, StandbyCall.Target target) {
        return sequential(() -> decide(questions.nowMillis() + patience.toMillis(), target));
    }

    private Answer decide(long until, StandbyCall.Target target) throws IOException {
        Origin origin = questions.origin();
        PromotionHold hold = new PromotionHold(origin.directory(), notes, request.file());
        if (notes.isEmpty()) {
            return history(until, target);
        }
        hold.begin();
        // PostgreSQL has just written the end of its replay into the control file.
        Optional<WalLocation> end = origin.control()
                .filter(control -> control.minRecoveryPoint().isValid())
                .map(control ->
                        new WalLocation(TimelineId.of(control.minRecoveryTimeline()), control.minRecoveryPoint()));
        boolean wantsAllWal = !new StandbyConfiguration(origin.directory()).hasRecoveryTarget();
        Mono<Lsn> position = Flux.concat(received, Mono.justOrEmpty(end.map(WalLocation::lsn)))
                .reduce(BinaryOperator.maxBy(Lsn::compareTo));
        for (WalFileName file : notes.of(Kind.DOUBTED)) {
            boolean matters = file instanceof WalFileName.Segment segment
                    ? wantsAllWal
                            && end.filter(replayed -> isPast(replayed, segment.name()))
                                    .isEmpty()
                    : file instanceof WalFileName.History
                            && file.timeline().compareTo(request.file().timeline()) > 0;
            if (matters
                    && untilSure(
                                    file,
                                    until,
                                    limit -> round(file, position, limit).compare())
                            instanceof Answer.InDoubt doubt) {
                return refusal(file, doubt);
            }
        }
        if (wantsAllWal && end.isPresent() && gotWalTooLate(end.get())) {
            return refusal(
                    questions.repositories().get(0).name(),
                    "the archive has WAL after " + end.get().lsn() + ", where the replay has ended",
                    null);
        }
        Answer answer = history(until, target);
        if (!(answer instanceof Answer.InDoubt)) {
            hold.release();
        }
        return answer;
    }

    private boolean isPast(WalLocation replayed, WalSegmentName segment) {
        return segment.timeline().compareTo(replayed.timeline()) < 0
                || !replayed.lsn().isBefore(segment.end(questions.origin().segmentSize()));
    }

    /** The server reads its own copy after "absent", so the last step needs no repository if there is one. The first timeline has no history. */
    private Answer history(long until, StandbyCall.Target target) {
        TimelineId timeline = request.file().timeline();
        boolean isKnown = timeline.equals(TimelineId.FIRST)
                || LocalHistories.in(questions.origin().directory())
                        .sound(timeline)
                        .filter(own -> !own.ancestors().isEmpty())
                        .isPresent();
        return isKnown
                ? new Answer.Absent()
                : untilSure(
                        request.file(),
                        until,
                        limit -> round(request.file(), received, limit).deliver(found -> target.write(found, limit)));
    }

    /**
     * A server that is promoted while it replays an unfinished segment does not ask for more. It fetches that segment again only to read its last
     * record, so later WAL is in {@code pg_wal} now. That is no reason to refuse while the old primary still writes: no promotion could have it all.
     */
    private boolean gotWalTooLate(WalLocation end) throws IOException {
        WalSegmentName segment =
                WalSegmentName.of(end.timeline(), end.lsn(), questions.origin().segmentSize());
        WalFileName file = new WalFileName.Segment(segment);
        if (!notes.of(Kind.FETCHED).contains(file)) {
            return false;
        }
        Lsn fetched =
                await(WrittenEnd.ofRecords(segment, new OwnWal(questions, StandbyCall.KEY_LIMIT).plaintext(segment))
                        .onErrorReturn(KeysFailed.class, Lsn.INVALID));
        if (!fetched.isAfter(end.lsn())) {
            return false;
        }
        awaitDone(Mono.delay(STILL_WRITES, questions.files()));
        Answer.InDoubt since = await(
                        round(file, Mono.just(fetched), StandbyCall.KEY_LIMIT).compare())
                .doubt();
        return since == null || since.doubt() != Doubt.BEHIND;
    }

    private StandbyRound round(WalFileName file, Mono<Lsn> position, Duration keyLimit) {
        return new StandbyRound(questions, request.forFile(file), streaming, position, keyLimit);
    }

    /** @param asking asks the repositories once, with this time limit for keys */
    private Answer untilSure(WalFileName file, long until, Function<Duration, Mono<StandbyRound.Outcome>> asking) {
        for (int round = 0; ; round++) {
            StandbyRound.Outcome outcome = await(asking.apply(StandbyCall.KEY_LIMIT.plusSeconds(round)));
            Answer.InDoubt doubt = outcome.doubt();
            if (doubt == null) {
                return outcome.answer();
            }
            if (doubt.doubt() == Doubt.BEHIND) {
                return doubt;
            }
            if (streaming != null && streaming.excuses(request.forFile(file), doubt)) {
                questions.events().report(ArchiveEvent.about(ArchiveEvent.PROMOTED_WITHOUT_ARCHIVE, request, doubt));
                return outcome.answer();
            }
            if (round == 0) {
                String because = streaming == null
                        ? "restore_command has no --standby"
                        : streaming.objection(request.forFile(file)).orElse("--standby excuses only an outage");
                questions
                        .events()
                        .report(ArchiveEvent.about(ArchiveEvent.PROMOTION_WAITS, request, doubt)
                                .with("because", because));
            }
            if (questions.nowMillis() >= until) {
                return doubt;
            }
            awaitDone(Mono.delay(Pauses.after(round), questions.files()));
        }
    }

    private static Answer refusal(WalFileName file, Answer.InDoubt doubt) {
        String repository = "repository \"" + doubt.repository() + "\"";
        return refusal(
                doubt.repository(),
                doubt.doubt() == Doubt.BEHIND
                        ? repository + " has more of " + file + " than this standby"
                        : "it is not known whether " + repository + " has more of " + file + ": "
                                + SystemWords.of(doubt.why()),
                doubt.why());
    }

    private static Answer refusal(String repository, String why, @Nullable Throwable cause) {
        return new Answer.InDoubt(
                repository, Doubt.BEHIND, new RefusedForSafety("the promotion is refused: " + why, AGAIN, cause));
    }
}
