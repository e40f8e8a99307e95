package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.pipeline.restore.host.HostNeeds;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.replace.OldWalCheck;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.Standby;
import io.tidemark.pipeline.restore.run.Execution;
import io.tidemark.pipeline.restore.run.Restored;
import io.tidemark.pipeline.restore.saved.OldHost;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.before.UndoneStatement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entry to every restore, with its guards. Below it, {@link Planner} makes a plan and {@link Execution} carries it out. The methods block.
 *
 * <p>They fail with {@code RefusedForSafety} if the directory or the target does not allow the restore, with {@code IntegrityFailed} if something
 * is missing or damaged, with {@code KeysFailed} if a key of pg_tde cannot be had, with {@code UsageError}, and with the errors of the repository.
 */
public final class Restore implements AutoCloseable {
    private final RestoreOrder order;
    private final RestoreCaller caller;
    private final Site configured;
    private final Site site;
    private final RestoreSources sources;
    private final @Nullable Refresh refresh;
    private final List<Objection> objections = new ArrayList<>();
    private final Set<Objection> accepted = new HashSet<>();
    private final BiFunction<Site, RestoreSources, Fillings> fillings;

    /** Hands the delivery of pages over to the filler that stays. */
    private @Nullable Runnable handOver;

    /**
     * @param point null unless the order names a statement
     * @param oldHost a line about its last sign; null unless the restore takes over
     */
    public record Planned(
            RestorePlan plan,
            @Nullable TurningPoint point,
            @Nullable String oldHost,
            List<Objection> objections) {}

    /** Looks for other repositories, if the configuration comes from a recovery sheet. */
    public Restore(
            Site configured,
            String cluster,
            RestoreOrder order,
            RestoreCaller caller,
            BiFunction<Site, RestoreSources, Fillings> fillings) {
        InstantRefusals.requirePossible(order);
        this.fillings = fillings;
        this.order = order;
        this.caller = caller;
        this.configured = configured;
        this.refresh = order.becomes() == null ? null : new Refresh(configured, cluster, order.becomes(), caller);
        OtherRepositories others = new OtherRepositories(configured, cluster, order, caller);
        this.site = others.search();
        others.objection().ifPresent(objections::add);
        this.sources = new RestoreSources(
                site,
                site.configuration().cluster(cluster),
                order.sources().repositories(),
                order.sources().root(),
                order.toCreate());
    }

    private void objectTo(String notice) {
        String offer = order.request().command().offer(List.of(new OwnCommand.Option("--despite-notice", null)));
        objections.add(new Objection(
                Objection.Kind.REPOSITORY_LEFT,
                new RefusedForSafety(
                        notice,
                        "make sure that this is true, and restore from the new place. For the old data: " + offer)));
    }

    /** Returns the site with the repositories that were found. It lasts until this is closed. */
    public Site site() {
        return site;
    }

    /** Writes nothing. Fails for an objection that the caller does not accept; those about the old host and a replaced cluster wait for {@link #run}. */
    public Planned plan(RunMode mode) {
        Predicate<Objection.Kind> due = kind -> mode.isDryRun() ? kind.stopsADryRun() : kind != Objection.Kind.OLD_HOST;
        RoleObjections.toCopyIn(order, sources.cluster()).ifPresent(objections::add);
        requireAccepted(objections, due);
        RestoreRequest request = refresh == null ? order.request() : refresh.of(order.request(), sources);
        UndoneStatement statement = order.before();
        TurningPoint point = statement == null
                ? null
                : sources.turningPoint(
                        request,
                        mode.isDryRun() ? statement.with(UndoneStatement.Reach.ARCHIVE) : statement,
                        caller.choice());
        RestorePlan plan;
        try {
            plan = HostNeeds.noted(
                    planFrom(
                            sources,
                            point == null ? following(request) : RestoreSources.before(point, request),
                            this::objectTo),
                    order.programs(),
                    site.cpu());
        } catch (RefusedForSafety refused) {
            // A target may be out of reach only because the cluster has moved.
            requireAccepted(objections, due);
            throw refused;
        }
        try {
            plan.requireValidDatabases();
        } catch (RefusedForSafety invalid) {
            objections.add(new Objection(Objection.Kind.INVALID_DATABASE, invalid));
        }
        requireAccepted(objections, due);
        if (statement != null && point != null) {
            requireNothingLater(statement, point, plan);
        }
        if (refresh != null) {
            refresh.requireApart(plan, order.start());
            refresh.objection(plan).ifPresent(objections::add);
            if (mode.isDryRun()) {
                refresh.objection(plan)
                        .ifPresent(one -> caller.warn(one.refusal().getMessage() + ". The restore will ask"));
            }
        }
        InstantRefusals.requirePossible(plan, mode);
        order.start().requirePossible(plan);
        if (!order.start().startsServer()) {
            PatroniSigns.requireTargetSafe(plan);
        }
        if (!order.takesOver()) {
            return new Planned(plan, point, null, List.copyOf(objections));
        }
        objections.add(new Objection(
                Objection.Kind.OLD_HOST, new RefusedForSafety("nobody has confirmed that the old primary is stopped")));
        return new Planned(
                plan,
                point,
                new OldHost(plan).signs(sources.cluster().name(), site.clock().instant()),
                List.copyOf(objections));
    }

    /** Asks the caller about the objections that are still open. {@link #run} does that too. */
    public void confirm(Planned planned) {
        requireAccepted(planned.objections(), any -> true);
    }

