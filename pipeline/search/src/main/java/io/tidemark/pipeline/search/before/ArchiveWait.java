package io.tidemark.pipeline.search.before;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.runtime.server.LiveServer;
import io.tidemark.pipeline.runtime.server.ServerAnswer;
import io.tidemark.pipeline.runtime.server.ServerAnswer.Position;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Makes sure that a repository has the WAL that the server had written when a command began. Otherwise a search would miss an accident
 * that has just happened, and might take an older statement for it. For one command, and one thread.
 */
public final class ArchiveWait {
    /** The option with which a user goes on without that WAL. */
    public static final String OPTION = "--archived-wal-only";

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Without a switch, only streamed WAL can come soon. */
    private static final Duration FOR_STREAMED = Duration.ofSeconds(3);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /** The daemon stores several segments at once, so the last one may arrive before these. */
    private static final int MOST_BEFORE = 32;

    private final LiveServer server;
    private final ServerAnswer answer;
    private final Scheduler timer;

    /** Null until a repository lacks the WAL. */
    private @Nullable Attempt attempt;

    /**
     * @param obstacle why no segment was switched; null if one was
     * @param looks how often the repositories may still be asked, all together
     */
    private record Attempt(@Nullable String obstacle, AtomicLong looks) {}

    /** @param answer of that server */
    public ArchiveWait(LiveServer server, ServerAnswer answer, Scheduler timer) {
        this.server = server;
        this.answer = answer;
        this.timer = timer;
    }

    /**
     * Blocks. Switches the server's segment once, if that is needed.
     *
     * @param systems those that will be searched
     * @param timeline the one that the user has named; null if there is none
     * @throws RefusedForSafety if the WAL does not arrive, or if the server does not say where it ends
     */
    public void require(Repository repository, List<SystemIdentifier> systems, @Nullable TimelineId timeline) {
        if (answer instanceof ServerAnswer.Silent silent) {
            throw refusal("the server does not say where its WAL ends: " + silent.why(), "correct that");
        }
        if (!(answer instanceof Position position)
                || !systems.contains(position.system())
                || (timeline != null
                        && !position.isStandby()
                        && !timeline.equals(position.end().timeline()))) {
            return;
        }
        Deque<WalSegmentName> lacking = needed(position);
        while (!hasArrived(
                new ArchivedLog(repository.objects(), position.system(), position.size()), position, lacking)) {
            Attempt made = attempt == null ? attempt(position) : attempt;
            attempt = made;
            if (made.looks().getAndDecrement() <= 0) {
                throw refusal(
                        "the server has WAL up to " + position.end().lsn() + ", but repository \"" + repository.name()
                                + "\" lacks segment " + lacking.getFirst() + ": "
                                + requireNonNullElse(
                                        made.obstacle(),
                                        "it has not arrived within " + PATIENCE.toSeconds() + " s after a switch"),
                        made.obstacle() == null
                                ? "`tidemark check` shows why archiving is behind. Wait for it"
                                : "let a superuser run SELECT pg_catalog.pg_switch_wal() on a primary that archives");
            }
            awaitDone(Mono.delay(PAUSE, timer));
        }
    }

    private Attempt attempt(Position position) {
        Optional<String> obstacle;
        if (position.isStandby()) {
            obstacle = Optional.of("the connection leads to a standby, which cannot switch segments");
        } else {
            obstacle = position.archives()
                    ? server.switchSegment().map(why -> "the segment could not be switched: " + why)
                    : Optional.of("archive_mode is off");
        }
        return new Attempt(
                obstacle.orElse(null), new AtomicLong((obstacle.isEmpty() ? PATIENCE : FOR_STREAMED).dividedBy(PAUSE)));
    }

    /** Returns the last segments of the server that may not be archived yet, the oldest first. */
    private static Deque<WalSegmentName> needed(Position position) {
        WalSegmentName last = WalSegmentName.of(
                position.end().timeline(), position.end().lsn().plus(-1), position.size());
        Deque<WalSegmentName> needed = new ArrayDeque<>(List.of(last));
        WalSegmentName archived = position.lastArchived();
        while (archived != null
                && archived.timeline().equals(last.timeline())
                && needed.size() <= MOST_BEFORE
                && archived.next(position.size()).compareTo(needed.getFirst()) < 0) {
            needed.addFirst(needed.getFirst().previous(position.size()));
        }
        return needed;
    }

    private static boolean hasArrived(ArchivedLog log, Position position, Deque<WalSegmentName> lacking) {
        while (!lacking.isEmpty() && has(log, position, lacking.getFirst())) {
            lacking.removeFirst();
        }
        return lacking.isEmpty();
    }

    private static boolean has(ArchivedLog log, Position position, WalSegmentName segment) {
        Lsn end = segment.end(position.size());
        Lsn wanted = end.isBefore(position.end().lsn()) ? end : position.end().lsn();
        // A standby may be on a later timeline than its control file says.
        Flux<WalSegmentName> names = position.isStandby()
                ? Flux.fromIterable(new WalEnds(log).spansFrom(segment))
                        .map(span -> segment.withTimeline(span.timeline()))
                : Flux.just(segment);
        return await(names.transform(inTurn(log::endOf, 1)).any(stored -> !stored.isBefore(wanted)));
    }

    private static RefusedForSafety refusal(String why, String remedy) {
        return new RefusedForSafety(
                "--before might miss the newest statement, because " + why,
                remedy + ", and run the command again. If the statement is in the archive already, add " + OPTION);
    }
}
