package io.tidemark.pipeline.backup.tde;

import io.tidemark.crypto.tde.relation.PageForm;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.backup.tde.Encryption.OfRelation;
import io.tidemark.pipeline.backup.tde.SeenKeys.RelationKey;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.postgres.PageHeader;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Finds out from a relation's pages whether they are encrypted, and under which key. One page whose header makes sense is
 * proof, even if the page was being written, because its header is still whole then. Checksums are verified later, for every
 * page.
 *
 * <p>For one thread at a time.
 */
public final class RelationKeySearch implements AutoCloseable {
    private static final int ZEROS = 16;

    private final SeenKeys keys;
    private final int pageBytes;
    private final Opener opener = new Opener();
    private final byte[] plain = new byte[RelationCipher.PAGE_BYTES];

    /** @param pageBytes the cluster's block size; pg_tde only encrypts pages of {@link RelationCipher#PAGE_BYTES} */
    public RelationKeySearch(SeenKeys keys, int pageBytes) {
        this.keys = keys;
        this.pageBytes = pageBytes;
    }

    /**
     * Returns how the pages are encrypted.
     *
     * @param firstBlock number of the first page in the relation fork
     * @param bytes the pages as they are on the server; lent
     * @return {@link Encryption#NONE} if they are not; empty if no page makes sense, either as it is or decrypted with a known
     *     key
     */
    public Optional<Encryption> judge(RelationSegment relation, long firstBlock, byte[] bytes, int length) {
        List<RelationKey> known = pageBytes == RelationCipher.PAGE_BYTES ? keys.of(relation.locator()) : List.of();
        for (int at = 0; at + pageBytes <= length; at += pageBytes) {
            if (PageChecksum.isZero(bytes, at, pageBytes)) {
                continue;
            }
            for (RelationKey key : known) {
                OfRelation candidate = new OfRelation(key.capture(), key.key(), relation.fork());
                if (opens(candidate, firstBlock + at / pageBytes, bytes, at)) {
                    return Optional.of(candidate);
                }
            }
            if (PageHeader.isSane(bytes, at, pageBytes)) {
                return Optional.of(Encryption.NONE);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether any of the pages can be encrypted. An encrypted page has no sixteen zeros in a row, and nearly every
     * other page has them, even a damaged one.
     *
     * @param bytes the pages as they are on the server; lent
     */
    public boolean hasNoise(byte[] bytes, int length) {
        for (int page = 0; page + pageBytes <= length; page += pageBytes) {
            boolean zeros = false;
            for (int at = page; at < page + pageBytes && !zeros; at += ZEROS) {
                zeros = PageChecksum.isZero(bytes, at, ZEROS);
            }
            if (!zeros) {
                return true;
            }
        }
        return false;
    }

    /** Returns the relation's present or last key; empty if none is known. */
    public Optional<OfRelation> newestKey(RelationSegment relation) {
        return keys.of(relation.locator()).stream()
                .findFirst()
                .map(known -> new OfRelation(known.capture(), known.key(), relation.fork()));
    }

    private boolean opens(OfRelation candidate, long block, byte[] bytes, int at) {
        PageForm form = opener.cipher(candidate.key())
                .decrypt(candidate.fork(), block, ByteBuffer.wrap(bytes, at, pageBytes), ByteBuffer.wrap(plain));
        return form == PageForm.ENCRYPTED
                && (PageHeader.isSane(plain, 0, pageBytes) || PageChecksum.isZero(plain, 0, pageBytes));
    }

    @Override
    public void close() {
        opener.close();
    }
}
