package io.tidemark.crypto.seal;

import static io.tidemark.crypto.seal.SealGeometry.TAG_BYTES;

import com.google.crypto.tink.subtle.StreamSegmentDecrypter;
import io.tidemark.crypto.AuthenticationFailed;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;

/**
 * Opens segments of one sealed object, in any order. To notice a cut object, a caller that reads all of it must open the final
 * segment as {@link SegmentPosition#LAST} and every other one as {@link SegmentPosition#MIDDLE}.
 *
 * <p>One thread at a time may use it.
 */
public final class Unsealer {
    private final StreamSegmentDecrypter decrypter;
    private final SealContext context;

    /**
     * Derives the object's key. This does not verify anything yet: only a segment that opens shows that key, context and header
     * are right.
     */
    public Unsealer(SealingKey key, SealContext context, SealHeader header) {
        this.decrypter = key.cipher().decrypter(context, header);
        this.context = context;
    }

    /**
     * Opens one segment. On failure, {@code plain} keeps its position, and the bytes that the cipher may have written are
     * zeros.
     *
     * @param segment its number in the object, from 0
     * @param sealed the whole segment, ciphertext and tag, without the header, from position to limit, lent; the position moves
     *     to the limit
     * @param plain has room for the length of {@code sealed} less 16, lent, in other memory than {@code sealed}; filled from
     *     its position on
     * @throws AuthenticationFailed if this is not the unchanged segment with this number and position in this object
     */
    public void open(long segment, SegmentPosition position, ByteBuffer sealed, ByteBuffer plain) {
        requireLength(segment, position, sealed.remaining());
        int length = sealed.remaining() - TAG_BYTES;
        if (plain.remaining() < length) {
            throw new IllegalArgumentException("room for " + plain.remaining() + " bytes, needed " + length);
        }
        int start = plain.position();
        try {
            // Pass a view of exactly this room: on failure, JDK 25 zeroes a direct buffer from its first byte on.
            decrypter.decryptSegment(
                    sealed, (int) segment, position == SegmentPosition.LAST, plain.slice(start, length));
            plain.position(start + length);
        } catch (GeneralSecurityException e) {
            wipe(plain, start, length);
            throw new AuthenticationFailed(
                    "segment " + segment + " (" + position + ") of '" + context.name() + "' in cluster "
                            + context.cluster() + " cannot be decrypted",
                    e);
        }
    }

    private void requireLength(long segment, SegmentPosition position, int length) {
        if (segment < 0 || segment >= SealGeometry.MAX_SEGMENTS) {
            throw new IllegalArgumentException("no segment has the number " + segment);
        }
        int whole = SealGeometry.sealedBytesOfSegment(segment);
        boolean possible = position == SegmentPosition.MIDDLE
                ? length == whole
                : length <= whole && length >= TAG_BYTES + (segment == 0 ? 0 : 1);
        if (!possible) {
            throw new AuthenticationFailed("segment " + segment + " (" + position + ") of '" + context.name()
                    + "' in cluster " + context.cluster() + " has " + length + " bytes, a whole one has " + whole);
        }
    }

    private static void wipe(ByteBuffer plain, int start, int length) {
        plain.position(start);
        for (int i = 0; i < length; i++) {
            plain.put(start + i, (byte) 0);
        }
    }
}
