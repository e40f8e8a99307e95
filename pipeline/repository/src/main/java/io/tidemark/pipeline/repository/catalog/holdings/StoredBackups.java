package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks.Removal;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.heads.IndexDocument;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.StoredObject;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What the names below {@code backup/} say about one system. Keeps a few numbers for each label. */
final class StoredBackups {
    /** How many backups are described at the same time. */
    private static final int BACKUPS_AT_ONCE = 8;

    private final SystemIdentifier system;
    private final SortedMap<BackupLabel, BackupObjects> listed = new TreeMap<>();
    private final SortedMap<BackupLabel, String> manifests = new TreeMap<>();
    private final Set<BackupLabel> announced = new HashSet<>();

    /** The objects that have one backup's label. */
    private record BackupObjects(boolean hasManifest, long storedBytes, long packs) {
        BackupObjects and(BackupObjects more) {
            return new BackupObjects(
                    hasManifest || more.hasManifest, storedBytes + more.storedBytes, packs + more.packs);
        }
    }

    StoredBackups(SystemIdentifier system) {
        this.system = system;
    }

    int count() {
        return listed.size();
    }

    /** Ignores names that belong to no backup. */
    void add(CatalogName name, StoredObject object) {
        long sizeBytes = object.sizeBytes();
        if (name instanceof CatalogName.Intent intent) {
            announced.add(intent.label());
            listed.merge(intent.label(), new BackupObjects(/* hasManifest= */ false, sizeBytes, 0), BackupObjects::and);
        } else if (name.original() instanceof CatalogName.Pack pack) {
            listed.merge(
                    pack.label(),
                    new BackupObjects(/* hasManifest= */ false, sizeBytes, name.equals(pack) ? 1 : 0),
                    BackupObjects::and);
        } else if (name.original() instanceof CatalogName.Manifest manifest) {
            manifests.merge(manifest.label(), IndexDocument.version(object), (one, second) -> one + " " + second);
            listed.merge(
                    manifest.label(), new BackupObjects(/* hasManifest= */ true, sizeBytes, 0), BackupObjects::and);
        }
    }

    BackupHeads readHeads(SealedObjects objects, BackupHeads.Depth depth) {
        return BackupHeads.read(objects, system, manifests, depth);
    }

    SortedMap<BackupLabel, Removal> readRemovals(RemovalMarks removals) {
        SortedMap<BackupLabel, Removal> all = new TreeMap<>();
        listed.forEach((label, stored) -> {
            if (stored.hasManifest()) {
                all.put(label, await(removals.of(label)));
            }
        });
        all.values().removeIf(removal -> removal.phase() == RemovalMarks.Phase.REMOVED);
        return Collections.unmodifiableSortedMap(all);
    }

    List<Backup> readBackups(RemovalMarks removals, BackupHeads heads) {
        return List.copyOf(awaitList(Flux.fromIterable(listed.entrySet())
                .transform(sideBySideInOrder(
                        one -> backup(one.getKey(), one.getValue(), removals, heads), BACKUPS_AT_ONCE, 1))));
    }

    private Mono<Backup> backup(BackupLabel label, BackupObjects stored, RemovalMarks removals, BackupHeads heads) {
        Backup unfinished = new Backup(
                label,
                null,
                State.UNFINISHED,
                null,
                stored.storedBytes(),
                stored.packs(),
                null,
                removals.isHeld(label),
                removals.isClaimed(label),
                !stored.hasManifest() && !announced.contains(label));
        if (!stored.hasManifest()) {
            return removals.exists(label)
                    .map(exists -> exists ? unfinished : unfinished.with(State.REMOVED, null, null, null));
        }
        return removals.of(label)
                .flatMap(removal -> {
                    if (removal.phase() == RemovalMarks.Phase.REMOVED) {
                        return Mono.just(unfinished.with(State.REMOVED, null, null, removal.tombstone()));
                    }
                    return Mono.fromSupplier(() -> heads.first(label))
                            .map(line -> line instanceof Header header
                                    ? unfinished.with(State.COMPLETE, header, null, removal.tombstone())
                                    : unfinished.with(State.ABANDONED, null, null, null));
                })
                .onErrorResume(
                        Unreadable::isAboutOneObject,
                        why -> Mono.just(unfinished.with(State.UNREADABLE, null, why.getMessage(), null)));
    }
}
