package io.tidemark.pipeline.daemon.protocol;

import io.tidemark.pipeline.base.host.MountedDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The files as a caller sees them. In another mount namespace, as under systemd or in a container, the same path can lead to another
 * disk. The methods block. Source: proc(5).
 */
public final class CallerView {
    private static final Path SELF = Path.of("/proc/self");
    private static final Path ROOT = Path.of("/");
    private static final int MOST_LINKS = 40;

    private final Path process;

    private CallerView(Path process) {
        this.process = process;
    }

    /** Returns empty if the caller's process cannot be seen, or if its number means another process here. */
    public static Optional<CallerView> of(Call call) {
        Path process = Path.of("/proc", Long.toString(call.process()));
        try {
            return call.place().isAt(process.resolve("cwd")) ? Optional.of(new CallerView(process)) : Optional.empty();
        } catch (IOException hidden) {
            return Optional.empty();
        }
    }

    /** Whether every path means the same for both processes. */
    public boolean isOurs() {
        try {
            return Files.readSymbolicLink(process.resolve("ns/mnt"))
                            .equals(Files.readSymbolicLink(SELF.resolve("ns/mnt")))
                    && Files.isSameFile(process.resolve("root"), ROOT);
        } catch (IOException notKnown) {
            return false;
        }
    }

    /**
     * Whether both see the same under an absolute path, or both see nothing. Two containers of one image have their own inodes for
     * its files, so files count as the same if size and time are.
     */
    public boolean shares(Path path) {
        try {
            Path theirs = resolved(path);
            if (!Files.exists(path) || !Files.exists(theirs)) {
                return Files.exists(path) == Files.exists(theirs);
            }
            BasicFileAttributes here = Files.readAttributes(path, BasicFileAttributes.class);
            BasicFileAttributes there = Files.readAttributes(theirs, BasicFileAttributes.class);
            boolean same = Objects.equals(here.fileKey(), there.fileKey());
            return here.isDirectory()
                    ? same && (Files.isWritable(path) || !Files.isWritable(theirs))
                    : same
                            || here.size() == there.size()
                                    && here.lastModifiedTime().equals(there.lastModifiedTime());
        } catch (IOException notKnown) {
            return false;
        }
    }

    /** Follows links step by step, because the kernel would begin an absolute one at the daemon's root. */
    private Path resolved(Path path) throws IOException {
        Path root = process.resolve("root");
        Path reached = root;
        List<Path> left = new ArrayList<>();
        path.forEach(left::add);
        for (int links = 0; !left.isEmpty(); ) {
            Path next = reached.resolve(left.remove(0)).normalize();
            if (next.getNameCount() <= root.getNameCount()) {
                reached = root;
            } else if (!Files.isSymbolicLink(next)) {
                reached = next;
            } else if (++links > MOST_LINKS) {
                throw new IOException("too many links in " + path);
            } else {
                Path target = Files.readSymbolicLink(next);
                reached = target.isAbsolute() ? root : reached;
                for (int i = 0; i < target.getNameCount(); i++) {
                    left.add(i, target.getName(i));
                }
            }
        }
        return reached;
    }

    /** Whether the lists of mounts give both the same place for a path. This follows no link, and does not touch a disk that hangs. */
    public boolean sharesMount(Path path) {
        try {
            return MountedDirectories.source(process.resolve("mountinfo"), path)
                    .equals(MountedDirectories.source(MountedDirectories.MOUNTED, path));
        } catch (IOException notKnown) {
            return false;
        }
    }
}
