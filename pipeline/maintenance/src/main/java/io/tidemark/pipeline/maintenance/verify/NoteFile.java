package io.tidemark.pipeline.maintenance.verify;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists of small notes, which together may be larger than the memory. All lists share one temporary file, in which each block of
 * notes points to the block before it. The file is made only when the buffer is full, and has no name. One thread adds notes; any
 * thread may read afterwards.
 */
final class NoteFile implements AutoCloseable {
    /** The position of a list without notes. */
    static final long EMPTY = -1;

    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

    private final Path directory;
    private final ByteBuffer buffer;
    private @Nullable FileChannel file;

    /** How many bytes the file has. The buffer holds those that follow. */
    private long written;

    NoteFile(Path directory, int bufferBytes) {
        this.directory = directory;
        this.buffer = ByteBuffer.allocate(bufferBytes);
    }

    /** Adds a block, which is smaller than the buffer, to a list. Returns the new position of that list. */
    long add(long list, ByteBuffer block) {
        if (buffer.remaining() < HEAD_BYTES + block.remaining()) {
            flush();
        }
        long position = written + buffer.position();
        buffer.putLong(list).putInt(block.remaining()).put(block);
        return position;
    }

    private void flush() {
        try {
            if (file == null) {
                file = FileChannel.open(
                        Files.createTempFile(directory, "tidemark-verify-", ""),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            buffer.flip();
            while (buffer.hasRemaining()) {
                written += file.write(buffer, written);
            }
            buffer.clear();
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Passes on the blocks of a list, the newest first. */
    void read(long list, Consumer<ByteBuffer> blocks) {
        for (long position = list; position != EMPTY; ) {
            ByteBuffer head = bytes(position, HEAD_BYTES);
            long before = head.getLong();
            blocks.accept(bytes(position + HEAD_BYTES, head.getInt()));
            position = before;
        }
    }

    private ByteBuffer bytes(long position, int length) {
        if (file == null || position >= written) {
            return buffer.duplicate().clear().slice((int) (position - written), length);
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            while (bytes.hasRemaining()) {
                if (file.read(bytes, position + bytes.position()) < 0) {
                    throw new EOFException("it has become shorter");
                }
            }
        } catch (IOException e) {
            throw failed(e);
        }
        return bytes.flip();
    }

    private StoreFailed failed(IOException why) {
        return new StoreFailed(
                "cannot use a temporary file in " + directory + ": " + SystemWords.of(why),
                "make room there, or name another directory in TMPDIR",
                why);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }
}
