package io.tidemark.pipeline.keys;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ObjectStore;
import reactor.core.publisher.Flux;

/**
 * Copies the generations of the keyset from one repository of a cluster to another, unchanged and the lowest first. So a
 * repository has each generation before anything is encrypted with that generation's key.
 */
public final class GenerationCopy {
    private final KeysetAccess access;
    private final ObjectStore from;
    private final RepositoryMarker marker;

    /** @param access opens the generations, because only valid ones are copied */
    public GenerationCopy(KeysetAccess access, ObjectStore from, RepositoryMarker marker) {
        this.access = access;
        this.from = from;
        this.marker = marker;
    }

    /**
     * Copies the generations up to {@code last} that are missing in {@code to}, and emits their numbers. Fails with {@link
     * IntegrityFailed} if a number is in use for another generation there, and as the stores fail.
     */
    public Flux<Integer> run(ObjectStore to, int last) {
        return access.survey(from, marker)
                .filter(status -> status.generation() != null && status.number() <= last)
                .transform(inTurn(
                        status -> GenerationStore.bytes(from, status.number())
                                .flatMap(bytes -> GenerationStore.put(to, status.number(), bytes))
                                .filter(outcome -> isNew(to, status.number(), outcome))
                                .map(outcome -> status.number()),
                        1));
    }

    private boolean isNew(ObjectStore to, int number, GenerationStore.Outcome outcome) {
        return switch (outcome) {
            case STORED -> true;
            case PRESENT -> false;
            case TAKEN ->
                throw new IntegrityFailed(
                        ObjectNames.generation(number) + " of " + to.location() + " is not the one of "
                                + from.location(),
                        "all repositories of a cluster must have the same generations: `tidemark keys status` shows which "
                                + "one is damaged or forged; remove that one");
        };
    }
}
