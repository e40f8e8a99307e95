package io.tidemark.crypto.seal;

import static io.tidemark.crypto.seal.SealGeometry.TAG_BYTES;

import com.google.crypto.tink.subtle.StreamSegmentEncrypter;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;

/**
 * Seals one object. The caller writes {@link #header()}, then the result of {@link #seal} for each segment in order, and that
 * of {@link #sealLast} for the last one. Each attempt needs a new {@code Sealer}, because Tink draws the salt and the nonce
 * prefix in its constructor.
 *
 * <p>One thread at a time may use it.
 */
public final class Sealer {
    private final StreamSegmentEncrypter encrypter;
    private final SealHeader header;
    private long segment;
    private boolean ended;

    public Sealer(SealingKey key, SealContext context) {
        this.encrypter = key.cipher().encrypter(context);
        this.header = SealHeader.parse(encrypter.getHeader());
    }

    /** Returns the object's first 40 bytes, which the caller writes before the first segment. */
    public SealHeader header() {
        return header;
    }

    /** Returns how many plain bytes the next segment takes. Only the last segment may have fewer. */
    public int nextPlaintextLength() {
        return SealGeometry.plainBytesOfSegment(segment);
    }

    /**
     * Seals the next segment. It must not be the last one.
     *
     * @param plain exactly {@link #nextPlaintextLength()} bytes from position to limit, lent; the position moves to the limit
     * @param sealed has room for these bytes and a tag of 16 bytes, lent; filled from its position on
     */
    public void seal(ByteBuffer plain, ByteBuffer sealed) {
        if (plain.remaining() != nextPlaintextLength()) {
            throw new IllegalArgumentException(
                    "segment " + segment + " takes " + nextPlaintextLength() + " bytes, got " + plain.remaining());
        }
        encrypt(plain, sealed, SegmentPosition.MIDDLE);
    }

    /**
     * Seals the last segment, which ends the object. It may be empty only if the whole content is empty.
     *
     * @param plain at most {@link #nextPlaintextLength()} bytes from position to limit, lent; the position moves to the limit
     * @param sealed has room for these bytes and a tag of 16 bytes, lent; filled from its position on
     */
    public void sealLast(ByteBuffer plain, ByteBuffer sealed) {
        if (plain.remaining() > nextPlaintextLength()) {
            throw new IllegalArgumentException("segment " + segment + " takes at most " + nextPlaintextLength()
                    + " bytes, got " + plain.remaining());
        }
        if (!plain.hasRemaining() && segment > 0) {
            throw new IllegalArgumentException("an empty last segment after " + segment + " others");
        }
        encrypt(plain, sealed, SegmentPosition.LAST);
        ended = true;
    }

    private void encrypt(ByteBuffer plain, ByteBuffer sealed, SegmentPosition position) {
        if (ended) {
            throw new IllegalStateException("the object was ended by its last segment");
        }
        if (segment >= SealGeometry.MAX_SEGMENTS) {
            throw new IllegalStateException("no object has more than " + SealGeometry.MAX_SEGMENTS + " segments");
        }
        // Check the room here: if the cipher found out, the segment's nonce would already be used up.
        if (sealed.remaining() < plain.remaining() + TAG_BYTES) {
            throw new IllegalArgumentException(
                    "room for " + sealed.remaining() + " bytes, needed " + (plain.remaining() + TAG_BYTES));
        }
        try {
            encrypter.encryptSegment(plain, position == SegmentPosition.LAST, sealed);
        } catch (GeneralSecurityException e) {
            ended = true;
            throw new IllegalStateException("encrypting segment " + segment + " failed in the cipher", e);
        }
        segment++;
    }
}
