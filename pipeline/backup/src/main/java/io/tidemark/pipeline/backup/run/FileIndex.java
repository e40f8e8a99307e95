package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Remembers in about eighty bytes a file what an earlier backup has of it. Files are found by a hash of their path. If two
 * paths have the same hash, the later entry is returned for both. That does no harm: pages are compared before they are used,
 * and a file is only skipped if its stamp matches too. Filled by one thread, then read by any.
 */
final class FileIndex {
    private static final int FIRST_ROOM = 1 << 10;

    /** A buffer has at most 2 GiB. Files beyond three quarters of this number are not remembered, and so are stored again. */
    private static final int MOST_ROOM = 1 << 25;
    /** Start value of FNV-1a. The last step of MurmurHash3 then spreads the bits. */
    private static final long FIRST_HASH = 0xcbf29ce484222325L;

    // Where the values of a file are in its place. Pack 0 marks a free place.
    private static final int HASH = 0;
    private static final int OFFSET = 8;
    private static final int STAMP = 16;
    private static final int PACK = 24;
    private static final int STORED_LENGTH = 28;
    private static final int LENGTH = 32;
    private static final int CHECKSUM = 36;
    private static final int KIND = 40;
    private static final int SOUND = 44;
    private static final int PLACE_BYTES = 48;

    private ByteBuffer table = ByteBuffer.allocate(FIRST_ROOM * PLACE_BYTES);
    private int size;

    /**
     * What the index knows of a file.
     *
     * @param layout where its layout is stored
     * @param stamp hash of what the file system said of it; 0 if that is unknown or must not be trusted
     * @param crc32c of the file's bytes, if it has a stamp
     * @param kind further properties, as a number that the code which fills the index defines
     * @param sound see {@link #sound}; 0 if none of its pages may be taken over without reading it
     */
    record Entry(ChunkReference layout, long stamp, int crc32c, int kind, int sound) {
        Entry(ChunkReference layout, long stamp, int crc32c, int kind) {
            this(layout, stamp, crc32c, kind, 0);
        }

        /** For a file that has to be read again. */
        static Entry of(ChunkReference layout) {
            return new Entry(layout, 0, 0, 0);
        }
    }

    /**
     * Blocks if the index has to grow.
     *
     * @param hash see {@link #hash}
     */
    void put(long hash, Entry entry, IndexRoom room) {
        int places = table.capacity() / PLACE_BYTES;
        if (4L * size >= 3L * places) {
            if (places == MOST_ROOM) {
                return;
            }
            grow(room.take(2 * table.capacity()));
        }
        store(hash, entry);
    }

    /** Makes the new backup read a file, even if nobody has touched it. */
    void forgetStamp(long hash) {
        table.putLong(place(hash) + STAMP, 0);
    }

    void forgetStamps() {
        for (int place = 0; place < table.capacity(); place += PLACE_BYTES) {
            table.putLong(place + STAMP, 0);
        }
    }

    @Nullable
    Entry find(FilePath path) {
        int place = place(hash(path));
        return table.getInt(place + PACK) == 0 ? null : at(table, place);
    }

    private static Entry at(ByteBuffer table, int place) {
        return new Entry(
                new ChunkReference(
                        table.getInt(place + PACK),
                        table.getLong(place + OFFSET),
                        table.getInt(place + STORED_LENGTH),
                        table.getInt(place + LENGTH)),
                table.getLong(place + STAMP),
                table.getInt(place + CHECKSUM),
                table.getInt(place + KIND),
                table.getInt(place + SOUND));
    }

    private void store(long hash, Entry entry) {
        int place = place(hash);
        size += table.getInt(place + PACK) == 0 ? 1 : 0;
        table.putLong(place + HASH, hash)
                .putLong(place + OFFSET, entry.layout().offset())
                .putLong(place + STAMP, entry.stamp())
                .putInt(place + PACK, entry.layout().pack())
                .putInt(place + STORED_LENGTH, entry.layout().storedLength())
                .putInt(place + LENGTH, entry.layout().length())
                .putInt(place + CHECKSUM, entry.crc32c())
                .putInt(place + KIND, entry.kind())
                .putInt(place + SOUND, entry.sound());
    }

    /** Returns the position of the hash in the table, or of the free place where it belongs. */
    private int place(long hash) {
        int mask = table.capacity() / PLACE_BYTES - 1;
        int number = (int) (hash ^ hash >>> 32) & mask;
        while (table.getInt(number * PLACE_BYTES + PACK) != 0 && table.getLong(number * PLACE_BYTES + HASH) != hash) {
            number = number + 1 & mask;
        }
        return number * PLACE_BYTES;
    }

    private void grow(ByteBuffer larger) {
        ByteBuffer old = table;
        table = larger;
        size = 0;
        for (int place = 0; place < old.capacity(); place += PLACE_BYTES) {
            if (old.getInt(place + PACK) != 0) {
                store(old.getLong(place + HASH), at(old, place));
            }
        }
    }

    /** Returns the number by which a file is found. */
    static long hash(FilePath path) {
        long hash = FIRST_HASH;
        for (byte next : path.bytes()) {
            hash = (hash ^ next & 0xff) * 0x100000001b3L;
        }
        return spread(hash);
    }

    /** Returns a number that says that a file was stored in this state without any fault. It is a second hash of the path too, and never 0. */
    static int sound(FilePath path, FileState state) {
        CRC32C crc = new CRC32C();
        crc.update(path.bytes());
        return (int) crc.getValue() << 2 | state.ordinal() + 1;
    }

    /** Returns a hash of the values, which is never 0. */
    static long stamp(long... values) {
        long hash = FIRST_HASH;
        for (long value : values) {
            hash = spread(hash ^ value) * 31;
        }
        return hash == 0 ? 1 : hash;
    }

    private static long spread(long hash) {
        long mixed = (hash ^ hash >>> 33) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ mixed >>> 33) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ mixed >>> 33;
    }
}
