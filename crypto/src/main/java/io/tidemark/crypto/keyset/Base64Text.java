package io.tidemark.crypto.keyset;

import java.util.Base64;

/** Base64 with padding (RFC 4648, section 4). Only one text is accepted for the same bytes. */
final class Base64Text {
    private Base64Text() {}

    static String encode(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    static byte[] decode(String text) {
        return Base64.getDecoder().decode(text);
    }

    /** @throws IllegalArgumentException if the text is not base64, or has {@code moreThan} bytes or fewer */
    static void require(String text, int moreThan) {
        byte[] bytes;
        try {
            bytes = decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("a recipient's ciphertext is not base64", e);
        }
        if (bytes.length <= moreThan || !encode(bytes).equals(text)) {
            throw new IllegalArgumentException("a recipient's ciphertext is too short, or not the usual base64");
        }
    }
}
