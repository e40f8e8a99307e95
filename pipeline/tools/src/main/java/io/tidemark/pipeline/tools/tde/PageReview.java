package io.tidemark.pipeline.tools.tde;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.postgres.PageHeader;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts the pages of one file of a relation, one after the other, and checks each of them. One thread at a time may use it.
 */
final class PageReview implements AutoCloseable {
    static final int PAGE_BYTES = RelationCipher.PAGE_BYTES;

    private static final int MOST_SPANS = 1000;

    private final ForkNumber fork;
    private final @Nullable RelationCipher cipher;
    private final Checksums checksums;
    private final PageChecksum checksum = new PageChecksum(PAGE_BYTES);
    private final List<PageSpan> bad = new ArrayList<>();
    private long next;
    private long written;
    private long badPages;
    private long plainUnderKey;

    /** Which pages have a checksum. */
    enum Checksums {
        /** Every page that was ever written. */
        ALL,
        /** None, because checksums are off in this cluster. Only the page headers can be checked. */
        NONE,
        /** Unknown, because there is no control file. A page without a checksum must at least have a valid header. */
        UNKNOWN
    }

    /**
     * @param blocksPerSegment the number of blocks after which a relation continues in another file
     * @param key lent; this object does not need it after the constructor; null for a plain relation
     */
    PageReview(RelationSegment relation, int blocksPerSegment, @Nullable InternalKey key, Checksums checksums) {
        this.fork = relation.fork();
        this.cipher = key == null ? null : new RelationCipher(key);
        this.checksums = checksums;
        this.next = (long) relation.segment() * blocksPerSegment;
    }

    /**
     * The result for a file.
     *
     * @param pages the number of pages that are not all zeros
     * @param bad the numbers of the bad pages in the fork, ascending; after the first thousand spans, pages are only counted
     * @param plainUnderKey how many of the bad pages are valid plain pages, although the relation has a key
     */
    record Findings(long pages, long badPages, List<PageSpan> bad, long plainUnderKey) {
        boolean allBad() {
            return pages > 0 && badPages == pages;
        }

        /** Returns a text such as {@code 3, 7-9}. */
        String blocks() {
            StringBuilder text = new StringBuilder();
            for (PageSpan span : bad.subList(0, Math.min(bad.size(), 10))) {
                text.append(text.isEmpty() ? "" : ", ").append(span.firstPage());
                if (span.count() > 1) {
                    text.append('-').append(span.firstPage() + span.count() - 1);
                }
            }
            return text + (bad.size() > 10 ? ", …" : "");
        }
    }

    /**
     * Checks the next pages.
     *
     * @param found lent; whole pages from index 0 on
     * @param plain lent; the decrypted pages are written here
     */
    void take(byte[] found, int length, byte[] plain) {
        if (cipher == null) {
            System.arraycopy(found, 0, plain, 0, length);
        } else {
            ByteBuffer from = ByteBuffer.wrap(found, 0, length);
            ByteBuffer to = ByteBuffer.wrap(plain, 0, length);
            for (long block = next; from.hasRemaining(); block++) {
                cipher.decrypt(fork, block, from, to);
            }
        }
        for (int at = 0; at < length; at += PAGE_BYTES) {
            judge(found, plain, at);
            next++;
        }
    }

    private void judge(byte[] found, byte[] plain, int at) {
        if (PageChecksum.isZero(plain, at, PAGE_BYTES)) {
            return;
        }
        written++;
        if (isRight(plain, at)) {
            return;
        }
        badPages++;
        plainUnderKey += cipher != null && isRight(found, at) ? 1 : 0;
        int last = bad.size() - 1;
        if (last >= 0 && bad.get(last).firstPage() + bad.get(last).count() == next) {
            bad.set(last, new PageSpan(bad.get(last).firstPage(), bad.get(last).count() + 1));
        } else if (bad.size() < MOST_SPANS) {
            bad.add(new PageSpan(next, 1));
        }
    }

    private boolean isRight(byte[] page, int at) {
        boolean bare = page[at + 8] == 0 && page[at + 9] == 0;
        return switch (checksums) {
            case ALL -> checksum.isRight(page, at, next);
            case NONE -> PageHeader.isSane(page, at, PAGE_BYTES);
            case UNKNOWN -> bare ? PageHeader.isSane(page, at, PAGE_BYTES) : checksum.isRight(page, at, next);
        };
    }

    Findings findings() {
        return new Findings(written, badPages, List.copyOf(bad), plainUnderKey);
    }

    @Override
    public void close() {
        if (cipher != null) {
            cipher.close();
        }
    }
}
