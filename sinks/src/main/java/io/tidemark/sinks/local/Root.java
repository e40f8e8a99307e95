package io.tidemark.sinks.local;

import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnavailable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The root directory of a store, and the files and directories below it. The methods block.
 *
 * <p>They follow no symbolic links below the root: every directory on the way to a name is checked before use. An attacker
 * could still replace a directory by a link right after the check. But this needs write access to the repository, with which he
 * could delete it anyway.
 */
final class Root {

    static final FileAttribute<Set<PosixFilePermission>> DIRECTORY_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    static final FileAttribute<Set<PosixFilePermission>> FILE_MODE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /**
     * The most directories that are remembered in {@link #durable}. Then the set is emptied, and they are synchronised once
     * more.
     */
    private static final int MOST_REMEMBERED = 4096;

    private final Path path;
    private final Path temporary;

    /**
     * Directories that are known to be durable, with all directories above them up to the root. This only saves calls of fsync.
     */
    private final Set<Path> durable = ConcurrentHashMap.newKeySet();

    Root(Path path) {
        this.path = path.toAbsolutePath().normalize();
        this.temporary = this.path.resolve(".tmp");
    }

    Path path() {
        return path;
    }

    Path temporary() {
        return temporary;
    }

    Path file(ObjectName name) {
        return path.resolve(name.value());
    }

    /**
     * Returns the identity of the root directory. If the root is missing, its mount has probably gone away, so this fails
     * instead of treating the store as empty.
     */
    Object identity() {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (!attributes.isDirectory()) {
                throw new StoreUnavailable("open " + path + ": the repository's root is not a directory", null);
            }
            return Objects.requireNonNullElse(attributes.fileKey(), path);
        } catch (NoSuchFileException e) {
            throw new StoreUnavailable(
                    "open " + path
                            + ": the repository's directory does not exist\nHINT: is it mounted? Only `tidemark init` creates it",
                    e);
        } catch (IOException e) {
            throw FileFailure.of("open", path, e);
        }
    }

    /** Checks that the root is still the same directory. Only then does a name that was not found count as absent. */
    void requireSame(Object identity) {
        if (!identity().equals(identity)) {
            throw new StoreUnavailable("open " + path + ": the repository's root was replaced meanwhile", null);
        }
    }

    /** Returns the attributes of a name, or nothing if it does not exist. Fails if a parent of the name is not a directory. */
    Optional<BasicFileAttributes> attributesOf(ObjectName name) throws IOException {
        for (Path directory = path, way = path.relativize(file(name)); ; ) {
            Path part = directory.resolve(way.getName(0));
            BasicFileAttributes attributes = attributes(part);
            if (attributes == null) {
                return Optional.empty();
            }
            if (way.getNameCount() == 1) {
                return Optional.of(attributes);
            }
            checkDirectory(part, attributes);
            directory = part;
            way = way.subpath(1, way.getNameCount());
        }
    }

    /** Creates the directories that a name needs. The root itself is never created. */
    void makeParents(ObjectName name) throws IOException {
        Path directory = path;
        Path parents = path.relativize(file(name)).getParent();
        if (parents != null) {
            for (Path part : parents) {
                directory = directory.resolve(part);
                makeDirectory(directory);
            }
        }
    }

    /** Returns the owner for files that are created here; null if nothing needs to change. */
    @Nullable
    FileOwner owner() throws IOException {
        return FileOwner.ofNewFilesIn(path);
    }

    void makeDirectory(Path directory) throws IOException {
        FileOwner owner = owner();
        BasicFileAttributes attributes = attributes(directory);
        if (attributes == null) {
            durable.remove(directory);
            try {
                if (owner == null) {
                    Files.createDirectory(directory, DIRECTORY_MODE);
                } else {
                    owner.makeDirectory(directory, DIRECTORY_MODE);
                }
                return;
            } catch (FileAlreadyExistsException e) {
                // Another writer was faster. That is fine if it has created a directory.
                attributes = Files.readAttributes(directory, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            }
        }
        checkDirectory(directory, attributes);
        if (owner != null) {
            owner.takeFromRoot(directory);
        }
    }

    /**
     * Makes a new entry of {@code directory} durable, and all directories above it. They may be new, too: made by this writer,
     * by another one that has not synchronised them yet, or by one that was killed.
     */
    void makeDurable(Path directory) {
        synchronise(directory);
        if (!durable.contains(directory)) {
            synchroniseParents(directory);
        }
    }

    /** As {@link #makeDurable}, but synchronises the directories above even if they are remembered as durable. */
    void makeDurableAnew(Path directory) {
        synchronise(directory);
        synchroniseParents(directory);
    }

    private void synchroniseParents(Path directory) {
        for (Path above = directory; !above.equals(path); ) {
            above = Objects.requireNonNull(above.getParent());
            synchronise(above);
        }
        if (durable.size() >= MOST_REMEMBERED) {
            durable.clear();
        }
        durable.add(directory);
    }

    static void synchronise(Path directory) {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            throw FileFailure.ofFeature("fsync directory", directory, e);
        }
    }

    static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private static void checkDirectory(Path directory, BasicFileAttributes attributes) {
        if (!attributes.isDirectory()) {
            throw new DamagedObject(
                    "open " + directory + ": " + (attributes.isSymbolicLink() ? "a link" : "a file")
                            + " where a repository has a directory",
                    null);
        }
    }
}
