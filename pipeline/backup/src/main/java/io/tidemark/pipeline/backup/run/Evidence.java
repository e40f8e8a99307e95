package io.tidemark.pipeline.backup.run;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;

/** What is remembered of an entry when it is read, to compare it with its source at the end of the backup. */
public sealed interface Evidence {
    /** For a stopped directory: what the file system said when the entry was read. */
    record Untouched(FileStat stat) implements Evidence {
        @Override
        public Kind kind() {
            return Kind.UNTOUCHED;
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeLong(stat.device());
            out.writeLong(stat.inode());
            out.writeInt(stat.mode());
            out.writeLong(stat.size());
            out.writeLong(stat.modified().getEpochSecond());
            out.writeInt(stat.modified().getNano());
            out.writeLong(stat.changed().getEpochSecond());
            out.writeInt(stat.changed().getNano());
        }

        static Untouched readFrom(DataInputStream in) throws IOException {
            return new Untouched(new FileStat(
                    in.readLong(),
                    in.readLong(),
                    in.readInt(),
                    in.readLong(),
                    Instant.ofEpochSecond(in.readLong(), in.readInt()),
                    Instant.ofEpochSecond(in.readLong(), in.readInt())));
        }
    }

    /**
     * For a running server: size and checksum, either of what arrived or of what the server's manifest says.
     *
     * @param size in bytes
     * @param crc32c of the bytes
     */
    record Sent(long size, int crc32c) implements Evidence {
        public static final Sent NOTHING = new Sent(0, 0);

        @Override
        public Kind kind() {
            return Kind.SENT;
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeLong(size);
            out.writeInt(crc32c);
        }

        @Override
        public String toString() {
            return size + " bytes with CRC-32C " + Integer.toHexString(crc32c);
        }

        static Sent readFrom(DataInputStream in) throws IOException {
            return new Sent(in.readLong(), in.readInt());
        }
    }

    /** For a file of a running server that was read in part, so that its checksum is not known. */
    record Sized(long size) implements Evidence {
        @Override
        public Kind kind() {
            return Kind.SIZED;
        }

        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeLong(size);
        }
    }

    enum Kind {
        UNTOUCHED,
        SENT,
        SIZED
    }

    Kind kind();

    /** Writes the fields without the kind. */
    void writeTo(DataOutputStream out) throws IOException;

    /** Writes the kind, then the fields. */
    static void write(Evidence evidence, DataOutputStream out) throws IOException {
        out.writeByte(evidence.kind().ordinal());
        evidence.writeTo(out);
    }

    static Evidence read(DataInputStream in) throws IOException {
        return switch (Kind.values()[in.readByte()]) {
            case UNTOUCHED -> Untouched.readFrom(in);
            case SENT -> Sent.readFrom(in);
            case SIZED -> new Sized(in.readLong());
        };
    }
}
