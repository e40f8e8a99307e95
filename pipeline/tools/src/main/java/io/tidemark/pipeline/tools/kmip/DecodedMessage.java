package io.tidemark.pipeline.tools.kmip;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.kmip.ttlv.MalformedMessage;
import io.tidemark.kmip.ttlv.TtlvItem;
import io.tidemark.kmip.ttlv.TtlvJson;
import io.tidemark.kmip.ttlv.TtlvLimits;
import io.tidemark.kmip.ttlv.TtlvPrinter;
import io.tidemark.kmip.ttlv.TtlvPrinter.Secrets;
import io.tidemark.kmip.ttlv.TtlvReader;
import io.tidemark.kmip.ttlv.TtlvText;
import io.tidemark.kmip.ttlv.TtlvWriter;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A KMIP message, or any other TTLV item, read from bytes, hexadecimal digits or base64. The limits are those that the client
 * applies to servers, so what is refused here is refused there too. Keys, passwords and encrypted data are shown as their
 * length.
 */
public final class DecodedMessage {
    /**
     * The highest size of the input. Written as <code>0x42, 0x00, …</code>, the largest message needs six characters for each
     * byte, and some line ends.
     */
    public static final int MOST_INPUT_BYTES = 8 * TtlvLimits.STANDARD.frameBytes();

    private final byte[] bytes;
    private final TtlvItem item;

    private DecodedMessage(byte[] bytes, TtlvItem item) {
        this.bytes = bytes;
        this.item = item;
    }

    /** @throws IntegrityFailed if the input is not TTLV. The message names the offset of the fault */
    public static DecodedMessage of(byte[] input) {
        if (input.length > MOST_INPUT_BYTES) {
            throw new IntegrityFailed("not valid TTLV: an input of more than " + MOST_INPUT_BYTES + " bytes");
        }
        try {
            byte[] bytes = TtlvText.bytes(input);
            return new DecodedMessage(bytes, new TtlvReader(TtlvLimits.STANDARD).read(Unpooled.wrappedBuffer(bytes)));
        } catch (MalformedMessage e) {
            throw new IntegrityFailed("not valid TTLV: " + e.getMessage(), e);
        }
    }

    /** Returns the message as a tree with one line for each item, in the names of the specification. */
    public String tree() {
        return new TtlvPrinter(Secrets.HIDDEN).print(item);
    }

    /** Returns the message in KMIP's own JSON encoding, on one line. */
    public String json() {
        return new TtlvJson(Secrets.HIDDEN).print(item);
    }

    /**
     * Writes the message again, and returns all bytes as hexadecimal digits, even those of keys.
     *
     * @throws IntegrityFailed if the bytes differ from the input. Then the message is valid, but a correct writer would write
     *     it differently
     */
    public String reencoded() {
        ByteBuf out = Unpooled.buffer(bytes.length);
        TtlvWriter.write(item, out);
        byte[] written = new byte[out.readableBytes()];
        out.readBytes(written);
        int difference = Arrays.mismatch(bytes, written);
        if (difference >= 0) {
            throw new IntegrityFailed(
                    "re-encoding does not give the same bytes: they differ from offset " + difference + " on",
                    "the message has padding other than zeros, or a number with unnecessary leading bytes; most "
                            + "readers accept this");
        }
        return HexFormat.of().formatHex(written);
    }
}
