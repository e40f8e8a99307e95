package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts a WAL segment that lies in the backup, with the new WAL key of the restored server.
 *
 * <p>A page of zeros is one that the server has not written yet, and stays as it is. The repository may have the same segment
 * with later records at this place. If the zeros were encrypted, somebody could compare both and read these records. For the
 * same reason, everything after the last record becomes zeros: the rest of its page, and what is left of an older segment.
 */
final class WalEncryption implements FileChange {
    private final WalLocation start;
    private final long written;
    private final int pageBytes;
    private final byte[] zeros;
    private final WalChanges changes;
    private final CipherPool<WalCipher> ciphers;
    private final @Nullable CipherPool<WalCipher> opening;

    /**
     * @param end up to where the segment was written
     * @param changes changes of the plain content, made before the encryption
     * @param table the new WAL key, lent until this object is closed
     * @param asFound the origin's WAL keys, lent as well, if the segment is still encrypted with them; null if it is stored
     *     plain
     */
    WalEncryption(
            WalSegmentName segment,
            WalSegmentSize size,
            Lsn end,
            int pageBytes,
            WalChanges changes,
            WalRangeTable table,
            @Nullable WalRangeTable asFound) {
        this.start = new WalLocation(segment.timeline(), segment.start(size));
        this.written = end.distanceFrom(start.lsn());
        this.pageBytes = pageBytes;
        this.zeros = new byte[pageBytes];
        this.changes = changes;
        this.ciphers = new CipherPool<>(() -> new WalCipher(table, size), WalCipher::close);
        this.opening = asFound == null ? null : new CipherPool<>(() -> new WalCipher(asFound, size), WalCipher::close);
    }

    @Override
    public void apply(byte[] bytes, int from, int length, long offset) {
        if (opening != null) {
            opening.with(cipher -> cipher.decrypt(at(offset), ByteBuffer.wrap(bytes, from, length)));
        }
        changes.apply(bytes, from, length, offset);
        int kept = (int) Math.max(0, Math.min(length, written - offset));
        Arrays.fill(bytes, from + kept, from + length, (byte) 0);
        ciphers.with(cipher -> close(cipher, bytes, from, kept, offset));
    }

    /** Encrypts the pages that hold something, as many at once as follow each other. */
    private void close(WalCipher cipher, byte[] bytes, int from, int length, long offset) {
        int begun = 0;
        for (int page = 0; page < length; page += pageBytes) {
            int end = Math.min(length, page + pageBytes);
            if (isZero(bytes, from + page, from + end)) {
                if (page > begun) {
                    cipher.encrypt(at(offset + begun), ByteBuffer.wrap(bytes, from + begun, page - begun));
                }
                begun = end;
            }
        }
        cipher.encrypt(at(offset + begun), ByteBuffer.wrap(bytes, from + begun, length - begun));
    }

    private WalLocation at(long offset) {
        return new WalLocation(start.timeline(), start.lsn().plus(offset));
    }

    private boolean isZero(byte[] bytes, int from, int to) {
        return Arrays.equals(bytes, from, to, zeros, 0, to - from);
    }

    @Override
    public void close() {
        ciphers.close();
        if (opening != null) {
            opening.close();
        }
    }
}
