package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.wal.StreamCheck;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the WAL of one timeline in memory, and stores it in pieces, one after the other. So a crash leaves no hole. A piece never
 * crosses the end of a segment. While a piece is on its way, the next one is collected and compressed. No repository hears of that one
 * before all have the first.
 */
final class PieceWriter implements AutoCloseable {
    /** Every so many pieces, one repeats those before it. A restore then reads that one instead of them all. */
    private static final int GROUP_PIECES = 64;

    /** A group that has reached this size is not worth repeating. */
    private static final int GROUP_BYTES = 1 << 20;

    private static final int SMALL_BYTES = 128 << 10;
    private static final int PAGE_BYTES = 8192;

    private final Primary primary;
    private final Targets targets;
    private final Receiver.Tools tools;
    private final Compress.Small small;
    private final TimelineId timeline;
    private final StreamCheck check;
    private final List<Map.Entry<Lsn, ByteBuffer>> known;

    /** The WAL from {@link #group} to {@link #received}. */
    private final byte[] memory = new byte[PieceNames.MOST_PIECE_BYTES];

    private Lsn group;
    private int groupPieces;
    private Lsn stored;
    /** The end of the last piece that was begun. */
    private Lsn begun;

    private Lsn received;
    /** The piece that ends at {@link #begun}, until it is known to be durable. It stays after a failure, so that no other one follows it. */
    private Targets.@Nullable Upload underWay;

    PieceWriter(Primary primary, Targets targets, Receiver.Tools tools, StartSearch.Start start) {
        this.primary = primary;
        this.targets = targets;
        this.tools = tools;
        this.timeline = start.segment().timeline();
        this.known = new ArrayList<>(start.known());
        this.group = start.stored();
        this.stored = start.stored();
        this.begun = start.stored();
        // Only a stream from the start of a segment can be checked completely. What is stored already is skipped.
        this.received = start.segment().start(primary.size());
        this.check = new StreamCheck(
                start.segment(),
                primary.history(),
                primary.size(),
                primary.system().value());
        this.small = tools.compress().forSmallFiles();
    }

    /** Returns the position before which every repository has the WAL. */
    Lsn stored() {
        return stored;
    }

    /** Returns the position after the last byte that was taken. */
    Lsn received() {
        return received;
    }

    boolean hasUnstored() {
        return received.isAfter(stored);
    }

    boolean hasPieceUnderWay() {
        return underWay != null;
    }

    /** Takes the next WAL, and begins to store what fills the memory or completes a segment. */
    void take(ByteBuffer wal) {
        requireWal(wal);
        compare(wal);
        while (wal.hasRemaining()) {
            Lsn limit = received.isBefore(stored) ? stored : limit();
            int length = (int) Math.min(wal.remaining(), limit.distanceFrom(received));
            if (received.isBefore(stored)) {
                wal.position(wal.position() + length);
            } else {
                wal.get(memory, (int) received.distanceFrom(group), length);
            }
            received = received.plus(length);
            if (received.equals(limit)) {
                begin();
            }
        }
    }

    private Lsn limit() {
        Lsn segmentEnd =
                group.alignedDown(primary.size().bytes()).plus(primary.size().bytes());
        return Collections.min(List.of(segmentEnd, group.plus(memory.length).alignedDown(PAGE_BYTES)));
    }

    /** Each record names the one before it, so a server that has the last stored piece has all earlier WAL too. */
    private void compare(ByteBuffer wal) {
        for (Map.Entry<Lsn, ByteBuffer> piece : known) {
            long ahead = piece.getKey().distanceFrom(received);
            long length = Math.min(
                    wal.remaining() - Math.max(0, ahead), piece.getValue().remaining() - Math.max(0, -ahead));
            if (length > 0
                    && !wal.slice(wal.position() + (int) Math.max(0, ahead), (int) length)
                            .equals(piece.getValue().slice((int) Math.max(0, -ahead), (int) length))) {
                throw primary.setBack("its WAL from " + piece.getKey() + " on differs from what was streamed before");
            }
        }
        known.removeIf(
                piece -> !received.isBefore(piece.getKey().plus(piece.getValue().remaining())));
    }

    /** Stores all WAL that was taken, and returns when it is durable. */
    void store() {
        begin();
        finishPiece();
    }

    private void begin() {
        if (!received.isAfter(begun)) {
            return;
        }
        boolean repeats = groupPieces + 1 == GROUP_PIECES;
        Lsn from = repeats ? group : begun;
        // An upload that was given up may go on reading, so it gets bytes that never change.
        byte[] piece = Arrays.copyOfRange(memory, (int) from.distanceFrom(group), (int) received.distanceFrom(group));
        SealedBody body = body(piece);
        finishPiece();
        underWay = targets.begin(ObjectNames.streamPiece(primary.system(), timeline, from, received), body);
        begun = received;
        groupPieces++;
        if (repeats || begun.distanceFrom(group) >= GROUP_BYTES || begun.equals(limit())) {
            group = begun;
            groupPieces = 0;
        }
    }

    /** Waits until the piece that is on its way is durable. */
    void finishPiece() {
        if (underWay == null) {
            return;
        }
        if (underWay.receipts().stream().anyMatch(PutReceipt.Conflict.class::isInstance)) {
            throw primary.setBack("its WAL from " + stored + " on differs from what was streamed before");
        }
        underWay = null;
        stored = begun;
    }

    /**
     * After a restart, pg_tde 2.2.0 and 2.2.1 write the last page again under a new key. A walsender that reads the page at that moment decrypts it
     * with the wrong key. So this fails like a lost connection, and the receiver asks again.
     */
    private void requireWal(ByteBuffer wal) {
        check.fault(wal).ifPresent(fault -> {
            throw new PostgresFailed(
                    "the primary has sent invalid WAL, which is neither stored nor confirmed: " + fault,
                    "this can happen once after a restart with pg_tde. If it lasts, the WAL is damaged: run SELECT pg_switch_wal(), and take a backup");
        });
    }

    /** Compresses a piece once for all repositories. A commit may wait for a small piece, so that does not change the thread. */
    private SealedBody body(byte[] piece) {
        Facts facts = facts(ContentDigest.of(piece));
        if (piece.length <= SMALL_BYTES) {
            return SealedBody.ofSmallFrame(small.frame(piece), facts);
        }
        byte[] frames = await(Buffers.bytes(tools.compress().apply(Buffers.of(piece))));
        return SealedBody.ofFrames(() -> Buffers.of(frames), () -> facts);
    }

    private Facts facts(ContentDigest digest) {
        return Facts.of(StreamedSegments.KIND, digest, tools.clock().instant(), tools.tool())
                .with("timeline", timeline.number())
                .with("segmentSize", primary.size().bytes())
                .with("state", primary.state().toString());
    }

    @Override
    public void close() {
        if (underWay != null) {
            underWay.close();
        }
        Arrays.fill(memory, (byte) 0);
        small.close();
    }
}
