package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.IntToLongFunction;
import java.util.zip.CRC32C;

/**
 * The control file of a data directory, {@code global/pg_control}, as a little-endian server of version 13 to 19 writes it. Its
 * CRC has been verified.
 *
 * @param systemIdentifier unsigned
 * @param version of the file's format: 1300 for PostgreSQL 13 to 16, 1700, 1800, 1905
 * @param catalogVersion for example {@code 202406281} for PostgreSQL 17
 * @param modified when the file was last written, by the server's clock, in whole seconds
 * @param checkpoint start of the last checkpoint's record
 * @param redo where replay from that checkpoint begins
 * @param timeline of that checkpoint
 * @param checkpointTime when that checkpoint began, in whole seconds
 * @param minRecoveryPoint how far a standby must replay before it is consistent; invalid on a primary
 * @param minRecoveryTimeline timeline of that point; 0 on a primary
 * @param blockSize bytes in a data page
 * @param relationSegmentBlocks number of blocks after which a relation continues in the next file
 * @param walBlockSize bytes in a WAL page
 * @param checksumVersion of data pages; 0 for no checksums. PostgreSQL 19 has two such fields; this is the one that the server
 *     uses
 */
public record PgControl(
        long systemIdentifier,
        int version,
        int catalogVersion,
        DatabaseState state,
        Instant modified,
        Lsn checkpoint,
        Lsn redo,
        TimelineId timeline,
        Instant checkpointTime,
        Lsn minRecoveryPoint,
        long minRecoveryTimeline,
        int blockSize,
        int relationSegmentBlocks,
        int walBlockSize,
        WalSegmentSize segmentSize,
        int checksumVersion) {
    /** Length of the file. It is filled up with zeros. */
    public static final int FILE_BYTES = 8192;

    /** Distance from {@code minRecoveryPoint}, the same in all formats. */
    private static final int MAX_CONNECTIONS = 44;

    /** Path in the data directory. */
    public static final String PATH = "global/pg_control";

    /**
     * Reads the control file of a data directory. Blocks.
     *
     * @throws NoSuchFileException if there is none
     * @throws IntegrityFailed and {@link NotInThisVersion} as {@link #parse} does
     */
    public static PgControl read(Path dataDirectory) throws IOException {
        Path file = dataDirectory.resolve(PATH);
        return parse(ByteBuffer.wrap(WholeFile.SMALL.bytes(file)), file.toString());
    }

    /**
     * Parses the file's bytes, which are lent. Does not change the buffer's position or byte order.
     *
     * @param where name of the file, for messages
     * @throws IntegrityFailed if the length or the CRC is wrong, or if a value is impossible
     * @throws NotInThisVersion if this version of Tidemark does not know the file's format
     */
    public static PgControl parse(ByteBuffer file, String where) {
        if (file.remaining() != FILE_BYTES) {
            throw new IntegrityFailed(where + ": " + file.remaining() + " bytes, a control file has " + FILE_BYTES);
        }
        ByteBuffer in = file.slice().order(ByteOrder.LITTLE_ENDIAN);
        int version = in.getInt(8);
        Form form = Form.of(version, where);
        CRC32C crc = new CRC32C();
        crc.update(in.duplicate().limit(form.crc));
        if ((int) crc.getValue() != in.getInt(form.crc)) {
            throw new IntegrityFailed(
                    where + ": the CRC is wrong", "look at pg_controldata's output for this directory");
        }
        try {
            return read(in, version, form);
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed(where + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns the settings of the server that wrote the file. A server that recovers from there needs at least the same values.
     *
     * @throws IntegrityFailed and {@link NotInThisVersion} as {@link #parse} does
     */
    public static StandbySettings standbySettings(ByteBuffer file, String where) {
        int version = parse(file, where).version();
        ByteBuffer in = file.slice().order(ByteOrder.LITTLE_ENDIAN);
        int at = Form.of(version, where).minRecoveryPoint + MAX_CONNECTIONS;
        return new StandbySettings(
                in.getInt(at), in.getInt(at + 4), in.getInt(at + 8), in.getInt(at + 12), in.getInt(at + 16));
    }

    /**
     * Which transactions and multixacts the cluster had at its last checkpoint. All numbers are unsigned.
     *
     * @param nextMember where the members of the next multixact begin
     */
    public record Counters(long oldestXid, long nextXid, long oldestMulti, long nextMulti, long nextMember) {}

    /** @throws IntegrityFailed and {@link NotInThisVersion} as {@link #parse} does */
    public static Counters counters(ByteBuffer file, String where) {
        boolean isWide = Form.of(parse(file, where).version(), where) == Form.OF_19;
        ByteBuffer in = file.slice().order(ByteOrder.LITTLE_ENDIAN);
        IntToLongFunction number = at -> Integer.toUnsignedLong(in.getInt(at));
        return isWide
                ? new Counters(
                        number.applyAsLong(96),
                        number.applyAsLong(72),
                        number.applyAsLong(104),
                        number.applyAsLong(84),
                        in.getLong(88))
                : new Counters(
                        number.applyAsLong(84),
                        number.applyAsLong(64),
                        number.applyAsLong(92),
                        number.applyAsLong(76),
                        number.applyAsLong(80));
    }

    /** Returns whether the server of a data directory last ran with {@code wal_level = minimal}. Blocks. */
    public static boolean ranWithMinimalWal(Path dataDirectory) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(WholeFile.SMALL.bytes(dataDirectory.resolve(PATH)))
                .order(ByteOrder.LITTLE_ENDIAN);
        return in.getInt(Form.of(parse(in, PATH).version(), PATH).minRecoveryPoint + MAX_CONNECTIONS - 8) == 0;
    }

    private static PgControl read(ByteBuffer in, int version, Form form) {
        return new PgControl(
                in.getLong(0),
                version,
                in.getInt(12),
                state(in.getInt(16)),
                Instant.ofEpochSecond(in.getLong(24)),
                new Lsn(in.getLong(32)),
                new Lsn(in.getLong(40)),
                TimelineId.of(Integer.toUnsignedLong(in.getInt(48))),
                Instant.ofEpochSecond(in.getLong(form.checkpointTime)),
                new Lsn(in.getLong(form.minRecoveryPoint)),
                Integer.toUnsignedLong(in.getInt(form.minRecoveryPoint + 8)),
                in.getInt(form.blockSize),
                in.getInt(form.blockSize + 4),
                in.getInt(form.walBlockSize),
                new WalSegmentSize(in.getInt(form.walBlockSize + 4)),
                in.getInt(form.checksumVersion));
    }

    private static DatabaseState state(int number) {
        DatabaseState[] states = DatabaseState.values();
        if (number < 0 || number >= states.length) {
            throw new IllegalArgumentException("unknown database state: " + number);
        }
        return states[number];
    }

    /**
     * Positions of the fields that moved from version to version.
     *
     * <p>Source: PostgreSQL 13 to 18, src/include/catalog/pg_control.h. For 19.0 they were found by having a server read
     * changed files.
     */
    private enum Form {
        UP_TO_17(104, 136, 216, 224, 252, 288),
        /** The boolean default_char_signedness was added before the nonce, so the CRC moved to the next aligned position. */
        OF_18(104, 136, 216, 224, 252, 292),
        /**
         * The checkpoint has 8 more bytes, the size of SLRU segments comes before that of WAL pages, and there is a second
         * state of checksums.
         */
        OF_19(112, 144, 224, 236, 268, 308);

        private final int checkpointTime;
        /** Followed by that point's timeline. */
        private final int minRecoveryPoint;
        /** Followed by the number of blocks in a relation's file. */
        private final int blockSize;
        /** Followed by the size of a WAL segment. */
        private final int walBlockSize;

        private final int checksumVersion;
        /** Covers everything before it. */
        private final int crc;

        Form(int checkpointTime, int minRecoveryPoint, int blockSize, int walBlockSize, int checksumVersion, int crc) {
            this.checkpointTime = checkpointTime;
            this.minRecoveryPoint = minRecoveryPoint;
            this.blockSize = blockSize;
            this.walBlockSize = walBlockSize;
            this.checksumVersion = checksumVersion;
            this.crc = crc;
        }

        static Form of(int version, String where) {
            return switch (version) {
                case 1300, 1700 -> UP_TO_17;
                case 1800 -> OF_18;
                case 1905 -> OF_19;
                default ->
                    throw new NotInThisVersion(where + ": control file of version " + version
                            + ", this version of Tidemark knows 1300, 1700, 1800 and 1905 (PostgreSQL 13 to "
                            + KnownPostgres.NEWEST + ")");
            };
        }
    }

    /** Returns the latest timeline that this file knows. Right after a promotion, the last checkpoint is still one of the earlier timeline. */
    public TimelineId latestTimeline() {
        return TimelineId.of(Math.max(timeline.number(), minRecoveryTimeline));
    }
}
