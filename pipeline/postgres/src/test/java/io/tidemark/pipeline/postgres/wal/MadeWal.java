package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;

/**
 * Writes WAL record by record and divides it into pages and segments like a server. The first byte is the start of a segment.
 */
public final class MadeWal {
    public static final long SYSTEM = 7_700_000_000_000_000_001L;

    private final int segmentBytes;
    private final int blockBytes;
    private final int magic;
    private final Lsn start;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final List<Lsn> records = new ArrayList<>();
    private int timeline = 1;
    private long system = SYSTEM;
    private Lsn last = Lsn.INVALID;

    private MadeWal(Lsn start, int segmentBytes, int blockBytes, int magic) {
        this.start = start;
        this.segmentBytes = segmentBytes;
        this.blockBytes = blockBytes;
        this.magic = magic;
    }

    /** WAL of PostgreSQL 17 with segments of 1 MiB and blocks of 8 KiB, beginning at 0/100000. */
    public static MadeWal ofDefaults() {
        return of(1 << 20, 8192, 17);
    }

    /**
     * WAL of PostgreSQL 17 with segments of 1 MiB and blocks of 8 KiB.
     *
     * @param segment start of a segment
     */
    public static MadeWal from(Lsn segment) {
        return new MadeWal(segment, 1 << 20, 8192, 0xD116);
    }

    /** Returns WAL that begins where this one ends, after a switch. */
    public MadeWal continued() {
        MadeWal next = new MadeWal(position(), segmentBytes, blockBytes, magic);
        next.last = last;
        return next;
    }

    /** WAL of PostgreSQL 17 with blocks of 8 KiB. */
    public static MadeWal from(Lsn segment, int segmentBytes) {
        return new MadeWal(segment, segmentBytes, 8192, 0xD116);
    }

