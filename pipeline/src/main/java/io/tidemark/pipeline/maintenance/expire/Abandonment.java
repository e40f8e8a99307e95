package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.TimelineMark;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.maintenance.retention.DatedBackup;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Records in the repositories that a timeline is abandoned, or takes that back. Nothing is deleted: restores then pass the timeline
 * over, and its backups no longer count for the rules of retention.
 */
public final class Abandonment {

    private final MarkWriter writer;

    /** What a person has decided about a timeline. */
    public enum Decision {
        ABANDON,
        UNDO
    }

    /** @param tool Tidemark's name and version, stored with each mark */
    public Abandonment(Compress compress, String tool, Clock clock) {
        this.writer = new MarkWriter(compress, tool, clock);
    }

    /** One system in one repository. */
    private record Found(Repository repository, Inventory system, TimelineMarks marks) {}

    /**
     * Puts the same mark into each repository that has the system. Running it again completes an interrupted run.
     *
     * @param wanted null if only one system has this timeline
     * @return the names of these repositories
     */
    public Flux<String> record(
            List<Repository> repositories, @Nullable SystemIdentifier wanted, TimelineId timeline, Decision decision) {
        return Flux.fromIterable(repositories)
                .transform(inTurn(Abandonment::systems, 1))
                .filter(found -> wanted == null || found.system().system().equals(wanted))
                .collectList()
                .map(all -> ofOneSystem(all, timeline))
                .flatMapMany(all -> {
                    TimelineMarks marks = all.stream().map(Found::marks).reduce(TimelineMarks.NONE, TimelineMarks::and);
                    Mono<Void> allowed =
                            decision == Decision.ABANDON ? requireAnother(all, marks, timeline) : Mono.empty();
                    int number = number(marks.last().get(timeline), decision);
                    return allowed.thenMany(Flux.fromIterable(all))
                            .transform(inTurn(found -> put(found, timeline, number), 1));
                });
    }

    private static Flux<Found> systems(Repository repository) {
        return sequential(() -> RootInfo.of(repository))
                .flatMapIterable(RootInfo::systems)
                .transform(inTurn(
                        system -> TimelineMarks.of(repository.objects(), system.system())
                                .map(marks -> new Found(repository, system, marks)),
                        1));
    }

    /** A timeline must exist, because otherwise the next promotion would begin a timeline that is abandoned already. */
    private static List<Found> ofOneSystem(List<Found> all, TimelineId timeline) {
        List<SystemIdentifier> systems = all.stream()
                .filter(found -> found.marks().last().containsKey(timeline)
                        || found.system().timelines().stream()
                                .anyMatch(one -> one.timeline().equals(timeline)))
                .map(found -> found.system().system())
                .distinct()
                .toList();
        if (systems.isEmpty()) {
            throw new UsageError("no repository has a timeline " + timeline.number(), "`tidemark timeline` lists them");
        }
        if (systems.size() > 1) {
            throw new UsageError(
                    "several systems have a timeline " + timeline.number() + ": " + systems,
                    "say which: --system-identifier");
        }
        return all.stream()
                .filter(found -> found.system().system().equals(systems.get(0)))
                .toList();
    }

    /** Refuses to abandon the last timeline that a backup leads to. */
    private static Mono<Void> requireAnother(List<Found> all, TimelineMarks marks, TimelineId timeline) {
        return Flux.fromIterable(all)
                .transform(inTurn(
                        found -> new KnownTimelines(found.repository())
                                .of(found.system())
                                .filter(other -> !other.timeline().equals(timeline)
                                        && !marks.abandoned().contains(other.timeline()))
                                .filter(other -> found.system().backups().stream()
                                        .filter(RootInfo.Backup::isKept)
                                        .map(RootInfo.Backup::header)
                                        .filter(Objects::nonNull)
                                        .anyMatch(header ->
                                                other.isReachedFrom(DatedBackup.of(header, /* held= */ false)))),
                        1))
                .next()
                .switchIfEmpty(
                        Mono.error(
                                () -> new RefusedForSafety(
                                        "timeline " + timeline.number()
                                                + " is the only one left that a backup leads to",
                                        "take a backup of production first, or take back an earlier decision: tidemark timeline --abandon N --undo")))
                .then();
    }

    /** Returns the number of the mark that says this: the last one, or the next that fits. 0 if no mark is needed. */
    private static int number(TimelineMarks.@Nullable Mark last, Decision decision) {
        int least = last == null ? 0 : last.number() + (last.written() == null ? 1 : 0);
        return (least % 2 == 1) == (decision == Decision.ABANDON) ? least : least + 1;
    }

    private Mono<String> put(Found found, TimelineId timeline, int number) {
        if (number == 0) {
            return Mono.just(found.repository().name());
        }
        String line = "{\"format\":1,\"timeline\":" + timeline.number() + ",\"number\":" + number + ",\"abandoned\":"
                + (number % 2 == 1) + "}\n";
        ObjectName name = new TimelineMark(found.system().system(), timeline, number).objectName();
        return writer.put(found.repository(), name, "abandoned", line.getBytes(StandardCharsets.UTF_8))
                .thenReturn(found.repository().name());
    }
}
