package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.history.Restorable;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds another backup for the same target when a backup is damaged, and names it in the error. This is the newest backup that
 * does not need the damaged object and has all of its own objects. Their length is checked, their content is not.
 */
public final class OtherBackup {
    /** How many backups are tried. For each of them a manifest is read. */
    private static final int MOST = 10;

    private final RestoreRequest request;
    private final List<String> configuration;
    private final Function<RestoreRequest, Mono<RestorePlan>> planning;

    /** @param planning makes a plan for the same directory */
    public OtherBackup(
            RestoreRequest request, List<String> configuration, Function<RestoreRequest, Mono<RestorePlan>> planning) {
        this.request = request;
        this.configuration = List.copyOf(configuration);
        this.planning = planning;
    }

    /** Emits the error, with a new hint if there is such a backup. Never fails. */
    public Mono<Throwable> nameIn(TidemarkException damage, Flux<RestoreSource> sources) {
        return sources.transform(
                        inTurn(source -> sequential(() -> Restorable.of(source)).onErrorResume(e -> Mono.empty())))
                .flatMapIterable(systems -> systems)
                .filter(system -> request.system() == null || system.system().equals(request.system()))
                .flatMapIterable(system -> system.inventory().unexpired())
                .distinct()
                .filter(label -> !label.equals(request.backup()))
                .sort(Comparator.<BackupLabel>naturalOrder().reversed())
                .take(MOST)
                .transform(inTurn(
                        label -> planning.apply(request.withBackup(label)).onErrorResume(e -> Mono.empty()), 1))
                .filter(plan -> !needs(plan, damage))
                .next()
                .<Throwable>map(plan -> new IntegrityFailed(
                        String.valueOf(damage.getMessage()),
                        "backup " + plan.backup()
                                + " leads to the same target without what is damaged, in the same directory: "
                                + SameCommand.from(plan.backup(), request, configuration),
                        damage))
                .onErrorResume(e -> Mono.empty())
                .defaultIfEmpty(damage);
    }

    /** Returns whether the plan needs the damaged object. The message of the error names this object. */
    private static boolean needs(RestorePlan plan, TidemarkException damage) {
        String message = String.valueOf(damage.getMessage());
        return message.contains(plan.backup().toString())
                || plan.survey().packs().values().stream()
                        .anyMatch(pack -> message.contains(
                                ObjectNames.pack(plan.draft().system().system(), pack.label(), pack.number())
                                        .value()));
    }
}
