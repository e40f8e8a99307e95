package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the WAL of an {@link Inventory}, each part once. The methods of the inventory say what the parts mean. */
final class WalHoldings {
    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final BoundedListing listing;
    private final ReadOnce<Optional<WalSegmentSize>> size;
    private final ReadOnce<ExpiredWal> expired;
    private final ReadOnce<StoredWal> wal = new ReadOnce<>(this::listWal);
    private final ReadOnce<List<Timeline>> timelines = new ReadOnce<>(this::countTimelines);
    private final ReadOnce<StoredRivals> rivals = new ReadOnce<>(this::listRivals);
    private final ReadOnce<List<RivalWal>> rivalWal;

    WalHoldings(SealedObjects objects, SystemIdentifier system, BoundedListing listing) {
        this.objects = objects;
        this.system = system;
        this.listing = listing;
        this.size = new ReadOnce<>(() -> StoredWal.readSegmentSize(objects, system));
        this.expired = new ReadOnce<>(() -> await(WalLedger.of(objects, system)));
        this.rivalWal = new ReadOnce<>(() -> List.copyOf(rivals.get().read(objects, system, listed().normal)));
    }

    /** Starts without any WAL. The caller adds the names of its own listing to {@link #listed}, and then calls {@link #countStreamed}. */
    void beginListing() {
        replace(new StoredWal());
        rivals.value = new StoredRivals();
    }

    void countStreamed() {
        listed().countStreamed(new StreamedSegments(objects, system), this::segmentSize);
    }

    void replace(StoredWal listed) {
        wal.value = listed;
    }

    /** Takes over what an earlier look into the repository has read. */
    void takeOver(WalHoldings earlier) {
        size.value = earlier.size.value;
        wal.value = earlier.wal.value;
        expired.value = earlier.expired.value;
        rivals.value = earlier.rivals.value;
        rivalWal.value = earlier.rivalWal.value;
    }

    StoredWal listed() {
        return wal.get();
    }

    @Nullable
    WalSegmentSize segmentSize() {
        return size.get().orElse(null);
    }

    ExpiredWal expired() {
        return expired.get();
    }

    List<Timeline> timelines() {
        return timelines.get();
    }

    StoredRivals rivals() {
        return rivals.get();
    }

    void listRivalsAgain() {
        rivals.value = listRivals();
    }

    List<RivalWal> rivalWal() {
        return rivalWal.get();
    }

    private StoredWal listWal() {
        StoredWal listed = new StoredWal();
        // Pieces are deleted after their segment was archived, so in this order no WAL is missed.
        listed.listStreamed(new StreamedSegments(objects, system));
        listing.list(ObjectNames.walPrefix(system), listed::timelineCount, (name, object) -> listed.add(name, object));
        listed.countStreamed(new StreamedSegments(objects, system), this::segmentSize);
        return listed;
    }

    private List<Timeline> countTimelines() {
        WalSegmentSize known = segmentSize();
        ExpiredWal removed = expired();
        return List.copyOf(wal.get().timelines(known, removed));
    }

    private StoredRivals listRivals() {
        StoredRivals listed = new StoredRivals();
        awaitDone(objects.names(ObjectNames.rivalPrefix(system)).doOnNext(listed::add));
        return listed;
    }
}
