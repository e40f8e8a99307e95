package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import java.util.zip.CRC32C;

/** Makes segments like a server: pages with headers, and records with random content and correct CRCs. */
public final class MadeSegment {
    public static final int PAGE = 8192;
    private static final int SWITCH_INFO = 0x40;
    private static final int NOOP_INFO = 0x20;
    private static final int LAST_RECORD = 64;

    private final WalSegmentName name;
    private final WalSegmentSize size;
    private final long system;
    private final Random random;
    private final byte[] bytes;
    private final ByteBuffer out;
    private int magic = 0xD116;
    private int timelineBefore;
    private Lsn timelineSwitch = Lsn.INVALID;
    private int pending;
    private int crcDifference;
    private boolean isLinked;

    private MadeSegment(WalSegmentName name, WalSegmentSize size, long system, long seed) {
        this.name = name;
        this.size = size;
        this.system = system;
        this.random = new Random(seed);
        this.bytes = new byte[size.bytes()];
        this.out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    public static MadeSegment of(String name, int sizeBytes, long system, long seed) {
        return new MadeSegment(WalSegmentName.parse(name), new WalSegmentSize(sizeBytes), system, seed);
    }

    public MadeSegment magic(int value) {
        magic = value;
        return this;
    }

    /** Writes the records in a format that no known version has. */
    public MadeSegment otherRecords() {
        crcDifference = 0x5a5a5a5a;
        return this;
    }

    /** Assigns the pages before this position to an earlier timeline. */
    public MadeSegment afterTimeline(int timeline, Lsn left) {
        timelineBefore = timeline;
        timelineSwitch = left;
        return this;
    }

    /** Lets a record of the previous segment continue in this one. */
    public MadeSegment continuing(int remaining) {
        pending = remaining;
        return this;
    }

    /** Returns a full segment, whose last record continues in the next one. */
    public byte[] full() {
        beginPage(pending);
        while (out.hasRemaining()) {
            record(NOOP_INFO, 8 + random.nextInt(random.nextInt(10) == 0 ? 20_000 : 600));
        }
        return bytes;
    }

    /** Returns a full segment that continues each one of this kind that has the name before it. Its last record has a fixed place. */
    public byte[] linked() {
        isLinked = true;
        writeUpTo(bytes.length - 1000);
        record(NOOP_INFO, out.remaining() - LAST_RECORD - 24);
        record(NOOP_INFO, LAST_RECORD - 24);
        return bytes;
    }

    /** Returns a segment with records up to about this offset, then a switch record and zeros. */
    public byte[] switchedAfter(int used) {
        writeUpTo(used);
        record(SWITCH_INFO, 0);
        return bytes;
    }

    /** Returns a segment with records up to about this offset, then zeros, as if the server were still writing it. */
    public byte[] unfinishedAfter(int used) {
        writeUpTo(used);
        return bytes;
    }

    private void writeUpTo(int used) {
        beginPage(pending);
        while (out.position() < used) {
            record(NOOP_INFO, 8 + random.nextInt(600));
        }
    }

    private void beginPage(int remaining) {
        int offset = out.position();
        Lsn address = name.start(size).plus(offset);
        boolean before = address.isBefore(timelineSwitch);
        int flags = (offset == 0 ? 0x2 : 0) | (remaining > 0 ? 0x1 : 0);
        out.putShort((short) magic).putShort((short) flags);
        out.putInt(before ? timelineBefore : name.timeline().value());
        out.putLong(address.value()).putInt(remaining).putInt(0);
        if (offset == 0) {
            out.putLong(system).putInt(size.bytes()).putInt(PAGE);
        }
        if (offset == 0 && remaining > 0) {
            byte[] rest = new byte[remaining];
            random.nextBytes(rest);
            put(rest);
            align();
        }
    }

    private void record(int info, int dataBytes) {
        if (!out.hasRemaining()) {
            return;
        }
        if (out.position() % PAGE == 0) {
            beginPage(0);
        }
        byte[] content = new byte[24 + dataBytes];
        random.nextBytes(content);
        ByteBuffer record = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        record.putInt(0, content.length).put(16, (byte) info).put(17, (byte) 0);
        if (isLinked) {
            record.putLong(8, name.start(size).value() - LAST_RECORD);
        }
        CRC32C crc = new CRC32C();
        crc.update(content, 24, dataBytes);
        crc.update(content, 0, 20);
        record.putInt(20, (int) crc.getValue() ^ crcDifference);
        put(content);
        align();
    }

    private void put(byte[] content) {
        int done = 0;
        while (done < content.length && out.hasRemaining()) {
            if (out.position() % PAGE == 0) {
                beginPage(content.length - done);
            }
            int length = Math.min(content.length - done, PAGE - out.position() % PAGE);
            out.put(content, done, length);
            done += length;
        }
    }

    private void align() {
        int aligned = (out.position() + 7) & ~7;
        out.position(Math.min(aligned, out.limit()));
    }
}
