package io.tidemark.sinks.local;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The user and group to whom root gives the files that it creates. PostgreSQL's own user archives and restores. If an
 * administrator's command left directories of root behind, PostgreSQL could do neither. The methods block.
 *
 * <p>They follow no symbolic links, and the kernel keeps other users from making hard links to root's files ({@code
 * fs.protected_hardlinks}).
 */
public record FileOwner(UserPrincipal user, GroupPrincipal group) {
    private static final int ROOT = 0;
    private static final int UNKNOWN = -1;
    private static final int CALLER = caller();

    /**
     * Returns the owner for files that this process creates in a directory. Null if nothing needs to change, because this
     * process does not run as root or because the directory belongs to root.
     */
    public static @Nullable FileOwner ofNewFilesIn(Path directory) throws IOException {
        if (CALLER != ROOT) {
            return null;
        }
        PosixFileAttributes attributes = Files.readAttributes(directory, PosixFileAttributes.class);
        return isRoots(directory) ? null : new FileOwner(attributes.owner(), attributes.group());
    }

    private static boolean isRoots(Path path, LinkOption... options) throws IOException {
        return Files.getAttribute(path, "unix:uid", options) instanceof Integer uid && uid == ROOT;
    }

    /** Returns the effective user of this process. */
    public static int ofThisProcess() throws IOException {
        if (CALLER == UNKNOWN) {
            throw new IOException("/proc/self/status cannot be read, or has no line Uid");
        }
        return CALLER;
    }

    /**
     * Reads the second number of the line {@code Uid:}. The owner of /proc/self would not do: it is root for processes that are
     * not dumpable.
     */
    private static int caller() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
                if (line.startsWith("Uid:")) {
                    return Integer.parseInt(line.split("\t", -1)[2]);
                }
            }
            return UNKNOWN;
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    /** Gives a file, a symbolic link or a directory to this owner. */
    public void take(Path made) throws IOException {
        take(Files.getFileAttributeView(made, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS));
    }

    /** As {@link #take(Path)}, for a file that was opened by other means than its path. */
    public void take(PosixFileAttributeView made) throws IOException {
        // Set the group first: as long as the user has not changed, the old owner keeps access if the second call
        // fails.
        made.setGroup(group);
        made.setOwner(user);
    }

    /** Gives a directory to this owner if it belongs to root, because the repository may have got its owner without chown -R. */
    void takeFromRoot(Path directory) throws IOException {
        if (Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS) instanceof Integer uid
                && uid == ROOT) {
            take(directory);
        }
    }

    /**
     * Creates a directory with this owner. It gets its name only after it has its owner: if this process were killed in
     * between, nobody else could use a directory of root.
     *
     * @throws FileAlreadyExistsException if the name is taken
     */
    void makeDirectory(Path directory, FileAttribute<?> mode) throws IOException {
        Path made = Files.createTempDirectory(
                directory.toAbsolutePath().getParent(), "." + directory.getFileName() + ".", mode);
        try {
            take(made);
            Files.move(made, directory, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            Files.deleteIfExists(made);
            if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
                throw new FileAlreadyExistsException(directory.toString());
            }
            throw e;
        }
    }

    /**
     * Creates a directory, and missing directories above it.
     *
     * @param served the data directory whose owner gets the new directories if root creates them. If it is null, missing or
     *     root's own, they go to the owner of the directory in which the first one is created
     * @return the created directories, the uppermost first
     */
    public static Collection<Path> makeDirectories(Path directory, @Nullable Path served, FileAttribute<?> mode)
            throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        Path at = directory.toAbsolutePath();
        while (at != null && !Files.exists(at)) {
            missing.push(at);
            at = at.getParent();
        }
        FileOwner owner = served == null || !Files.exists(served) ? null : ofNewFilesIn(served);
        if (owner == null && at != null) {
            owner = ofNewFilesIn(at);
        }
        for (Path each : missing) {
            try {
                if (owner == null) {
                    Files.createDirectory(each, mode);
                } else {
                    owner.makeDirectory(each, mode);
                }
            } catch (FileAlreadyExistsException another) {
                // Another process was faster. That is fine if it has created a directory.
                if (!Files.isDirectory(each)) {
                    throw another;
                }
            }
        }
        return missing;
    }
}
