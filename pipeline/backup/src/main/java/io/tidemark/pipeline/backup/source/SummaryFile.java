package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * A file in {@code pg_wal/summaries}, which names the blocks that the WAL records between two positions have changed.
 *
 * <p>Source: PostgreSQL 17, src/common/blkreftable.c and src/backend/postmaster/walsummarizer.c.
 *
 * @param start where its first record begins
 * @param end where the first record of the next summary begins
 */
record SummaryFile(Path path, long timeline, Lsn start, Lsn end) {
    private static final Pattern NAME = Pattern.compile("([0-9A-F]{8})([0-9A-F]{16})([0-9A-F]{16})\\.summary");
    private static final int MAGIC = 0x652b137b;
    private static final int ENTRY_BYTES = 24;
    private static final int MAIN_FORK = 0;
    private static final long NO_LIMIT = 0xFFFFFFFFL;
    /** A range with this many numbers of 16 bits is a bitmap. With fewer it is a list of blocks. */
    private static final int BITMAP = ChangedBlocks.RANGE_BLOCKS / Short.SIZE;

    private static final int MOST_RANGES = 1 << 16;

    /** Returns the summary that a file's name says; empty for other files. */
    static Optional<SummaryFile> at(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        return name.matches()
                ? Optional.of(new SummaryFile(
                        path,
                        Long.parseLong(name.group(1), 16),
                        new Lsn(Long.parseUnsignedLong(name.group(2), 16)),
                        new Lsn(Long.parseUnsignedLong(name.group(3), 16))))
                : Optional.empty();
    }

    /** Adds the blocks of main forks. After a failure {@code into} must not be used. Blocks. */
    void read(ChangedBlocks into) throws IOException, UnusableSummaries {
        CRC32C crc = new CRC32C();
        try (InputStream in =
                new CheckedInputStream(new BufferedInputStream(Files.newInputStream(path), 1 << 16), crc)) {
            if (next(in, Integer.BYTES).getInt() != MAGIC) {
                throw unusable("has an unknown format");
            }
            ByteBuffer last = ByteBuffer.allocate(ENTRY_BYTES);
            for (ByteBuffer entry = next(in, ENTRY_BYTES); !entry.equals(last); entry = next(in, ENTRY_BYTES)) {
                fork(entry, in, into);
            }
            int expected = (int) crc.getValue();
            if (next(in, Integer.BYTES).getInt() != expected || in.read() >= 0) {
                throw unusable("has a wrong checksum");
            }
        } catch (IllegalArgumentException e) {
            throw unusable("is corrupt: " + e.getMessage());
        }
    }

    private void fork(ByteBuffer entry, InputStream in, ChangedBlocks into) throws IOException, UnusableSummaries {
        long tablespace = unsigned(entry);
        long database = unsigned(entry);
        long number = unsigned(entry);
        boolean isMain = entry.getInt() == MAIN_FORK;
        long limit = unsigned(entry);
        long ranges = unsigned(entry);
        if (ranges > MOST_RANGES) {
            throw unusable("is corrupt: a fork has " + ranges + " ranges of blocks");
        }
        if (number == 0) {
            into.database(tablespace, database);
        }
        RelFileLocator relation = isMain && number != 0 ? new RelFileLocator(tablespace, database, number) : null;
        if (relation != null && limit != NO_LIMIT) {
            into.limit(relation, limit);
        }
        ByteBuffer lengths = next(in, (int) ranges * Short.BYTES);
        for (int range = 0; range < ranges; range++) {
            int length = Short.toUnsignedInt(lengths.getShort());
            if (length > BITMAP) {
                throw unusable("is corrupt: a range of blocks has " + length + " entries");
            }
            ByteBuffer numbers = next(in, length * Short.BYTES);
            if (relation != null && length > 0) {
                into.add(relation, range, length == BITMAP ? BitSet.valueOf(numbers) : listed(numbers));
            }
        }
    }

    private static BitSet listed(ByteBuffer numbers) {
        BitSet blocks = new BitSet();
        while (numbers.hasRemaining()) {
            blocks.set(Short.toUnsignedInt(numbers.getShort()));
        }
        return blocks;
    }

    private static long unsigned(ByteBuffer from) {
        return Integer.toUnsignedLong(from.getInt());
    }

    private ByteBuffer next(InputStream in, int length) throws IOException, UnusableSummaries {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw unusable("is cut off");
        }
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private UnusableSummaries unusable(String how) {
        return new UnusableSummaries("the WAL summary " + path.getFileName() + " " + how);
    }
}
