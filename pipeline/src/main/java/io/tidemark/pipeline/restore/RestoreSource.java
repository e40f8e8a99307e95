package io.tidemark.pipeline.restore;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.pipeline.tde.SegmentDecryption;
import io.tidemark.sinks.ObjectStore;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
    /** @param repository lent: the caller closes it after the restore */
    public static RestoreSource of(Repository repository) {
        return new RestoreSource(
                repository.name(),
                repository.store(),
                repository.objects(),
                () -> repository.derivations().pages());
    }

    /**
     * The period to which a repository can restore a cluster. It is found from the names of objects and the headers of
     * manifests; no WAL is read.
     *
     * @param system the system identifier of the cluster
     * @param backups how many backups can be restored to the newest moment
     * @param lastBackup when the newest of these backups ended; null if there is none
     * @param from the earliest moment of the period; null without a backup
     * @param until when the last segment before the first gap ended. All that it holds was committed by then. Null
     *     without a backup
     * @param missing the first missing segment of each gap after {@code until}, at most 20. Empty if no newer WAL is there
     * @param newestWal the last segment; null if there is none
     * @param segmentSize null if there is no backup that says it
     * @param damagedObjects how many objects that restores need are remembered as corrupt or missing
     */
    public record Span(
            SystemIdentifier system,
            int backups,
            @Nullable Instant lastBackup,
            @Nullable Instant from,
            @Nullable Instant until,
            List<WalSegmentName> missing,
            @Nullable WalSegmentName newestWal,
            @Nullable WalSegmentSize segmentSize,
            int damagedObjects) {
        public Span {
            missing = List.copyOf(missing);
        }

        /** How many gaps the WAL has after {@code until}. */
        public int gaps() {
            return missing.size();
        }

        /** Returns the same period without gaps, for a caller who knows that nothing is missing. */
        public Span withoutGaps() {
            return new Span(
                    system, backups, lastBackup, from, until, List.of(), newestWal, segmentSize, damagedObjects);
        }

        /**
         * Returns the same period with an earlier end, for a caller who knows that the last segment was written long before it
         * was archived.
         */
        public Span until(Instant earlier) {
            return new Span(
                    system, backups, lastBackup, from, earlier, missing, newestWal, segmentSize, damagedObjects);
        }
    }

    /** Returns the same repository, whose WAL is read with these keys where pg_tde still encrypts it. */
    RestoreSource decryptingWith(PrincipalKeys principals) {
        return new RestoreSource(name, store, objects.with(new SegmentDecryption(() -> principals)), pageDigests);
    }
}
