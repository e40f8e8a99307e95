package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.sinks.ObjectMissing;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Compares a server's timeline with those in the repositories. Stores the timeline's history file, because the archiver may
 * have missed the promotion. Refuses to back up an old primary that kept running after another server was promoted.
 */
final class ServerTimeline {
    /** Limits the search. No cluster has had so many promotions. */
    private static final int MAX_LATER = 1000;

    private final ServerSession session;
    private final Node node;
    private final BackupSettings settings;
    private final Clock clock;
    private final Scheduler cpu;

    ServerTimeline(ServerSession session, Node node, BackupSettings settings, Clock clock, Scheduler cpu) {
        this.session = session;
        this.node = node;
        this.settings = settings;
        this.clock = clock;
        this.cpu = cpu;
    }

    /**
     * Fails if a repository holds a later timeline that left this server's timeline before the server's present position. The
     * caller can name the timeline to back up this server all the same.
     *
     * @param said the timeline that a person named; null if none was named
     */
    Mono<Void> requireCurrent(TargetSet targets, @Nullable TimelineId said) {
        OnlineServer server = session.server();
        if (said != null) {
            return said.equals(server.timeline())
                    ? Mono.empty()
                    : Mono.error(new RefusedForSafety(server.where() + " is on timeline "
                            + server.timeline().number() + ", not on " + said.number()));
        }
        return Flux.fromIterable(targets.remaining())
                .transform(inTurn(target -> later(target, server.timeline().number() + 1)))
                .filter(history -> history.endOf(server.timeline())
                        .filter(end -> server.position().isAfter(end))
                        .isPresent())
                .filterWhen(history -> isWanted(targets, history.timeline()))
                .next()
                .flatMap(history -> Mono.error(diverged(server, history)));
    }

    private Mono<Boolean> isWanted(TargetSet targets, TimelineId timeline) {
        return Flux.fromIterable(targets.remaining())
                .transform(inTurn(
                        target -> TimelineMarks.of(
                                target.objects(), session.server().system()),
                        1))
                .reduce(TimelineMarks.NONE, TimelineMarks::and)
                .map(marks -> !marks.abandoned().contains(timeline));
    }

    /** Stores the history file of the server's timeline in every repository. Timeline 1 has none. */
    Mono<Void> putHistory(TargetSet targets) {
        OnlineServer server = session.server();
        TimelineId timeline = server.timeline();
        if (timeline.equals(TimelineId.FIRST)) {
            return Mono.empty();
        }
        return session.history(timeline)
                .flatMap(file -> new HistoryFiles(server.system(), node, settings, clock, cpu)
                        .put(targets, timeline, file.content(), server.where()));
    }

    /** Returns the histories of later timelines. Their numbers have no gap, because a server takes the next free one. */
    private Flux<TimelineHistory> later(BackupTarget target, long from) {
        return Flux.range(0, MAX_LATER)
                .map(i -> TimelineId.of(from + i))
                .transform(inTurn(
                        timeline -> history(target, timeline).map(Optional::of).defaultIfEmpty(Optional.empty()), 1))
                .takeWhile(Optional::isPresent)
                .map(Optional::get);
    }

    private Mono<TimelineHistory> history(BackupTarget target, TimelineId timeline) {
        SystemIdentifier system = session.server().system();
        // One listing shows that there is neither the file nor a second object.
        return target.objects()
                .names(ObjectNames.history(system, timeline).value())
                .next()
                .flatMap(any -> StoredHistory.read(target.objects(), system, timeline))
                .map(StoredHistory::history)
                .onErrorResume(ObjectMissing.class, e -> Mono.empty())
                // An object that Tidemark did not write says nothing about this server.
                .onErrorResume(ForeignObject.class, e -> Mono.empty());
    }

    private static RefusedForSafety diverged(OnlineServer server, TimelineHistory later) {
        Lsn end = later.endOf(server.timeline()).orElseThrow();
        return new RefusedForSafety(
                server.where() + " is on timeline " + server.timeline().number() + " at " + server.position()
                        + ", but timeline " + later.timeline().number() + " left that timeline at " + end
                        + ": this is a diverged old primary, or another server was promoted by mistake",
                "back up the server on timeline " + later.timeline().number()
                        + "; or, if this one is right, say so with --timeline "
                        + server.timeline().number() + ", or permanently with "
                        + ShownCommand.of(
                                "timeline", "--abandon", later.timeline().number()));
    }
}
