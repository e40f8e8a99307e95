package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectName;
import java.time.Clock;
import java.util.List;
import java.util.function.Predicate;

/**
 * Verifies the segments of which only streamed pieces hold a part. Their damage is recorded under the segment's name, so the record
 * is outdated as soon as the segment is archived. Completely streamed segments are read with the archived ones.
 */
record UnfinishedWal(SealedObjects objects, Inventory inventory, WalSegmentSize size, Clock clock) {
    List<Unit> units(Predicate<WalSegmentName> isNeeded) {
        if (inventory.streamed().isEmpty()) {
            return List.of();
        }
        return inventory.streamed().parts(size, inventory.segments()::contains, List.of()).stream()
                .map(StreamedWal.Part::segment)
                .filter(isNeeded)
                .map(this::unit)
                .toList();
    }

    /** The key is no segment's name, because such an entry in the list of verified objects says that the whole segment was there. */
    private Unit unit(WalSegmentName segment) {
        CatalogName name = new CatalogName.Segment(inventory.system(), segment);
        ObjectName key =
                ObjectNames.streamPiece(inventory.system(), segment.timeline(), segment.start(size), segment.end(size));
        return new Unit(key, ArchivedWal.sharedAs(name), 1, 0, () -> {
            RuntimeException failure = Unit.damageOf(objects, () -> read(segment));
            return Unit.Result.of(
                    name,
                    failure == null
                            ? null
                            : Damage.of(
                                    name, Damage.Kind.CORRUPT, String.valueOf(failure.getMessage()), clock.instant()));
        });
    }

    private void read(WalSegmentName segment) {
        StreamedSegments streamed = new StreamedSegments(objects, inventory.system());
        StreamedSegments.Cover cover = await(streamed.cover(segment, size));
        StreamPiece later = cover.later();
        if (await(streamed.isArchived(segment))) {
            return;
        }
        if (later != null) {
            throw new IntegrityFailed(
                    "the streamed WAL of " + segment + " is missing from " + cover.end() + " to " + later.start());
        }
        awaitDone(Buffers.drained(streamed.content(cover)));
    }
}
