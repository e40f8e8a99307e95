package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.together;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks.Removal;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Reads the backups of an {@link Inventory}, each part once. The methods of the inventory say what the parts mean. */
final class BackupHoldings {
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final BoundedListing listing;
    private final ReadOnce<StoredBackups> labels = new ReadOnce<>(this::listBackups);
    private final ReadOnce<RemovalMarks> removals;
    private final ReadOnce<SortedMap<BackupLabel, Removal>> manifests;
    private final ReadOnce<BackupHeads> packs;
    private final ReadOnce<BackupHeads> heads;
    private final ReadOnce<List<Backup>> backups;
    private final ReadOnce<Map<BackupLabel, BackupHeads.Totals>> totals;

    BackupHoldings(SealedObjects objects, SystemIdentifier system, BoundedListing listing) {
        this.objects = objects;
        this.system = system;
        this.listing = listing;
        this.removals = new ReadOnce<>(() -> RemovalMarks.of(objects, system));
        this.manifests = new ReadOnce<>(() -> listed().readRemovals(removals.get()));
        this.packs = new ReadOnce<>(() -> listed().readHeads(objects, BackupHeads.Depth.PACKS));
        this.heads = new ReadOnce<>(
                () -> packs.value != null ? packs.value : listed().readHeads(objects, BackupHeads.Depth.HEADERS));
        this.backups = new ReadOnce<>(() -> listed().readBackups(removals.get(), heads()));
        this.totals = new ReadOnce<>(() -> heads().totals(objects, completeLabels()));
    }

    /** Starts without any backup. The caller adds the names of its own listing to {@link #listed}. */
    void beginListing() {
        labels.value = new StoredBackups(system);
    }

    /** Takes over what an earlier look into the repository has read. */
    void takeOver(BackupHoldings earlier) {
        labels.value = earlier.labels.value;
        manifests.value = earlier.manifests.value;
        packs.value = earlier.packs.value;
        heads.value = earlier.heads.value;
        backups.value = earlier.backups.value;
    }

    /** Reads the marks of removals while it reads the manifests. */
    void readHeadsAndMarks() {
        labels.get();
        awaitDone(together(sequential(removals::get), sequential(this::heads)));
    }

    StoredBackups listed() {
        return labels.get();
    }

    SortedMap<BackupLabel, Removal> manifests() {
        return manifests.get();
    }

    BackupHeads heads() {
        return heads.get();
    }

    BackupHeads headsWithPacks() {
        return packs.get();
    }

    List<Backup> all() {
        return backups.get();
    }

    Map<BackupLabel, BackupHeads.Totals> totals() {
        return totals.get();
    }

    Map<BackupLabel, String> notes() {
        return heads().notes(objects, completeLabels());
    }

    List<Header> kept() {
        return all().stream()
                .filter(Backup::isKept)
                .map(backup -> requireNonNull(backup.header()))
                .sorted(Comparator.comparing(Header::timeline)
                        .thenComparing(header -> header.start().lsn())
                        .thenComparing(Header::label)
                        .reversed())
                .toList();
    }

    List<Header> complete() {
        return all().stream()
                .filter(backup -> backup.state() == RootInfo.State.COMPLETE)
                .map(backup -> requireNonNull(backup.header()))
                .toList();
    }

    private List<BackupLabel> completeLabels() {
        return complete().stream().map(Header::label).toList();
    }

    private StoredBackups listBackups() {
        StoredBackups listed = new StoredBackups(system);
        listing.list(ObjectNames.backupPrefix(system), listed::count, listed::add);
        return listed;
    }
}
