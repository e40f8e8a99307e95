package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Writes files below one directory, and never outside of it. It opens each part of a path without following links ({@code
 * openat} with {@code O_NOFOLLOW}). All paths from a manifest become files here. Blocks: for the scheduler of files.
 */
public final class SafeDirectory {
    private static final Set<PosixFilePermission> OWNER_FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> OWNER_DIRECTORY = PosixFilePermissions.fromString("rwx------");
    private static final Set<OpenOption> NEW =
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    private static final Set<OpenOption> OVER = Set.of(
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING,
            LinkOption.NOFOLLOW_LINKS);

    private static final Set<OpenOption> TO_SYNC = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
    private static final Set<OpenOption> AS_IT_IS = Set.of(
            StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);

    private final Path base;
    private final DirectoryState start;
    private final WritingGate gate;
    private final FileMode smallFiles;

    /** Makes files that only their owner can read, and is not part of a running restore. */
    public SafeDirectory(Path base, DirectoryState start) {
        this(base, start, new WritingGate(), new FileMode(0600));
    }

    /**
     * @param gate no file is changed any more when this gate is shut
     * @param smallFiles the mode of files that {@link #write} makes
     */
    public SafeDirectory(Path base, DirectoryState start, WritingGate gate, FileMode smallFiles) {
        this.base = base;
        this.start = start;
        this.gate = gate;
        this.smallFiles = smallFiles;
    }

    /** An open file that is being written. Closing it also closes its directory. */
    static final class OpenFile implements AutoCloseable, PageSink {
        private final SecureDirectoryStream<Path> parent;
        private final Path name;
        private final FileChannel channel;
        private final DirectWriter pastCache;
        private final WritingGate gate;
        private final long found;

        private OpenFile(SecureDirectoryStream<Path> parent, Path name, FileChannel channel, WritingGate gate)
                throws IOException {
            this.parent = parent;
            this.name = name;
            this.channel = channel;
            this.pastCache = new DirectWriter(parent, name);
            this.gate = gate;
            this.found = channel.size();
        }

        /** The length of the file when it was opened; 0 for a new file. */
        long found() {
            return found;
        }

        /** Fills a buffer from a position of the file, and returns it ready for reading. The file must be long enough. */
        ByteBuffer read(ByteBuffer into, long at) throws IOException {
            while (into.hasRemaining()) {
                if (channel.read(into, at + into.position()) < 0) {
                    throw new IOException("'" + name + "' is shorter than it was: somebody else is writing there");
                }
            }
            return into.flip();
        }

        @Override
        public void write(ByteBuffer from, long at) throws IOException {
            gate.through(() -> {
                long position = pastCache.write(from, at);
                while (from.hasRemaining()) {
                    position += channel.write(from, position);
                }
                return position;
            });
        }

        /** Sets mode and time. Nothing is durable before {@link SafeDirectory#sync(OpenParent, FilePath)}. */
        void settle(FileMode mode, Instant modified) throws IOException {
            gate.through(() -> {
                SafeDirectory.settle(parent, name, mode, modified);
                return mode;
            });
        }

        private void permit(FileMode mode) throws IOException {
            attributes().setPermissions(fileMode(mode));
        }

        private PosixFileAttributeView attributes() {
            return parent.getFileAttributeView(name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        }

        @Override
        public void close() throws IOException {
            try (SecureDirectoryStream<Path> closed = parent;
                    FileChannel alsoClosed = channel;
                    DirectWriter closedFirst = pastCache) {
                return;
            }
        }
    }

    /** Returns the rights that PostgreSQL needs: the owner's, and the group's if the backup had them. Never set-id bits. */
    private static Set<PosixFilePermission> fileMode(FileMode mode) {
        Set<PosixFilePermission> permissions = EnumSet.copyOf(OWNER_FILE);
        permissions.addAll(new FileMode(mode.bits() & 0750).permissions());
        return permissions;
    }

    private static Set<PosixFilePermission> directoryMode(FileMode mode) {
        Set<PosixFilePermission> permissions = EnumSet.copyOf(OWNER_DIRECTORY);
        permissions.addAll(new FileMode(mode.bits() & 0750).permissions());
        return permissions;
    }

    /** @throws IOException if the file exists already, or if a part of the path is not a directory */
    OpenFile create(FilePath path) throws IOException {
        return gate.through(() -> opened(path, start == DirectoryState.FRESH ? NEW : OVER));
    }

