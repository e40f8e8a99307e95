package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.expire.HoldReport.Standing;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.expiry.HoldState;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision.Verdict;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks.Phase;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.HoldChange;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a backup until a user releases it, whatever the policy says, and brings back an expired one. A hold is an object beside the
 * backup. Everybody who may write to the repository can put it; releasing the backup needs the permission to delete.
 */
public record Holds(MarkWriter writer) {
    /**
     * Holds a backup, and brings it back if it has expired. A running expiry puts its mark and then looks for a hold; this method puts the
     * hold and then looks for a mark. So one of them always sees the other.
     *
     * @return empty if the repository has no backup of this label
     */
    public Optional<HoldReport> hold(Repository repository, BackupLabel label) {
        return system(repository, label).map(system -> {
            HoldState before = HoldState.of(repository, system, label);
            // The first hold tells its time itself.
            if (before.decided() > 0) {
                noteChange(repository, system, label, before);
            }
            put(repository, ObjectNames.hold(system, label), label);
            Standing standing = bringBack(repository, system, label);
            return standing == Standing.REMOVED
                    ? new HoldReport(repository.name(), label, standing, List.of(), null)
                    : examine(repository, label, standing);
        });
    }

    /** Undoes the expiry of a backup whose hold is stored already. */
    public Standing bringBack(Repository repository, SystemIdentifier system, BackupLabel label) {
        BackupRemoval removal = new BackupRemoval(repository, system, label, writer);
        RemovalMarks.Removal state = removal.state();
        return switch (state.phase()) {
            case KEPT -> Standing.HELD;
            case MARKED ->
                removal.decide(state.round(), Verdict.UNDO) == Verdict.UNDO ? Standing.BROUGHT_BACK : Standing.REMOVED;
            case REMOVED -> Standing.REMOVED;
        };
    }

    /** Lets the policy decide about the backup again. Empty if the repository has no backup of this label. */
    public Optional<HoldReport> release(Repository repository, BackupLabel label) {
        return system(repository, label).map(system -> {
            noteChange(repository, system, label, HoldState.of(repository, system, label));
            awaitDone(repository.store().delete(ObjectNames.hold(system, label)));
            return new HoldReport(repository.name(), label, Standing.RELEASED, List.of(), null);
        });
    }

    private void noteChange(Repository repository, SystemIdentifier system, BackupLabel label, HoldState before) {
        put(repository, new HoldChange(system, label, before.next(writer.clock().instant())).objectName(), label);
    }

    private void put(Repository repository, ObjectName name, BackupLabel label) {
        writer.put(
                repository,
                name,
                "hold",
                ("{\"format\":1,\"label\":\"" + label + "\"}\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the system that the backup belongs to. A removed backup is found by the marks of its removal. */
    private static Optional<SystemIdentifier> system(Repository repository, BackupLabel label) {
        return awaitList(Systems.of(repository.store())).stream()
                .filter(system -> awaitOptional(repository.store().stat(ObjectNames.manifest(system, label)))
                                .isPresent()
                        || await(RemovalMarks.of(repository.objects(), system, label))
                                        .phase()
                                == Phase.REMOVED)
                .findFirst();
    }

    private static HoldReport examine(Repository repository, BackupLabel label, Standing standing) {
        for (Inventory system : RootInfo.of(repository).systems()) {
            for (Backup backup : system.backups()) {
                if (backup.label().equals(label)) {
                    return new HoldReport(
                            repository.name(),
                            label,
                            standing,
                            new BackupClosure(repository, system, backup).missing(),
                            reach(system, backup.header()));
                }
            }
        }
        return new HoldReport(repository.name(), label, standing, List.of("all of it"), null);
    }

    /** Returns the last segment on the backup's own timeline that a recovery can reach without a gap; null if there is none. */
    private static @Nullable WalSegmentName reach(Inventory system, @Nullable Header header) {
        if (header == null || header.origin() == BackupOrigin.STOPPED) {
            return null;
        }
        WalSegmentSize size = header.cluster().segmentSize();
        WalSegmentName first = WalSegmentName.of(header.timeline(), header.redo(), size);
        SegmentRuns wal = system.segments().copy();
        wal.leaveOut(size);
        return wal.spans(header.timeline(), size).stream()
                .filter(span -> span.contains(first))
                .findFirst()
                .map(LogSpan::last)
                .orElse(null);
    }
}
