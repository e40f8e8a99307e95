package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.standby.Lack;
import io.tidemark.pipeline.archive.standby.StandbyConfiguration;
import io.tidemark.pipeline.archive.standby.StandbyOptions;
import io.tidemark.pipeline.archive.standby.StandbyOptions.Caller;
import io.tidemark.pipeline.archive.standby.StandbyOptions.WithoutArchive;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.archive.standby.StandbyState.Request;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.postgres.PromotionFiles.Stage;
import io.tidemark.pipeline.postgres.PromotionFiles.Wait;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One call of archive-get by a standby, on a thread that may wait. Without a promotion, the standby gets complete files, and "absent" in doubt. For
 * a promotion it also gets an unfinished segment, and {@link Answer.NotYet} while a commit is at stake. See docs/decisions/0009-promotions.md.
 */
final class StandbyCall {
    private static final Answer ABSENT = new Answer.Absent();
    private static final Duration BETWEEN_MESSAGES = Duration.ofMinutes(1);

    private final ArchiveQuestions questions;
    private final Origin origin;
    private final FetchRequest request;
    private final StandbyOptions options;
    private final PromotionFiles files;
    private final Instant now;
    /** What the earlier rounds of this call have left; null in the first one. */
    private final @Nullable Wait before;

    private final OutageWatch watch;
    private @Nullable StandbyState asked;

    StandbyCall(ArchiveQuestions questions, FetchRequest request, StandbyOptions options) {
        this.questions = questions;
        this.origin = questions.origin();
        this.request = request;
        this.options = options;
        this.files = new PromotionFiles(origin.directory());
        this.now = Instant.ofEpochMilli(questions.nowMillis());
        this.before = files.waiting().orElse(null);
        this.watch = new OutageWatch(
                questions,
                options.marks(),
                before == null ? null : Duration.between(before.since(), now).abs());
    }

    Answer answer(Delivery delivery, Admission admission) throws IOException {
        if (!origin.isStandby() && origin.knowsHistory(request.file().timeline())) {
            return ABSENT;
        }
        StandbyRound round = new StandbyRound(watch, request, delivery, admission);
        if (options.caller() == Caller.PERSON) {
            return withoutDoubt(round.complete());
        }
        Answer answer = hasReplayEnded() ? afterReplay() : duringReplay(round);
        if (before != null && !(answer instanceof Answer.NotYet)) {
            files.endWait();
        }
        return answer;
    }

    private Answer duringReplay(StandbyRound round) throws IOException {
        Answer whole = round.complete();
        if (whole instanceof Answer.Found) {
            return DivergedLeader.takesBack(origin, request, questions.events()) ? ABSENT : whole;
        }
        Stage stage = whole instanceof Answer.InDoubt || round.unfinishedEnd().isPresent() ? stage() : null;
        Answer part = request.file() instanceof WalFileName.Segment segment
                        && round.unfinishedEnd().isPresent()
                        && wantsUnfinished(stage)
                ? round.unfinished(segment.name())
                : ABSENT;
        Lsn delivered = part instanceof Answer.Found ? round.unfinishedEnd().orElseThrow() : Lsn.INVALID;
        Answer worse = whole instanceof Answer.InDoubt ? whole : part;
        if (worse instanceof Answer.InDoubt doubt
                && stage != null
                && (stage != Stage.POSSIBLE || !settings().primaryAnswers())
                && waits(stage, lacks(round, delivered), delivered, doubt)) {
            return new Answer.NotYet();
        }
        return delivered.isValid() ? part : withoutDoubt(worse);
    }

    private Answer withoutDoubt(Answer answer) {
        if (answer instanceof Answer.InDoubt doubt) {
            questions.events().report(ArchiveEvent.about(ArchiveEvent.STANDBY_TOLD_ABSENT, request, doubt));
            return ABSENT;
        }
        return answer;
    }

    /** Returns null if no promotion is under way. A server that is not open yet takes a request only after it has heard "absent". */
    private @Nullable Stage stage() throws IOException {
        if (state().request() == Request.TAKEN
                || origin.hasPromoteFile()
                || !origin.isStandby()
                || settings().hasTriggerFile()) {
            return Stage.REQUESTED;
        }
        if (state().request() == Request.NONE || !isOpen()) {
            return null;
        }
        return before == null ? Stage.POSSIBLE : before.stage();
    }

    /** Replay does not ask again for the rest of an unfinished segment if a promotion comes meanwhile, so a mere standby must not get one. */
    private boolean wantsUnfinished(@Nullable Stage stage) throws IOException {
        return files.isBeingPrepared() || (stage == Stage.POSSIBLE ? settings().streamsOrDelays() : stage != null);
    }

