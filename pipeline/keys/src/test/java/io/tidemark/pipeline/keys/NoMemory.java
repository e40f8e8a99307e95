package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.repository.catalog.AdmissionMemory;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.time.Instant;
import reactor.core.publisher.Mono;

/** Memories that remember nothing. */
public final class NoMemory {
    private NoMemory() {}

    public static GenerationMemory ofGenerations() {
        return new GenerationMemory() {
            @Override
            public Mono<Recollection> recall(String cluster, String location) {
                return Mono.just(Recollection.NOTHING);
            }

            @Override
            public Mono<Void> remember(String cluster, String location, int generation) {
                return Mono.empty();
            }
        };
    }

    public static OutageMemory ofKeyOutages() {
        return new OutageMemory() {
            @Override
            public Mono<Boolean> isAway(SystemIdentifier system, Node node) {
                return Mono.just(false);
            }

            @Override
            public Mono<Void> wentAway(SystemIdentifier system, Node node) {
                return Mono.empty();
            }

            @Override
            public Mono<Void> cameBack(SystemIdentifier system, Node node) {
                return Mono.empty();
            }
        };
    }

    public static RepositoryOutages ofRepositoryOutages() {
        return new RepositoryOutages() {
            @Override
            public Mono<Instant> pausedUntil(String place) {
                return Mono.empty();
            }

            @Override
            public Mono<Instant> failed(String place) {
                return Mono.empty();
            }

            @Override
            public Mono<Boolean> answered(String place) {
                return Mono.just(false);
            }
        };
    }

    public static AdmissionMemory ofAdmissions() {
        return new AdmissionMemory() {
            @Override
            public Mono<Boolean> knows(RepositoryMarker root, SystemIdentifier system) {
                return Mono.just(false);
            }

            @Override
            public Mono<Void> remember(RepositoryMarker root, SystemIdentifier system) {
                return Mono.empty();
            }
        };
    }
}
