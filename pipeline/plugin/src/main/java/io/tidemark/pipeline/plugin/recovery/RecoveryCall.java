package io.tidemark.pipeline.plugin.recovery;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.instant.InstantSteps;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.plugin.cluster.ArchiveChoice;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.cluster.OtherSecret;
import io.tidemark.pipeline.plugin.cluster.Parameters;
import io.tidemark.pipeline.plugin.cluster.PodPaths;
import io.tidemark.pipeline.plugin.protocol.Fields;
import io.tidemark.pipeline.plugin.protocol.Service;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.restore.Objection;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.RestoreCaller;
import io.tidemark.pipeline.restore.RestoreOrder;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.ConfigChoice;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.request.Standby;
import io.tidemark.pipeline.restore.run.Restored;
import io.tidemark.pipeline.restore.settings.EncryptionSettings;
import io.tidemark.pipeline.restore.settings.TemporaryUntil;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.server.online.CloudNativePgSteps;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fills the data directory of a new Cluster, and returns the settings of its recovery. Among them is Tidemark's own {@code restore_command}: the
 * operator's would take an outage for the end of the WAL. Blocks.
 *
 * @param log gets what the user should know
 */
public record RecoveryCall(Site site, Path data, Consumer<String> log) {
    /** The Cluster decides about the libraries, and Tidemark has no line in {@code postgresql.auto.conf} to remove at the end. */
    private static final Set<String> NOT_RETURNED = Set.of("shared_preload_libraries", "recovery_end_command");

    public Service service() {
        return Service.recovery(this::restore);
    }

    private Fields restore(Fields request) {
        ClusterObject cluster = ClusterObject.parse(request.text(1));
        cluster.requireSupported();
        cluster.requireNoMistake();
        ArchiveChoice source = cluster.source()
                .orElseThrow(() -> new UsageError(
                        "spec.bootstrap.recovery.source names no external cluster with Tidemark's plugin"));
        cluster.archive().ifPresent(own -> requireUnused(own, source));
        JsonPath target = cluster.json().at("spec.bootstrap.recovery.recoveryTarget");
        EarlierAttempts attempts = new EarlierAttempts(
                data, Path.of(PodPaths.TABLESPACES), cluster.json().text("metadata.uid"));
        attempts.remove()
                .forEach(removed -> log.accept("removed " + removed + ", which an earlier attempt has restored"));
        attempts.claimTablespaces();
        try (Restore restore = new Restore(
                site,
                source.cluster(),
                order(cluster, source, target),
                new Answers(source.parameters(), log),
                InstantSteps::new)) {
            Restore.Planned planned = restore.plan(RunMode.APPLY);
            requireFitting(planned.plan(), cluster, target);
            Restored done = restore.run(planned, Progress.silent(), other -> requireFitting(other, cluster, target));
            attempts.markThisOne();
            RestorePlan plan = done.plan();
            Stream.concat(plan.notes().stream(), done.remarks().stream())
                    .filter(note -> note.settings().isEmpty() && !note.isRoutine())
                    .map(Note::text)
                    .forEach(log);
            log.accept("restored backup " + plan.backup() + " from repository "
                    + plan.source().name());
            return Fields.NONE.with(1, settings(plan));
        }
    }

    private RestoreOrder order(ClusterObject cluster, ArchiveChoice source, JsonPath target) {
        Destination destination = new Destination(
                data,
                Map.of(),
                Destination.Onto.NOTHING,
                OldCluster.NOTHING_SAID,
                Destination.Lineage.SAME_CLUSTER,
                Destination.Action.PROMOTE,
                null,
                KeyChoice.ORIGINS,
                ConfigChoice.OF_OPERATOR);
        RestoreRequest request = new RestoreRequest(
                ClusterTarget.goal(target, source.parameters().list("branch"), site.clock()), destination);
        ServerPrograms programs =
                new ServerPrograms(null, null, site.engine().environment().getOrDefault("PATH", ""));
        return new RestoreOrder(
                cluster.isReplica() ? request.asStandby(new Standby("", "")) : request,
                new RestoreOrder.Sources(source.parameters().list("repository"), null, RestoreOrder.Saved.UNDECIDED),
                null,
                "",
                List.of(),
                programs,
                cluster.isReplica() ? plan -> List.of() : new CloudNativePgSteps(programs, cluster.libraryPath()),
                /* takesOver= */ false,
                null);
    }

