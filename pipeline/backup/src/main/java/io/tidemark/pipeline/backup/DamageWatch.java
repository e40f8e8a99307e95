package io.tidemark.pipeline.backup;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Hears of the corrupt and missing objects that the run of a backup meets in one repository. The steps after the manifest, such as the expiry,
 * only record them. But if the new backup needs one of them, it must not end as a success.
 */
final class DamageWatch {
    private final Repository repository;
    private final Set<ObjectName> suspects = ConcurrentHashMap.newKeySet();

    DamageWatch(Repository repository) {
        this.repository = repository;
    }

    /** Returns the same repository, whose readers also tell this watch of damage. */
    Repository watched() {
        SealedObjects objects = repository.objects();
        return repository.through(objects.witnessedBy((plain, name) -> {
            suspects.add(name.objectName());
            return objects.met(name.objectName());
        }));
    }

    /**
     * Returns why the backup cannot be restored; null if no damage of it is known. As during the backup, an optional repository counts only if
     * no other one has a good copy. This makes no request unless damage was met.
     */
    static @Nullable String lossOf(BackupResult result, List<DamageWatch> watches) {
        List<String> losses = new ArrayList<>();
        for (DamageWatch watch : watches) {
            Repository repository = watch.repository;
            String why = result.repositories().contains(repository.name()) ? watch.damageOf(result.header()) : null;
            if (why != null) {
                losses.add("cannot be restored from repository \"" + repository.name() + "\": " + why);
                if (repository.requirement() == Requirement.REQUIRED
                        || losses.size() == result.repositories().size()) {
                    return losses.get(losses.size() - 1);
                }
            }
        }
        return null;
    }

    /** A suspect is read once more, because the fault may have been on its way from the store. It counts unless that read succeeds. */
    private @Nullable String damageOf(Header backup) {
        if (suspects.isEmpty()) {
            return null;
        }
        SealedObjects objects = repository.objects().witnessedBy(SealedObjects.DamageWitness.NOBODY);
        SystemIdentifier system = backup.cluster().systemIdentifier();
        ObjectName manifest = ObjectNames.manifest(system, backup.label());
        try {
            awaitDone(ManifestReader.head(objects.file(manifest), manifest + " in " + repository)
                    .flatMapIterable(line -> neededBy(system, line))
                    .startWith(manifest)
                    .filter(suspects::contains)
                    .transform(inTurn(name -> Buffers.drained(objects.file(name)), 1))
                    .then());
            return null;
        } catch (StoreException | TidemarkException why) {
            return SystemWords.of(why);
        }
    }

    private static List<ObjectName> neededBy(SystemIdentifier system, ManifestLine line) {
        if (line instanceof ManifestLine.Pack pack) {
            return List.of(ObjectNames.pack(system, pack.label(), pack.number()));
        }
        return line instanceof ManifestLine.Capture capture
                ? List.of(ObjectNames.capture(system, capture.node(), capture.capture()))
                : List.of();
    }
}
