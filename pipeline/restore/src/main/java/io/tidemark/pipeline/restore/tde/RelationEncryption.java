package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.PageForm;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts the pages of a relation, each under its own number. Pages that the origin had as plain zeros stay as they are, and
 * so do bytes after the last whole page.
 */
final class RelationEncryption implements FileChange {
    /** pg_tde looks only at the first bytes to recognize a page of plain zeros. */
    private static final int BYTES_THAT_TELL = 32;

    private static final int PAGE = RelationCipher.PAGE_BYTES;

    private final RelationSegment relation;
    private final long firstBlock;
    private final List<PageSpan> zeros;
    private final CipherPool<RelationCipher> ciphers;
    private final @Nullable CipherPool<RelationCipher> onDisk;

    /**
     * @param relationSegmentBlocks after how many blocks a relation continues in another file
     * @param key lent until this object is closed
     * @param zeros the pages that stay plain, in ascending order
     * @param onDisk the key of the file that is there already, lent as well; null if there is none, or if it is the same
     */
    RelationEncryption(
            RelationSegment relation,
            int relationSegmentBlocks,
            InternalKey key,
            List<PageSpan> zeros,
            @Nullable InternalKey onDisk) {
        this.relation = relation;
        this.firstBlock = (long) relation.segment() * relationSegmentBlocks;
        this.zeros = zeros;
        this.ciphers = CipherPool.of(key);
        this.onDisk = onDisk == null ? null : CipherPool.of(onDisk);
    }

    @Override
    public void apply(byte[] bytes, int from, int length, long offset) {
        ciphers.with(cipher -> apply(cipher, bytes, from, length, offset / PAGE));
    }

    private void apply(RelationCipher cipher, byte[] bytes, int from, int length, long firstPage) {
        ForkNumber fork = relation.fork();
        ByteBuffer plain = ByteBuffer.wrap(bytes, from, length);
        ByteBuffer closed = ByteBuffer.wrap(bytes, from, length);
        int span = spanBehind(firstPage);
        for (long page = firstPage; plain.remaining() >= PAGE; page++) {
            while (span < zeros.size() && end(span) <= page) {
                span++;
            }
            if (span < zeros.size() && zeros.get(span).firstPage() <= page) {
                requireZeros(plain, page);
                plain.position(plain.position() + PAGE);
                closed.position(closed.position() + PAGE);
            } else {
                cipher.encrypt(fork, firstBlock + page, plain, closed);
            }
        }
    }

    @Override
    public PageComparison comparison() {
        return this::compare;
    }

    /** Each page is judged by itself, so a file that an interrupted restore has left under two keys ends up under one. */
    private Found compare(byte[] page, long number, Predicate<ByteBuffer> isWanted) {
        int span = spanBehind(number);
        if (span < zeros.size() && zeros.get(span).firstPage() <= number) {
            return isWanted.test(ByteBuffer.wrap(page)) ? Found.RIGHT : Found.WRONG;
        }
        byte[] plain = new byte[PAGE];
        if (onDisk != null && opens(onDisk, page, number, plain) && isWanted.test(ByteBuffer.wrap(plain))) {
            ciphers.with(cipher -> cipher.encrypt(
                    relation.fork(), firstBlock + number, ByteBuffer.wrap(plain), ByteBuffer.wrap(page)));
            return Found.ENCRYPTED_AGAIN;
        }
        return opens(ciphers, page, number, plain) && isWanted.test(ByteBuffer.wrap(plain)) ? Found.RIGHT : Found.WRONG;
    }

    private boolean opens(CipherPool<RelationCipher> pool, byte[] page, long number, byte[] plain) {
        return pool.get(cipher -> cipher.decrypt(
                        relation.fork(), firstBlock + number, ByteBuffer.wrap(page), ByteBuffer.wrap(plain)))
                == PageForm.ENCRYPTED;
    }

    /** Returns the first span that ends after the page. */
    private int spanBehind(long page) {
        int low = 0;
        int high = zeros.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (end(middle) <= page) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private long end(int span) {
        return zeros.get(span).firstPage() + zeros.get(span).count();
    }

    /** Fails if the page is not empty. Otherwise a wrong layout could leave rows unencrypted. */
    private void requireZeros(ByteBuffer plain, long page) {
        for (int at = plain.position(); at < plain.position() + BYTES_THAT_TELL; at++) {
            if (plain.get(at) != 0) {
                throw new IntegrityFailed("page " + page + " of encrypted relation " + relation.locator()
                        + " is recorded as an unencrypted page of zeros, but has other content");
            }
        }
    }

    @Override
    public void close() {
        ciphers.close();
        if (onDisk != null) {
            onDisk.close();
        }
    }
}