    /** An earlier recovery under the same name has taken the timeline that this one will get. */
    private void requireUnused(ArchiveChoice own, ArchiveChoice source) {
        if (own.secret().equals(source.secret())) {
            requireUnused(own, site);
            return;
        }
        Site other = site.forFile(
                ConfigurationReader.read(
                        null,
                        List.of(),
                        new OtherSecret(own).environment(site.engine().environment()),
                        data),
                Occasion.COMMAND,
                site.events());
        try {
            requireUnused(own, other);
        } finally {
            other.close();
        }
    }

    private static void requireUnused(ArchiveChoice own, Site site) {
        ClusterSettings cluster = site.configuration().cluster(own.cluster());
        for (RepositorySettings repository : site.configuration().repositories(List.of())) {
            if (repository.required()
                    && await(site.ask(
                            cluster, repository, store -> Systems.of(store).hasElements()))) {
                throw new RefusedForSafety(
                        "the new Cluster would archive as cluster " + own.cluster() + ", and repository \""
                                + repository.name() + "\" already has WAL or backups of that name",
                        "if this Cluster has run before, its latest rows are there: give the external cluster the parameter cluster: "
                                + own.cluster()
                                + ". In any case, give the plugin in spec.plugins a new name with the parameter cluster, and create the Cluster again");
            }
        }
    }

    /** Fails if the operator's own configuration would spoil the plan. */
    private static void requireFitting(RestorePlan plan, ClusterObject cluster, JsonPath target) {
        if (plan.keys() != null) {
            List<String> lacking = new ArrayList<>();
            if (!cluster.loadsPgTde()) {
                lacking.add("pg_tde in shared_preload_libraries");
            }
            EncryptionSettings.lacking(plan.settings(), cluster.settings()).forEach(one -> lacking.add(one.line()));
            if (!lacking.isEmpty()) {
                throw new RefusedForSafety(
                        "the new Cluster would encrypt less than its source, because it lacks "
                                + String.join(", ", lacking),
                        "add that to spec.postgresql, and create the Cluster again");
            }
        }
        // With any recoveryTarget, the operator adds a line that includes the target.
        if (plan.hasTargetAtBranchPoint() && target.exists()) {
            ServerSetting position = plan.settings().stream()
                    .filter(one -> one.name().equals("recovery_target_lsn")
                            && !one.value().isEmpty())
                    .findFirst()
                    .orElseThrow();
            throw new RefusedForSafety(
                    "this recovery must end at " + position.value() + ", and the operator would let it go on",
                    "add targetLSN: " + position.value() + " and exclusive: true to recoveryTarget");
        }
    }

    /** The operator writes the configuration anew, so no line is needed that only switches an older one off. */
    private static String settings(RestorePlan plan) {
        return plan.settings().stream()
                .filter(one ->
                        !one.value().isEmpty() && !NOT_RETURNED.contains(one.name()) && !TemporaryUntil.isMark(one))
                .map(one -> one.line() + "\n")
                .collect(Collectors.joining());
    }

    /** Accepts the objections that the parameter {@code despite} names. */
    private record Answers(Parameters parameters, Consumer<String> log) implements RestoreCaller {
        private static final Map<Objection.Kind, String> WORDS =
                Map.of(Objection.Kind.INVALID_DATABASE, "invalid-database", Objection.Kind.REPOSITORY_LEFT, "notice");

        @Override
        public void warn(String text) {
            log.accept(text);
        }

        @Override
        public boolean accepts(Objection objection) {
            String word = WORDS.get(objection.kind());
            if (word != null && !parameters.list("despite").contains(word)) {
                throw new RefusedForSafety(
                        String.valueOf(objection.refusal().getMessage()),
                        "to recover all the same, give " + parameters.where() + " the parameter despite: " + word);
            }
            return word != null;
        }
    }
}