    /** @param anew gets each new plan if a repository fails and another one takes over */
    public Restored run(Planned planned, Progress progress, Consumer<RestorePlan> anew) {
        confirm(planned);
        if (refresh != null) {
            refresh.admit(planned.plan());
        }
        Fillings instant = fillings.apply(site, sources);
        AtomicReference<RestorePlan> claimed = new AtomicReference<>(planned.plan());
        List<String> notes = new ArrayList<>();
        Restored done;
        try {
            claim(instant, planned.plan(), notes);
            notes.addAll(instant.endEarlier(planned.plan()));
            done = execute(sources, planned.plan(), progress, this::closeServer, next -> {
                instant.release(claimed.getAndSet(next));
                claim(instant, next, notes);
                anew.accept(next);
            });
        } catch (RuntimeException failure) {
            instant.release(requireNonNull(claimed.get()));
            throw failure;
        }
        handOver = instant.mount(done.plan()).orElse(null);
        return done.with(SERVER.of(notes));
    }

    /** Plans a copy for a scratch server. It replaces no cluster and nobody can accept an objection for it, so it has fewer guards. Writes nothing. */
    public static RestorePlan planScratchCopy(
            RestoreSources sources, RestoreRequest request, Path data, Path tablespaces) {
        RestorePlan plan = planFrom(sources, request.within(data, tablespaces), notice -> {
            throw new RefusedForSafety(
                    notice,
                    "configure the new repository. If you want the old data, `tidemark restore --despite-notice` restores it");
        });
        if (request.goal().target().kind() != RecoveryTarget.Kind.LATEST) {
            plan.draft().stop().requireValidDatabases();
        }
        return plan;
    }

    /** Writes the files of such a copy; see {@link #run}. */
    public static Restored runScratchCopy(
            RestoreSources sources, RestorePlan plan, Progress progress, Consumer<RestorePlan> anew) {
        return execute(sources, plan, progress, any -> List.of(), anew);
    }

    /** @param noticeReader gets the notice if the cluster has left every repository that answers */
    private static RestorePlan planFrom(RestoreSources sources, RestoreRequest request, Consumer<String> noticeReader) {
        sources.creation().requireOutside(request.destination().directory());
        RestorePlan plan;
        try {
            plan = sources.planner()
                    .plan(request.keeping(sources.cluster().excluded()), sources.offers(), sources.systemChoice());
        } catch (RefusedForSafety refused) {
            // A target may be out of reach only because the cluster has moved.
            sources.leavingNotice().ifPresent(noticeReader);
            throw refused;
        }
        sources.leavingNotice().ifPresent(noticeReader);
        return sources.creation().announcedIn(new UnaskedRepositories(sources).requireNoConflict(plan));
    }

    private static Restored execute(
            RestoreSources sources,
            RestorePlan plan,
            Progress progress,
            Function<RestorePlan, List<String>> closing,
            Consumer<RestorePlan> anew) {
        List<String> created = sources.creation().create(plan);
        Site site = sources.site();
        return new Execution(sources.planner(), RangeReading.of(site.configuration()), site.events())
                .run(plan, sources.offers(), progress, anew, closing)
                .with(SERVER.of(created));
    }

    /** From here on, a second run only finishes with the server, so each guard must have passed. */
    private List<String> closeServer(RestorePlan plan) {
        if (order.takesOver()) {
            new OldHost(plan).requireStillSilent();
        }
        return order.start().prepareFirstStart(plan);
    }

    /** A copy may come from a repository that this host can only read. */
    private void claim(Fillings instant, RestorePlan plan, List<String> notes) {
        instant.claim(plan).ifPresent(why -> {
            if (order.makesAPrimary()) {
                String hint =
                        "give this host the right to write there. Or stop all expiry until the filling has ended, and run "
                                + order.request()
                                        .command()
                                        .offer(List.of(new OwnCommand.Option("--without-claim", null)));
                requireAccepted(
                        List.of(new Objection(Objection.Kind.BACKUP_NOT_CLAIMED, new RefusedForSafety(why, hint))),
                        any -> true);
            }
            notes.add(why);
        });
    }

    private void requireAccepted(List<Objection> some, Predicate<Objection.Kind> due) {
        for (Objection objection : some) {
            if (due.test(objection.kind()) && !accepted.contains(objection)) {
                if (!caller.accepts(objection)) {
                    throw objection.refusal();
                }
                accepted.add(objection);
            }
        }
    }

    /** Returns a standby's request for the system and the timeline of its primary. If that does not answer, the request stays as it is. */
    private RestoreRequest following(RestoreRequest request) {
        Standby standby = request.destination().standby();
        String primary = standby == null ? "" : order.leader().isBlank() ? standby.primary() : order.leader();
        try {
            return primary.isBlank() ? request : PrimaryQuestion.ask(site, request, primary);
        } catch (PostgresFailed | UsageError failure) {
            caller.warn("the primary cannot be asked for its timeline, so the archive decides: "
                    + HintedMessage.inOneLine(String.valueOf(failure.getMessage())));
            return request;
        }
    }

    /** The search has seen only the archive, and a cluster that is replaced may have later WAL. */
    private static void requireNothingLater(UndoneStatement statement, TurningPoint point, RestorePlan plan) {
        statement
                .rows()
                .ifPresentOrElse(
                        kind -> OldWalCheck.requireNoLaterRows(
                                plan.draft().system().unarchived(),
                                kind,
                                point.removed().database(),
                                point.position()),
                        () -> OldWalCheck.requireNoLaterDrop(
                                plan.draft().system().unarchived()));
    }

    @Override
    public void close() {
        try (sources) {
            Optional.ofNullable(handOver).ifPresent(Runnable::run);
        } finally {
            if (site != configured) {
                site.close();
            }
        }
    }
}
