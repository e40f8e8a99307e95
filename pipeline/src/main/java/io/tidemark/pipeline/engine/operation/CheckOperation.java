package io.tidemark.pipeline.engine.operation;

import io.tidemark.pipeline.check.Probes;
import io.tidemark.pipeline.check.Subject;
import io.tidemark.pipeline.check.Tools;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.server.ExpectedCommand;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.EffectiveConfiguration;
import io.tidemark.pipeline.config.KeyProviderSettings;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.sinks.ObjectStore;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks everything that archiving, backup and restore of one cluster need. The result is a list of findings. */
public final class CheckOperation {
    private final CommandContext context;
    private final ClusterSettings cluster;

    /**
     * @param effective configuration with the origin of each value
     * @param archiveCommand that the server should have
     * @param schedule whether a service on this host takes the cluster's backups
     * @param deadline time limit for all checks together
     * @param mode whether the check may write, and switch to a new WAL segment
     */
    public record Request(
            EffectiveConfiguration effective,
            ExpectedCommand archiveCommand,
            Mono<Boolean> schedule,
            Duration deadline,
            Mode mode) {}

    public CheckOperation(CommandContext context, ClusterSettings cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** Returns each finding as soon as it is known, in the order of the probes. If a probe fails, that is a finding too. */
    public Flux<Finding> run(Request request) {
        return Flux.defer(() -> new Probes(subject(request), tools()).check().findings());
    }

    private Subject subject(Request request) {
        List<RepositorySettings> settings = context.configuration().repositories(List.of());
        return new Subject(
                request.effective(),
                cluster,
                settings,
                settings.stream().map(this::repository).toList(),
                context.keys(),
                context.keysets(cluster),
                context.configuration().keys().providers().values().stream()
                        .filter(KeyProviderSettings.InKmip.class::isInstance)
                        .map(kmip -> context.kmip((KeyProviderSettings.InKmip) kmip))
                        .toList(),
                context.principalKeys(StandIns.of(cluster.tde().providers()), cluster.dataDirectory()),
                new ServerAccess(
                        context.postgres(), () -> context.connection(cluster), context.files(), context.clock()),
                request.schedule(),
                request.archiveCommand(),
                request.deadline(),
                request.mode());
    }

    private CheckedRepository repository(RepositorySettings repository) {
        ObjectStore store = context.store(cluster, repository);
        return CheckedRepository.of(
                repository.name(),
                repository.requirement(),
                repository.place(),
                new KeyRoot(repository.name(), repository.requirement(), store),
                context.repositories(cluster).open(repository.name(), repository.requirement(), store));
    }

    private Tools tools() {
        return new Tools(
                "tidemark " + ProductVersion.text(),
                System.getProperty("user.name", "?"),
                context.clock(),
                context.random(),
                context.cpu(),
                context.files(),
                context.cpu());
    }
}
