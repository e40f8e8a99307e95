package io.tidemark.kmip.ttlv;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Text in UTF-8. If the bytes are not valid UTF-8, they are kept as they are. pg_tde makes such names, because its library cuts
 * them after 250 bytes, even inside a character. Two items are equal if tag and bytes are equal.
 */
public final class TextString implements TtlvItem {
    private static final char REPLACEMENT = '\uFFFD';

    private final Tag tag;
    private final String value;

    /** The original bytes, if they may differ from those of {@link #value}. */
    private final byte @Nullable [] bytes;

    private TextString(Tag tag, String value, byte @Nullable [] bytes) {
        this.tag = tag;
        this.value = value;
        this.bytes = bytes;
    }

    public static TextString of(Tag tag, String value) {
        return new TextString(tag, value, null);
    }

    /** Copies bytes that need not be valid UTF-8. */
    public static TextString ofBytes(Tag tag, byte[] utf8) {
        String value = new String(utf8, StandardCharsets.UTF_8);
        return new TextString(tag, value, value.indexOf(REPLACEMENT) < 0 ? null : utf8.clone());
    }

    @Override
    public Tag tag() {
        return tag;
    }

    @Override
    public ItemType type() {
        return ItemType.TEXT_STRING;
    }

    @Override
    public TextString under(Tag other) {
        return new TextString(other, value, bytes);
    }

    /** Returns the text, with U+FFFD for invalid bytes. */
    public String value() {
        return value;
    }

    int length() {
        return bytes == null ? ByteBufUtil.utf8Bytes(value) : bytes.length;
    }

    void write(ByteBuf out) {
        if (bytes == null) {
            // writeUtf8 would ask for three bytes a character, but the buffer has only the room that is needed.
            ByteBufUtil.reserveAndWriteUtf8(out, value, ByteBufUtil.utf8Bytes(value));
        } else {
            out.writeBytes(bytes);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TextString that
                && tag.equals(that.tag)
                && value.equals(that.value)
                && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * tag.hashCode() + value.hashCode();
    }

    @Override
    public String toString() {
        return "TextString[" + tag + ", " + length() + " bytes]";
    }
}
