package io.tidemark.kmip.ttlv;

/**
 * The limits for a message. They are compared with the announced lengths before memory is taken.
 *
 * @param frameBytes the size of a whole message with its header
 * @param depth how many structures may be inside each other, with the message itself as the first
 * @param items the number of items in a message, with structures
 * @param textBytes the length of a Text String in UTF-8
 * @param bigIntegerBytes the length of a Big Integer
 */
public record TtlvLimits(int frameBytes, int depth, int items, int textBytes, int bigIntegerBytes) {
    /** Far more than an answer needs (an AES key with all its attributes has 864 bytes), and little enough to do no harm. */
    public static final TtlvLimits STANDARD = new TtlvLimits(1 << 20, 32, 10_000, 1 << 16, 1 << 11);

    /** The highest depth that reader, writer and printer can handle. */
    static final int MOST_DEPTH = 256;

    public TtlvLimits {
        if (frameBytes < Frame.HEADER_BYTES
                || depth < 1
                || depth > MOST_DEPTH
                || items < 1
                || textBytes < 0
                || bigIntegerBytes < 8) {
            throw new IllegalArgumentException("no message fits into these limits: " + frameBytes + " bytes, depth "
                    + depth + ", " + items + " items, texts of " + textBytes + " bytes, big integers of "
                    + bigIntegerBytes + " bytes");
        }
    }
}