    private OpenFile opened(FilePath path, Set<OpenOption> options) throws IOException {
        Path file = path.under(base);
        SecureDirectoryStream<Path> parent = parentOf(file);
        try {
            return new OpenFile(parent, file.getFileName(), channel(parent, file, path, options), gate);
        } catch (IOException | RuntimeException e) {
            parent.close();
            throw e;
        }
    }

    private FileChannel channel(SecureDirectoryStream<Path> parent, Path file, FilePath path, Set<OpenOption> options)
            throws IOException {
        Path name = file.getFileName();
        if (start != DirectoryState.FRESH) {
            requireFileOrNothing(parent, name, path);
        }
        if (start == DirectoryState.STOPPED_CLUSTER && hasOtherName(file)) {
            parent.deleteFile(name);
        }
        return (FileChannel) parent.newByteChannel(name, options, PosixFilePermissions.asFileAttribute(OWNER_FILE));
    }

    /** Writes a whole file with its mode and time. Nothing is durable before {@link #sync(OpenParent, FilePath)}. */
    void write(OpenParent open, FilePath path, ByteBuffer content, FileMode mode, Instant modified) throws IOException {
        gate.through(() -> {
            Path file = path.under(base);
            SecureDirectoryStream<Path> parent = open.of(file, this::parentOf);
            try (FileChannel channel = channel(parent, file, path, start == DirectoryState.FRESH ? NEW : OVER)) {
                while (content.hasRemaining()) {
                    channel.write(content);
                }
            }
            settle(parent, file.getFileName(), mode, modified);
            return path;
        });
    }

    private static void settle(SecureDirectoryStream<Path> parent, Path name, FileMode mode, Instant modified)
            throws IOException {
        PosixFileAttributeView view =
                parent.getFileAttributeView(name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        view.setPermissions(fileMode(mode));
        view.setTimes(FileTime.from(modified), FileTime.from(modified), null);
    }

    /**
     * Opens an existing file whose right pages may stay, and cuts it to the length. Only over a stopped cluster; otherwise
     * makes a new file. A file with several hard links, as in a snapshot that consists of links, is replaced, so that the
     * snapshot stays as it is.
     */
    OpenFile reuse(FilePath path, long size) throws IOException {
        if (start != DirectoryState.STOPPED_CLUSTER) {
            return create(path);
        }
        return gate.through(() -> {
            OpenFile open = opened(path, AS_IT_IS);
            if (open.found() > size) {
                open.channel.truncate(size);
            }
            return open;
        });
    }

    /** Makes a closed file durable. If the kernel could not write a part of it earlier, the error is reported here. */
    void sync(OpenParent open, FilePath path) throws IOException {
        gate.through(() -> {
            Path file = path.under(base);
            try (SeekableByteChannel channel =
                    open.of(file, this::parentOf).newByteChannel(file.getFileName(), TO_SYNC)) {
                ((FileChannel) channel).force(true);
                return path;
            }
        });
    }

    /** Writes a small file and makes its content durable. The name in the directory is not durable yet. */
    public void write(FilePath path, byte[] content) throws IOException {
        try (OpenFile file = create(path)) {
            fill(file, content);
        }
    }

    /** Writes a small file over one that this restore has made. */
    public void replace(FilePath path, byte[] content) throws IOException {
        try (OpenFile file = new SafeDirectory(base, DirectoryState.INTERRUPTED, gate, smallFiles).create(path)) {
            fill(file, content);
        }
    }

    private void fill(OpenFile file, byte[] content) throws IOException {
        file.write(ByteBuffer.wrap(content), 0);
        gate.through(() -> {
            file.permit(smallFiles);
            return smallFiles;
        });
        file.channel.force(true);
    }

    private static boolean hasOtherName(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && (Integer) Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS) > 1;
    }

    private static void requireFileOrNothing(SecureDirectoryStream<Path> parent, Path name, FilePath path)
            throws IOException {
        BasicFileAttributes found;
        try {
            found = parent.getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .readAttributes();
        } catch (NoSuchFileException e) {
            return;
        }
        if (!found.isRegularFile()) {
            throw new IOException("'" + path + "' exists, and is not a regular file");
        }
    }

