package io.tidemark.pipeline.repository.catalog.manifest;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The path of a file relative to the data directory; files of a tablespace have paths below {@code pg_tblspc/<oid>/}. A path
 * has 1 to 4,096 bytes. No part of it may be empty, {@code .} or {@code ..}, or contain a NUL. Paths are bytes, not text: they
 * are compared and sorted as unsigned bytes.
 */
public final class FilePath implements Comparable<FilePath> {
    private final byte[] raw;

    private FilePath(byte[] raw) {
        this.raw = raw;
        String fault = faultOf(raw);
        if (!fault.isEmpty()) {
            throw new IllegalArgumentException(
                    "not a path below the data directory: '" + PathBytes.escape(raw) + "' " + fault);
        }
    }

    /** @throws IllegalArgumentException naming the path and the reason */
    public static FilePath ofBytes(byte[] raw) {
        return new FilePath(raw.clone());
    }

    /** Returns the path for a text without escapes, such as {@code global/pg_control}. */
    public static FilePath of(String text) {
        return new FilePath(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Parses the form that {@link #toString} returns.
     *
     * @throws IllegalArgumentException naming the path and the reason
     */
    public static FilePath parse(String escaped) {
        byte[] raw;
        try {
            raw = PathBytes.unescape(escaped);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not a path: '" + escaped + "' is " + e.getMessage(), e);
        }
        return new FilePath(raw);
    }

    /** Returns the name of a directory's entry, with exactly the bytes it has on disk. */
    public static FilePath nameOf(Path entry) {
        byte[] whole = PathBytes.of(entry);
        int start = whole.length;
        while (start > 0 && whole[start - 1] != '/') {
            start--;
        }
        return new FilePath(Arrays.copyOfRange(whole, start, whole.length));
    }

    /** Returns the path of an entry below {@code root}, relative to it. */
    public static FilePath relativeTo(Path root, Path below) {
        FilePath path = null;
        for (int i = root.getNameCount() + 1; i <= below.getNameCount(); i++) {
            Path part = root.resolve(root.relativize(below).subpath(0, i - root.getNameCount()));
            FilePath name = nameOf(part);
            path = path == null ? name : path.child(name);
        }
        if (path == null) {
            throw new IllegalStateException(below + " taken for something in " + root);
        }
        return path;
    }

    /** Returns the path of {@code below} in this directory. */
    public FilePath child(FilePath below) {
        byte[] joined = Arrays.copyOf(raw, raw.length + 1 + below.raw.length);
        joined[raw.length] = '/';
        System.arraycopy(below.raw, 0, joined, raw.length + 1, below.raw.length);
        return new FilePath(joined);
    }

    /** Returns the path of a file in this directory. */
    public FilePath child(String name) {
        return child(of(name));
    }

    /**
     * Returns the file on disk. All bytes of the path are kept, whatever the locale.
     *
     * @param root the data directory
     */
    public Path under(Path root) {
        byte[] start = PathBytes.of(root);
        boolean atRoot = start.length == 1;
        byte[] joined = Arrays.copyOf(start, start.length + (atRoot ? 0 : 1) + raw.length);
        int at = start.length;
        if (!atRoot) {
            joined[at++] = '/';
        }
        System.arraycopy(raw, 0, joined, at, raw.length);
        return PathBytes.toPath(joined);
    }

    /** Whether this path lies below {@code directory}, at any depth. */
    public boolean isBelow(FilePath directory) {
        int length = directory.raw.length;
        return raw.length > length + 1 && raw[length] == '/' && Arrays.equals(raw, 0, length, directory.raw, 0, length);
    }

    /** Whether this path lies in {@code directory} itself. */
    public boolean isDirectlyBelow(FilePath directory) {
        return isBelow(directory) && lastSlash() == directory.raw.length;
    }

    /** Whether this path is in the data directory itself. */
    public boolean isAtTop() {
        return lastSlash() < 0;
    }

    /**
     * Returns the last part, decoded as Latin-1. That is enough to compare it with PostgreSQL's own file names, which are
     * ASCII.
     */
    public String name() {
        int start = lastSlash() + 1;
        return new String(raw, start, raw.length - start, StandardCharsets.ISO_8859_1);
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return raw.clone();
    }

    @Override
    public int compareTo(FilePath other) {
        return Arrays.compareUnsigned(raw, other.raw);
    }

    /** Whether all possible paths below this one sort before {@code path}. */
    boolean allEntriesBefore(FilePath path) {
        return !path.isBelow(this) && Arrays.compareUnsigned(withSlash(), path.raw) < 0;
    }

    private byte[] withSlash() {
        byte[] joined = Arrays.copyOf(raw, raw.length + 1);
        joined[raw.length] = '/';
        return joined;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FilePath path && Arrays.equals(raw, path.raw);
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

    private int lastSlash() {
        int at = raw.length - 1;
        while (at >= 0 && raw[at] != '/') {
            at--;
        }
        return at;
    }

    private static String faultOf(byte[] raw) {
        if (raw.length == 0) {
            return "is empty";
        }
        if (raw.length > PathBytes.MAX_BYTES) {
            return "has more than " + PathBytes.MAX_BYTES + " bytes";
        }
        if (raw[0] == '/') {
            return "is absolute";
        }
        int start = 0;
        for (int i = 0; i <= raw.length; i++) {
            if (i < raw.length && raw[i] == 0) {
                return "has a NUL";
            }
            if (i == raw.length || raw[i] == '/') {
                int length = i - start;
                if (length == 0) {
                    return "has an empty part";
                }
                if (raw[start] == '.' && (length == 1 || length == 2 && raw[start + 1] == '.')) {
                    return "has a part '.' or '..'";
                }
                start = i + 1;
            }
        }
        return "";
    }
}
