package io.tidemark.pipeline.restore.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes large parts of a file directly to the disk ({@code O_DIRECT}), past the page cache. Through the page cache, the kernel
 * needed three times the processor time for a gigabyte, and the disk was idle until the file was synced. If the file system
 * does not support it, {@link #write} returns early, and the caller writes the bytes as usual. Blocks: for the scheduler of
 * files; thread-safe.
 */
final class DirectWriter implements AutoCloseable {
    /**
     * The address, the position and the length of each write must be multiples of this. A file system that needs larger blocks
     * refuses the write.
     */
    static final int BLOCK_BYTES = 4096;

    /** For shorter parts, waiting for the disk takes longer than the page cache. */
    static final int LEAST_BYTES = 128 << 10;

    private final SecureDirectoryStream<Path> parent;
    private final Path name;
    // both are guarded by this object
    private @Nullable FileChannel channel;
    private boolean refused;

    /**
     * @param parent lent: the directory of the file
     * @param name a file that exists
     */
    DirectWriter(SecureDirectoryStream<Path> parent, Path name) {
        this.parent = parent;
        this.name = name;
    }

    /**
     * Writes as much of the buffer as it can.
     *
     * @return the position after the written bytes. The caller writes the rest in the usual way
     */
    long write(ByteBuffer from, long at) {
        long position = at;
        while (suits(from, position)) {
            FileChannel open = channel();
            if (open == null) {
                return position;
            }
            try {
                position += open.write(from, position);
            } catch (IOException e) {
                // the caller tries the same bytes again, and gets the real reason, such as a full disk
                refuse();
                return position;
            }
        }
        return position;
    }

    private static boolean suits(ByteBuffer from, long at) {
        return from.isDirect()
                && from.remaining() >= LEAST_BYTES
                && from.remaining() % BLOCK_BYTES == 0
                && at % BLOCK_BYTES == 0
                && from.alignmentOffset(from.position(), BLOCK_BYTES) == 0;
    }

    private synchronized @Nullable FileChannel channel() {
        if (refused || channel != null) {
            return refused ? null : channel;
        }
        try {
            channel = (FileChannel) parent.newByteChannel(name, options());
        } catch (IOException | UnsupportedOperationException e) {
            refused = true;
        }
        return channel;
    }

    private synchronized void refuse() {
        refused = true;
    }

    private static Set<OpenOption> options() {
        return Set.of(StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS, direct());
    }

    /**
     * Finds the option for O_DIRECT. It is not part of {@code java.*}. Every Java on Linux has it in an exported package, but
     * newer compilers refuse to compile a direct use.
     */
    private static OpenOption direct() {
        try {
            Object[] options =
                    Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants();
            for (Object option : options == null ? new Object[0] : options) {
                if (option instanceof OpenOption direct && option.toString().equals("DIRECT")) {
                    return direct;
                }
            }
        } catch (ClassNotFoundException e) {
            throw new UnsupportedOperationException("this Java cannot write past the cache", e);
        }
        throw new UnsupportedOperationException("this Java cannot write past the cache");
    }

    @Override
    public synchronized void close() throws IOException {
        refused = true;
        if (channel != null) {
            channel.close();
        }
    }
}
