package io.tidemark.crypto.seal;

import static io.tidemark.crypto.seal.SealGeometry.HEADER_BYTES;

import io.tidemark.crypto.AuthenticationFailed;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The first 40 bytes of a sealed object: header length, 40 (1 byte) ‖ salt (32) ‖ nonce prefix (7). Salt and prefix are random
 * and new for each attempt at sealing. So a writer whose upload got no answer compares the headers to find out whether the
 * stored object is its own. The header is not secret. It is authenticated only once segment 0 has been opened.
 */
public final class SealHeader {
    private final byte[] bytes;

    private SealHeader(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Reads 40 bytes from the buffer's position on.
     *
     * @throws AuthenticationFailed if fewer bytes are left or the first byte is not 40
     */
    public static SealHeader parse(ByteBuffer from) {
        if (from.remaining() < HEADER_BYTES) {
            throw new AuthenticationFailed(
                    "not an encrypted object: " + from.remaining() + " bytes, fewer than a header's " + HEADER_BYTES);
        }
        byte[] bytes = new byte[HEADER_BYTES];
        from.get(bytes);
        if (bytes[0] != HEADER_BYTES) {
            throw new AuthenticationFailed(
                    "not an encrypted object: begins with byte " + (bytes[0] & 0xFF) + " instead of " + HEADER_BYTES);
        }
        return new SealHeader(bytes);
    }

    /** Returns the 40 bytes as a new read-only view. */
    public ByteBuffer bytes() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SealHeader header && Arrays.compare(bytes, header.bytes) == 0;
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "SealHeader[" + HexFormat.of().formatHex(bytes) + "]";
    }
}
