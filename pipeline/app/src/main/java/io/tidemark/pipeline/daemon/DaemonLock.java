package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.failure.StoreFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The lock that a daemon holds while it runs. If the daemon is killed, the system releases the lock. The file contains a line
 * about its holder. A process must not open the file of a lock that it holds itself, because closing the file would release the
 * lock.
 */
final class DaemonLock implements AutoCloseable {
    private static final int MOST_BYTES = 1000;

    private final FileChannel channel;

    private DaemonLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Takes the lock. Returns empty if another daemon has it. Blocks.
     *
     * @param holder the line about this daemon that others can read: its kind first, then its process
     */
    static Optional<DaemonLock> take(SocketPlace place, String holder) {
        place.make();
        Path file = place.lock();
        try {
            FileChannel channel = FileChannel.open(
                    file,
                    Set.<OpenOption>of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            if (!isLocked(channel)) {
                channel.close();
                return Optional.empty();
            }
            channel.truncate(0);
            channel.write(StandardCharsets.UTF_8.encode(holder + "\n"));
            return Optional.of(new DaemonLock(channel));
        } catch (IOException e) {
            throw new StoreFailed("cannot lock " + file + ": " + e, e);
        }
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    /** Returns the line about the daemon that has the lock; it may still be empty. Null if no daemon has it. Blocks. */
    static @Nullable String holder(SocketPlace place) {
        Path file = place.lock();
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (isLocked(channel)) {
                return null;
            }
            ByteBuffer bytes = ByteBuffer.allocate(MOST_BYTES);
            channel.read(bytes);
            return StandardCharsets.UTF_8.decode(bytes.flip()).toString().strip();
        } catch (NoSuchFileException nobody) {
            return null;
        } catch (IOException e) {
            throw new StoreFailed("cannot look at the lock " + file + ": " + e, e);
        }
    }

    /** Releases the lock. The file is not deleted, because another daemon may be waiting for the lock on it. */
    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new StoreFailed("cannot close the daemon's lock: " + e, e);
        }
    }
}
