package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pack.PackListing;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks that the repository has every pack of a backup, in the length that the manifest says. Lists objects and opens none.
 */
final class PackCheck {
    private static final int MAX_NAMED = 20;

    private PackCheck() {}

    /** Fails with {@link IntegrityFailed}, which names the packs that are missing or have another length. */
    static void run(
            SealedObjects objects, String location, SystemIdentifier system, Collection<ManifestLine.Pack> packs) {
        List<PackListing.Fault> faults = await(PackListing.faults(objects, system, packs));
        if (!faults.isEmpty()) {
            String named = faults.stream()
                    .limit(MAX_NAMED)
                    .map(PackListing.Fault::toString)
                    .collect(Collectors.joining("; "));
            throw new IntegrityFailed(
                    faults.size() + " of " + packs.size() + " packs of the backup cannot be used in " + location + ": "
                            + named + (faults.size() > MAX_NAMED ? "; …" : ""),
                    "restore from another repository (--repository) or another backup (--backup)");
        }
    }
}
