package io.tidemark.pipeline.backup.run;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds packs of backups that were interrupted, so that the next backup need not store their data again. Each pack is complete
 * and contains its own index. The last intent of an interrupted backup names its parent, and the interrupted backups that it
 * continued itself.
 */
final class InterruptedBackups {
    private static final int DAYS_LOOKED_BACK = 3;
    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("uuuuMMdd", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final SystemIdentifier system;
    private final SealedObjects first;
    private final List<SealedObjects> others;

    InterruptedBackups(SystemIdentifier system, List<SealedObjects> repositories) {
        this.system = system;
        this.first = repositories.get(0);
        this.others = repositories.subList(1, repositories.size());
    }

    /** The objects under one label. */
    private static final class Left {
        private final List<Pack> packs = new ArrayList<>();
        private boolean hasIntent;
        private boolean hasManifest;

        void add(CatalogName name, long length) {
            if (name instanceof CatalogName.Pack pack) {
                packs.add(new Pack(pack.number(), pack.label(), length));
            }
            hasIntent |= name instanceof CatalogName.Intent;
            hasManifest |= name.original() instanceof CatalogName.Manifest;
        }
    }

    /**
     * Returns the packs of the latest interrupted backup with this parent, and of those that it continued. Empty if there is
     * none.
     *
     * @param parent null for a full backup
     */
    Mono<List<Pack>> packs(@Nullable BackupLabel parent, Instant now) {
        return Flux.range(0, DAYS_LOOKED_BACK)
                .map(day -> ObjectNames.backupPrefix(system) + DAY.format(now.minusSeconds(day * 86_400L)))
                .transform(sideBySideInOrder(first::list, DAYS_LOOKED_BACK))
                .collect(TreeMap<BackupLabel, Left>::new, InterruptedBackups::add)
                .flatMap(labels -> {
                    labels.values().removeIf(left -> left.hasManifest || !left.hasIntent || left.packs.isEmpty());
                    return Flux.fromIterable(labels.descendingKeySet())
                            // A backup that is being removed looks the same, but has a mark.
                            .filterWhen(label -> RemovalMarks.of(first, system, label)
                                    .map(removal -> removal.phase() == RemovalMarks.Phase.KEPT))
                            .transform(inTurn(label -> packs(labels, label, parent), 1))
                            .next()
                            .defaultIfEmpty(List.of());
                })
                .flatMap(this::everywhere);
    }

    private static void add(TreeMap<BackupLabel, Left> labels, StoredObject object) {
        CatalogName name = ObjectNames.parse(object.name()).orElse(null);
        BackupLabel label = name instanceof CatalogName.Pack pack
                ? pack.label()
                : name instanceof CatalogName.Intent intent
                        ? intent.label()
                        : name != null && name.original() instanceof CatalogName.Manifest manifest
                                ? manifest.label()
                                : null;
        if (name != null && label != null) {
            labels.computeIfAbsent(label, found -> new Left()).add(name, object.sizeBytes());
        }
    }

    /**
     * Returns the backup's packs and those of the backups that it continued, the earliest first. Empty if it has another
     * parent.
     */
    private Mono<List<Pack>> packs(TreeMap<BackupLabel, Left> labels, BackupLabel label, @Nullable BackupLabel parent) {
        Left left = Objects.requireNonNull(labels.get(label));
        return UnfinishedBackups.lastIntent(first, system, label)
                .filter(intent -> Objects.equals(intent.parent(), parent))
                .map(intent -> Stream.concat(
                                intent.uses().stream().map(labels::get).filter(Objects::nonNull), Stream.of(left))
                        .flatMap(one -> one.packs.stream())
                        .toList())
                .onErrorResume(PackIndexes::isExpected, unreadable -> Mono.empty());
    }

    /** Returns only packs that every repository has. */
    private Mono<List<Pack>> everywhere(List<Pack> packs) {
        Set<BackupLabel> labels = new TreeSet<>();
        packs.forEach(pack -> labels.add(pack.label()));
        return Flux.fromIterable(others)
                .transform(inTurn(
                        other -> Flux.fromIterable(labels)
                                .transform(inTurn(label -> other.list(ObjectNames.packPrefix(system, label)), 1))
                                .map(object -> object.name().value() + " " + object.sizeBytes())
                                .collect(TreeSet<String>::new, Set::add),
                        1))
                .collectList()
                .map(all -> packs.stream()
                        .filter(pack -> all.stream()
                                .allMatch(there -> there.contains(ObjectNames.pack(system, pack.label(), pack.number())
                                        + " " + pack.objectLength())))
                        .toList());
    }
}
