package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records in the repositories that a timeline is abandoned, or takes that back. Nothing is deleted: restores then pass the timeline
 * over, and its backups no longer count for the rules of retention.
 */
public record Abandonment(MarkWriter writer) {

    /** What a person has decided about a timeline. */
    public enum Decision {
        ABANDON,
        UNDO
    }

    /** One system in one repository. */
    private record Found(Repository repository, Inventory system, TimelineMarks marks) {}

    /**
     * Puts the same mark into each repository that has the system. Running it again completes an interrupted run.
     *
     * @param wanted null if only one system has this timeline
     * @param done gets the name of each of these repositories
     */
    public void record(
            List<Repository> repositories,
            @Nullable SystemIdentifier wanted,
            TimelineId timeline,
            Decision decision,
            Consumer<String> done) {
        List<Found> candidates = new ArrayList<>();
        for (Repository repository : repositories) {
            for (Inventory system : RootInfo.of(repository).systems()) {
                TimelineMarks marks = await(TimelineMarks.of(repository.objects(), system.system()));
                if (wanted == null || system.system().equals(wanted)) {
                    candidates.add(new Found(repository, system, marks));
                }
            }
        }
        List<Found> all = ofOneSystem(candidates, timeline);
        TimelineMarks marks = all.stream().map(Found::marks).reduce(TimelineMarks.NONE, TimelineMarks::and);
        if (decision == Decision.ABANDON && all.stream().noneMatch(found -> hasAnother(found, marks, timeline))) {
            throw new RefusedForSafety(
                    "timeline " + timeline.number() + " is the only one left that a backup leads to",
                    "take a backup of production first, or take back an earlier decision: `tidemark timeline --abandon N --undo`");
        }
        int number = number(marks.last().get(timeline), decision);
        String line = "{\"format\":1,\"timeline\":" + timeline.number() + ",\"number\":" + number + ",\"abandoned\":"
                + (number % 2 == 1) + "}\n";
        for (Found found : all) {
            if (number > 0) {
                writer.put(
                        found.repository(),
                        new TimelineMark(found.system().system(), timeline, TimelineMark.Subject.TIMELINE, number)
                                .objectName(),
                        "abandoned",
                        line.getBytes(StandardCharsets.UTF_8));
            }
            done.accept(found.repository().name());
        }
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
            Production production = Production.of(
                    all.stream()
                            .flatMap(found -> new SystemLives(found.repository().objects(), List.of(found.system()))
                                    .read().stream())
                            .toList(),
                    null);
            throw new UsageError(
                    "several systems have a timeline " + timeline.number(),
                    systems.stream().map(production::describe).toList(),
                    "choose one: --system-identifier");
        }
        return all.stream()
                .filter(found -> found.system().system().equals(systems.get(0)))
                .toList();
    }

    /** Returns whether a backup leads to another timeline that is not abandoned. */
    private static boolean hasAnother(Found found, TimelineMarks marks, TimelineId timeline) {
        return new WalView(found.system())
                .knownTimelines().stream()
                        .filter(other -> !other.timeline().equals(timeline)
                                && !marks.abandoned().contains(other.timeline()))
                        .anyMatch(other -> found.system().backups().stream()
                                .filter(RootInfo.Backup::isKept)
                                .map(RootInfo.Backup::header)
                                .filter(Objects::nonNull)
                                .anyMatch(header -> other.isReachedFrom(DatedBackup.of(header, /* held= */ false))));
    }

    /** Returns the number of the mark that says this: the last one, or the next that fits. 0 if no mark is needed. */
    private static int number(TimelineMarks.@Nullable Mark last, Decision decision) {
        int least = last == null ? 0 : last.number() + (last.written() == null ? 1 : 0);
        return (least % 2 == 1) == (decision == Decision.ABANDON) ? least : least + 1;
    }
}
