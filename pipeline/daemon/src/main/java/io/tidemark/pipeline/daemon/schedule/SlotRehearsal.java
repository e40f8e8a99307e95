package io.tidemark.pipeline.daemon.schedule;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Kept;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Outcome;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Taken;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals;
import io.tidemark.pipeline.rescue.RehearseOperation;
import io.tidemark.pipeline.rescue.RehearseOperation.Rehearsed;
import io.tidemark.pipeline.rescue.RescueObserver;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Runs one scheduled rehearsal, from the repository that was rehearsed longest ago. Runs in the process of a {@link ScheduledJob}. */
final class SlotRehearsal implements RescueObserver {
    /** The clocks of a cluster's nodes may differ by this much. */
    private static final Duration SKEW = Duration.ofMinutes(1);

    private final Site site;
    private final ClusterSettings cluster;

    /** When the oldest of the repositories was made. It is read with the last rehearsals. */
    private Instant created = Instant.MAX;

    SlotRehearsal(Site site, ClusterSettings cluster) {
        this.site = site;
        this.cluster = cluster;
    }

    /** See {@link JobKind.Work#run}. */
    Outcome run(Slot due) {
        Map<String, Instant> last = lastRehearsals();
        if (isBeforeTheSetup(due)
                || last.values().stream()
                        .anyMatch(started -> !started.isBefore(due.due().minus(SKEW)))) {
            return new Kept();
        }
        String repository =
                Collections.min(last.entrySet(), Map.Entry.comparingByValue()).getKey();
        site.events()
                .report(Event.of(ScheduleEvent.JOB_BEGUN)
                        .with("job", "rehearse")
                        .with("cluster", cluster.name())
                        .with("repository", repository));
        try (RestoreSources sources = new RestoreSources(site, cluster, List.of(repository), null, List.of())) {
            Rehearsed done = new RehearseOperation(site, sources, cluster.rehearsal(), this)
                    .run(RestoreRequest.latest(Path.of("/")), List.of(), RehearseOperation.Afterwards.REMOVE);
            return new Taken(done.failure() == null ? done.rehearsal().verdict() : "failed", done.failure());
        }
    }

    /**
     * A new site waits for its first scheduled time, if that comes within about a week. It may have no backup yet, and setup asks the user for a
     * rehearsal, which would compete with this one for the disk.
     */
    private boolean isBeforeTheSetup(Slot due) {
        return due.due().isBefore(created)
                && Timetable.ofJob(cluster.schedule().jobs().get("rehearse"), ScheduleRules.NONE, cluster.zone())
                        .flatMap(timetable -> timetable.next(due.due()))
                        .filter(next -> next.due().isBefore(due.due().plus(Duration.ofDays(8))))
                        .isPresent();
    }

    /** Returns when each repository was last rehearsed. One that does not answer is left out, unless that leaves none. */
    private Map<String, Instant> lastRehearsals() {
        Map<String, Instant> last = new LinkedHashMap<>();
        RuntimeException first = null;
        for (RepositorySettings settings :
                site.configuration().repositories(cluster.rehearsal().repositories())) {
            try (Repository repository = await(site.open(cluster, settings))) {
                Rehearsal newest = Rehearsals.of(
                                repository.objects(), site.clock().instant())
                        .last();
                created = Collections.min(List.of(created, repository.marker().created()));
                last.put(settings.name(), newest == null ? Instant.MIN : newest.started());
            } catch (RuntimeException failure) {
                first = first == null ? failure : first;
                remark("repository \"" + settings.name() + "\" is left out: " + SystemWords.of(failure));
            }
        }
        if (last.isEmpty()) {
            throw requireNonNull(first);
        }
        return last;
    }

    @Override
    public void planned(RestorePlan plan) {}

    @Override
    public <T> T during(String step, Function<Progress, T> work) {
        return work.apply(Progress.silent());
    }

    @Override
    public void remark(String text) {
        site.events()
                .report(Event.of(ScheduleEvent.JOB_REMARK)
                        .with("job", "rehearse")
                        .with("why", text));
    }
}
