package io.tidemark.pipeline.repository.catalog.production;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import java.util.List;
import java.util.NavigableSet;
import reactor.core.publisher.Flux;

/**
 * The WAL at the end of a system's archive, by a few short listings that every kind of store can do.
 *
 * @param segments how many were listed
 * @param digest changes if an object comes or goes
 */
record WalTail(SegmentRuns archived, SegmentRuns mayBePartial, StreamedWal streamed, long segments, long digest) {
    private static final int NEARLY_FULL = 16;

    /** Fewer pieces are listed with one request. */
    private static final int FEW_PIECES = 1000;

    /** Lists the streamed pieces, and the directories from the last one that an inventory knows. */
    static WalTail of(SealedObjects objects, Inventory system) {
        StreamedSegments stream = new StreamedSegments(objects, system.system());
        // Pieces are deleted after their segment was archived, so in this order no WAL is missed.
        List<StreamPiece> first = awaitList(stream.pieces().take(FEW_PIECES));
        SegmentRuns archived = new SegmentRuns();
        SegmentRuns mayBePartial = new SegmentRuns();
        long segments = 0;
        WalSegmentSize size = system.segmentSize();
        for (TimelineId timeline : growing(system)) {
            WalSegmentName last =
                    system.segments().extent(timeline).map(LogSpan::last).orElse(null);
            for (int run = 0; ; run++) {
                String prefix = last == null
                        ? ObjectNames.walPrefix(system.system(), timeline)
                        : ObjectNames.runPrefix(system.system(), new WalSegmentName(timeline, last.log() + run, 0));
                List<CatalogName> names = awaitList(objects.names(prefix)
                        .mapNotNull(name -> ObjectNames.parse(name).orElse(null)));
                names.stream()
                        .filter(CatalogName::mayBePartial)
                        .forEach(name -> mayBePartial.add(requireNonNull(name.walSegment()), 0));
                List<WalSegmentName> found = names.stream()
                        .filter(CatalogName::isArchivedSegment)
                        .map(name -> requireNonNull(name.walSegment()))
                        .toList();
                found.forEach(segment -> archived.add(segment, 0));
                segments += names.stream()
                        .filter(name -> name.isArchivedSegment() || name.mayBePartial())
                        .count();
                // Segments are archived side by side, so the next directory may begin shortly before this one is full.
                if (last == null
                        || size == null
                        || found.isEmpty()
                        || found.get(found.size() - 1).segment() < size.segmentsPerLogId() - NEARLY_FULL) {
                    break;
                }
            }
        }
        StreamedWal streamed = new StreamedWal();
        StreamedWal older = new StreamedWal();
        Flux<StreamPiece> pieces = first.size() < FEW_PIECES ? Flux.fromIterable(first) : stream.pieces();
        if (first.size() == FEW_PIECES && size != null) {
            // The store may refuse to delete pieces. Those before the end of the archive count as the inventory knows
            // them.
            List<WalSegmentName> ends = ends(system, archived, size);
            older = system.streamed().before(ends, size);
            pieces = Flux.fromIterable(ends).transform(inTurn(end -> stream.piecesFrom(end, size), 1));
        }
        long digest = await(pieces.doOnNext(streamed::add).reduce(0L, (sum, piece) -> sum + piece.hashCode()));
        return new WalTail(archived, mayBePartial, older.and(streamed), segments, digest + segments);
    }

    /** Returns the segment after the last archived one, for each timeline that may grow. It is segment 0 if none is archived. */
    private static List<WalSegmentName> ends(Inventory system, SegmentRuns archived, WalSegmentSize size) {
        return growing(system).stream()
                .map(timeline -> archived.extent(timeline)
                        .or(() -> system.normalSegments().extent(timeline))
                        .map(LogSpan::last)
                        .filter(last -> last.fits(size))
                        .map(last -> last.next(size))
                        .orElse(new WalSegmentName(timeline, 0, 0)))
                .toList();
    }

    /** Returns the two newest timelines that are not abandoned: the newest one may be a trial beside production. */
    private static List<TimelineId> growing(Inventory system) {
        NavigableSet<TimelineId> all = system.segments().timelines();
        all.addAll(system.histories());
        all.add(TimelineId.FIRST);
        all.removeAll(system.marks().abandoned());
        return all.descendingSet().stream().limit(2).toList();
    }

    /** Returns an inventory with this WAL added. */
    Inventory after(Inventory system, SealedObjects objects) {
        WalSegmentSize size = system.segmentSize();
        if (size == null) {
            return new Inventory(objects, system.system());
        }
        archived.leaveOut(size);
        mayBePartial.leaveOut(size);
        return system.through(objects, archived, mayBePartial, streamed, size);
    }
}
