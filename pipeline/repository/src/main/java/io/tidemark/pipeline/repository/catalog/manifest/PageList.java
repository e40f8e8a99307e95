package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.keyset.PageDigests;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Digests of all whole pages of a file. Each has eight bytes: the beginning of a MAC of the unencrypted page, with a
 * key derived from the root key. An incremental backup treats a page as unchanged if its digest is the same.
 */
public final class PageList {
    /** A file with more pages has no list, and an incremental backup stores it as a whole. */
    public static final int MAX_PAGES = 1 << 20;

    public static final PageList EMPTY = of(PageDigests.Kind.HMAC);

    private final PageDigests.Kind kind;
    private final byte[] digests;

    private PageList(PageDigests.Kind kind, byte[] digests) {
        this.kind = kind;
        this.digests = digests;
    }

    /** Makes a list of digests, one for each page. */
    public static PageList of(PageDigests.Kind kind, long... digests) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.multiplyExact(digests.length, Long.BYTES));
        bytes.asLongBuffer().put(digests);
        return ofBytes(kind, bytes);
    }

    /** Makes a list from a copy of the remaining bytes, eight for each page. */
    public static PageList ofBytes(PageDigests.Kind kind, ByteBuffer digests) {
        byte[] copy = new byte[digests.remaining()];
        digests.duplicate().get(copy);
        if (copy.length % Long.BYTES != 0) {
            throw new IllegalArgumentException("page list of " + copy.length + " bytes, expected eight a page");
        }
        return new PageList(kind, copy);
    }

    static PageList ofBase64(PageDigests.Kind kind, String text) {
        return ofBytes(kind, ByteBuffer.wrap(Base64.getDecoder().decode(text)));
    }

    String base64() {
        return Base64.getEncoder().encodeToString(digests);
    }

    public PageDigests.Kind kind() {
        return kind;
    }

    public int size() {
        return digests.length / Long.BYTES;
    }

    /** Returns the digest of a page, as a big-endian number. */
    public long get(int page) {
        return ByteBuffer.wrap(digests).getLong(page * Long.BYTES);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PageList list && kind == list.kind && Arrays.equals(digests, list.digests);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(digests);
    }

    @Override
    public String toString() {
        return "PageList[" + size() + " pages]";
    }
}
