package io.tidemark.pipeline.maintenance.verify;

import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What a run of {@code verify} shall do.
 *
 * @param backup only what this backup needs to become consistent; null for all kept backups and all WAL after them
 * @param since objects that were verified since this time are not read again; null to read all
 * @param until no more objects are begun after this time; null for no limit
 * @param parallel how many objects are read at the same time
 * @param spill directory for notes that do not fit into memory
 */
public record VerifyRequest(
        @Nullable BackupLabel backup,
        @Nullable Instant since,
        @Nullable Instant until,
        Share share,
        int parallel,
        Path spill,
        Digests digests) {
    /** Which digests are computed again. Each byte is authenticated in any case. */
    public enum Digests {
        /**
         * None, and packs and WAL are not even expanded. That only proves that they are as they were stored. So such a run neither counts as
         * a verification nor ends a record of damage. If there is any damage, it goes on with {@link #ALL}.
         */
        NONE,
        /** That of the first page of each run in a chunk, which shows that the backup refers to the right place. */
        SAMPLED,
        /** Those of all pages, and the SHA-256 of each object, which show that the backup has computed them rightly. */
        ALL
    }

    VerifyRequest withAllDigests() {
        return new VerifyRequest(backup, since, until, share, parallel, spill, Digests.ALL);
    }
}
