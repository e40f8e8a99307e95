package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Requirement;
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
import io.tidemark.pipeline.restore.draft.RecoveryPathSearch;
import io.tidemark.pipeline.restore.draft.SystemChoice;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.restore.unarchived.OldKeys;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Plans a restore. It looks at everything and writes nothing. {@link RecoveryPathSearch} finds a draft in each repository. For the one that reaches
 * furthest, {@link ContentsReader} reads the repository and {@link DestinationSurvey} looks at this host. If that fails, the next draft is tried.
 *
 * @param keys where the keys come from, for clusters that pg_tde encrypts
 * @param oldKeys those of the cluster that is replaced
 */
public record Planner(
        Clock clock,
        Scheduler cpu,
        Scheduler files,
        RestoreCommandLine restoreCommand,
        KeySources keys,
        OldKeys oldKeys)
        implements AutoCloseable {
    public Planner(Clock clock, Scheduler cpu, Scheduler files, RestoreCommandLine restoreCommand, KeySources keys) {
        this(clock, cpu, files, restoreCommand, keys, new OldKeys(keys.origins(), files));
    }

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

    /** Returns the same failure. After damage, its hint names another backup if one can be restored instead. */
    public TidemarkException withOtherBackup(TidemarkException failure, RestoreRequest request, List<Offer> offers) {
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
    public RestorePlan plan(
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
            RestoreRequest pinned = systems.pinned(request);
            ContentsReader reader = new ContentsReader(pinned, keysOf(request), clock, cpu);
            DestinationSurvey destination = new DestinationSurvey(pinned, restoreCommand, before, clock);
            for (Draft draft : drafts) {
                Optional<RestorePlan> plan = attempt(
                        () -> complete(draft, withSameWal(draft, drafts), reader, destination, failures), failures);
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
                            () -> new RecoveryPathSearch(
                                            one.source(),
                                            one.systems(),
                                            request,
                                            keysOf(request).origins(),
                                            oldKeys,
                                            system -> marks(listed, system),
                                            files)
                                    .draft(),
                            failures.subList(0, place))
                    .ifPresent(drafts::add);
        }

        // Only a required repository has every segment that PostgreSQL has archived.
        List<String> required = offers.stream()
                .filter(offer -> offer.requirement() == Requirement.REQUIRED)
                .map(Offer::repository)
                .toList();
        DraftComparison.leaveOutUnaware(request.goal(), drafts, required);
        DraftComparison.sortBestFirst(drafts);
        DraftComparison.requireNoneParallel(request.goal(), drafts);
        if (!required.isEmpty()
                && !drafts.isEmpty()
                && drafts.stream()
                        .noneMatch(draft -> required.contains(draft.source().name()))) {
            DraftComparison.requireComplete(request.goal(), drafts.get(0), failures.get(0));
        }
        return drafts;
    }

    private static RestorePlan complete(
            Draft draft,
            List<Draft> asked,
            ContentsReader reader,
            DestinationSurvey destination,
            List<RuntimeException> failures) {
        List<String> repositories =
                asked.stream().map(one -> one.source().name()).distinct().toList();
        try {
            return destination.plan(draft, reader.read(draft, asked), repositories, failures);
        } catch (IOException e) {
            throw destination.cannotLook(e);
        } catch (UncheckedIOException e) {
            throw destination.cannotLook(requireNonNull(e.getCause()));
        }
    }

    /**
     * Returns the drafts of the repositories that have all WAL of the plan. If recovery asked another repository for a segment
     * that it does not have, archive-get would report an error, and recovery would stop.
     */
    private static List<Draft> withSameWal(Draft best, List<Draft> all) {
        return all.stream()
                .filter(one -> one.path().equals(best.path())
                        && !one.end().isBefore(best.end())
                        && one.branch().chosen().equals(best.branch().chosen()))
                .toList();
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

    /** Returns the failure that is reported. It has the others as suppressed ones. */
    public static RuntimeException firstOf(List<RuntimeException> failures) {
        if (failures.isEmpty()) {
            return new IllegalStateException("a restore was asked of no repository");
        }
        RuntimeException first = failures.get(0);
        failures.stream().filter(other -> other != first).forEach(first::addSuppressed);
        return first;
    }

    /** Wipes the keys of the cluster that was replaced. The plans of this object cannot be carried out afterwards. */
    @Override
    public void close() {
        oldKeys.close();
    }
}
