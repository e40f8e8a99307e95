package io.tidemark.pipeline.base.host.lock;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A lock on a whole file, which the system releases if its process is killed. The file has a short text for other processes. The methods block.
 *
 * <p>A process loses a POSIX lock when it closes any descriptor of the file. So this class knows the locks of its process by device and inode, and never
 * opens their files again. No other code may open such a file.
 */
public final class LockFile implements AutoCloseable {
    private static final int MOST_BYTES = 1000;

    /** Locks belong to the process, so this map is static. It also guards each opening and closing. */
    private static final Map<Object, LockFile> HELD = new HashMap<>();

    private final Object inode;
    private final FileChannel channel;
    private volatile String text;

    private LockFile(Object inode, FileChannel channel, String text) {
        this.inode = inode;
        this.channel = channel;
        this.text = text;
    }

    /** Takes the lock, and creates the file with mode 0600 if it is missing. Returns empty if any process has the lock, also this one. */
    public static Optional<LockFile> take(Path file) throws IOException {
        synchronized (HELD) {
            if (own(file) != null) {
                return Optional.empty();
            }
            FileChannel channel = open(file, Set.of(StandardOpenOption.CREATE));
            LockFile taken = null;
            try {
                if (channel.tryLock() != null) {
                    taken = new LockFile(inode(file), channel, read(channel));
                    HELD.put(taken.inode, taken);
                }
                return Optional.ofNullable(taken);
            } finally {
                if (taken == null) {
                    channel.close();
                }
            }
        }
    }

    /** Returns the text of a file whose lock any process has, also this one. Returns empty if the lock is free, or if there is no file. */
    public static Optional<String> holder(Path file) throws IOException {
        synchronized (HELD) {
            LockFile own = own(file);
            if (own != null) {
                return Optional.of(own.text);
            }
            try (FileChannel channel = open(file, Set.of())) {
                return channel.tryLock() == null ? Optional.of(read(channel)) : Optional.empty();
            } catch (NoSuchFileException nobody) {
                return Optional.empty();
            }
        }
    }

    private static @Nullable LockFile own(Path file) throws IOException {
        try {
            return HELD.get(inode(file));
        } catch (NoSuchFileException notYet) {
            return null;
        }
    }

    private static Object inode(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    private static FileChannel open(Path file, Set<OpenOption> more) throws IOException {
        Set<OpenOption> options = new HashSet<>(more);
        options.addAll(Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS));
        return FileChannel.open(
                file, options, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private static String read(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MOST_BYTES);
        channel.read(bytes, 0);
        return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
    }

    /** Returns the file's text. Until {@link #write} is called, it is that of the last holder. */
    public String text() {
        return text;
    }

    /** Replaces the text. The old one is overwritten, so this needs no new space on the disk. */
    public void write(String other) throws IOException {
        text = other;
        channel.truncate(channel.write(StandardCharsets.UTF_8.encode(other), 0));
    }

    /** Releases the lock. The file stays, because another process may be looking at it. */
    @Override
    public void close() throws IOException {
        synchronized (HELD) {
            HELD.remove(inode, this);
            channel.close();
        }
    }
}
