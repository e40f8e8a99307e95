package io.tidemark.pipeline.repository.catalog.pieces;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Lists the streamed pieces of one system. That needs no key. */
public record PieceNames(ObjectStore store, SystemIdentifier system) {

    /** So many names come with one request. */
    public static final int FEW_PIECES = 1000;

    public static final int MOST_PIECE_BYTES = 4 << 20;

    private static final String DIGITS = "0123456789abcdef";

    /** Returns the piece that an object holds; null if it is no piece, or has a length that no piece can have. */
    public static @Nullable StreamPiece pieceOf(CatalogName name) {
        return name.original() instanceof StreamPiece piece
                        && Long.compareUnsigned(piece.end().distanceFrom(piece.start()), MOST_PIECE_BYTES) <= 0
                ? piece
                : null;
    }

    public static @Nullable StreamPiece pieceOf(ObjectName name) {
        return ObjectNames.parse(name).map(PieceNames::pieceOf).orElse(null);
    }

    /** Returns all pieces, by timeline and position. */
    public Flux<StreamPiece> pieces() {
        return names(ObjectNames.streamPrefix(system)).mapNotNull(PieceNames::pieceOf);
    }

    /** Returns the pieces of a timeline that begin at a position or after it. */
    public Flux<StreamPiece> pieces(TimelineId timeline, Lsn from) {
        String prefix = ObjectNames.streamPrefix(system) + timeline + "/";
        String after = prefix + from.hex16();
        Flux<ObjectName> names = store.listsFromAnyName()
                ? store.list(prefix, after).map(StoredObject::name)
                : names(prefix)
                        .take(FEW_PIECES)
                        .collectList()
                        .flatMapMany(first -> first.size() < FEW_PIECES
                                ? Flux.fromIterable(first)
                                        .filter(name -> name.value().compareTo(after) > 0)
                                : Flux.fromIterable(beginningsFrom(from))
                                        .transform(inTurn(digits -> names(prefix + digits), 1)));
        return names.mapNotNull(PieceNames::pieceOf);
    }

    /**
     * Returns the pieces from a segment on, with few requests however many pieces come before it. Where a listing cannot begin at any name, the
     * result ends at the first segment without pieces, unless it begins at the timeline's segment 0.
     */
    public Flux<StreamPiece> piecesFrom(WalSegmentName first, WalSegmentSize size) {
        if (store.listsFromAnyName() || first.start(size).value() == 0) {
            return pieces(first.timeline(), first.start(size));
        }
        return Flux.fromStream(() -> Stream.iterate(first, segment -> segment.next(size)))
                .transform(inTurn(
                        segment -> namesIn(segment, size)
                                .mapNotNull(PieceNames::pieceOf)
                                .collectList(),
                        1))
                .takeWhile(pieces -> !pieces.isEmpty())
                .flatMapIterable(pieces -> pieces, 1);
    }

    /** Returns the first digits of all positions from this one on, in order: for 0e00 these are 0e, 0f, 1, 2 and so on up to f. */
    private static List<String> beginningsFrom(Lsn from) {
        String own = from.hex16().replaceFirst("0+$", "");
        List<String> all = new ArrayList<>(List.of(own));
        for (int at = own.length() - 1; at >= 0; at--) {
            for (int digit = DIGITS.indexOf(own.charAt(at)) + 1; digit < DIGITS.length(); digit++) {
                all.add(own.substring(0, at) + DIGITS.charAt(digit));
            }
        }
        return all;
    }

    /** Returns the objects of one segment's pieces. On every store, the cost does not depend on the pieces of distant segments. */
    public Flux<ObjectName> namesIn(WalSegmentName segment, WalSegmentSize size) {
        int ownDigits = (Long.SIZE - Integer.numberOfTrailingZeros(size.bytes())) / 4;
        return names(ObjectNames.streamPrefix(system) + segment.timeline() + "/"
                        + segment.start(size).hex16().substring(0, ownDigits))
                .filter(name -> {
                    StreamPiece piece = PieceNames.pieceOf(name);
                    return piece != null && piece.segment(size).equals(segment);
                });
    }

    private Flux<ObjectName> names(String prefix) {
        return store.list(prefix).map(StoredObject::name);
    }
}
