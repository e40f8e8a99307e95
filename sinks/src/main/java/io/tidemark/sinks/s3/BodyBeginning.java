package io.tidemark.sinks.s3;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Keeps the first bytes of an answer's body, because the SDK does not say which root its XML had, or whether it had any. */
final class BodyBeginning {
    private static final int MOST_BYTES = 1024;

    private final ByteBuffer kept = ByteBuffer.allocate(MOST_BYTES);
    private boolean afterBlank;

    /** Leaves the buffer as it is. Many blanks count as one: S3 sends them to keep the connection open while it completes an upload. */
    synchronized void add(ByteBuffer bytes) {
        for (int at = bytes.position(); at < bytes.limit() && kept.hasRemaining(); at++) {
            boolean blank = Character.isWhitespace(bytes.get(at));
            if (!blank || !afterBlank) {
                kept.put(bytes.get(at));
            }
            afterBlank = blank;
        }
    }

    synchronized String text() {
        return new String(kept.array(), 0, kept.position(), StandardCharsets.UTF_8);
    }
}
