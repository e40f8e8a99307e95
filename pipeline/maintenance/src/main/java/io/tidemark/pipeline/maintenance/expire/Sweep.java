package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Together.alongside;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecords;
import io.tidemark.pipeline.repository.catalog.damage.VerifiedTimes;
import io.tidemark.pipeline.repository.catalog.expiry.Intent;
import io.tidemark.pipeline.repository.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.NeededPacks;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.sinks.AccessRefused;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;

/** Gives up the backups of one system that were interrupted long ago, and deletes what they and the removed backups have left. */
final class Sweep {
    private static final Node UNKNOWN = new Node("unknown");

    private final Repository repository;
    private final Inventory system;
    private final Deletion deletion;
    private final Instant over;

    /** Backups that are given up, now or earlier, and still have packs. */
    private final List<BackupLabel> givenUp = new ArrayList<>();

    /** @param over a backup whose deadline was before this time counts as interrupted */
    Sweep(Repository repository, Inventory system, Deletion deletion, Instant over) {
        this.repository = repository;
        this.system = system;
        this.deletion = deletion;
        this.over = over;
    }

    /** @param passed a backup that keeps all WAL gets no grace period: it counts as interrupted if its deadline was before this time */
    void giveUpInterrupted(MarkWriter writer, Instant passed) {
        for (Backup backup : system.backups()) {
            BackupLabel label = backup.label();
            if (backup.state() == State.ABANDONED && backup.packs() > 0) {
                givenUp.add(label);
            } else if (backup.state() == State.UNFINISHED) {
                Optional<Intent> intent =
                        awaitOptional(UnfinishedBackups.lastIntent(repository.objects(), system.system(), label));
                UnfinishedBackups.Live live = new UnfinishedBackups.Live(label, intent.orElse(null));
                if (live.isOver(live.needsAllWal() ? passed : over)
                        && (deletion.mode().isDryRun()
                                || writer.giveUp(
                                        repository,
                                        system.system(),
                                        label,
                                        intent.map(Intent::node).orElse(UNKNOWN)))) {
                    givenUp.add(label);
                }
            }
        }
    }

    /** Lists the running backups anew. */
    UnfinishedBackups running() {
        return running(system, over).without(givenUp);
    }

    static UnfinishedBackups running(Inventory system, Instant over) {
        return UnfinishedBackups.of(system.objects(), system.system(), over, removedEarlier(system));
    }

    private static Set<BackupLabel> removedEarlier(Inventory system) {
        return system.backups().stream()
                .filter(backup -> backup.state() == State.REMOVED)
                .map(Backup::label)
                .collect(Collectors.toSet());
    }

    /**
     * Deletes what no other backup needs: first the manifest, then the packs, and the intents last. The manifest of a backup that was given
     * up stays, because it records that.
     *
     * @param removedNow backups that this run removes, in addition to those that earlier runs removed
     */
    void delete(List<BackupLabel> removedNow) {
        Set<BackupLabel> removed = new TreeSet<>(removedNow);
        removed.addAll(removedEarlier(system));
        if (removed.isEmpty() && givenUp.isEmpty()) {
            return;
        }
        // List running backups before manifests. A backup that ends in between is then seen at least once.
        UnfinishedBackups live = running(system, over);
        NeededPacks needed = NeededPacks.of(repository, system.system(), live, removed);
        for (BackupLabel label : withUnneededObjects(removed, needed)) {
            deletion.delete(repository
                    .store()
                    .list(ObjectNames.manifest(system.system(), label).value()));
            deletePacksAndIntents(label, needed);
        }
        givenUp.forEach(label -> deletePacksAndIntents(label, needed));
    }

    /** Deletes outdated lists of verified objects, and the records of damage about objects that are gone and not needed. Old records do no harm, so this may fail. */
    void forgetOldRecords() {
        if (deletion.mode().isDryRun()) {
            return;
        }
        Flux<Void> outdated = new VerifiedTimes(repository.objects(), system.system())
                .outdated()
                .transform(inTurn(repository.store()::delete, 1))
                .onErrorComplete(AccessRefused.class);
        List<ProofName.OfDamage> names = await(alongside(
                outdated.then(),
                new DamageRecords(repository.objects(), system.system()).names().collectList()));
        // A record that another process has written since the inventory was read must stay.
        if (!names.isEmpty()
                && new Inventory(repository, system.system()).recordedDamage().isEmpty()) {
            awaitDone(Flux.fromIterable(names)
                    .filterWhen(name -> repository
                            .objects()
                            .names(name.object().value())
                            .hasElements()
                            .map(there -> !there))
                    .transform(inTurn(name -> repository.store().delete(name.objectName()), 1))
                    .onErrorComplete(AccessRefused.class));
        }
    }

    /** Leaves out the backups of which only packs are left that others need, so that they cost no request. */
    private Set<BackupLabel> withUnneededObjects(Set<BackupLabel> labels, NeededPacks needed) {
        String prefix = ObjectNames.backupPrefix(system.system());
        Set<BackupLabel> found = new TreeSet<>();
        awaitEach(
                repository.objects().names(prefix),
                name -> ObjectNames.parse(name)
                        .filter(parsed -> !(parsed.original() instanceof CatalogName.Pack pack
                                && needed.has(pack.label(), pack.number())))
                        .ifPresent(parsed -> found.add(new BackupLabel(name.value()
                                .substring(prefix.length(), name.value().indexOf('/', prefix.length()))))));
        found.retainAll(labels);
        return found;
    }

    private void deletePacksAndIntents(BackupLabel label, NeededPacks needed) {
        needed.confirm(label);
        deletion.delete(repository
                .store()
                .list(ObjectNames.packPrefix(system.system(), label))
                .filter(object -> ObjectNames.parse(object.name())
                                        .map(CatalogName::original)
                                        .orElse(null)
                                instanceof CatalogName.Pack pack
                        && !needed.has(pack.label(), pack.number())));
        deletion.delete(repository.store().list(ObjectNames.intentPrefix(system.system(), label)));
    }
}
