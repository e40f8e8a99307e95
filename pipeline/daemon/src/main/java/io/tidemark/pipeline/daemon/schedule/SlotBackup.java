package io.tidemark.pipeline.daemon.schedule;

import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.backup.BackupOperation;
import io.tidemark.pipeline.backup.BackupOperation.Options;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.host.TemporaryDirectory;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Elsewhere;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Kept;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Outcome;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Taken;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.expiry.RunningBackups;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.OpenedRepositories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes one scheduled backup, in the same way as {@code tidemark backup}. Runs in the process of a {@link ScheduledJob}. */
final class SlotBackup {
    /** The clocks of a cluster's nodes may differ by this much. */
    private static final Duration SKEW = Duration.ofMinutes(1);

    private final Site site;
    private final ClusterSettings cluster;
    private final EventLog events;

    SlotBackup(Site site, ClusterSettings cluster) {
        this.site = site;
        this.cluster = cluster;
        this.events = site.events();
    }

    /** See {@link SlotWork#run}. */
    Outcome run(List<Slot> due) {
        try (OpenedRepositories opened = OpenedRepositories.open(site, cluster, this::leftOut)) {
            Repository first = opened.all().get(0);
            Optional<Slot> slot = missing(first, due);
            if (slot.isEmpty()) {
                return new Kept();
            }
            Optional<String> other = elsewhere(first, slot.get(), ownNode());
            return other.isPresent() ? new Elsewhere(other.get()) : backup(opened.all(), slot.get());
        }
    }

    private void leftOut(String repository, Throwable why) {
        events.report(
                Event.of(ScheduleEvent.LEFT_OUT).with("repository", repository).because(why));
    }

    /** Returns the first slot for which no node has taken a backup; empty if none is missing. */
    private static Optional<Slot> missing(Repository repository, List<Slot> due) {
        List<Header> headers = new ArrayList<>();
        awaitEach(
                Systems.of(repository.store()),
                system -> headers.addAll(new Inventory(repository.objects(), system).keptBackups()));
        return due.stream()
                .filter(slot -> headers.stream().noneMatch(header -> isFor(slot, header)))
                .findFirst();
    }

    /** An extra backup stands for no scheduled one. It is not needed itself if any backup is later than the one that its slot names. */
    private static boolean isFor(Slot slot, Header header) {
        if (slot.kind() == BackupKind.EXTRA) {
            return header.label().time().isAfter(slot.due());
        }
        return !header.label().time().isBefore(slot.due().minus(SKEW))
                && (header.backup() == BackupKind.FULL || header.backup() == slot.kind());
    }

    /**
     * Returns the name of this node. Empty if the server is on another host, because its name is known only after a connection.
     */
    private String ownNode() {
        Path data = cluster.dataDirectory();
        String named = cluster.node();
        return named != null ? named : data == null ? "" : site.node(cluster, data);
    }

    /**
     * Looks for another node that is taking the backup now. An unfinished backup of this node was killed, because only this
     * service takes backups here.
     */
    private Optional<String> elsewhere(Repository repository, Slot slot, String own) {
        return awaitOptional(Systems.of(repository.store())
                .transform(inTurn(
                        system -> RunningBackups.alive(
                                repository.objects(), system, site.clock().instant()),
                        1))
                .map(RunningBackups.SignOfLife::intent)
                .filter(intent -> slot.name().equals(intent.slot()))
                .map(intent -> intent.node().toString())
                .filter(node -> !own.isEmpty() && !node.equals(own))
                .next());
    }

    private Outcome backup(List<Repository> opened, Slot slot) {
        events.report(Event.of(ScheduleEvent.BEGUN)
                .with("cluster", cluster.name())
                .with("due", slot.name())
                .with("backup", slot.kind() == BackupKind.INCREMENTAL ? "normal" : slot.kind()));
        Options options = new Options(
                slot.kind(),
                slot.name(),
                BackupParts.Rivals.RESPECTED,
                "",
                BackupOperation.Afterwards.EXPIRE,
                /* despiteNotice= */ false);
        BackupOperation.Finished finished = new BackupOperation(
                        site, cluster, opened, TemporaryDirectory.writable(), options)
                .run(BackupOperation.request(site.configuration().backup(), null), Progress.silent());
        for (BackupOperation.Expired expiry : finished.expiry()) {
            if (expiry.failure() != null) {
                events.report(Event.of(ScheduleEvent.NOT_EXPIRED)
                        .with("repository", expiry.repository())
                        .because(expiry.failure()));
            }
        }
        return new Taken(finished.result().header().label().value(), finished.fault());
    }
}
