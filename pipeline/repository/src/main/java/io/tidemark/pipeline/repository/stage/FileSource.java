package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;

/**
 * Reads a file to its end: buffers of 64 KiB, given, heap, in order. Each subscription opens the file anew, and reads it on
 * demand on the scheduler for files. The file is closed at the end, after an error and after a cancellation. Ends with {@link
 * UncheckedIOException} if the file cannot be opened or read; its cause names the file.
 */
public final class FileSource {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path path;
    private final Scheduler files;

    public FileSource(Path path, Scheduler files) {
        this.path = path;
        this.files = files;
    }

    public Flux<ByteBuf> bytes() {
        return Flux.<ByteBuf, InputStream>generate(this::open, FileSource::readNext, this::close)
                .subscribeOn(files);
    }

    // Not a FileChannel: a cancellation interrupts the reading thread, and an interrupt closes a channel.
    private InputStream open() {
        try {
            return new FileInputStream(path.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InputStream readNext(InputStream in, SynchronousSink<ByteBuf> sink) {
        ByteBuf buffer = ByteBufAllocator.DEFAULT.heapBuffer(BUFFER_BYTES, BUFFER_BYTES);
        int read;
        try {
            read = buffer.writeBytes(in, BUFFER_BYTES);
        } catch (IOException e) {
            buffer.release();
            sink.error(new UncheckedIOException(e));
            return in;
        }
        if (read > 0) {
            sink.next(buffer);
        } else {
            buffer.release();
            sink.complete();
        }
        return in;
    }

    private void close(InputStream in) {
        try {
            in.close();
        } catch (IOException e) {
            // The file was only read, so nothing is lost.
            throw new UncheckedIOException("closing " + path, e);
        }
    }
}
