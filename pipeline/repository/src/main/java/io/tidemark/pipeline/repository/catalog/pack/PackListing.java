package io.tidemark.pipeline.repository.catalog.pack;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Compares the packs that a manifest names with a listing. It opens no object. */
public final class PackListing {
    /** How many faults are passed to the repository's witness. Each of them is read once more. */
    private static final int MOST_TOLD = 20;

    private static final int MOST_LISTINGS = 32;
    private static final int LISTINGS_AT_ONCE = 8;

    private PackListing() {}

    /**
     * A pack that is missing or has another length, and has no second object.
     *
     * @param found the length of the object; null if it is missing
     */
    public record Fault(
            ObjectName name,
            ManifestLine.Pack pack,
            @Nullable Long found) {
        @Override
        public String toString() {
            return name + (found == null ? " is missing" : " has " + found + " bytes, not " + pack.objectLength());
        }
    }

    /** Returns the faults in a repository that should have all these packs, and tells its witness of them. */
    public static Mono<List<Fault>> faults(
            SealedObjects objects, SystemIdentifier system, Collection<ManifestLine.Pack> packs) {
        return lacking(objects::list, system, packs)
                .delayUntil(faults -> Flux.fromIterable(faults)
                        .take(MOST_TOLD)
                        .transform(inTurn(fault -> objects.met(fault.name()), 1)));
    }

    /** Returns what a listing lacks, sorted by name. */
    public static Mono<List<Fault>> lacking(
            Function<String, Flux<StoredObject>> listing,
            SystemIdentifier system,
            Collection<ManifestLine.Pack> packs) {
        return Mono.defer(() -> {
            Map<String, Fault> faults = new TreeMap<>();
            Set<BackupLabel> labels = new TreeSet<>();
            for (ManifestLine.Pack pack : packs) {
                ObjectName name = ObjectNames.pack(system, pack.label(), pack.number());
                faults.put(name.value(), new Fault(name, pack, null));
                labels.add(pack.label());
            }
            // One page of a listing has 1 000 objects, so one listing of everything is cheaper than many short ones.
            List<String> prefixes = labels.size() > MOST_LISTINGS
                    ? List.of(ObjectNames.backupPrefix(system))
                    : labels.stream()
                            .map(label -> ObjectNames.packPrefix(system, label))
                            .toList();
            return Flux.fromIterable(prefixes)
                    .transform(sideBySide(listing, LISTINGS_AT_ONCE))
                    .doOnNext(object -> ObjectNames.parse(object.name())
                            .ifPresent(name -> faults.computeIfPresent(
                                    name.original().objectName().value(),
                                    (key, fault) -> fault.pack().objectLength() == object.sizeBytes()
                                            ? null
                                            : new Fault(fault.name(), fault.pack(), object.sizeBytes()))))
                    .then(Mono.fromSupplier(() -> List.copyOf(faults.values())));
        });
    }
}
