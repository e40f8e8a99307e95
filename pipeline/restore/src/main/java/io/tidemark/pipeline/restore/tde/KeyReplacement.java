package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.PageForm;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.postgres.PageHeader;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.nio.ByteBuffer;

/**
 * Gives a new key to a file that the backup has stored under the origin's encryption. Each page is decrypted, looked at, and
 * encrypted again. Pages of plain zeros stay as they are.
 */
final class KeyReplacement implements FileChange {
    private static final int PAGE = RelationCipher.PAGE_BYTES;

    private final FilePath path;
    private final ForkNumber fork;
    private final long firstBlock;
    private final CipherPool<RelationCipher> old;
    private final CipherPool<RelationCipher> fresh;

    /** Both keys are lent until this object is closed. */
    KeyReplacement(
            FilePath path, RelationSegment relation, int relationSegmentBlocks, InternalKey from, InternalKey to) {
        this.path = path;
        this.fork = relation.fork();
        this.firstBlock = (long) relation.segment() * relationSegmentBlocks;
        this.old = CipherPool.of(from);
        this.fresh = CipherPool.of(to);
    }

    @Override
    public void apply(byte[] bytes, int from, int length, long offset) {
        old.with(decrypting -> fresh.with(encrypting -> {
            for (int done = 0; done + PAGE <= length; done += PAGE) {
                long block = firstBlock + (offset + done) / PAGE;
                int at = from + done;
                if (decrypting.decrypt(fork, block, page(bytes, at), page(bytes, at)) != PageForm.ENCRYPTED) {
                    continue;
                }
                if (!PageHeader.isSane(bytes, at, PAGE) && !PageChecksum.isZero(bytes, at, PAGE)) {
                    throw NewInternalKeys.undecryptable(
                            "block " + block + " of '" + path + "' is damaged, or has another key");
                }
                encrypting.encrypt(fork, block, page(bytes, at), page(bytes, at));
            }
        }));
    }

    private static ByteBuffer page(byte[] bytes, int at) {
        return ByteBuffer.wrap(bytes, at, PAGE);
    }

    @Override
    public void close() {
        old.close();
        fresh.close();
    }
}
