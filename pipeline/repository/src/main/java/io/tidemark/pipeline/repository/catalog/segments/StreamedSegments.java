package io.tidemark.pipeline.repository.catalog.segments;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Puts WAL segments together from the pieces that {@code receive} has stored. A piece lies within one segment. Pieces may
 * overlap, and the fewest are read that cover the WAL.
 */
public record StreamedSegments(SealedObjects objects, SystemIdentifier system) {
    /** The kind in the facts of a piece. */
    public static final String KIND = "stream";

    /** Small pieces are read many at a time, within this much memory. */
    private static final int READ_AHEAD_BYTES = 8 << 20;

    private static final int MOST_AT_ONCE = 32;
    private static final int ZEROS_AT_ONCE = 64 << 10;

    /**
     * What the pieces hold of one segment.
     *
     * @param pieces in their order; they cover the segment from its first byte up to {@code end}
     * @param later a piece of the same timeline behind {@code end}, which proves that WAL is missing; null if there is none
     */
    public record Cover(
            WalSegmentName segment,
            WalSegmentSize size,
            List<StreamPiece> pieces,
            Lsn end,
            @Nullable StreamPiece later) implements Beginning {
        public Cover {
            pieces = List.copyOf(pieces);
        }

        public boolean isWhole() {
            return end.equals(segment.end(size));
        }

        public StreamPiece last() {
            return pieces.get(pieces.size() - 1);
        }

        @Override
        public ObjectName object() {
            return last().objectName();
        }

        @Override
        public Flux<ByteBuf> content(SealedObjects objects) {
            return new StreamedSegments(objects, last().system()).content(this);
        }
    }

    public PieceNames names() {
        return new PieceNames(objects.store(), system);
    }

    /** Returns the objects of the pieces whose segments pass a test. The test is made once for each segment. */
    public Flux<StoredObject> objectsOf(WalSegmentSize size, Function<WalSegmentName, Mono<Boolean>> test) {
        return Flux.defer(() -> {
            Map<WalSegmentName, Mono<Boolean>> answers = new HashMap<>();
            return objects.list(ObjectNames.streamPrefix(system))
                    .transform(inTurn(
                            object -> Mono.justOrEmpty(PieceNames.pieceOf(object.name()))
                                    .flatMap(piece -> answers.computeIfAbsent(
                                            piece.segment(size),
                                            segment -> test.apply(segment).cache()))
                                    .filter(passes -> passes)
                                    .map(passes -> object),
                            1));
        });
    }

    /** Emits whether the segment is archived under its normal name, so that nobody needs its pieces. */
    public Mono<Boolean> isArchived(WalSegmentName segment) {
        return objects.store().stat(ObjectNames.segment(system, segment)).hasElement();
    }

    /** Emits the size of a segment, as the first piece says that can be read. Empty if there is none. */
    public Mono<WalSegmentSize> segmentSize() {
        return names().pieces()
                .transform(inTurn(
                        piece -> objects.facts(piece.objectName())
                                .map(facts ->
                                        facts.segmentSize(piece.objectName().value()))
                                .onErrorComplete(Unreadable::isDamagedOrMissing),
                        1))
                .next();
    }

    /**
     * Emits what the pieces hold of a segment, which may be nothing. A timeline's first segment begins with a copy of its parent's
     * WAL. So if nothing is stored of the new timeline yet, the parent's pieces stand for it, up to the branch point.
     */
    public Mono<Cover> cover(WalSegmentName segment, WalSegmentSize size) {
        return cover(segment, size, one -> names().pieces(one.timeline(), one.start(size)));
    }

    /** Does the same without looking for a {@link Cover#later} piece in other segments. */
    public Mono<Cover> coverWithin(WalSegmentName segment, WalSegmentSize size) {
        return cover(segment, size, one -> names().namesIn(one, size).mapNotNull(PieceNames::pieceOf));
    }

    private Mono<Cover> cover(
            WalSegmentName segment, WalSegmentSize size, Function<WalSegmentName, Flux<StreamPiece>> listing) {
        Mono<Cover> listed = Mono.defer(() -> {
            Covering covering = new Covering(segment, size);
            return listing.apply(segment).takeWhile(covering::take).then(Mono.fromSupplier(covering::result));
        });
        // A listing of a directory that grows may have a piece and lack the one before it.
        return listed.flatMap(first -> first.later() == null ? Mono.just(first) : listed)
                .flatMap(own -> own.pieces().isEmpty()
                                && own.later() == null
                                && !segment.timeline().equals(TimelineId.FIRST)
                        ? inherited(segment, size, listing).defaultIfEmpty(own)
                        : Mono.just(own));
    }

