package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.maintenance.change.Reserve;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.Intent;
import io.tidemark.pipeline.repository.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.NeededPacks;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Removes what interrupted runs have left: old temporary files and multipart uploads, and the packs and intents of backups whose deadline
 * has passed. Such a backup is given up first, by a manifest which says so. Therefore a wrong clock does no harm to the repository: a
 * backup that still runs finds the name of its manifest taken, and publishes nothing.
 */
public final class Repair {
    /** How many packs after the last stored one may have been unfinished uploads. A backup never uploads so many at once. */
    private static final int ON_THEIR_WAY = 16;

    private static final String REFERRED_TO = "other backups refer to its packs";

    private final Repository repository;
    private final MarkWriter writer;
    private final Deletion deletion;
    private final List<String> givenUp = new ArrayList<>();
    private final Remarks kept = new Remarks();

    private Repair(Repository repository, MarkWriter writer, RunMode mode) {
        this.repository = repository;
        this.writer = writer;
        this.deletion = new Deletion(repository, mode);
    }

    /**
     * Returns what was done. Objects that the store refuses to delete are counted; other errors of the store end the run.
     *
     * @param olderThan uploads that began later are kept, because they may still run
     */
    public static RepairReport run(Repository repository, Duration olderThan, MarkWriter writer, RunMode mode) {
        Repair repair = new Repair(repository, writer, mode);
        Instant before = writer.clock().instant().minus(olderThan);
        repair.deletion.discard(repository
                .store()
                .leftovers()
                .filter(leftover -> leftover.since().isBefore(before)));
        RootInfo.of(repository).systems().forEach(repair::removeInterrupted);
        return RepairReport.of(repository, repair.deletion, repair.givenUp, repair.kept);
    }

    /** Removes the packs of a backup that this process has ended without a manifest. */
    public static void removeFailed(
            Repository repository, SystemIdentifier system, BackupLabel label, MarkWriter writer) {
        Repair repair = new Repair(repository, writer, RunMode.APPLY);
        if (!await(repository
                .objects()
                .names(ObjectNames.packPrefix(system, label))
                .hasElements())) {
            return;
        }
        Supplier<Boolean> givingUp = () -> writer.giveUp(
                repository,
                system,
                label,
                awaitOptional(UnfinishedBackups.lastIntent(repository.objects(), system, label))
                        .map(Intent::node)
                        .orElse(new Node("unknown")));
        if (new Reserve(repository).spending(givingUp, givingUp)
                && repair.use(system, label, writer.clock().instant()) == null) {
            repair.delete(system, label);
        }
    }

    private void removeInterrupted(Inventory system) {
        List<Backup> unfinished = system.backups().stream()
                .filter(backup ->
                        backup.state() == State.UNFINISHED || backup.state() == State.ABANDONED && backup.packs() > 0)
                .toList();
        if (unfinished.isEmpty()) {
            return;
        }
        for (Backup backup : system.backups()) {
            if (backup.state() == State.UNREADABLE) {
                kept.add(
                        "interrupted backups of system " + system.system(),
                        "what backup " + backup.label()
                                + " needs is not known, because its manifest cannot be decrypted");
                return;
            }
        }
        Set<BackupLabel> needed = new HashSet<>();
        for (Backup backup : system.backups()) {
            if (backup.state() == State.COMPLETE) {
                await(new BackupClosure(repository, system, backup).packs()).forEach(pack -> needed.add(pack.label()));
            }
        }
        for (Backup backup : unfinished) {
            String why = needed.contains(backup.label()) ? REFERRED_TO : giveUp(system.system(), backup);
            if (why == null) {
                delete(system.system(), backup.label());
            } else {
                kept.add("backup " + backup.label(), why);
            }
        }
    }

    /** Makes sure that the backup no longer runs, and that no other one uses it. Returns why it has to stay; null if it may be deleted. */
    private @Nullable String giveUp(SystemIdentifier system, Backup backup) {
        BackupLabel label = backup.label();
        Instant now = writer.clock().instant();
        if (backup.state() != State.ABANDONED) {
            Intent intent = awaitOptional(UnfinishedBackups.lastIntent(repository.objects(), system, label))
                    .orElse(null);
            if (intent == null) {
                return "none of its intents can be decrypted, so it may still be running";
            }
            if (intent.deadline().isAfter(now)) {
                return "it may be running until " + HostTime.exact(intent.deadline());
            }
            if (deletion.mode().isDryRun()) {
                return null;
            }
            if (!writer.giveUp(repository, system, label, intent.node())) {
                return "it was completed just now";
            }
        }
        return use(system, label, now);
    }

    /** Returns who may use the packs of a backup that was given up; null if nobody does. */
    private @Nullable String use(SystemIdentifier system, BackupLabel label, Instant now) {
        // A newer backup names this one in its intent first and then looks for its manifest, so it cannot be
        // overlooked.
        // Running backups are listed before manifests, so that one which ends in between is seen at least once.
        UnfinishedBackups live = UnfinishedBackups.of(repository.objects(), system, now);
        BackupLabel user = live.userOf(label);
        if (user != null) {
            return "backup " + user + " is running and may refer to its packs";
        }
        return NeededPacks.of(repository, system, live, Set.of()).hasAny(label) ? REFERRED_TO : null;
    }

    /** Deletes packs before intents, because an intent tells people what the packs were. The manifest is kept. */
    private void delete(SystemIdentifier system, BackupLabel label) {
        givenUp.add(label.value());
        deletion.discard(unstoredPacks(system, label)
                .transform(inTurn(name -> repository.store().leftovers(name), 1)));
        deletion.delete(repository.store().list(ObjectNames.packPrefix(system, label)));
        deletion.delete(repository.store().list(ObjectNames.intentPrefix(system, label)));
    }

    /**
     * Returns the names of packs whose upload may not have ended. Packs have consecutive numbers, so these are the gaps, and a few numbers
     * after the last pack.
     */
    private Flux<ObjectName> unstoredPacks(SystemIdentifier system, BackupLabel label) {
        return repository
                .store()
                .list(ObjectNames.packPrefix(system, label))
                .mapNotNull(object -> ObjectNames.parse(object.name()).orElse(null))
                .ofType(CatalogName.Pack.class)
                .collect(BitSet::new, (stored, pack) -> stored.set(pack.number()))
                .flatMapMany(
                        stored -> Flux.range(0, stored.length() + ON_THEIR_WAY).filter(number -> !stored.get(number)))
                // Somebody could put a pack with a very high number; this must not produce millions of names.
                .take(2 * ON_THEIR_WAY)
                .map(number -> ObjectNames.pack(system, label, number));
    }
}
