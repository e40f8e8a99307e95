package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.NeededPacks;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Deletes what removed backups have left and no other backup needs: first the manifest, then the packs, and the intents last.
 */
final class Sweep {
    private final Repository repository;
    private final Inventory system;
    private final Deletion deletion;

    Sweep(Repository repository, Inventory system, Deletion deletion) {
        this.repository = repository;
        this.system = system;
        this.deletion = deletion;
    }

    /**
     * @param removedNow backups that this run removes, in addition to those that earlier runs removed
     * @param givenUp interrupted backups. Their manifests stay, because they record that the backup was given up
     * @param over see {@link UnfinishedBackups}
     */
    Mono<Void> run(List<BackupLabel> removedNow, List<BackupLabel> givenUp, Instant over) {
        Set<BackupLabel> removed = new TreeSet<>(removedNow);
        system.backups().stream()
                .filter(backup -> backup.state() == State.REMOVED)
                .map(Backup::label)
                .forEach(removed::add);
        if (removed.isEmpty() && givenUp.isEmpty()) {
            return Mono.empty();
        }
        SystemIdentifier id = system.system();
        // List running backups before manifests. A backup that ends in between is then seen at least once.
        return UnfinishedBackups.of(repository.objects(), id, over)
                .flatMap(live -> NeededPacks.of(repository, id, live, removed))
                .flatMap(needed -> Flux.fromIterable(removed)
                        .transform(inTurn(label -> manifest(label).then(swept(label, needed)), 1))
                        .thenMany(Flux.fromIterable(givenUp))
                        .transform(inTurn(label -> swept(label, needed), 1))
                        .then());
    }

    private Mono<Void> manifest(BackupLabel label) {
        return deletion.of(repository
                .store()
                .stat(ObjectNames.manifest(system.system(), label))
                .flux());
    }

    private Mono<Void> swept(BackupLabel label, NeededPacks needed) {
        SystemIdentifier id = system.system();
        Flux<StoredObject> packs =
                repository.store().list(ObjectNames.packPrefix(id, label)).filter(object -> isUnneeded(object, needed));
        return deletion.of(packs).then(deletion.of(repository.store().list(ObjectNames.intentPrefix(id, label))));
    }

    private static boolean isUnneeded(StoredObject object, NeededPacks needed) {
        return ObjectNames.parse(object.name()).orElse(null) instanceof CatalogName.Pack pack
                && !needed.has(pack.label(), pack.number());
    }
}
