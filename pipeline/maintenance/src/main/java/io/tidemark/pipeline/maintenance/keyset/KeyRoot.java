package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.sinks.ObjectStore;

/** One repository whose keyset a command works on. */
public record KeyRoot(String name, Requirement requirement, ObjectStore store) {

    RepositoryMarker marker() {
        return await(RepositoryAccess.marker(store));
    }

    String describe() {
        return "repository \"" + name + "\" (" + store.location() + ")";
    }
}
