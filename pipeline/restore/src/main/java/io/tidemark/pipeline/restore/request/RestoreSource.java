package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.SegmentDecryption;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.ObjectStore;
import java.util.function.Supplier;

/**
 * An open repository that a restore reads from.
 *
 * @param name the name in the configuration, which {@code restore_command} uses too
 * @param store lists the objects
 * @param objects opens and reads the objects
 * @param pageDigests makes a digest for one thread. Pages that were put together from several backups are compared with their
 *     digests
 */
public record RestoreSource(String name, ObjectStore store, SealedObjects objects, Supplier<PageDigests> pageDigests) {
    /**
     * Several steps of a plan need the facts of each WAL segment, so they are remembered.
     *
     * @param repository lent: the caller closes it after the restore
     */
    public static RestoreSource of(Repository repository) {
        return new RestoreSource(
                repository.name(),
                repository.store(),
                repository.objects().rememberingFacts(),
                () -> repository.derivations().pages());
    }

    /** Returns the same repository, whose WAL is read with these keys where pg_tde still encrypts it. */
    public RestoreSource decryptingWith(PrincipalKeys principals) {
        return new RestoreSource(name, store, objects.with(new SegmentDecryption(principals::orNone)), pageDigests);
    }
}
