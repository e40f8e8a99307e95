package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.postgres.wal.ReplayRules;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

/**
 * Writes a segment of the old cluster for the restored server: rewritten if the principal key changes, and encrypted with the new
 * WAL key. What follows the written part becomes plain zeros, because encrypted zeros would give the keystream away. One use.
 */
public final class ReplayedSegment implements AutoCloseable {
    private static final int PAGE_BYTES = 8192;

    private final TimelineId timeline;
    private final Lsn written;
    private final WalCipher cipher;
    private final WritableByteChannel out;
    private final SegmentRewriter rewriter;
    private final byte[] page = new byte[PAGE_BYTES];
    private Lsn position;

    /** @param ranges the restored server's WAL keys, lent */
    ReplayedSegment(
            WalSegmentName segment,
            WalSegmentSize size,
            Lsn written,
            ReplayRules rules,
            WalRangeTable ranges,
            WritableByteChannel out) {
        this.timeline = segment.timeline();
        this.position = segment.start(size);
        this.written = written;
        this.cipher = new WalCipher(ranges, size);
        this.out = out;
        this.rewriter = new SegmentRewriter(segment, rules, this::write);
    }

    /**
     * Takes the next bytes of the decrypted segment, lent.
     *
     * @throws UncheckedIOException if they cannot be written
     */
    public void feed(ByteBuffer plain) {
        rewriter.feed(plain);
    }

    /** Writes the bytes that were held back. */
    public void finish() {
        rewriter.finish();
    }

    /** @param plain at most one page */
    private void write(ByteBuffer plain) {
        int length = plain.remaining();
        int kept = position.isBefore(written) ? (int) Math.min(length, written.distanceFrom(position)) : 0;
        plain.get(page, 0, kept);
        Arrays.fill(page, kept, length, (byte) 0);
        cipher.encrypt(new WalLocation(timeline, position), ByteBuffer.wrap(page, 0, kept));
        position = position.plus(length);
        try {
            for (ByteBuffer bytes = ByteBuffer.wrap(page, 0, length); bytes.hasRemaining(); ) {
                out.write(bytes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        cipher.close();
    }
}
