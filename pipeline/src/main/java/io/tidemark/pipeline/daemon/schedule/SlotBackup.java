package io.tidemark.pipeline.daemon.schedule;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.backup.BackupParts;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.catalog.expiry.RunningBackups;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.manifest.BackupKind;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.operation.BackupOperation;
import io.tidemark.pipeline.engine.operation.BackupOperation.Wish;
import io.tidemark.pipeline.engine.operation.OpenedRepositories;
import io.tidemark.pipeline.event.Event;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.host.TemporaryDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/** Takes one scheduled backup, in the same way as {@code tidemark backup}. Runs in the process of a {@link ScheduledJob}. */
final class SlotBackup implements SlotWork {
    /** The clocks of a cluster's nodes may differ by this much. */
    private static final Duration SKEW = Duration.ofMinutes(1);

    private final CommandContext context;
    private final ClusterSettings cluster;
    private final EventLog events;

    SlotBackup(CommandContext context, ClusterSettings cluster) {
        this.context = context;
        this.cluster = cluster;
        this.events = context.events();
    }

    @Override
    public Mono<Outcome> run(List<Slot> due) {
        return Mono.usingWhen(
                new OpenedRepositories(context, cluster, this::leftOut).open(),
                opened -> missing(opened.get(0), due)
                        .flatMap(slot -> taken(opened, slot))
                        .defaultIfEmpty(new Kept()),
                OpenedRepositories::close);
    }

    private void leftOut(String repository, Throwable why) {
        events.report(
                Event.of(ScheduleEvent.LEFT_OUT).with("repository", repository).because(why));
    }

    /** Returns the first slot for which no node has taken a backup; empty if none is missing. */
    private static Mono<Slot> missing(Repository repository, List<Slot> due) {
        return Systems.of(repository.store())
                .transform(inTurn(system -> sequential(new Inventory(repository.objects(), system)::keptBackups), 1))
                .flatMapIterable(headers -> headers)
                .collectList()
                .flatMapIterable(headers -> due.stream()
                        .filter(slot -> headers.stream().noneMatch(header -> isFor(slot, header)))
                        .toList())
                .next();
    }

    private static boolean isFor(Slot slot, Header header) {
        return !header.label().time().isBefore(slot.due().minus(SKEW))
                && (slot.kind() != BackupKind.FULL || header.backup() == BackupKind.FULL);
    }

    private Mono<Outcome> taken(List<Repository> opened, Slot slot) {
        return Mono.fromCallable(this::ownNode)
                .subscribeOn(context.files())
                .flatMap(own -> elsewhere(opened.get(0), slot, own))
                .switchIfEmpty(Mono.defer(() -> backup(opened, slot)));
    }

    /**
     * Returns the name of this node. Empty if the server is on another host, because its name is known only after a connection.
     */
    private String ownNode() {
        Path data = cluster.dataDirectory();
        String named = cluster.node();
        return named != null ? named : data == null ? "" : context.node(cluster, data);
    }

    /**
     * Looks for another node that is taking the backup now. An unfinished backup of this node was killed, because only this
     * service takes backups here.
     */
    private Mono<Outcome> elsewhere(Repository repository, Slot slot, String own) {
        return Systems.of(repository.store())
                .transform(inTurn(
                        system -> RunningBackups.of(
                                repository.objects(), system, context.clock().instant()),
                        1))
                .filter(intent -> slot.name().equals(intent.slot()))
                .map(intent -> intent.node().toString())
                .filter(node -> !own.isEmpty() && !node.equals(own))
                .next()
                .map(Elsewhere::new);
    }

    private Mono<Outcome> backup(List<Repository> opened, Slot slot) {
        return Mono.defer(() -> {
            events.report(Event.of(ScheduleEvent.BEGUN)
                    .with("cluster", cluster.name())
                    .with("due", slot.name())
                    .with("backup", slot.kind() == BackupKind.FULL ? "full" : "normal"));
            Wish wish = new Wish(slot.kind(), slot.name(), BackupParts.Rivals.RESPECTED);
            return new BackupOperation(context, cluster, opened, TemporaryDirectory.writable(), wish)
                    .run(BackupOperation.request(context.configuration().backup(), null), Progress.silent())
                    .doOnNext(finished -> finished.expiry().forEach(this::tellFailure))
                    .map(SlotBackup::outcome);
        });
    }

    private void tellFailure(BackupOperation.Expired expiry) {
        Throwable why = expiry.failure();
        if (why != null) {
            events.report(Event.of(ScheduleEvent.NOT_EXPIRED)
                    .with("repository", expiry.repository())
                    .because(why));
        }
    }

    private static Outcome outcome(BackupOperation.Finished finished) {
        String label = finished.result().header().label().value();
        try {
            finished.requireGood();
            return new Taken(label, null);
        } catch (TidemarkException fault) {
            return new Taken(label, fault);
        }
    }
}
