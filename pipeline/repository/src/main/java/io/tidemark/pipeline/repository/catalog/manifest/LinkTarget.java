package io.tidemark.pipeline.repository.catalog.manifest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The target of a symbolic link, absolute or relative: 1 to 4,096 bytes without NUL. Its text form is escaped like that of
 * paths.
 */
public final class LinkTarget {
    private final byte[] raw;

    private LinkTarget(byte[] raw) {
        this.raw = raw;
        if (raw.length == 0 || raw.length > PathBytes.MAX_BYTES) {
            throw new IllegalArgumentException("not a link target: " + raw.length + " bytes");
        }
        for (byte b : raw) {
            if (b == 0) {
                throw new IllegalArgumentException("not a link target: '" + PathBytes.escape(raw) + "' has a NUL");
            }
        }
    }

    public static LinkTarget ofBytes(byte[] raw) {
        return new LinkTarget(raw.clone());
    }

    /** Returns a target for an absolute path on this machine. */
    public static LinkTarget of(Path absolute) {
        return new LinkTarget(PathBytes.of(absolute));
    }

    /** Reads a link on disk, with exactly the bytes of its target. */
    public static LinkTarget ofLink(Path link) throws IOException {
        Path target = Files.readSymbolicLink(link);
        byte[] absolute = PathBytes.of(target);
        if (target.isAbsolute()) {
            return new LinkTarget(absolute);
        }
        // Java gives the bytes of absolute paths only. So this cuts the working directory off again.
        int start = PathBytes.of(Path.of("")).length;
        int slash = start == 1 ? 1 : start + 1;
        return new LinkTarget(Arrays.copyOfRange(absolute, slash, absolute.length));
    }

    /**
     * Parses the form that {@link #toString} returns.
     *
     * @throws IllegalArgumentException naming the target and the reason
     */
    public static LinkTarget parse(String escaped) {
        try {
            return new LinkTarget(PathBytes.unescape(escaped));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not a link target: '" + escaped + "': " + e.getMessage(), e);
        }
    }

    public boolean isAbsolute() {
        return raw[0] == '/';
    }

    /**
     * Returns the target on this machine.
     *
     * @throws IllegalStateException if the target is relative
     */
    public Path toPath() {
        if (!isAbsolute()) {
            throw new IllegalStateException("relative link target '" + this + "' taken for an absolute one");
        }
        return PathBytes.toPath(raw);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LinkTarget target && Arrays.equals(raw, target.raw);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(raw);
    }

    /** Returns the escaped form, which {@link #parse} reads. */
    @Override
    public String toString() {
        return PathBytes.escape(raw);
    }
}
