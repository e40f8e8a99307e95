package io.tidemark.crypto.seal;

/**
 * Calculates where plain bytes are in a sealed object. All sizes and offsets are in bytes.
 * <pre>
 * header (40) ‖ segment 0 (65 480 + 16) ‖ segment 1 (65 520 + 16) ‖ … ‖ last segment (1 to 65 520, + 16)
 * |<---------------- 65 536 ----------->|<--------- 65 536 ------>|
 * </pre>
 *
 * <p>An empty object has one empty segment. In all others, the last segment has at least one byte. Source: docs/FORMAT.md.
 */
public final class SealGeometry {
    /** The header is one byte with its length, the salt (32 bytes) and the nonce prefix (7 bytes). */
    public static final int HEADER_BYTES = 40;
    /** A whole sealed segment. For segment 0, this includes the header. */
    public static final int SEGMENT_BYTES = 65_536;

    public static final int TAG_BYTES = 16;
    public static final int FIRST_PLAINTEXT = SEGMENT_BYTES - HEADER_BYTES - TAG_BYTES;
    /** Plain bytes in every whole segment except segment 0. */
    public static final int PLAINTEXT = SEGMENT_BYTES - TAG_BYTES;
    /** Tink counts segments in 32 bits, but its decrypter takes an {@code int}, which leaves 31. */
    public static final long MAX_SEGMENTS = 1L << 31;

    private SealGeometry() {}

    /** Returns the length of the sealed object for {@code plain} bytes of content. */
    public static long sealedLength(long plain) {
        requireNotNegative("plain length", plain);
        return HEADER_BYTES + plain + segments(plain) * TAG_BYTES;
    }

    /**
     * Returns the length of the content of a sealed object.
     *
     * @throws IllegalArgumentException if no sealed object can have this length
     */
    public static long plainLength(long sealed) {
        if (!isPossible(sealed)) {
            throw new IllegalArgumentException("no encrypted object has a length of " + sealed + " bytes");
        }
        return sealed - HEADER_BYTES - segmentsOfSealed(sealed) * TAG_BYTES;
    }

    /**
     * Returns whether a sealed object can have this length. Callers often detect a cut object by this, before they open
     * anything.
     */
    public static boolean isPossible(long sealed) {
        if (sealed < HEADER_BYTES + TAG_BYTES) {
            return false;
        }
        if (sealed <= SEGMENT_BYTES) {
            return true;
        }
        long inLast = (sealed - 1) % SEGMENT_BYTES + 1;
        return inLast > TAG_BYTES;
    }

    /** Returns the number of segments for {@code plain} bytes of content, at least 1. */
    public static long segments(long plain) {
        requireNotNegative("plain length", plain);
        return plain == 0 ? 1 : segmentOf(plain - 1) + 1;
    }

    /** Returns the number of segments of a sealed object of {@code sealed} bytes. */
    public static long segmentsOfSealed(long sealed) {
        return (sealed + SEGMENT_BYTES - 1) / SEGMENT_BYTES;
    }

    /** Returns the number of the segment that contains the plain byte at this offset. */
    public static long segmentOf(long plainOffset) {
        requireNotNegative("plain offset", plainOffset);
        return (plainOffset + HEADER_BYTES) / PLAINTEXT;
    }

    /** Returns the offset in the content of the segment's first plain byte. */
    public static long plainOffsetOfSegment(long segment) {
        requireNotNegative("segment", segment);
        return segment == 0 ? 0 : segment * PLAINTEXT - HEADER_BYTES;
    }

    /**
     * Returns the offset in the sealed object of the segment's first byte of ciphertext. For segment 0 this is 40, behind the
     * header.
     */
    public static long sealedOffsetOfSegment(long segment) {
        requireNotNegative("segment", segment);
        return segment == 0 ? HEADER_BYTES : segment * SEGMENT_BYTES;
    }

    /** Returns how many plain bytes the segment has, unless it is the last one, which may have fewer. */
    public static int plainBytesOfSegment(long segment) {
        requireNotNegative("segment", segment);
        return segment == 0 ? FIRST_PLAINTEXT : PLAINTEXT;
    }

    /** Returns the length of the segment's ciphertext and tag, without the header, unless it is the last segment. */
    public static int sealedBytesOfSegment(long segment) {
        return plainBytesOfSegment(segment) + TAG_BYTES;
    }

    private static void requireNotNegative(String what, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(what + " is negative: " + value);
        }
    }
}
