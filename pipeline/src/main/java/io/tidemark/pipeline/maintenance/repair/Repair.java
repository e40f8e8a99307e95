package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.State;
import io.tidemark.pipeline.stage.Compress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Removes what interrupted runs have left: old temporary files and multipart uploads, and the packs and intents of backups
 * whose deadline has passed. Such a backup is given up first, by a manifest which says so. Therefore a wrong clock does no harm
 * to the repository: a backup that still runs finds the name of its manifest taken, and publishes nothing.
 */
public final class Repair {
    private final Compress compress;
    private final String tool;
    private final Clock clock;
    private final Mode mode;

    /** Whether anything is changed. */
    public enum Mode {
        DRY_RUN,
        REMOVE
    }

    /** @param tool Tidemark's name and version, stored with each manifest */
    public Repair(Compress compress, String tool, Clock clock, Mode mode) {
        this.compress = compress;
        this.tool = tool;
        this.clock = clock;
        this.mode = mode;
    }

    /**
     * @param olderThan uploads that began later are kept, because they may still run
     * @return what was done. Objects that the store refuses to delete are counted; other errors of the store end the run
     */
    public Mono<RepairReport> run(Repository repository, Duration olderThan) {
        return Mono.defer(() -> {
            RepairCount count = new RepairCount();
            LeftoverRemoval leftovers = new LeftoverRemoval(repository, count, mode);
            Instant before = clock.instant().minus(olderThan);
            return leftovers
                    .of(repository
                            .store()
                            .leftovers()
                            .filter(leftover -> leftover.since().isBefore(before)))
                    .thenMany(sequential(() -> RootInfo.of(repository)).flatMapIterable(info -> info.systems()))
                    .transform(inTurn(system -> backups(repository, system, leftovers, count), 1))
                    .then(Mono.fromSupplier(() -> count.report(repository.name())));
        });
    }

    private Mono<Void> backups(Repository repository, Inventory system, LeftoverRemoval leftovers, RepairCount count) {
        if (system.backups().stream().noneMatch(Repair::isUnfinished)) {
            return Mono.empty();
        }
        for (Backup backup : system.backups()) {
            if (backup.state() == State.UNREADABLE) {
                count.kept(
                        "interrupted backups of system " + system.system(),
                        "what backup " + backup.label() + " needs is not known, for its manifest does not open");
                return Mono.empty();
            }
        }
        return needed(repository, system)
                .flatMap(needed -> Flux.fromIterable(system.backups())
                        .filter(Repair::isUnfinished)
                        .transform(inTurn(
                                backup -> new InterruptedBackup(repository, system.system(), backup, leftovers, count)
                                        .removed(needed, this::giveUp, mode, clock.instant()),
                                1))
                        .then());
    }

    private GivingUp giveUp() {
        return new GivingUp(compress, tool, clock);
    }

    private static boolean isUnfinished(Backup backup) {
        return backup.state() == State.UNFINISHED || backup.state() == State.ABANDONED && backup.packs() > 0;
    }

    /** Returns the labels whose packs complete backups refer to. */
    private static Mono<Set<BackupLabel>> needed(Repository repository, Inventory system) {
        return Flux.fromIterable(system.backups())
                .filter(backup -> backup.state() == State.COMPLETE)
                .transform(
                        inTurn(backup -> new BackupClosure(repository, system, backup, repository.store()).packs(), 1))
                .flatMapIterable(packs -> packs)
                .collect(HashSet::new, (labels, pack) -> labels.add(pack.label()));
    }
}
