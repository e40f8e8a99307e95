package io.tidemark.pipeline.check.store;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Known;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.failure.IntegrityFailed;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks whether each repository accepts the WAL and backups of this system. Two clusters must not share one root. */
public final class AdmissionProbe implements Probe.Independent {
    private final Mono<SystemIdentifier> system;
    private final List<CheckedRepository> repositories;

    /** @param system of the server or of the data directory; empty if neither is known */
    public AdmissionProbe(Mono<SystemIdentifier> system, List<CheckedRepository> repositories) {
        this.system = system;
        this.repositories = List.copyOf(repositories);
    }

    @Override
    public String name() {
        return "system";
    }

    @Override
    public Flux<Finding> findings() {
        return Known.ofAnother(system)
                .flatMapMany(known -> known.isEmpty()
                        ? Flux.just(Finding.skipped(name(), "no server and no data directory say which system this is"))
                        : Flux.fromIterable(repositories)
                                .transform(inTurn(repository -> of(repository, known.get()), 1)));
    }

    private Flux<Finding> of(CheckedRepository repository, SystemIdentifier known) {
        return Systems.requireAdmitted(repository.root().store(), known)
                .thenReturn(Finding.ok(name(), repository + " takes system " + known))
                .onErrorResume(IntegrityFailed.class, refused -> Mono.just(Finding.failed(name(), refused)))
                .onErrorResume(notThere -> Mono.just(Finding.skipped(name(), repository + " cannot be listed")))
                .flux();
    }
}
