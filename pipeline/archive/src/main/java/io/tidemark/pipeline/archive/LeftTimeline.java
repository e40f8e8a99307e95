package io.tidemark.pipeline.archive;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Knows whether servers have left the timeline of an offered file, and at which position. After a promotion PostgreSQL offers
 * files of the old timeline that it would not have offered before: the last segment under its full name, although it was
 * written only up to the switch, and segments that were refused earlier. Source: PostgreSQL 17, {@code XLogArchiveCheckDone}
 * (xlogarchive.c), {@code RemoveOldXlogFiles} (xlog.c).
 */
final class LeftTimeline {
    /** How many later timelines are looked up in a repository. */
    private static final int MOST_ASKED = 16;

    private final Origin origin;
    private final LocalHistories local;
    private final TimelineHistory own;
    private final @Nullable Lsn left;
    private final Scheduler files;

    private LeftTimeline(
            Origin origin, LocalHistories local, TimelineHistory own, @Nullable Lsn left, Scheduler files) {
        this.origin = origin;
        this.local = local;
        this.own = own;
        this.left = left;
        this.files = files;
    }

    /**
     * Reads the control file and the history files of the server. Blocks.
     *
     * @param own history of the file's timeline, as the server has it
     */
    static LeftTimeline of(Origin origin, LocalHistories local, TimelineHistory own, Scheduler files) {
        Lsn left = origin.control()
                .map(control -> local.current(origin, null))
                .filter(history -> history.descendsFrom(own))
                .flatMap(history -> history.endOf(own.timeline()))
                .orElse(null);
        return new LeftTimeline(origin, local, own, left, files);
    }

    /**
     * Returns the position at which the server that offers the file has left the timeline. Empty if it is still on this
     * timeline, or on one that does not descend from it.
     */
    Optional<Lsn> byItsServer() {
        return Optional.ofNullable(left);
    }

    /**
     * Returns the position inside of this segment at which the timeline was left, by a history file in pg_wal or in the
     * repository. Empty if no history file says so, and if the server itself still writes on this timeline.
     */
    Mono<Lsn> inside(WalSegmentName segment, Repository repository) {
        return Mono.fromCallable(() -> isWrittenHere() ? Flux.<TimelineHistory>empty() : histories(repository))
                .subscribeOn(files)
                .flatMapMany(histories -> histories)
                .filter(history -> history.descendsFrom(own))
                .mapNotNull(history -> history.endOf(own.timeline()).orElse(null))
                .filter(end -> end.isAfter(segment.start(origin.segmentSize()))
                        && end.isBefore(segment.end(origin.segmentSize())))
                .next();
    }

    private boolean isWrittenHere() {
        return origin.control()
                .filter(control -> control.state() == DatabaseState.IN_PRODUCTION)
                .filter(control -> local.current(origin, null).timeline().compareTo(own.timeline()) <= 0)
                .isPresent();
    }

    private Flux<TimelineHistory> histories(Repository repository) {
        return Flux.fromIterable(local.after(own.timeline()))
                .concatWith(Flux.range(1, MOST_ASKED)
                        .transform(inTurn(
                                next -> StoredHistory.orNone(
                                        repository.objects(),
                                        origin.system(),
                                        TimelineId.of(own.timeline().number() + next)),
                                1)));
    }
}
