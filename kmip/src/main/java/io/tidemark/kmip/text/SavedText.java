package io.tidemark.kmip.text;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes a text file. It is UTF-8, unless it begins with the byte order mark of UTF-16. No other encoding is guessed. */
public final class SavedText {
    public static final String MARK = "\ufeff";

    /** Stands for bytes that cannot be decoded. It does no harm in a comment, but a value with it must be refused. */
    public static final char REPLACED = '\ufffd';

    private SavedText() {}

    /** Returns the text without its byte order mark. */
    public static String of(byte[] content) {
        String text = new String(content, charset(content));
        return text.startsWith(MARK) ? text.substring(1) : text;
    }

    public static Charset charset(byte[] content) {
        return switch (content.length < 2 ? 0 : ByteBuffer.wrap(content).getChar()) {
            case 0xfeff -> StandardCharsets.UTF_16BE;
            case 0xfffe -> StandardCharsets.UTF_16LE;
            default -> StandardCharsets.UTF_8;
        };
    }
}
