package io.tidemark.pipeline.check;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import java.io.IOException;
import java.util.Optional;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * What several probes need to know about the cluster. The server is asked first; if it does not answer, the files on this host are read.
 *
 * @param server asked only once, even if several probes need it
 */
record ClusterState(ClusterSettings cluster, ServerAccess access, Mono<ServerState> server, Scheduler files) {
    /** Returns the WAL that waits for the archiver, anew for each subscriber. */
    Mono<WaitingWal> waiting() {
        return server.flatMap(access::waiting)
                .onErrorComplete()
                .switchIfEmpty(walDirectory().map(WalDirectory::waiting));
    }

    /** Emits what the server and this host show of pg_wal. */
    Mono<Observation.Wal> wal() {
        return Mono.zip(
                        walDirectory().singleOptional(),
                        waiting().singleOptional(),
                        server.onErrorComplete().map(ServerState::archiver).singleOptional(),
                        Mono.justOrEmpty(cluster.dataDirectory())
                                .flatMap(directory -> Mono.fromCallable(() -> FillingStatus.at(
                                                directory, access.clock().instant()))
                                        .subscribeOn(files))
                                .singleOptional())
                .map(seen -> new Observation.Wal(
                        seen.getT1().orElse(null),
                        seen.getT2().orElse(null),
                        seen.getT3().orElse(null),
                        seen.getT4().orElse(null)));
    }

    private Mono<WalDirectory> walDirectory() {
        return Mono.justOrEmpty(cluster.dataDirectory())
                .flatMap(directory ->
                        Mono.fromCallable(() -> WalDirectory.read(directory)).subscribeOn(files))
                .onErrorComplete(IOException.class);
    }

    /** Returns the system of the server, or else that of the data directory; empty if neither is known. */
    Mono<LocalSystem> local() {
        return server.onErrorComplete()
                .mapNotNull(state -> state.systemIdentifier() == null
                        ? null
                        : LocalSystem.running(new SystemIdentifier(state.systemIdentifier()), state.majorVersion()))
                .switchIfEmpty(Mono.fromCallable(() -> Optional.ofNullable(LocalSystem.in(cluster.dataDirectory())))
                        .flatMap(Mono::justOrEmpty)
                        .subscribeOn(files));
    }
}
