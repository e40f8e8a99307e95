package io.tidemark.pipeline.tools.wrapper;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Writes Netty's buffers to streams. Errors are thrown unchecked, because the calls stand in lambdas. */
final class StreamOutput {
    private StreamOutput() {}

    /** Writes a buffer, and releases it. */
    static void write(ByteBuf buffer, OutputStream out) {
        try {
            buffer.readBytes(out, buffer.readableBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            buffer.release();
        }
    }

    static void close(OutputStream out) {
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
