package io.tidemark.pipeline.instant.pages;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.restore.files.PageSink;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** The filler's connections to {@code tidemark-fs}. Each thread gets one of its own. The methods block. */
final class PageChannel implements AutoCloseable {
    /** Linux has these numbers on all processors. */
    static final int EIO = 5;

    static final int ENOSPC = 28;

    private static final int EDQUOT = 122;
    private static final int MOST_BYTES = 1 << 20;

    private final UnixDomainSocketAddress address;
    private final int pageBytes;
    private final Queue<SocketChannel> idle = new ConcurrentLinkedQueue<>();

    private volatile boolean isClosed;

    PageChannel(Path socket, int pageBytes) {
        this.address = UnixDomainSocketAddress.of(socket);
        this.pageBytes = pageBytes;
    }

    /** The file system could not write delivered pages. */
    static final class NotWritten extends IOException {
        private static final long serialVersionUID = 1L;

        private final int errno;

        NotWritten(int errno) {
            super(
                    errno == ENOSPC || errno == EDQUOT
                            ? "the disk is full"
                            : "the disk refuses to write, with errno " + errno);
            this.errno = errno;
        }

        /** Returns the error for a read that waits for these pages. */
        int forReaders() {
            return errno == ENOSPC || errno == EDQUOT ? ENOSPC : EIO;
        }
    }

    /** Passes on each page that a read of the server waits for. Ends only with an exception, when the file system has gone. */
    void listen(Consumer<PageRange> wanted) throws IOException {
        try (SocketChannel channel = SocketChannel.open(address)) {
            send(channel, message('L', 0, 0, 0));
            while (true) {
                ByteBuffer request = receive(channel, 2 * Integer.BYTES);
                wanted.accept(new PageRange(request.getInt(0), request.getInt(4), request.getInt(4) + 1));
            }
        }
    }

    /** Returns the pages of the range that are here, by their numbers in the file. */
    BitSet here(PageRange range) throws IOException {
        ByteBuffer answer = ask(range.count(), message('H', range.file(), range.first(), range.count()));
        BitSet here = new BitSet();
        for (int index = 0; index < range.count(); index++) {
            here.set(range.first() + index, answer.get(index) != 0);
        }
        return here;
    }

    PageSink sinkOf(int file) {
        return (from, at) -> {
            for (int page = Math.toIntExact(at / pageBytes); from.hasRemaining(); ) {
                int length = Math.min(from.remaining(), MOST_BYTES);
                if (at % pageBytes != 0 || length % pageBytes != 0) {
                    throw new IntegrityFailed(
                            "a chunk of a relation has " + length + " bytes at " + at + ", which are not whole pages");
                }
                int errno = ask(
                                Integer.BYTES,
                                message('P', file, page, length / pageBytes),
                                from.slice(from.position(), length))
                        .getInt(0);
                if (errno != 0) {
                    throw new NotWritten(errno);
                }
                from.position(from.position() + length);
                page += length / pageBytes;
            }
        };
    }

    /** Ends the reads that wait for a page with an error. Later reads ask again. */
    void fail(int file, int page, int errno) throws IOException {
        ask(Integer.BYTES, message('F', file, page, errno));
    }

    private static ByteBuffer message(char kind, int file, int page, int count) {
        return ByteBuffer.allocate(4 * Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(kind)
                .putInt(file)
                .putInt(page)
                .putInt(count)
                .flip();
    }

    private ByteBuffer ask(int answerBytes, ByteBuffer... question) throws IOException {
        if (isClosed) {
            throw new ClosedChannelException();
        }
        SocketChannel known = idle.poll();
        SocketChannel channel = known == null ? SocketChannel.open(address) : known;
        try {
            send(channel, question);
            ByteBuffer answer = receive(channel, answerBytes);
            idle.add(channel);
            return answer;
        } catch (IOException failed) {
            channel.close();
            throw failed;
        }
    }

    private static void send(SocketChannel channel, ByteBuffer... parts) throws IOException {
        while (parts[parts.length - 1].hasRemaining()) {
            channel.write(parts);
        }
    }

    private static ByteBuffer receive(SocketChannel channel, int length) throws IOException {
        ByteBuffer into = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        while (into.hasRemaining()) {
            if (channel.read(into) < 0) {
                throw new EOFException("tidemark-fs has closed the connection");
            }
        }
        return into;
    }

    /** No page is sent after this, so the keys may be wiped while other threads still encrypt with them. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        for (SocketChannel channel = idle.poll(); channel != null; channel = idle.poll()) {
            channel.close();
        }
    }
}