    // the caller closes the stream
    @SuppressWarnings("StreamResourceLeak")
    private SecureDirectoryStream<Path> parentOf(Path file) throws IOException {
        SecureDirectoryStream<Path> at = secure(Files.newDirectoryStream(base));
        Path relative = base.relativize(file);
        for (int i = 0; i < relative.getNameCount() - 1; i++) {
            try (SecureDirectoryStream<Path> above = at) {
                at = above.newDirectoryStream(relative.getName(i), LinkOption.NOFOLLOW_LINKS);
            }
        }
        return at;
    }

    public static SecureDirectoryStream<Path> secure(DirectoryStream<Path> stream) throws IOException {
        if (stream instanceof SecureDirectoryStream<Path> secure) {
            return secure;
        }
        stream.close();
        throw new IOException("this platform has no openat(): files cannot be written safely");
    }

    /** Makes the directory itself if it does not exist. */
    public void createBase() throws IOException {
        makeDirectory(base);
    }

    /** Makes a directory. Its parent must exist. */
    public void createDirectory(FilePath path) throws IOException {
        Path directory = path.under(base);
        requireRealParents(directory);
        makeDirectory(directory);
    }

    private void makeDirectory(Path directory) throws IOException {
        boolean there = Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
        boolean mayBe = start != DirectoryState.FRESH || directory.equals(base);
        if (there && mayBe && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            setMode(directory, OWNER_DIRECTORY);
            return;
        }
        Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER_DIRECTORY));
    }

    /** Makes a link. Replaces a link that an interrupted restore has made. */
    public void createLink(FilePath path, Path target) throws IOException {
        Path link = path.under(base);
        requireRealParents(link);
        if (start != DirectoryState.FRESH && Files.isSymbolicLink(link)) {
            Files.delete(link);
        }
        Files.createSymbolicLink(link, target);
    }

    private void requireRealParents(Path path) throws IOException {
        Path relative = base.relativize(path);
        Path at = base;
        for (int i = 0; i < relative.getNameCount() - 1; i++) {
            at = at.resolve(relative.getName(i));
            if (!Files.isDirectory(at, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException("'" + at + "' is not a directory of this restore");
            }
        }
    }

    /**
     * Sets the final mode of a directory and makes the names in it durable. Must come last, because the mode may forbid
     * writing.
     */
    public void finishDirectory(Path directory, FileMode mode) throws IOException {
        setMode(directory, directoryMode(mode));
        sync(directory);
    }

    /** Removes a directory of this restore with its files and links. It must have no subdirectories. */
    public void removeDirectory(FilePath path) throws IOException {
        Path directory = path.under(base);
        try (SecureDirectoryStream<Path> parent = parentOf(directory)) {
            try (SecureDirectoryStream<Path> inside =
                    parent.newDirectoryStream(directory.getFileName(), LinkOption.NOFOLLOW_LINKS)) {
                removeFiles(inside, "");
            }
            parent.deleteDirectory(directory.getFileName());
        }
    }

    /** Removes the files and links with certain names from a directory of this restore. */
    public void removeFiles(FilePath path, Predicate<String> named) throws IOException {
        Path directory = path.under(base);
        try (SecureDirectoryStream<Path> parent = parentOf(directory);
                SecureDirectoryStream<Path> inside =
                        parent.newDirectoryStream(directory.getFileName(), LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : inside) {
                if (named.test(entry.getFileName().toString())) {
                    inside.deleteFile(entry.getFileName());
                }
            }
        }
    }

    /** Removes the files and links that lie directly in this directory. Links are not followed. */
    public void removeFiles() throws IOException {
        removeFilesBut("");
    }

    // secure() returns the stream that it was given, or closes it
    @SuppressWarnings("StreamResourceLeak")
    public void removeFilesBut(String kept) throws IOException {
        try (SecureDirectoryStream<Path> inside = secure(Files.newDirectoryStream(base))) {
            removeFiles(inside, kept);
        }
    }

    private static void removeFiles(SecureDirectoryStream<Path> directory, String kept) throws IOException {
        for (Path entry : directory) {
            Path name = entry.getFileName();
            boolean nested = directory
                    .getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .readAttributes()
                    .isDirectory();
            if (!nested && !name.toString().equals(kept)) {
                directory.deleteFile(name);
            }
        }
    }

    private static void setMode(Path directory, Set<PosixFilePermission> permissions) throws IOException {
        Files.getFileAttributeView(directory, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setPermissions(permissions);
    }

    public static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            channel.force(true);
        }
    }
}
