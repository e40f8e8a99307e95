package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.branch.KeptBranch;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.ObjectName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records in the repositories which branch of conflicting WAL is production. Nothing is deleted, and a later decision replaces this one. */
public record BranchKeeping(MarkWriter writer) {

    /**
     * The decision in one repository.
     *
     * @param remedy what the server of this branch still needs; null if nothing
     */
    public record Kept(
            String repository,
            long timeline,
            String branch,
            @Message @Nullable String remedy) {}

    /** Puts the same decision into each repository that has the system. Running it again completes an interrupted run. */
    void record(List<Repository> repositories, BranchName typed, Consumer<Kept> done) {
        Map<Repository, List<Inventory>> listed = new LinkedHashMap<>();
        repositories.forEach(repository -> listed.put(repository, Inventory.all(repository)));
        List<Inventory> all = listed.values().stream().flatMap(List::stream).toList();
        TimelineId timeline = typed.timeline();
        Map.Entry<SystemIdentifier, BranchName> found = all.stream()
                .filter(system -> files(system, timeline).findAny().isPresent())
                .flatMap(system -> system.branch(typed).map(name -> Map.entry(system.system(), name)).stream())
                .findFirst()
                .orElseThrow(() -> unknown(typed, all));
        SystemIdentifier system = found.getKey();
        List<String> covered = new ArrayList<>();
        for (Inventory one : all) {
            if (one.system().equals(system)) {
                List<String> further = new ArrayList<>(files(one, timeline).toList());
                covered.forEach(further::remove);
                covered.addAll(further);
            }
        }
        int number = lastNumber(repositories, system, timeline) + 1;
        listed.forEach((repository, systems) -> {
            if (systems.stream().anyMatch(one -> one.system().equals(system))) {
                done.accept(put(repository, system, number, found.getValue(), covered));
            }
        });
    }

    private Kept put(
            Repository repository, SystemIdentifier system, int number, BranchName branch, List<String> covered) {
        TimelineId timeline = branch.timeline();
        ObjectName name = new TimelineMark(system, timeline, TimelineMark.Subject.BRANCH, number).objectName();
        if (!writer.put(repository, name, "branch", KeptBranch.line(branch, covered))) {
            throw new Busy("another process has decided about timeline " + timeline.number() + " in " + repository
                    + " right now");
        }
        WalView now = new WalView(new Inventory(repository, system));
        String remedy = Optional.ofNullable(now.system().segmentSize())
                .flatMap(size -> now.branches(now.model(size).timelines()).open().stream()
                        .filter(conflict -> conflict.timeline().equals(timeline))
                        .findFirst())
                .map(Conflict::remedy)
                .orElse(null);
        return new Kept(repository.name(), timeline.number(), branch.toString(), remedy);
    }

    private static Stream<String> files(Inventory system, TimelineId timeline) {
        return system.rivalFiles().stream()
                .filter(rival -> rival.timeline().equals(timeline))
                .map(CatalogName.Rival::file);
    }

    /** The names count, because a decision that cannot be read still takes its number. */
    private static int lastNumber(List<Repository> repositories, SystemIdentifier system, TimelineId timeline) {
        return repositories.stream()
                .flatMap(repository ->
                        awaitList(repository.objects().names(ObjectNames.abandonedPrefix(system))).stream())
                .map(name -> ObjectNames.parse(name).orElse(null) instanceof TimelineMark mark
                                && mark.timeline().equals(timeline)
                                && mark.subject() == TimelineMark.Subject.BRANCH
                        ? mark.number()
                        : 0)
                .reduce(0, Math::max);
    }

    private static UsageError unknown(BranchName typed, List<Inventory> systems) {
        return new UsageError(
                "no repository has conflicting WAL with a branch " + typed,
                systems.stream()
                        .flatMap(system -> system.conflicts(TimelineMarks.NONE).stream())
                        .map(Conflict::remedy)
                        .findFirst()
                        .orElse("no WAL was written twice, so there is nothing to decide"));
    }
}
