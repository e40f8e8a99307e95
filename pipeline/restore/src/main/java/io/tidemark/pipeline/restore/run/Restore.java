package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.draft.DraftComparison;
import io.tidemark.pipeline.restore.draft.RestorePlanner;
import io.tidemark.pipeline.restore.draft.SystemChoice;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.plan.OtherBackup;
import io.tidemark.pipeline.restore.plan.PlanCompletion;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.request.SourceLost;
import io.tidemark.pipeline.restore.server.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.restore.unarchived.OldKeys;
import io.tidemark.sinks.StoreException;
import java.time.Clock;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Restores a cluster into a data directory. {@link #plan} looks at everything and writes nothing; {@link #run} does what the
 * plan says.
 *
 * <p>A restore is planned in these steps:
 * <ol>
 * <li>{@link SystemChoice} chooses the system, if the cluster has had several.
 * <li>{@link RestorePlanner} makes a draft for each repository: which backup to begin with, along which timelines recovery
 * goes, and how far the archived WAL reaches.
 * <li>The draft that reaches furthest is chosen. A repository that does not know the newest timeline comes last.
 * <li>{@link PlanCompletion} completes this draft: it reads the backup's manifest, looks at the directories on this host, and
 * decides how the restored server is configured. If that fails, the next draft is tried.
 * <li>The result is a {@link RestorePlan}, which the user reads before anything is written.
 * </ol>
 *
 * <p>The plan is carried out in these steps:
 * <ol>
 * <li>{@link #run} runs the plan. If the repository fails in the middle, it makes a new plan with the other
 * repositories and goes on in the same directory.
 * <li>{@link DirectoryRestorer} carries out one plan: it prepares the directories, writes the files and the recovery settings, and
 * puts {@code pg_control} in its place last.
 * <li>{@code files.FileRestorer} puts each file together from the chunks in the repository.
 * <li>PostgreSQL does the rest when the user starts it: it fetches WAL with {@code restore_command} and recovers to the target.
 * </ol>
 *
 * <p>Both methods fail with {@code RefusedForSafety} if the directory or the target does not allow the restore, with {@code
 * IntegrityFailed} if something is missing or damaged, with {@code KeysFailed} if a key of pg_tde cannot be had, with {@code
 * UsageError}, and with the errors of the repository.
 */
public final class Restore implements AutoCloseable {
    private final Clock clock;
    private final Scheduler cpu;
    private final Scheduler files;
    private final RestoreCommandLine restoreCommand;
    private final KeySources keys;
    private final OldKeys oldKeys;
    private final RangeReading reading;
    private final EventLog events;

    /**
     * A repository that a restore may read from.
     *
     * @param opening opens the repository; each subscription opens it again
     */
    public record Offer(String repository, Requirement requirement, Mono<RestoreSource> opening) {
        public Offer(String repository, Mono<RestoreSource> opening) {
            this(repository, Requirement.REQUIRED, opening);
        }
    }

    /**
     * What a finished restore reports. All files are durable.
     *
     * @param plan the plan that was carried out. It is not the first one if another repository took over
     * @param remarks what the user should know now, one line each
     */
    public record Done(RestorePlan plan, List<Note> remarks) {
        public Done {
            remarks = List.copyOf(remarks);
        }
    }

    /** @param keys where the keys come from, for clusters that pg_tde encrypts */
    public Restore(
            Clock clock,
            Scheduler cpu,
            Scheduler files,
            RestoreCommandLine restoreCommand,
            KeySources keys,
            RangeReading reading,
            EventLog events) {
        this.clock = clock;
        this.cpu = cpu;
        this.files = files;
        this.restoreCommand = restoreCommand;
        this.keys = keys;
        this.oldKeys = new OldKeys(keys.origins(), files);
        this.reading = reading;
        this.events = events;
    }

    /**
     * Plans a restore from the repository whose WAL reaches furthest; from the first of them if several reach equally far.
     *
     * @param offers the repositories in the order of preference. One that fails does not keep the others from being used
     * @return the plan. If no repository can meet the request, it fails with the error of the first one; after damage the hint
     *     names another backup that can be restored
     */
    public RestorePlan plan(RestoreRequest request, List<Offer> offers, SystemChoice systems) {
        try {
            return plan(request, offers, systems, null);
        } catch (TidemarkException failure) {
            throw withOtherBackup(failure, systems.pinned(request), offers);
        }
    }

    /** Does the same on a host without the cluster's data directory. */
    public RestorePlan plan(RestoreRequest request, List<Offer> offers) {
        return plan(request, offers, new SystemChoice());
    }

    /** Returns the same failure. After damage, its hint names another backup if one can be restored instead. */
    private TidemarkException withOtherBackup(TidemarkException failure, RestoreRequest request, List<Offer> offers) {
        if (failure.kind() != FailureKind.INTEGRITY) {
            return failure;
        }
        OtherBackup search = new OtherBackup(request, other -> plan(other, offers, new SystemChoice(), null));
        Set<BackupLabel> labels = new HashSet<>();
        for (Offer offer : offers) {
            try {
                Restorable.of(await(offer.opening())).stream()
                        .filter(system -> request.goal().system() == null
                                || system.system().equals(request.goal().system()))
                        .forEach(system -> labels.addAll(system.inventory().unexpired()));
            } catch (RuntimeException unusable) {
                // This repository has no backup to offer, and the first error is the one to report.
            }
        }
        return search.nameIn(failure, labels);
    }

    /** @param before the marker that this restore has written with the plan of a repository that failed; null if nothing is written yet */
    private RestorePlan plan(
            RestoreRequest request, List<Offer> offers, SystemChoice systems, @Nullable RestoreMarker before) {
        if (request.goal().target() instanceof RecoveryTarget.Time target
                && target.time().isAfter(clock.instant())) {
            throw new RefusedForSafety(
                    "the target, " + target.describe(ZoneId.systemDefault()) + ", is in the future: it is "
                            + TargetTime.setting(clock.instant().truncatedTo(ChronoUnit.SECONDS)) + " now",
                    "a time without a zone is read in this host's time zone: add the zone, such as +01:00");
        }
        List<RuntimeException> failures = new ArrayList<>();
        try {
            List<SystemChoice.Listed> listed = new ArrayList<>();
            for (Offer offer : offers) {
                attempt(
                                () -> SystemChoice.Listed.of(await(offer.opening())
                                        .decryptingWith(keysOf(request).origins())),
                                failures)
                        .ifPresent(listed::add);
            }
            List<Draft> drafts =
                    systems.drafts(request, listed, (ofSystem, why) -> drafts(ofSystem, offers, listed, why), failures);
            int withoutDraft = failures.size();
            PlanCompletion completion =
                    new PlanCompletion(systems.pinned(request), restoreCommand, before, keysOf(request), clock, cpu);
            for (Draft draft : drafts) {
                Optional<RestorePlan> plan = attempt(() -> completion.complete(draft, drafts, failures), failures);
                if (plan.isPresent()) {
                    if (failures.size() > withoutDraft) {
                        DraftComparison.requireAsFar(request.goal(), draft, drafts.get(0), failures.get(withoutDraft));
                    }
                    return plan.get();
                }
            }
            // A repository could be used, and something on this host is in the way. That is what the user has to
            // change.
            if (failures.size() > withoutDraft && failures.get(withoutDraft) instanceof RefusedForSafety) {
                failures.add(0, failures.remove(withoutDraft));
            }
        } catch (BranchUndecided undecided) {
            throw undecided.refusal();
        }
        throw firstOf(failures);
    }

    /**
     * Returns the drafts of the repositories, the best one first.
     *
     * @param failures gets why the other repositories have none
     */
    private List<Draft> drafts(
            RestoreRequest request,
            List<Offer> offers,
            List<SystemChoice.Listed> listed,
            List<RuntimeException> failures) {
        List<Draft> drafts = new ArrayList<>();
        List<String> order = offers.stream().map(Offer::repository).toList();
        for (SystemChoice.Listed one : listed) {
            // The failures stay in the order of the repositories, because the first one is reported.
            int place = Math.max(
                    0, Math.min(failures.size(), order.indexOf(one.source().name()) - drafts.size()));
            attempt(
                            () -> new RestorePlanner(
                                            one.source(),
                                            request,
                                            keysOf(request).origins(),
                                            oldKeys,
                                            system -> marks(listed, system),
                                            files)
                                    .draft(one.systems()),
                            failures.subList(0, place))
                    .ifPresent(drafts::add);
        }
        DraftComparison.sortBestFirst(drafts);
        DraftComparison.requireNoneParallel(request.goal(), drafts);
        // Only a required repository has every segment that PostgreSQL has archived.
        List<String> required = offers.stream()
                .filter(offer -> offer.requirement() == Requirement.REQUIRED)
                .map(Offer::repository)
                .toList();
        if (!required.isEmpty()
                && !drafts.isEmpty()
                && drafts.stream()
                        .noneMatch(draft -> required.contains(draft.source().name()))) {
            DraftComparison.requireComplete(request.goal(), drafts.get(0), failures.get(0));
        }
        return drafts;
    }

    private KeySources keysOf(RestoreRequest request) {
        return request.destination().keys().origins().contains(KeyChoice.Origins.LOST) ? keys.withoutOrigins() : keys;
    }

    /** Returns the result of a step with one repository. Empty if it fails and another repository may do better; the failure is added then. */
    private static <T> Optional<T> attempt(Supplier<T> step, List<RuntimeException> failures) {
        try {
            return Optional.of(step.get());
        } catch (RuntimeException failure) {
            if (!mayOtherDoBetter(failure)) {
                throw failure;
            }
            failures.add(failure);
            return Optional.empty();
        }
    }

    /** Joins what all repositories say about abandoned timelines, because one of them may have been away at that time. */
    private static TimelineMarks marks(List<SystemChoice.Listed> listed, SystemIdentifier system) {
        return listed.stream()
                .flatMap(one -> one.systems().stream())
                .filter(one -> one.system().equals(system))
                .map(Restorable::marks)
                .reduce(TimelineMarks.NONE, TimelineMarks::and);
    }

    /** Whether another repository may do better. It cannot after a bug, or after a mistake in the request. */
    private static boolean mayOtherDoBetter(Throwable error) {
        return error instanceof StoreException
                || (error instanceof TidemarkException known && known.kind() != FailureKind.USAGE);
    }

    private static RuntimeException firstOf(List<RuntimeException> failures) {
        if (failures.isEmpty()) {
            return new IllegalStateException("a restore was asked of no repository");
        }
        RuntimeException first = failures.get(0);
        failures.stream().filter(other -> other != first).forEach(first::addSuppressed);
        return first;
    }

    /**
     * Carries out a plan, and returns when all files are durable. A restore that was interrupted leaves a marker in the directory, and PostgreSQL does not
     * start there; the same restore, run again, completes it. After an interrupt nothing more is written.
     *
     * <p>If the plan's repository fails in the middle, the others are planned with anew, because each may have other backups and other WAL. Files of the same
     * backup are written again; files of another backup are removed first. A repository that has failed is not asked again, and {@code restore_command} does
     * not name it either. If none can take over, this fails with the error of the first one.
     *
     * @param offers the repositories that may take over
     * @param anew is called with each plan that takes over, before it is carried out
     */
    public Done run(RestorePlan plan, List<Offer> offers, Progress progress, Consumer<RestorePlan> anew) {
        try {
            return withFailover(plan, offers, new ContinuedProgress(progress), anew);
        } catch (TidemarkException failure) {
            List<Offer> all = without(plan, offers);
            all.add(0, new Offer(plan.source().name(), Mono.just(plan.source())));
            throw withOtherBackup(failure, plan.request().withBackup(plan.backup()), all);
        }
    }

    private Done withFailover(RestorePlan first, List<Offer> offers, Progress progress, Consumer<RestorePlan> anew) {
        List<RuntimeException> failures = new ArrayList<>();
        List<Note> remarks = new ArrayList<>();
        RestorePlan plan = first;
        List<Offer> others = offers;
        Unfinished before = null;
        while (true) {
            DirectoryRestorer restoration =
                    new DirectoryRestorer(plan, before, progress, reading, oldKeys, restoreCommand, clock, cpu, files);
            try {
                remarks.addAll(restoration.run());
                return new Done(plan, remarks);
            } catch (SourceLost lost) {
                failures.add(lost.why());
                others = without(plan, others);
                before = restoration.unfinished();
                RestorePlan next =
                        takeOver(plan, lost.why(), others, before, failures).orElseThrow(() -> firstOf(failures));
                String through = next.through().orElse("none of the archive");
                events.report(Event.of(RestoreEvent.TAKEN_OVER)
                        .with("repository", next.source().name())
                        .with("instead", plan.source().name())
                        .with("backup", next.backup())
                        .with("through", through));
                remarks.add(
                        SERVER.of("repository \"" + plan.source().name() + "\" failed in the middle of the restore ("
                                + lost.getMessage() + "): restored from \""
                                + next.source().name() + "\", backup " + next.backup() + ", WAL through " + through));
                anew.accept(next);
                plan = next;
            }
        }
    }

    /** Returns the plan of another repository. Empty if none can meet the request; the failure is added then. */
    private Optional<RestorePlan> takeOver(
            RestorePlan lost, Throwable why, List<Offer> others, Unfinished before, List<RuntimeException> failures) {
        if (others.isEmpty()) {
            return Optional.empty();
        }
        events.report(Event.of(RestoreEvent.REPOSITORY_LOST)
                .with("repository", lost.source().name())
                .with("why", String.valueOf(why.getMessage())));
        try {
            RestorePlan next = plan(
                    lost.request().withSystem(lost.draft().system().system()),
                    others,
                    new SystemChoice(),
                    before.marker());
            DraftComparison.requireAsFar(lost.request().goal(), next.draft(), lost.draft(), why);
            return Optional.of(next.with(lost.holes()));
        } catch (StoreException | TidemarkException | CryptoException failure) {
            String hint = failure instanceof TidemarkException ours
                    ? ours.hint().map("; "::concat).orElse("")
                    : "";
            events.report(Event.of(RestoreEvent.NOT_TAKEN_OVER).with("why", failure.getMessage() + hint));
            failures.add(failure);
            return Optional.empty();
        }
    }

    private static List<Offer> without(RestorePlan plan, List<Offer> offers) {
        List<Offer> others = new ArrayList<>(offers);
        others.removeIf(offer -> offer.repository().equals(plan.source().name()));
        return others;
    }

    /** Wipes the keys of the cluster that was replaced. The plans of this object cannot be carried out afterwards. */
    @Override
    public void close() {
        oldKeys.close();
    }
}
