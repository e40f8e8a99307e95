package io.tidemark.pipeline.maintenance.init;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.sinks.ObjectStore;
import reactor.core.publisher.Mono;

/**
 * One repository that {@code init} has to create or complete.
 *
 * @param store on subscription, it creates the cluster's root if needed, tests what the store supports, and returns the store
 */
public record InitTarget(String name, Requirement requirement, Mono<ObjectStore> store) {}
