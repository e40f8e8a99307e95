package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.Intent;
import io.tidemark.pipeline.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.catalog.holdings.NeededPacks;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.BitSet;
import java.util.Set;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Removes the objects of one backup that has no manifest, or was given up, after it has made sure that the backup no longer
 * runs.
 */
final class InterruptedBackup {
    private static final int AT_ONCE = 8;
    /** How many packs after the last stored one may have been unfinished uploads. A backup never uploads so many at once. */
    private static final int ON_THEIR_WAY = 16;

    private final Repository repository;
    private final SystemIdentifier system;
    private final Backup backup;
    private final LeftoverRemoval leftovers;
    private final RepairCount count;

    InterruptedBackup(
            Repository repository,
            SystemIdentifier system,
            Backup backup,
            LeftoverRemoval leftovers,
            RepairCount count) {
        this.repository = repository;
        this.system = system;
        this.backup = backup;
        this.leftovers = leftovers;
        this.count = count;
    }

    private BackupLabel label() {
        return backup.label();
    }

    /** @param needed labels whose packs complete backups refer to */
    Mono<Void> removed(Set<BackupLabel> needed, Supplier<GivingUp> givingUp, Repair.Mode mode, Instant now) {
        if (needed.contains(label())) {
            return kept("other backups refer to its packs");
        }
        if (backup.state() == State.ABANDONED) {
            return unlessUsed(mode, now);
        }
        return UnfinishedBackups.lastIntent(repository.objects(), system, label())
                .flatMap(found -> {
                    if (found.isEmpty()) {
                        return kept("no intent of it opens, so nobody can say whether it still runs");
                    }
                    Intent intent = found.get();
                    if (intent.deadline().isAfter(now)) {
                        return kept("it may be running until " + intent.deadline());
                    }
                    return mode == Repair.Mode.DRY_RUN
                            ? deleted(mode)
                            : givingUp.get()
                                    .of(repository, system, label(), intent.node())
                                    .flatMap(ours ->
                                            ours ? unlessUsed(mode, now) : kept("it was completed at this moment"));
                });
    }

    /**
     * Deletes the backup unless a newer one uses it. A newer backup names it in its intent first and then looks for its
     * manifest, so it cannot be overlooked. Running backups are listed before manifests, so that one which ends in between is
     * seen at least once.
     */
    private Mono<Void> unlessUsed(Repair.Mode mode, Instant now) {
        return UnfinishedBackups.of(repository.objects(), system, now).flatMap(live -> {
            BackupLabel user = live.userOf(label());
            return user == null
                    ? NeededPacks.of(repository, system, live, Set.of())
                            .flatMap(needed ->
                                    needed.hasAny(label()) ? kept("other backups refer to its packs") : deleted(mode))
                    : kept("backup " + user + " is running and may refer to its packs");
        });
    }

    private Mono<Void> kept(String why) {
        return Mono.fromRunnable(() -> count.kept("backup " + label(), why));
    }

    /** Deletes packs before intents, because an intent tells people what the packs were. The manifest is kept. */
    private Mono<Void> deleted(Repair.Mode mode) {
        count.backup(label());
        return leftovers
                .of(unstoredPacks().transform(inTurn(name -> repository.store().leftovers(name), 1)))
                .thenMany(Flux.just(ObjectNames.packPrefix(system, label()), ObjectNames.intentPrefix(system, label())))
                .transform(inTurn(
                        prefix -> repository
                                .store()
                                .list(prefix)
                                .flatMap(object -> deleted(object, mode), AT_ONCE)
                                .then(),
                        1))
                .then();
    }

    /**
     * Returns the names of packs whose upload may not have ended. Packs have consecutive numbers, so these are the gaps, and a
     * few numbers after the last pack.
     */
    private Flux<ObjectName> unstoredPacks() {
        return repository
                .store()
                .list(ObjectNames.packPrefix(system, label()))
                .reduceWith(BitSet::new, InterruptedBackup::with)
                .flatMapMany(stored -> Flux.range(0, stored.length() + ON_THEIR_WAY)
                        .filter(number -> !stored.get(number))
                        // Somebody could put a pack with a very high number; this must not produce millions of names.
                        .take(2 * ON_THEIR_WAY)
                        .map(number -> ObjectNames.pack(system, label(), number)));
    }

    private static BitSet with(BitSet stored, StoredObject object) {
        if (ObjectNames.parse(object.name()).orElse(null) instanceof CatalogName.Pack pack) {
            stored.set(pack.number());
        }
        return stored;
    }

    private Mono<Void> deleted(StoredObject object, Repair.Mode mode) {
        Mono<Void> work =
                mode == Repair.Mode.DRY_RUN ? Mono.empty() : repository.store().delete(object.name());
        return work.then(Mono.<Void>fromRunnable(() -> count.object(object)))
                .onErrorResume(
                        AccessRefused.class,
                        why -> Mono.fromRunnable(
                                () -> count.refused(object.name().value(), why)));
    }
}
