package io.tidemark.pipeline.engine.operation;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.config.Requirement;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.inspect.before.TurningPoint;
import io.tidemark.pipeline.inspect.before.TurningPointSearch;
import io.tidemark.pipeline.inspect.before.UndoneStatement;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.keys.TdeProviders;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.branch.BranchUndecided;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.server.RestoreCommandLine;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Restores a cluster into a new data directory: makes a plan, and carries it out. */
public final class RestoreOperation {
    private final CommandContext context;
    private final ClusterSettings cluster;

    /**
     * @param asked what the new directory should contain
     * @param repositories to ask; empty for all
     * @param root identity that the keysets must have, instead of the configured one; null for the configured one
     * @param launcher absolute path of the program with which the restored server fetches its WAL
     * @param configuration options with which that program reads the configuration of this command: {@code --config} and {@code
     *     --set}
     */
    public record Request(
            RestoreRequest asked,
            List<String> repositories,
            @Nullable RootExpectation root,
            Path launcher,
            List<String> configuration) {
        public Request {
            repositories = List.copyOf(repositories);
            configuration = List.copyOf(configuration);
        }

        public Request with(RestoreRequest other) {
            return new Request(other, repositories, root, launcher, configuration);
        }
    }

    /** A restore that is ready to begin. Repositories are opened when they are needed, and stay open. */
    public static final class Ready {
        private final Restore restore;
        private final RestoreRequest asked;
        private final List<Restore.Offer> offers;

        private Ready(Restore restore, RestoreRequest asked, List<Restore.Offer> offers) {
            this.restore = restore;
            this.asked = asked;
            this.offers = offers;
        }

        /** Returns how the request can be met. Writes nothing. */
        public Mono<RestorePlan> plan() {
            return restore.plan(asked, offers);
        }

        /** @param anew gets each new plan if a repository fails and another one takes over */
        public Mono<Restore.Done> run(RestorePlan plan, Progress progress, Consumer<RestorePlan> anew) {
            return restore.run(plan, offers, progress, anew);
        }
    }

    public RestoreOperation(CommandContext context, ClusterSettings cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /**
     * Does some work with the repositories, and closes them when it has ended.
     *
     * @param work {@link Ready#plan}, followed by {@link Ready#run} if the plan should be carried out
     */
    public <T> Mono<T> opened(Request request, Function<Ready, Mono<T>> work) {
        return Mono.using(
                ArrayList<Repository>::new,
                opened -> Mono.using(() -> ready(request, opened), work, ready -> ready.restore.close()),
                opened -> opened.forEach(Repository::close));
    }

    /**
     * Finds the last moment before a statement, in the first repository that contains the statement. An optional repository may
     * lack the newest one, so it is asked only if the required ones were searched and do not have any.
     *
     * @return if none contains it, fails with the failure of the first repository that was searched; if none could be searched,
     *     with that of the first one
     */
    public Mono<TurningPoint> turningPoint(Request request, UndoneStatement statement) {
        List<RepositorySettings> repositories = context.configuration().repositories(request.repositories()).stream()
                .sorted(Comparator.comparing(settings -> settings.requirement() != Requirement.REQUIRED))
                .toList();
        boolean hasRequired = repositories.get(0).requirement() == Requirement.REQUIRED;
        List<Throwable> failures = new ArrayList<>();
        return Flux.fromIterable(repositories)
                .transform(inTurn(
                        settings -> hasRequired
                                        && settings.requirement() != Requirement.REQUIRED
                                        && failures.stream().noneMatch(RefusedForSafety.class::isInstance)
                                ? Mono.error(mayLag(settings, failures.get(0)))
                                : turningPoint(request, statement, settings)
                                        .onErrorResume(
                                                failure -> !(failure instanceof BranchUndecided),
                                                failure -> Mono.fromRunnable(() -> failures.add(failure))),
                        1))
                .next()
                .switchIfEmpty(Mono.error(() -> failures.stream()
                        .filter(RefusedForSafety.class::isInstance)
                        .findFirst()
                        .orElseGet(() -> failures.get(0))))
                .onErrorMap(BranchUndecided.class, BranchUndecided::refusal);
    }

    private Mono<TurningPoint> turningPoint(Request request, UndoneStatement statement, RepositorySettings settings) {
        return Mono.usingWhen(
                opening(request, settings),
                opened -> sequential(() -> TurningPointSearch.find(opened, request.asked(), statement, context.cpu())),
                opened -> Mono.fromRunnable(opened::close));
    }

    private static RefusedForSafety mayLag(RepositorySettings optional, Throwable why) {
        return new RefusedForSafety(
                "repository \"" + optional.name()
                        + "\" is optional and may lack the newest statement of this kind, and no required"
                        + " repository can be searched: " + why.getMessage(),
                "bring that repository back, or search what this one has: --repository "
                        + ShellWord.of(optional.name()),
                why);
    }

    private Ready ready(Request request, List<Repository> opened) {
        Restore restore = new Restore(
                context.clock(),
                context.cpu(),
                context.files(),
                new RestoreCommandLine(request.launcher(), () -> options(request, opened)),
                keySources(),
                reading(context.configuration()),
                context.events());
        return new Ready(restore, request.asked(), offers(request, opened));
    }

    /** Called when the plan is written down. Then the repositories are open, so the accepted root is known. */
    private List<String> options(Request request, List<Repository> opened) {
        boolean pinned = request.root() != null && !opened.isEmpty();
        return options(
                request.configuration(),
                cluster.name(),
                pinned ? opened.get(0).derivations().rootHex() : null);
    }

    /** @param root in hex, if one was accepted that is not in the configuration; otherwise null */
    static List<String> options(List<String> configuration, String cluster, @Nullable String root) {
        List<String> options = new ArrayList<>(configuration);
        if (root != null) {
            options.add("--set");
            options.add("cluster." + cluster + ".root=" + root);
        }
        options.add("--cluster");
        options.add(cluster);
        return options;
    }

    /**
     * Relative paths of pg_tde's key providers start in the data directory of the original cluster, if that is on this host.
     */
    private KeySources keySources() {
        return new KeySources(
                context.principalKeys(TdeProviders.StandIns.of(cluster.tde().providers()), cluster.dataDirectory()),
                context.configuration().keys().providers(),
                name -> context.keys().provider(name),
                context.random(),
                context.files());
    }

    private static Restore.Reading reading(Configuration configuration) {
        return Restore.Reading.within(
                Math.min(
                        configuration.limits().memoryBytes(),
                        Runtime.getRuntime().maxMemory()),
                configuration.restore().rangeBytes(),
                configuration.restore().parallel());
    }

    private List<Restore.Offer> offers(Request request, List<Repository> opened) {
        List<Restore.Offer> offers = new ArrayList<>();
        for (RepositorySettings settings : context.configuration().repositories(request.repositories())) {
            offers.add(new Restore.Offer(
                    settings.name(),
                    settings.requirement(),
                    opening(request, settings).doOnNext(opened::add).map(RestoreSource::of)));
        }
        return offers;
    }

    private Mono<Repository> opening(Request request, RepositorySettings settings) {
        RepositoryAccess access = context.repositories(cluster);
        RootExpectation root = request.root();
        return (root == null ? access : access.withRoot(root))
                .open(settings.name(), settings.requirement(), context.store(cluster, settings));
    }
}