    private Mono<Cover> inherited(
            WalSegmentName segment, WalSegmentSize size, Function<WalSegmentName, Flux<StreamPiece>> listing) {
        // Without any piece, the history does not matter. That is asked last, because it may mean listing every deleted
        // piece.
        return StoredHistory.orNone(objects, system, segment.timeline())
                .onErrorResume(
                        Unreadable::isAboutOneObject,
                        failure -> names().pieces().next().flatMap(any -> Mono.error(failure)))
                .flatMap(
                        history -> Mono.justOrEmpty(history.ancestors().stream().reduce((older, newer) -> newer)))
                .filter(parent -> parent.end().isAfter(segment.start(size))
                        && parent.end().isBefore(segment.end(size)))
                .flatMap(parent -> isArchived(segment.withTimeline(parent.timeline()))
                        .filter(archived -> !archived)
                        .flatMap(streamedOnly -> cover(segment.withTimeline(parent.timeline()), size, listing))
                        .filter(cover -> !cover.end().isBefore(parent.end()))
                        .map(cover -> new Cover(
                                segment,
                                size,
                                cover.pieces().stream()
                                        .filter(piece -> piece.start().isBefore(parent.end()))
                                        .toList(),
                                parent.end(),
                                null)));
    }

    /** Chooses among the pieces, which come in the order of their names. */
    private static final class Covering {
        private final WalSegmentName segment;
        private final WalSegmentSize size;
        private final List<StreamPiece> chosen = new ArrayList<>();
        private Lsn end;
        private @Nullable StreamPiece later;

        Covering(WalSegmentName segment, WalSegmentSize size) {
            this.segment = segment;
            this.size = size;
            this.end = segment.start(size);
        }

        /** Returns whether more pieces are of interest. */
        boolean take(StreamPiece piece) {
            if (piece.start().isAfter(end) || piece.end().isAfter(segment.end(size))) {
                later = piece;
                return false;
            }
            if (piece.end().isAfter(end)) {
                if (!chosen.isEmpty() && chosen.get(chosen.size() - 1).start().equals(piece.start())) {
                    chosen.remove(chosen.size() - 1);
                }
                chosen.add(piece);
                end = piece.end();
            }
            return end.isBefore(segment.end(size));
        }

        Cover result() {
            return new Cover(segment, size, chosen, end, later);
        }
    }

    /** Emits a whole segment, given: the covered WAL, and zeros behind it. */
    public Flux<ByteBuf> content(Cover cover) {
        return content(cover, cover.segment().start(cover.size()));
    }

    /** Does the same from a covered position on. */
    public Flux<ByteBuf> content(Cover cover, Lsn start) {
        return from(cover, start)
                .concatWith(zeros(cover.segment().end(cover.size()).distanceFrom(cover.end())))
                .map(Unpooled::wrappedBuffer);
    }

    /** Emits the covered WAL from a position on. Earlier pieces are not read. */
    public Flux<ByteBuffer> from(Cover cover, Lsn start) {
        long largest =
                cover.pieces().stream().mapToLong(StreamPiece::bytes).max().orElse(1);
        int atOnce = (int) Math.min(MOST_AT_ONCE, READ_AHEAD_BYTES / largest);
        return Flux.range(0, cover.pieces().size())
                .transform(sideBySideInOrder(index -> part(cover, index, start), atOnce, 1));
    }

    /** Emits the bytes of a piece that the one before it does not have. */
    private Mono<ByteBuffer> part(Cover cover, int index, Lsn start) {
        StreamPiece piece = cover.pieces().get(index);
        Lsn to = piece.end().isAfter(cover.end()) ? cover.end() : piece.end();
        Lsn from = Collections.max(List.of(
                start,
                index == 0 ? piece.start() : cover.pieces().get(index - 1).end()));
        return from.isBefore(to)
                ? read(piece)
                        .map(bytes -> bytes.slice((int) from.distanceFrom(piece.start()), (int) to.distanceFrom(from)))
                : Mono.empty();
    }

    /** Emits the WAL in one piece. */
    public Mono<ByteBuffer> read(StreamPiece piece) {
        return objects.smallFile(piece.objectName(), PieceNames.MOST_PIECE_BYTES, facts -> {
            if (facts.size() != piece.bytes()) {
                throw new IntegrityFailed(piece.objectName() + " is corrupt: it holds " + facts.size()
                        + " bytes, but its name says " + piece.bytes());
            }
        });
    }

    private static Flux<ByteBuffer> zeros(long bytes) {
        return Flux.range(0, (int) ((bytes + ZEROS_AT_ONCE - 1) / ZEROS_AT_ONCE))
                .map(index -> ByteBuffer.allocate((int) Math.min(ZEROS_AT_ONCE, bytes - (long) index * ZEROS_AT_ONCE)));
    }
}
