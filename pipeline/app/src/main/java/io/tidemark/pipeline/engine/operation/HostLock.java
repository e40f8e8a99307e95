package io.tidemark.pipeline.engine.operation;

import io.tidemark.pipeline.failure.Busy;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that only one process of this user on this host backs a cluster up. The lock is on a file, so the operating system
 * releases it if the process is killed. The first line of the file is an identifier that stays. Backups write it into the
 * repositories. A process that holds the lock knows that all earlier backups with this identifier have ended.
 */
final class HostLock implements AutoCloseable {
    private static final int MOST_BYTES = 1000;

    /** The locks of this process. It must not open such a file a second time, because closing any channel releases the lock. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final String id;
    private final Path file;
    private final @Nullable FileChannel channel;

    private HostLock(String id, Path file, @Nullable FileChannel channel) {
        this.id = id;
        this.file = file;
        this.channel = channel;
    }

    /**
     * Takes the lock. Blocks. If the file cannot be written, there is no lock, and backups of this host are told apart as those
     * of other hosts are.
     *
     * @param newId makes an identifier of letters and digits
     * @throws Busy if another process has the lock; the message says which process, and since when
     */
    static HostLock take(Path directory, String cluster, Instant now, Supplier<String> newId) {
        Path file = directory.resolve("backup-" + cluster + ".lock");
        if (!HELD.add(file)) {
            throw busy("process " + ProcessHandle.current().pid() + ", which is this one");
        }
        FileChannel channel = null;
        try {
            channel = open(directory, file);
            String[] said = read(channel).split("\n");
            if (!isLocked(channel)) {
                new HostLock("", file, channel).close();
                throw busy(said.length > 1 ? said[1] : "it has just begun");
            }
            String id = said[0].matches("[0-9a-z]{16,64}") ? said[0] : newId.get();
            say(channel, id, now);
            return new HostLock(id, file, channel);
        } catch (IOException noPlace) {
            return new HostLock(newId.get(), file, channel);
        }
    }

    private static Busy busy(String who) {
        return new Busy(
                "another backup of this cluster is running on this host: " + who,
                "wait until it has ended, or end that process");
    }

    /**
     * Writes who has the lock. The old text is overwritten, which needs no space, so the identifier survives a full disk. Then
     * other processes only learn less about this one.
     */
    private static void say(FileChannel channel, String id, Instant now) {
        String text = id + "\nprocess " + ProcessHandle.current().pid() + ", since "
                + now.truncatedTo(ChronoUnit.SECONDS) + "\n";
        try {
            channel.truncate(channel.write(StandardCharsets.UTF_8.encode(text), 0));
        } catch (IOException fullDisk) {
            return;
        }
    }

    private static FileChannel open(Path directory, Path file) throws IOException {
        FileOwner.makeDirectories(
                directory, null, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        boolean isNew = Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
        FileChannel channel = FileChannel.open(
                file,
                Set.<OpenOption>of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        FileOwner owner = isNew ? FileOwner.ofNewFilesIn(directory) : null;
        if (owner != null) {
            owner.take(file);
        }
        return channel;
    }

    private static String read(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MOST_BYTES);
        channel.read(bytes, 0);
        return StandardCharsets.UTF_8.decode(bytes.flip()).toString();
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    String id() {
        return id;
    }

    /** The file stays, since another process may be looking at it. */
    @Override
    public void close() throws IOException {
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            HELD.remove(file);
        }
    }
}
