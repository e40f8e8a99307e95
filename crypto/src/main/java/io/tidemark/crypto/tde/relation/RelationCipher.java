package io.tidemark.crypto.tde.relation;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.tde.keys.InternalKey;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Decrypts and encrypts the pages of one relation with AES-CBC. The IV is the relation's base IV, combined with the fork and
 * the block number. So the same page at the same place always has the same ciphertext. One cipher serves all forks and files of
 * a relation. The init fork uses the number of the main fork, because the server copies it over the main fork after a crash.
 *
 * <p>One thread at a time may use it. It makes no objects for a page.
 *
 * <p>Source: pg_tde 2.2.0, {@code CalcBlockIv} (src/smgr/pg_tde_smgr.c).
 */
public final class RelationCipher implements AutoCloseable {
    public static final int PAGE_BYTES = 8192;
    /** The number of blocks in a file of 1 GiB. PostgreSQL splits longer relations into files of this size. */
    public static final long BLOCKS_PER_SEGMENT = 131_072;

    private static final int BYTES_THAT_TELL = 32;
    private static final long MOST_BLOCKS = 0xFFFF_FFFFL;

    private final long baseHigh;
    private final long baseLow;
    private final PageChain decryption;
    private final PageChain encryption;

    // For buffers without an array, and if both buffers have the same array.
    private final byte[] source = new byte[PAGE_BYTES];
    private final byte[] target = new byte[PAGE_BYTES];

    /** @param key lent; this object does not need it after the constructor */
    public RelationCipher(InternalKey key) {
        this.baseHigh = key.baseIvHigh();
        this.baseLow = key.baseIvLow();
        this.decryption = PageChain.decrypting(key);
        this.encryption = PageChain.encrypting(key);
    }

    /**
     * Returns the number of a block in its fork, which PostgreSQL also uses for the checksum.
     *
     * @param segment the number at the end of the file's name; 0 if it has none
     */
    public static long blockNumber(int segment, long blockInFile) {
        if (segment < 0 || blockInFile < 0 || blockInFile >= BLOCKS_PER_SEGMENT) {
            throw new IllegalArgumentException("no block " + blockInFile + " in segment " + segment + " of a relation");
        }
        return segment * BLOCKS_PER_SEGMENT + blockInFile;
    }

    /**
     * Decrypts one page.
     *
     * @param blockNumber in the whole fork, see {@link #blockNumber}
     * @param page lent; read from its position, which moves on by {@link #PAGE_BYTES}
     * @param plain lent; written in the same way. It may be the same memory
     * @return how the page was stored; if it was not {@link PageForm#ENCRYPTED}, it was copied unchanged
     */
    public PageForm decrypt(ForkNumber fork, long blockNumber, ByteBuffer page, ByteBuffer plain) {
        check(blockNumber, page, plain);
        if (beginsWithZeros(page)) {
            return handOn(page, plain);
        }
        run(decryption, fork, blockNumber, page, plain);
        return PageForm.ENCRYPTED;
    }

    /**
     * Encrypts one page, even if it is all zeros. If a page was plain in the original file, the caller must copy it unchanged
     * instead.
     *
     * @param plain lent; read from its position, which moves on by {@link #PAGE_BYTES}
     * @param page lent; written in the same way. It may be the same memory
     */
    public void encrypt(ForkNumber fork, long blockNumber, ByteBuffer plain, ByteBuffer page) {
        check(blockNumber, plain, page);
        run(encryption, fork, blockNumber, plain, page);
    }

    private void run(PageChain chain, ForkNumber fork, long blockNumber, ByteBuffer from, ByteBuffer to) {
        long high = baseHigh ^ (fork == ForkNumber.INIT ? ForkNumber.MAIN : fork).number();
        long low = baseLow ^ blockNumber;
        boolean direct = from.hasArray() && to.hasArray() && from.array() != to.array();
        if (direct) {
            chain.run(
                    high,
                    low,
                    from.array(),
                    from.arrayOffset() + from.position(),
                    to.array(),
                    to.arrayOffset() + to.position());
            from.position(from.position() + PAGE_BYTES);
            to.position(to.position() + PAGE_BYTES);
        } else {
            from.get(source);
            chain.run(high, low, source, 0, target, 0);
            to.put(target);
        }
    }

    private static void check(long blockNumber, ByteBuffer from, ByteBuffer to) {
        if (blockNumber < 0 || blockNumber >= MOST_BLOCKS) {
            throw new IllegalArgumentException("invalid block number: " + blockNumber);
        }
        if (from.remaining() < PAGE_BYTES || to.remaining() < PAGE_BYTES) {
            throw new IllegalArgumentException(
                    "no room for a page: " + from.remaining() + " bytes to read, " + to.remaining() + " to write");
        }
    }

    private static boolean beginsWithZeros(ByteBuffer page) {
        int at = page.position();
        return (page.getLong(at) | page.getLong(at + 8) | page.getLong(at + 16) | page.getLong(at + 24)) == 0;
    }

    private PageForm handOn(ByteBuffer page, ByteBuffer plain) {
        page.get(source);
        plain.put(source);
        for (int i = BYTES_THAT_TELL; i < PAGE_BYTES; i++) {
            if (source[i] != 0) {
                return PageForm.PLAIN_AFTER_ZEROS;
            }
        }
        return PageForm.PLAIN_ZEROS;
    }

    /** Wipes the copies of the last page. Java offers no way to wipe the cipher's own copy of the key. */
    @Override
    public void close() {
        Arrays.fill(source, (byte) 0);
        Arrays.fill(target, (byte) 0);
        decryption.close();
        encryption.close();
    }
}
