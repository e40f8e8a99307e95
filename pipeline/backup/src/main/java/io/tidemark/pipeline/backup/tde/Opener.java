package io.tidemark.pipeline.backup.tde;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.PageForm;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.backup.tde.Encryption.OfRelation;
import io.tidemark.pipeline.backup.tde.Encryption.OfWal;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decrypts pages and WAL for one thread. A relation's files follow each other, so ciphers are kept and used again. */
public final class Opener implements AutoCloseable {
    /** Each cipher takes 16 KiB and two key schedules. */
    private static final int MOST_CIPHERS = 32;

    private static final int FIRST_CAPACITY = 16;
    private static final float LOAD = 0.75f;

    private final Map<InternalKey, RelationCipher> relations =
            new LinkedHashMap<>(FIRST_CAPACITY, LOAD, /* accessOrder= */ true) {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<InternalKey, RelationCipher> eldest) {
                    if (size() > MOST_CIPHERS) {
                        eldest.getValue().close();
                        return true;
                    }
                    return false;
                }
            };

    private @Nullable WalRangeTable walTable;
    private @Nullable WalCipher wal;

    /**
     * Decrypts whole pages.
     *
     * @param firstBlock number in the relation fork of the page at the start of the arrays
     * @param wanted counted from the start of the arrays. The other pages are not touched
     * @return the pages, counted in the same way, that were not encrypted and were copied as they are; mostly zeros
     */
    public List<PageSpan> open(OfRelation relation, long firstBlock, byte[] from, byte[] to, PageSpan wanted) {
        RelationCipher cipher = cipher(relation.key());
        int first = (int) wanted.firstPage();
        int end = first + (int) wanted.count();
        int offset = first * RelationCipher.PAGE_BYTES;
        int length = (end - first) * RelationCipher.PAGE_BYTES;
        ByteBuffer pages = ByteBuffer.wrap(from, offset, length);
        ByteBuffer plain = ByteBuffer.wrap(to, offset, length);
        List<PageSpan> bare = List.of();
        int bareSince = -1;
        for (int page = first; page <= end; page++) {
            boolean isBare = page < end
                    && cipher.decrypt(relation.fork(), firstBlock + page, pages, plain) != PageForm.ENCRYPTED;
            if (isBare && bareSince < 0) {
                bareSince = page;
            } else if (!isBare && bareSince >= 0) {
                bare = bare.isEmpty() ? new ArrayList<>() : bare;
                bare.add(new PageSpan(bareSince, page - bareSince));
                bareSince = -1;
            }
        }
        return bare;
    }

    /**
     * Decrypts a part of a WAL segment in place.
     *
     * @param offset of the first byte in the segment
     */
    public void open(OfWal segment, long offset, byte[] bytes, int length) {
        WalCipher cipher = wal;
        if (cipher == null || walTable != segment.table()) {
            closeWal();
            cipher = new WalCipher(segment.table(), segment.size());
            wal = cipher;
            walTable = segment.table();
        }
        WalLocation start = segment.start();
        cipher.decrypt(new WalLocation(start.timeline(), start.lsn().plus(offset)), ByteBuffer.wrap(bytes, 0, length));
    }

    RelationCipher cipher(InternalKey key) {
        RelationCipher known = relations.get(key);
        if (known == null) {
            known = new RelationCipher(key);
            relations.put(key, known);
        }
        return known;
    }

    private void closeWal() {
        if (wal != null) {
            wal.close();
            wal = null;
        }
    }

    @Override
    public void close() {
        relations.values().forEach(RelationCipher::close);
        relations.clear();
        closeWal();
    }
}
