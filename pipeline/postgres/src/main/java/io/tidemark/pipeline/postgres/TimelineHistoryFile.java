package io.tidemark.pipeline.postgres;

import java.nio.ByteBuffer;

/** A timeline's history file, byte for byte. */
public final class TimelineHistoryFile {
    private final String name;
    private final byte[] content;

    /** @param content given: the caller must not change it */
    public TimelineHistoryFile(String name, byte[] content) {
        this.name = name;
        this.content = content;
    }

    /** Returns the file's name, for example {@code 00000002.history}. */
    public String name() {
        return name;
    }

    /** Returns the file's bytes, read-only. */
    public ByteBuffer content() {
        return ByteBuffer.wrap(content).asReadOnlyBuffer();
    }
}
