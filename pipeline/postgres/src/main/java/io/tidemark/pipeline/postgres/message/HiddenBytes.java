package io.tidemark.pipeline.postgres.message;

import java.util.Arrays;

/** A few bytes that are never printed, because they may be a secret. */
public final class HiddenBytes {
    public static final HiddenBytes NONE = new HiddenBytes(new byte[0]);

    private final byte[] content;

    /** @param content must not be changed afterwards */
    public HiddenBytes(byte[] content) {
        this.content = content;
    }

    public byte[] toArray() {
        return Arrays.copyOf(content, content.length);
    }

    public int length() {
        return content.length;
    }

    @Override
    public String toString() {
        return content.length + " bytes";
    }
}
