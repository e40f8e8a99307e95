package io.tidemark.pipeline.maintenance.expire;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.Node;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.expiry.Intent;
import io.tidemark.pipeline.catalog.expiry.UnfinishedBackups;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.maintenance.repair.GivingUp;
import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives up backups that were interrupted long ago, so that they no longer keep WAL and packs. To give a backup up means to put
 * a manifest that says so. If the backup still runs after all, it finds the name of its manifest taken and publishes nothing.
 */
final class StaleBackups {
    private static final Node UNKNOWN = new Node("unknown");

    private final Repository repository;
    private final MarkWriter writer;
    private final Expiry.Mode mode;

    StaleBackups(Repository repository, MarkWriter writer, Expiry.Mode mode) {
        this.repository = repository;
        this.writer = writer;
        this.mode = mode;
    }

    /**
     * @param over a backup whose deadline was before this time counts as interrupted
     * @param passed a backup that keeps all WAL gets no grace time: it counts as interrupted if its deadline was before this time
     * @return all backups that are given up, now or earlier, and still have packs
     */
    Mono<List<BackupLabel>> givenUp(Inventory system, Instant over, Instant passed) {
        return Flux.fromIterable(system.backups())
                .filterWhen(backup -> switch (backup.state()) {
                    case ABANDONED -> Mono.just(backup.packs() > 0);
                    case UNFINISHED -> givenUp(system.system(), backup.label(), over, passed);
                    case COMPLETE, REMOVED, UNREADABLE -> Mono.just(false);
                })
                .map(Backup::label)
                .collectList();
    }

    private Mono<Boolean> givenUp(SystemIdentifier system, BackupLabel label, Instant over, Instant passed) {
        return UnfinishedBackups.lastIntent(repository.objects(), system, label).flatMap(intent -> {
            UnfinishedBackups.Live live = new UnfinishedBackups.Live(label, intent.orElse(null));
            if (!live.isOver(live.needsAllWal() ? passed : over)) {
                return Mono.just(false);
            }
            return mode == Expiry.Mode.DRY_RUN
                    ? Mono.just(true)
                    : new GivingUp(writer.compress(), writer.tool(), writer.clock())
                            .of(
                                    repository,
                                    system,
                                    label,
                                    intent.map(Intent::node).orElse(UNKNOWN));
        });
    }
}
