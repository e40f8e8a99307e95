package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A manifest line that waits to be sorted, with the evidence for the final check.
 *
 * @param path the sort key
 */
public record SortedEntry(FilePath path, LineBytes line, Evidence evidence) implements Comparable<SortedEntry> {
    /** Approximate heap memory of an entry in addition to its bytes. */
    private static final int OVERHEAD = 200;

    /** The bytes of a line, including the line break. */
    public static final class LineBytes {
        public final byte[] bytes;

        LineBytes(byte[] bytes) {
            this.bytes = bytes;
        }
    }

    public static SortedEntry of(FilePath path, byte[] line, Evidence evidence) {
        return new SortedEntry(path, new LineBytes(line), evidence);
    }

    static SortedEntry readFrom(DataInputStream in) throws IOException {
        FilePath path = FilePath.ofBytes(in.readNBytes(in.readInt()));
        byte[] line = in.readNBytes(in.readInt());
        return of(path, line, Evidence.read(in));
    }

    void writeTo(DataOutputStream out) throws IOException {
        byte[] raw = path.bytes();
        out.writeInt(raw.length);
        out.write(raw);
        out.writeInt(line.bytes.length);
        out.write(line.bytes);
        Evidence.write(evidence, out);
    }

    int heapBytes() {
        return OVERHEAD + line.bytes.length + path.bytes().length;
    }

    @Override
    public int compareTo(SortedEntry other) {
        return path.compareTo(other.path);
    }
}
