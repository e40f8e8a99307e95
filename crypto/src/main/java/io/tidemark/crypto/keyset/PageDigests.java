package io.tidemark.crypto.keyset;

import java.nio.ByteBuffer;
import javax.crypto.Mac;

/**
 * Makes the entries of page lists: for each plain page, the first 8 bytes of its MAC. Equal entries mean equal pages: two different pages
 * have the same entry only with probability 2^-64, even if somebody without the keys has chosen them. One thread at a time may use it.
 */
public final class PageDigests {
    public static final int ENTRY_BYTES = 8;

    /** The MACs that a page list can be made of. */
    public enum Kind {
        /** HMAC-SHA-256. */
        HMAC,
        /** AES of the page's GHASH, which is several times as fast. */
        GMAC
    }

    private final Mac hmac;
    private final PageGmac gmac;

    /** Both keys are lent. */
    PageDigests(byte[] hmacKey, byte[] gmacKeys) {
        this.hmac = Derivation.hmac(hmacKey);
        this.gmac = new PageGmac(gmacKeys);
    }

    /**
     * Returns the entry for a page, which lies between position and limit, lent. The position moves to the limit. The entry's first byte is
     * the highest of the result.
     */
    public long entry(Kind kind, ByteBuffer page) {
        if (kind == Kind.GMAC) {
            return gmac.entry(page);
        }
        hmac.update(page);
        return ByteBuffer.wrap(hmac.doFinal()).getLong();
    }
}