    /**
     * Like {@link #ofDefaults}, with many transactions. Some records cross pages and segments, and some were cut by a crash.
     *
     * @param bytes the least length
     */
    public static MadeWal ofMuch(Random random, int bytes) {
        Instant noon = Instant.parse("2026-11-22T12:00:00Z");
        MadeWal made = ofDefaults();
        while (made.out.size() < bytes) {
            int xid = 700 + random.nextInt(500);
            Instant time = noon.plusSeconds(made.records.size());
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> made.commit(xid, time);
                case 3 -> made.abort(xid, time);
                case 4 -> made.restorePoint("point " + made.records.size(), time);
                case 5 -> made.dropTable(xid, time, 5, 16430 + xid, 16430 + xid);
                case 6 -> made.abandoned(20_000);
                default -> made.record(10, 0x30, xid, new byte[random.nextInt(400)]);
            }
        }
        return made;
    }

    /** What a record contains about the block that it changes. */
    public enum Change {
        /** An image of the whole page, which replay restores. */
        IMAGE(0x10, 0x02),
        /** An image of the whole page, which replay only compares. */
        COMPARED_IMAGE(0x10, 0x00),
        MADE_ANEW(0x40, 0),
        PART(0x00, 0);

        private final int flags;
        private final int imageFlags;

        Change(int flags, int imageFlags) {
            this.flags = flags;
            this.imageFlags = imageFlags;
        }
    }

    /**
     * Adds a record that changes one block of a relation's main fork.
     *
     * <p>Source: PostgreSQL 17, xlogrecord.h.
     */
    public Lsn change(RelFileLocator relation, int block, Change change) {
        boolean hasImage = (change.flags & 0x10) != 0;
        byte[] bytes = new byte[hasImage ? 25 : 20];
        ByteBuffer header = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        header.put((byte) 0).put((byte) change.flags).putShort((short) 0);
        if (hasImage) {
            header.putShort((short) 8192).putShort((short) 0).put((byte) change.imageFlags);
        }
        header.putInt((int) relation.tablespace())
                .putInt((int) relation.database())
                .putInt((int) relation.relation())
                .putInt(block);
        return parts(0, 0xB0, 0, join(bytes, new byte[hasImage ? 8192 : 0]));
    }

    public static MadeWal of(int segmentBytes, int blockBytes, int major) {
        int magic = switch (major) {
            case 15 -> 0xD110;
            case 16 -> 0xD113;
            case 17 -> 0xD116;
            case 18 -> 0xD118;
            case 19 -> 0xD122;
            default -> throw new IllegalArgumentException("PostgreSQL " + major);
        };
        return new MadeWal(new Lsn(segmentBytes), segmentBytes, blockBytes, magic);
    }

    /** Must be called before the first record. */
    public MadeWal ofSystem(long identifier) {
        system = identifier;
        return this;
    }

    /** Returns the position of the first byte. */
    public Lsn start() {
        return start;
    }

    public byte[] bytes() {
        return out.toByteArray();
    }

    /** Returns the bytes, with zeros to the end of the segment. */
    public byte[] wholeSegments() {
        int length = (out.size() + segmentBytes - 1) / segmentBytes * segmentBytes;
        return Arrays.copyOf(bytes(), length);
    }

    /** Returns the bytes, with zeros to the end of the page. */
    byte[] wholePages() {
        return Arrays.copyOf(bytes(), (out.size() + blockBytes - 1) / blockBytes * blockBytes);
    }

    /** Returns the positions of all complete records. */
    List<Lsn> records() {
        return records;
    }

    public Lsn position() {
        return start.plus(out.size());
    }

    /** Returns the index of a position in the bytes. */
    int at(Lsn lsn) {
        return (int) lsn.distanceFrom(start);
    }

    public void timeline(int value) {
        timeline = value;
    }

    /**
     * Adds the record that ends a backup.
     *
     * @return the backup's end as the server reports it, which is the position after the record
     */
    public Lsn backupEnd(Lsn backupStart) {
        Lsn at = record(0, 0x50, little(8).putLong(backupStart.value()).array());
        int length = (int) position().distanceFrom(at);
        return at.plus((length + 7L) / 8 * 8);
    }

    /** Adds a record that has only main data. */
    public Lsn record(int resourceManager, int info, byte[] mainData) {
        return parts(resourceManager, info, 0, join(mainDataHeader(mainData.length), mainData));
    }

    /** Adds a record of a transaction that has only main data. */
    public Lsn record(int resourceManager, int info, int xid, byte[] mainData) {
        return parts(resourceManager, info, xid, join(mainDataHeader(mainData.length), mainData));
    }

    /** Adds a simple commit. */
    public Lsn commit(int xid, Instant time) {
        return record(1, 0x00, xid, little(8).putLong(timestamp(time)).array());
    }

    /** Adds the commit of a transaction with a savepoint. */
    public Lsn commitWith(int xid, Instant time, int subtransaction) {
        return record(
                1,
                0x80,
                xid,
                little(20)
                        .putLong(timestamp(time))
                        .putInt(0x2)
                        .putInt(1)
                        .putInt(subtransaction)
                        .array());
    }

    /** Adds a commit with subtransactions that follow its own ID. Each takes four bytes. */
    public Lsn longCommit(int xid, Instant time, int subtransactions) {
        return record(
                1,
                0x80,
                xid,
                subtransactions(xid, time, subtransactions, 0x2, 0).array());
    }

    /** Does the same for COMMIT PREPARED, which has the transaction's ID only at its end. */
    public Lsn longCommitPrepared(int xid, Instant time, int subtransactions) {
        return record(
                1,
                0xb0,
                0,
                subtransactions(xid, time, subtransactions, 0x12, 4).putInt(xid).array());
    }

    private static ByteBuffer subtransactions(int xid, Instant time, int count, int flags, int room) {
        ByteBuffer commit = little(16 + 4 * count + room)
                .putLong(timestamp(time))
                .putInt(flags)
                .putInt(count);
        for (int i = 1; i <= count; i++) {
            commit.putInt(xid + i);
        }
        return commit;
    }

    public Lsn abort(int xid, Instant time) {
        return record(1, 0x20, xid, little(8).putLong(timestamp(time)).array());
    }

    public Lsn restorePoint(String name, Instant time) {
        return record(
                0,
                0x70,
                little(72)
                        .putLong(timestamp(time))
                        .put(name.getBytes(StandardCharsets.UTF_8))
                        .array());
    }

    /** Adds a shutdown checkpoint on timeline 1 with wal_level = replica. It has only the whole seconds of this time. */
    public void shutDown(Instant time) {
        record(
                0,
                0,
                little(88)
                        .putInt(8, 1)
                        .putInt(12, 1)
                        .putInt(20, 1)
                        .putLong(64, time.getEpochSecond())
                        .array());
    }

    /**
     * Adds the records of a DROP TABLE: the lock and the commit.
     *
     * @return position of the commit
     */
    public Lsn dropTable(int xid, Instant time, int database, int relation, int file) {
        record(
                8,
                0x00,
                little(16)
                        .putInt(1)
                        .putInt(xid)
                        .putInt(database)
                        .putInt(relation)
                        .array());
        return removal(xid, time, database, List.of(relation), List.of(file));
    }

    /** Adds a commit that removes relations and files of relations. */
    public Lsn removal(int xid, Instant time, int database, List<Integer> relations, List<Integer> files) {
        byte[] bytes = new byte[20 + 12 * files.size() + 12 * relations.size()];
        ByteBuffer commit = ByteBuffer.wrap(bytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(timestamp(time))
                .putInt(0x4 | 0x100)
                .putInt(files.size());
        files.forEach(file -> commit.putInt(1663).putInt(database).putInt(file));
        commit.putInt(relations.size());
        relations.forEach(relation -> commit.putInt(2).putInt(database).putInt(relation));
        return record(1, 0x80, xid, bytes);
    }

    /**
     * Adds the records of a DROP DATABASE: the removal of the files and the commit.
     *
     * @return position of the first one
     */
    public Lsn dropDatabase(int xid, Instant time, int database) {
        Lsn files = record(
                4, 0x20, xid, little(12).putInt(database).putInt(1).putInt(1663).array());
        record(
                1,
                0x80,
                xid,
                little(28)
                        .putLong(timestamp(time))
                        .putInt(0x100)
                        .putInt(1)
                        .putInt(1)
                        .putInt(database)
                        .putInt(0)
                        .array());
        return files;
    }

    private static long timestamp(Instant time) {
        return ChronoUnit.MICROS.between(Instant.parse("2000-01-01T00:00:00Z"), time);
    }

    /** Adds a record with the given part headers and data. */
    Lsn parts(int resourceManager, int info, int xid, byte[] parts) {
        byte[] record = sealed(resourceManager, info, xid, parts);
        Lsn at = begin();
        put(record, record.length);
        last = at;
        records.add(at);
        return at;
    }

    /** Adds the beginning of a record up to the end of its page. The next page says that the record was given up. */
    public Lsn abandoned(int mainDataBytes) {
        Lsn before = last;
        byte[] record = sealed(0, 0x20, 0, join(mainDataHeader(mainDataBytes), new byte[mainDataBytes]));
        Lsn at = begin();
        put(record, blockBytes - out.size() % blockBytes);
        page(magic < 0xD122 ? 0x8 : 0x4, 0);
        last = before;
        return at;
    }

    /** Adds a switch record, and zeros up to the next segment. */
    public Lsn switched() {
        Lsn at = parts(0, 0x40, 0, new byte[0]);
        out.writeBytes(new byte[Math.floorMod(-out.size(), segmentBytes)]);
        return at;
    }

    static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    static byte[] mainDataHeader(int length) {
        if (length == 0) {
            return new byte[0];
        }
        return length < 256
                ? new byte[] {(byte) 255, (byte) length}
                : little(5).put((byte) 254).putInt(length).array();
    }

    static ByteBuffer little(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private byte[] sealed(int resourceManager, int info, int xid, byte[] parts) {
        byte[] record = new byte[24 + parts.length];
        System.arraycopy(parts, 0, record, 24, parts.length);
        seal(record, resourceManager, info, xid);
        return record;
    }

    private void seal(byte[] record, int resourceManager, int info, int xid) {
        ByteBuffer header = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
        header.putInt(record.length).putInt(xid).putLong(last.value());
        header.put((byte) info).put((byte) resourceManager).putShort((short) 0);
        CRC32C crc = new CRC32C();
        crc.update(record, 24, record.length - 24);
        crc.update(record, 0, 20);
        header.putInt((int) crc.getValue());
    }

    private Lsn begin() {
        while (out.size() % 8 != 0) {
            out.write(0);
        }
        if (out.size() % blockBytes == 0) {
            page(0, 0);
        }
        return position();
    }

    private void put(byte[] record, int length) {
        int done = 0;
        while (done < length) {
            if (out.size() % blockBytes == 0) {
                page(0x1, record.length - done);
            }
            int part = Math.min(length - done, blockBytes - out.size() % blockBytes);
            out.write(record, done, part);
            done += part;
        }
    }

    private void page(int flags, int remaining) {
        boolean first = out.size() % segmentBytes == 0;
        byte[] bytes = new byte[first ? 40 : 24];
        ByteBuffer header = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        header.putShort((short) magic).putShort((short) (flags | (first ? 0x2 : 0)));
        header.putInt(timeline).putLong(position().value()).putInt(remaining).putInt(0);
        if (first) {
            header.putLong(system).putInt(segmentBytes).putInt(blockBytes);
        }
        out.writeBytes(bytes);
    }

    /** Writes records without a meaning, until so many bytes are left in the segment. */
    public void fillUntil(int room) {
        Lsn end = position().alignedDown(segmentBytes).plus(segmentBytes);
        while (end.distanceFrom(position()) > 4000) {
            record(21, 0, new byte[1995]);
        }
        int left = (int) end.distanceFrom(position()) / 8 * 8;
        record(21, 0, new byte[left - room - 29]);
    }
}