    /** @param delivered the end of the unfinished segment that this round has delivered, if any */
    private List<Lack> lacks(StandbyRound round, Lsn delivered) throws IOException {
        TimelineId timeline = request.file().timeline();
        if (files.mayGoOn()) {
            return List.of();
        }
        if (!(request.file() instanceof WalFileName.Segment segment)) {
            return origin.knowsHistory(timeline) ? List.of() : lag().ofTimeline(timeline);
        }
        Lsn end = segment.name().end(origin.segmentSize());
        StandbyRound.Bounds has = delivered.isValid()
                ? new StandbyRound.Bounds(delivered, delivered)
                : round.ownWal(segment.name(), state());
        if (!has.least().isBefore(end)) {
            return List.of();
        }
        if (request.isPlanned()) {
            return List.of(
                    new Lack("the restore has seen WAL up to " + request.rules().through(), end, null));
        }
        Lsn replayed = state().replayed().isValid() ? state().replayed() : has.least();
        List<Lack> lacks = lag().after(replayed, has.most(), 1);
        return lacks.isEmpty()
                        && has.least().isBefore(has.most())
                        && !lag().after(replayed, has.least(), 1).isEmpty()
                ? List.of(Lack.unknown("it is not known how much of this segment the standby has"))
                : lacks;
    }

    /** PostgreSQL reads its last record again before it makes a timeline. Source: PostgreSQL 15 to 19, {@code FinishWalRecovery} (xlogrecovery.c). */
    private boolean hasReplayEnded() {
        return options.caller() == Caller.SERVER_OUTSIDE_REPLAY
                && request.file() instanceof WalFileName.Segment
                && (state().request() == Request.TAKEN
                        || state().lastCommit() != null
                        || (before != null && before.stage() == Stage.AFTER_REPLAY));
    }

    /** The server has the file, and would not replay more of it. */
    private Answer afterReplay() throws IOException {
        if (files.mayGoOn() || settings().hasRecoveryTarget()) {
            return ABSENT;
        }
        Lsn replayed = state().replayed();
        if (!replayed.isValid()) {
            return new Answer.NotYet();
        }
        // No promotion can have all commits of a primary that still writes. Old commits that arrive late are not such.
        if (before != null && before.reach().isValid() && before.reach().isBefore(LogSpan.END)) {
            List<Lack> newer = lag().after(replayed, before.reach(), 1);
            Instant since = before.since();
            if (newer.stream()
                    .anyMatch(lack -> lack.latest() != null && lack.latest().isAfter(since))) {
                report(ArchiveEvent.PRIMARY_STILL_WRITES, Lack.words(newer));
                return ABSENT;
            }
        }
        return waits(Stage.AFTER_REPLAY, lag().after(replayed, replayed, 1), replayed, null)
                ? new Answer.NotYet()
                : ABSENT;
    }

    /** Returns whether a commit is at stake, and logs that. An outage does not excuse WAL that an earlier round has seen, and that is still missing. */
    private boolean waits(Stage stage, List<Lack> lacks, Lsn has, Answer.@Nullable InDoubt doubt) {
        if (lacks.isEmpty()) {
            return false;
        }
        Wait old =
                before != null && before.stage() == stage ? before : new Wait(stage, now, Instant.EPOCH, Lsn.INVALID);
        Lsn reach = Collections.max(List.of(
                Lack.reach(lacks), before != null && before.reach().isAfter(has) ? before.reach() : Lsn.INVALID));
        String why = Lack.words(lacks)
                + (doubt != null && Lack.reach(lacks).isValid() ? "; " + SystemWords.of(doubt.why()) : "");
        if (!reach.isValid() && options.withoutArchive() == WithoutArchive.GO_ON) {
            if (stage != Stage.POSSIBLE) {
                report(ArchiveEvent.PROMOTED_WITHOUT_ARCHIVE, why);
            }
            return false;
        }
        boolean logs = Duration.between(old.logged(), now).abs().compareTo(BETWEEN_MESSAGES) >= 0;
        try {
            files.note(new Wait(stage, old.since(), logs ? now : old.logged(), reach));
        } catch (IOException full) {
            why += "; pg_wal cannot be written: " + SystemWords.of(full);
        }
        if (logs) {
            report(
                    switch (stage) {
                        case POSSIBLE -> ArchiveEvent.STANDBY_NOT_ASKED;
                        case REQUESTED -> ArchiveEvent.PROMOTION_WAITS;
                        case AFTER_REPLAY -> ArchiveEvent.REPLAY_ENDED_EARLY;
                    },
                    why);
        }
        return true;
    }

    /** The server cannot take a request while it waits for this call, so one question is enough. */
    private StandbyState state() {
        if (asked == null) {
            asked = isOpen() ? awaitOptional(options.state()).orElse(StandbyState.UNKNOWN) : StandbyState.UNKNOWN;
        }
        return asked;
    }

    private boolean isOpen() {
        return PostmasterPid.ifReadable(origin.directory())
                .filter(PostmasterPid::hasStarted)
                .isPresent();
    }

    private StandbyConfiguration settings() throws IOException {
        return new StandbyConfiguration(origin.directory());
    }

    private StandbyLag lag() {
        return new StandbyLag(questions, options, requireNonNullElse(watch.waited(), Duration.ZERO), watch.keyLimit());
    }

    private void report(EventKind kind, String why) {
        questions.events().report(Event.of(kind).with("file", request.file()).with("why", why));
    }
}
