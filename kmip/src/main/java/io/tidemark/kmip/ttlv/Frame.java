package io.tidemark.kmip.ttlv;

import io.netty.buffer.ByteBuf;
import java.util.OptionalInt;

/**
 * The first eight bytes of a message, which tell its length. A stream of messages has no other marks, so after one wrong length
 * nobody can find the next message. Layout: tag (3), type (1), length (4, unsigned), value.
 */
public final class Frame {
    /** The length of every item's header. */
    public static final int HEADER_BYTES = 8;

    private Frame() {}

    /**
     * Returns the length in bytes, header included, of the message that begins at the reader index; empty if fewer than eight
     * bytes are there. The buffer is lent. Nothing is read from it, and no memory is taken.
     *
     * @throws MalformedMessage if the message begins with another tag or type, or its length is not a multiple of 8 or above
     *     the limit
     */
    public static OptionalInt length(ByteBuf in, Tag expected, TtlvLimits limits) {
        if (in.readableBytes() < HEADER_BYTES) {
            return OptionalInt.empty();
        }
        int tag = in.getUnsignedMedium(in.readerIndex());
        int type = in.getUnsignedByte(in.readerIndex() + 3);
        long length = in.getUnsignedInt(in.readerIndex() + 4);
        if (tag != expected.code() || type != ItemType.STRUCTURE.code()) {
            throw MalformedMessage.of(
                    "the message begins with tag 0x%06X and type 0x%02X, not as a %s does", tag, type, expected);
        }
        if (length % 8 != 0) {
            throw MalformedMessage.of("the message announces %d bytes, not a multiple of 8", length);
        }
        if (length > limits.frameBytes() - HEADER_BYTES) {
            throw MalformedMessage.of(
                    "the message announces %d bytes, and %d are the most that a message may have",
                    length, limits.frameBytes() - HEADER_BYTES);
        }
        return OptionalInt.of((int) length + HEADER_BYTES);
    }

    /**
     * Overwrites everything that the buffer has held, because it may be a key, and releases it. The buffer is given and must
     * have no other user.
     */
    public static void wipeAndRelease(ByteBuf frame) {
        if (frame.refCnt() > 0 && !frame.isReadOnly()) {
            frame.setZero(0, frame.writerIndex());
        }
        frame.release();
    }
}
