package io.tidemark.pipeline.restore.files;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Takes the bytes of one restored file. Blocks: for the scheduler of files. Thread-safe. */
public interface PageSink {
    /** Writes the whole buffer, which is lent, at a position of the file. */
    void write(ByteBuffer from, long at) throws IOException;
}
