package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.control.Await.awaitEach;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.sinks.ObjectStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks that the repository has every pack of a backup, in the length that the manifest says. Lists objects and opens none.
 */
final class PackCheck {
    private static final int MAX_NAMED = 20;

    private PackCheck() {}

    /** Fails with {@link IntegrityFailed}, which names the packs that are missing or have another length. */
    static void run(ObjectStore store, SystemIdentifier system, Collection<ManifestLine.Pack> packs) {
        Map<String, Long> lengths = new HashMap<>();
        for (BackupLabel label : packs.stream().map(ManifestLine.Pack::label).collect(Collectors.toSet())) {
            awaitEach(store.list(ObjectNames.packPrefix(system, label)), object -> {
                if (ObjectNames.parse(object.name())
                        .filter(name -> name.kind() == CatalogName.Kind.PACK)
                        .isPresent()) {
                    lengths.put(object.name().value(), object.sizeBytes());
                }
            });
        }
        List<String> faults = new ArrayList<>();
        for (ManifestLine.Pack pack : packs) {
            String name = ObjectNames.pack(system, pack.label(), pack.number()).value();
            Long length = lengths.get(name);
            if (length == null) {
                faults.add(name + " is missing");
            } else if (length != pack.objectLength()) {
                faults.add(name + " has " + length + " bytes, not " + pack.objectLength());
            }
        }
        if (!faults.isEmpty()) {
            faults.sort(null);
            String named = String.join("; ", faults.subList(0, Math.min(MAX_NAMED, faults.size())));
            throw new IntegrityFailed(
                    faults.size() + " of " + packs.size() + " packs of the backup cannot be used in " + store.location()
                            + ": " + named + (faults.size() > MAX_NAMED ? "; …" : ""),
                    "restore from another repository (--repository) or another backup (--backup)");
        }
    }
}
