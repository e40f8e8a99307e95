package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.HoldChange;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.catalog.expiry.HoldState;
import io.tidemark.pipeline.catalog.expiry.RemovalDecision.Verdict;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks.Phase;
import io.tidemark.pipeline.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.maintenance.expire.HoldReport.Standing;
import io.tidemark.pipeline.stage.Compress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Keeps a backup until a user releases it, whatever the policy says, and brings back an expired one. A hold is an object beside
 * the backup. Everybody who may write to the repository can put it; releasing the backup needs the permission to delete.
 */
public final class Holds {
    private final MarkWriter writer;

    /** @param tool Tidemark's name and version, stored with each hold */
    public Holds(Compress compress, String tool, Clock clock) {
        this.writer = new MarkWriter(compress, tool, clock);
    }

    /**
     * Holds a backup, and brings it back if it has expired. A running expiry puts its mark and then looks for a hold; this
     * method puts the hold and then looks for a mark. So one of them always sees the other.
     *
     * @return empty if the repository has no backup of this label
     */
    public Mono<HoldReport> hold(Repository repository, BackupLabel label) {
        return system(repository, label).flatMap(system -> {
            return HoldState.of(repository, system, label)
                    // The first hold tells its time itself.
                    .filter(before -> before.decided() > 0)
                    .flatMap(before -> noteChange(repository, system, label, before))
                    .then(writer.put(repository, ObjectNames.hold(system, label), "hold", content(label)))
                    .then(bringBack(repository, system, label))
                    .flatMap(standing -> standing == Standing.REMOVED
                            ? Mono.just(new HoldReport(repository.name(), label, standing, List.of(), null))
                            : looked(repository, label, standing));
        });
    }

    /** Undoes the expiry of a backup whose hold is stored already. */
    public Mono<Standing> bringBack(Repository repository, SystemIdentifier system, BackupLabel label) {
        BackupRemovals removals = new BackupRemovals(repository, system, writer);
        return removals.of(label)
                .flatMap(removal -> removal.phase() == Phase.MARKED
                        ? removals.decide(label, removal.round(), Verdict.UNDO)
                                .map(verdict -> verdict == Verdict.UNDO ? Standing.BROUGHT_BACK : Standing.REMOVED)
                        : Mono.just(removal.phase() == Phase.REMOVED ? Standing.REMOVED : Standing.HELD));
    }

    private Mono<Boolean> noteChange(
            Repository repository, SystemIdentifier system, BackupLabel label, HoldState before) {
        HoldChange change =
                new HoldChange(system, label, before.next(writer.clock().instant()));
        return writer.put(repository, change.objectName(), "hold", content(label));
    }

    private static byte[] content(BackupLabel label) {
        return ("{\"format\":1,\"label\":\"" + label + "\"}\n").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Lets the policy decide about the backup again.
     *
     * @return empty if the repository has no backup of this label
     */
    public Mono<HoldReport> release(Repository repository, BackupLabel label) {
        return system(repository, label)
                .flatMap(system -> HoldState.of(repository, system, label)
                        .flatMap(before -> noteChange(repository, system, label, before))
                        .then(repository.store().delete(ObjectNames.hold(system, label)))
                        .thenReturn(new HoldReport(repository.name(), label, Standing.RELEASED, List.of(), null)));
    }

    /** Returns the system that the backup belongs to. A removed backup is found by the marks of its removal. */
    private static Mono<SystemIdentifier> system(Repository repository, BackupLabel label) {
        return Systems.of(repository.store())
                .filterWhen(system -> repository
                        .store()
                        .stat(ObjectNames.manifest(system, label))
                        .hasElement()
                        .flatMap(there -> there
                                ? Mono.just(true)
                                : RemovalMarks.of(repository.objects(), system, label)
                                        .map(removal -> removal.phase() == Phase.REMOVED)))
                .next();
    }

    private static Mono<HoldReport> looked(Repository repository, BackupLabel label, Standing standing) {
        return sequential(() -> RootInfo.of(repository)).flatMap(info -> {
            for (Inventory system : info.systems()) {
                for (Backup backup : system.backups()) {
                    if (backup.label().equals(label)) {
                        return looked(repository, system, backup, standing);
                    }
                }
            }
            return Mono.just(new HoldReport(repository.name(), label, standing, List.of("all of it"), null));
        });
    }

    private static Mono<HoldReport> looked(Repository repository, Inventory system, Backup backup, Standing standing) {
        return new BackupClosure(repository, system, backup)
                .missing()
                .collectList()
                .zipWith(reach(repository, system.system(), backup.header()))
                .map(both -> new HoldReport(
                        repository.name(),
                        backup.label(),
                        standing,
                        both.getT1(),
                        both.getT2().orElse(null)));
    }

    /** Returns the last segment on the backup's own timeline that a recovery can reach without a gap. */
    private static Mono<Optional<WalSegmentName>> reach(
            Repository repository, SystemIdentifier system, @Nullable Header header) {
        if (header == null || header.origin() == BackupOrigin.STOPPED) {
            return Mono.just(Optional.empty());
        }
        WalSegmentSize size = header.cluster().segmentSize();
        WalSegmentName first = WalSegmentName.of(header.timeline(), header.redo(), size);
        return repository
                .objects()
                .names(ObjectNames.walPrefix(system, header.timeline()))
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .mapNotNull(name -> segment(name.original()))
                .filter(segment -> segment.compareTo(first) >= 0)
                .distinctUntilChanged()
                .scan(Optional.<WalSegmentName>empty(), (last, next) -> follows(last.orElse(null), next, first, size))
                .skip(1)
                .takeWhile(Optional::isPresent)
                .takeLast(1)
                .next()
                .defaultIfEmpty(Optional.empty());
    }

    private static Optional<WalSegmentName> follows(
            @Nullable WalSegmentName last, WalSegmentName next, WalSegmentName first, WalSegmentSize size) {
        boolean follows = next.equals(last == null ? first : last.next(size));
        return follows ? Optional.of(next) : Optional.empty();
    }

    private static @Nullable WalSegmentName segment(CatalogName name) {
        if (name instanceof CatalogName.Segment segment) {
            return segment.segment();
        }
        return name instanceof CatalogName.AsFound found ? found.segment() : null;
    }
}
