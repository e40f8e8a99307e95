package io.tidemark.pipeline.restore;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.restore.branch.BranchUndecided;
import io.tidemark.pipeline.restore.directory.OldKeys;
import io.tidemark.pipeline.restore.files.ChunkReader;
import io.tidemark.pipeline.restore.plan.OtherBackup;
import io.tidemark.pipeline.restore.plan.ParallelDrafts;
import io.tidemark.pipeline.restore.plan.PlanCompletion;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.plan.RestorePlanner;
import io.tidemark.pipeline.restore.server.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.pipeline.restore.time.TargetTime;
import io.tidemark.sinks.StoreException;
import java.time.Clock;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Restores a cluster into a data directory. {@link #plan} looks at everything and writes nothing; {@link #run} does what the
 * plan says.
 *
 * <p>A restore is planned in these steps:
 * <ol>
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
 * <li>{@link RepositoryFailover} runs the plan. If the repository fails in the middle, it makes a new plan with the other
 * repositories and goes on in the same directory.
 * <li>{@link Restoration} carries out one plan: it prepares the directories, writes the files and the recovery settings, and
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
    private final Reading reading;
    private final EventLog events;

    /**
     * How many bytes are read from a repository at once.
     *
     * @param rangeBytes the most that one request asks of a pack
     * @param parallel how many requests are sent at once
     */
    public record Reading(long rangeBytes, int parallel) {
        private static final long EXPANDED_BYTES = (long) ChunkReader.EXPANDED_AT_ONCE << 20;

        public Reading {
            if (rangeBytes < 1 || parallel < 1) {
                throw new IllegalArgumentException("ranges of " + rangeBytes + " bytes, " + parallel + " at once");
            }
        }

        /**
         * Returns the values asked for, or smaller ones that need at most half of the memory budget. The object stores use the
         * other half.
         */
        public static Reading within(long memoryBytes, long rangeBytes, int parallel) {
            long range = Math.max(1, Math.min(rangeBytes, memoryBytes / 4));
            long fitting = Math.max(1, memoryBytes / 2 / (range + EXPANDED_BYTES));
            return new Reading(range, (int) Math.min(parallel, fitting));
        }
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
     * What a finished restore reports. All files are durable.
     *
     * @param plan the plan that was carried out. It is not the first one if another repository took over
     * @param remarks what the user should know now, one line each
     */
    public record Done(RestorePlan plan, List<String> remarks) {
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
            Reading reading,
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
    public Mono<RestorePlan> plan(RestoreRequest request, List<Offer> offers) {
        return plan(request, offers, null)
                .onErrorResume(Restore::isDamage, damage -> otherBackup(request, offers, damage));
    }

    private static boolean isDamage(Throwable error) {
        return error instanceof TidemarkException known && known.kind() == FailureKind.INTEGRITY;
    }

    /** Fails with the same damage, and names another backup in the hint if one can be restored instead. */
    private <T> Mono<T> otherBackup(RestoreRequest request, List<Offer> offers, Throwable damage) {
        Flux<RestoreSource> sources = Flux.fromIterable(offers)
                .transform(
                        inTurn(offer -> offer.opening().onErrorResume(Restore::mayOtherDoBetter, e -> Mono.empty())));
        return Mono.defer(() -> new OtherBackup(
                                request,
                                restoreCommand.configuration().get(),
                                other -> plan(other, offers, /* before= */ null))
                        .nameIn((TidemarkException) damage, sources))
                .flatMap(Mono::error);
    }

    /**
     * @param before what this restore has already written with the plan of a repository that failed; null if nothing is written
     *     yet
     */
    Mono<RestorePlan> plan(RestoreRequest request, List<Offer> offers, @Nullable Unfinished before) {
        if (request.target() instanceof RecoveryTarget.Time target
                && target.time().isAfter(clock.instant())) {
            return Mono.error(new RefusedForSafety(
                    "the target, " + target.describe(ZoneId.systemDefault()) + ", lies in the future: it is "
                            + TargetTime.setting(clock.instant().truncatedTo(ChronoUnit.SECONDS)) + " now",
                    "a time without a zone is read in this host's: write the zone with it, as +01:00"));
        }
        return Mono.defer(() -> {
                    List<Throwable> failures = new ArrayList<>();
                    List<Mono<RestoreSource>> sources = offers.stream()
                            .map(offer -> offer.opening()
                                    .map(source -> source.decryptingWith(keys.origins()))
                                    .cache())
                            .toList();
                    return Flux.fromIterable(sources)
                            .transform(inTurn(
                                    opening -> opening.flatMap(source -> new RestorePlanner(
                                                            source,
                                                            request,
                                                            keys.origins(),
                                                            oldKeys,
                                                            system -> marks(sources, system),
                                                            files)
                                                    .draft())
                                            .onErrorResume(Restore::mayOtherDoBetter, failed -> {
                                                failures.add(failed);
                                                return Mono.empty();
                                            }),
                                    1))
                            .collectList()
                            .map(Restore::bestFirst)
                            .delayUntil(drafts -> ParallelDrafts.requireNone(request, drafts))
                            .doOnNext(drafts -> requireRequired(request, offers, drafts, failures))
                            .flatMap(drafts -> firstComplete(request, drafts, failures, before));
                })
                .onErrorMap(BranchUndecided.class, BranchUndecided::refusal);
    }

    /** Only a required repository has every segment that PostgreSQL has archived. */
    private static void requireRequired(
            RestoreRequest request, List<Offer> offers, List<RestorePlan.Draft> drafts, List<Throwable> failures) {
        List<String> required = offers.stream()
                .filter(offer -> offer.requirement() == Requirement.REQUIRED)
                .map(Offer::repository)
                .toList();
        if (!required.isEmpty()
                && !drafts.isEmpty()
                && drafts.stream()
                        .noneMatch(draft -> required.contains(draft.source().name()))) {
            LaggingRepository.requireComplete(request, drafts.get(0), failures.get(0));
        }
    }

    /** Joins what all repositories say about abandoned timelines, because one of them may have been away at that time. */
    private static Mono<TimelineMarks> marks(List<Mono<RestoreSource>> sources, SystemIdentifier system) {
        return Flux.fromIterable(sources)
                .transform(inTurn(
                        opening -> opening.flatMap(source -> TimelineMarks.of(source.objects(), system))
                                .onErrorComplete(Restore::mayOtherDoBetter),
                        1))
                .reduce(TimelineMarks.NONE, TimelineMarks::and);
    }

    /**
     * Sorts the drafts by how far they reach. A draft whose WAL goes on where the newest timeline has branched off comes after
     * all others, however far it reaches: its repository does not know of the promotion, and has what the old primary wrote
     * afterwards.
     */
    private static List<RestorePlan.Draft> bestFirst(List<RestorePlan.Draft> drafts) {
        if (drafts.isEmpty()) {
            return drafts;
        }
        TimelinePath newest = drafts.stream()
                .map(RestorePlan.Draft::path)
                .max(Comparator.comparing(TimelinePath::timeline))
                .orElseThrow();
        return drafts.stream()
                .sorted(Comparator.comparing((RestorePlan.Draft draft) ->
                                !newest.contains(new WalLocation(draft.path().timeline(), draft.end())))
                        .thenComparing(RestorePlan.Draft::end, Comparator.reverseOrder()))
                .toList();
    }

    /** Whether another repository may do better. It cannot after a bug, or after a mistake in the request. */
    private static boolean mayOtherDoBetter(Throwable error) {
        return error instanceof StoreException
                || (error instanceof TidemarkException known && known.kind() != FailureKind.USAGE);
    }

    /** Completes the first draft that can be completed. The best draft comes first. */
    private Mono<RestorePlan> firstComplete(
            RestoreRequest request,
            List<RestorePlan.Draft> drafts,
            List<Throwable> failures,
            @Nullable Unfinished before) {
        int ofDrafts = failures.size();
        PlanCompletion completion = new PlanCompletion(request, restoreCommand, before, keys, clock, cpu, files);
        return Flux.fromIterable(drafts)
                .transform(inTurn(draft -> completion
                        .complete(draft, drafts, failures)
                        .onErrorResume(Restore::mayOtherDoBetter, failed -> {
                            failures.add(failed);
                            return Mono.empty();
                        })))
                .next()
                .doOnNext(plan -> {
                    if (plan.draft() != drafts.get(0)) {
                        LaggingRepository.requireAsFar(request, plan.draft(), drafts.get(0), failures.get(ofDrafts));
                    }
                })
                .switchIfEmpty(Mono.error(() -> firstOf(failures)));
    }

    private static Throwable firstOf(List<Throwable> failures) {
        if (failures.isEmpty()) {
            return new IllegalStateException("a restore was asked of no repository");
        }
        Throwable first = failures.get(0);
        failures.stream().skip(1).forEach(first::addSuppressed);
        return first;
    }

    /**
     * Carries out a plan. A restore that was interrupted leaves a marker in the directory, and PostgreSQL does not start there;
     * the same restore, run again, completes it. After a cancel nothing more is written.
     *
     * @param offers the repositories that may take over if the plan's own repository fails
     * @param anew is called with each plan that takes over, before it is carried out
     * @return completes when all files are durable. If no other repository can take over, it fails with the error of the first
     *     one
     */
    public Mono<Done> run(RestorePlan plan, List<Offer> offers, Progress progress, Consumer<RestorePlan> anew) {
        List<Offer> all = new ArrayList<>();
        all.add(new Offer(plan.source().name(), Mono.just(plan.source())));
        offers.stream()
                .filter(offer -> !offer.repository().equals(plan.source().name()))
                .forEach(all::add);
        return Mono.defer(() -> new RepositoryFailover(this, progress, events, anew).run(plan, offers))
                .onErrorResume(Restore::isDamage, damage -> otherBackup(plan.request(), all, damage));
    }

    /** @param before as in {@link #plan(RestoreRequest, List, Unfinished)} */
    Restoration restoration(RestorePlan plan, @Nullable Unfinished before, Progress progress) {
        return new Restoration(plan, before, progress, reading, oldKeys, clock, cpu, files);
    }

    /** Wipes the keys of the cluster that was replaced. The plans of this object cannot be carried out afterwards. */
    @Override
    public void close() {
        oldKeys.close();
    }
}
