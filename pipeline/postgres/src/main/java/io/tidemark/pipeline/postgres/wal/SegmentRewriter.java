package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Changes the records of a plain segment that a restored server must replay differently from its origin. All other bytes, all
 * lengths and all positions stay the same, and a wrong CRC stays wrong.
 *
 * <p>If the copy has another principal key than the origin, the records of the origin's key rotations lose their effect. A
 * database that gets its first principal key gets the copy's key. Key providers are written, except one that would replace the
 * provider of the copy's key. If a new tablespace must not lie where the origin had it, its record loses the location: see
 * {@link CreatedTablespaces.Place#INSIDE}.
 *
 * <p>The same holds for single databases with another principal key, and a key provider that no longer works is written as it
 * was later: see {@link FixedKeys}. If such a record continues in the next segment, it loses its effect.
 *
 * <p>This works on one segment alone. A record without effect differs only in its header, and its CRC can be corrected without
 * the rest of the record: how the CRC changes depends only on which bits change. Two kinds of record cannot be rewritten if
 * they continue in the next segment, and lose their effect instead. For a first principal key, the database then uses the
 * copy's default key, if there is one. For a tablespace whose location begins in the next segment, replay makes the directory
 * later, with the first relation in it.
 *
 * <p>Source: PostgreSQL 15 to 18, xlog_redo: XLOG_NOOP accepts any data. pg_tde 2.2.0, tdeheap_rmgr_redo.
 */
public final class SegmentRewriter {
    /** Length of the data of ADD_PRINCIPAL_KEY: the header of a key file without its magic number and padding. */
    public static final int ADDED_KEY_BYTES = 312;

    private static final int PAGE = WalPageHeader.PAGE_BYTES;
    private static final int INFO = 16;
    private static final int RESOURCE_MANAGER = 17;
    private static final int CRC = 20;
    private static final int FLAGS = 0x0f;
    private static final int NOOP = 0x20;
    /** Offset in the data of WRITE_KEY_PROVIDER, after the database and padding. */
    private static final int PROVIDER_PLACE = 8;

    private static final Set<Integer> ABOUT_A_DATABASE = Set.of(
            TdeOperation.ADD_PRINCIPAL_KEY,
            TdeOperation.ROTATE_PRINCIPAL_KEY,
            TdeOperation.DELETE_PRINCIPAL_KEY,
            TdeOperation.INSTALL_EXTENSION);

    private final WalSegmentName segment;
    private final @Nullable CopyKey key;
    private final FixedKeys fixed;
    private final CreatedTablespaces tablespaces;
    private final Consumer<ByteBuffer> out;
    private final Changes changes;
    private final HeldRecords held = new HeldRecords(this::change, TablespaceRecord::matches, header -> false);
    private final RecordSequence records =
            new RecordSequence(RecordSequence.Damage.IS_PASSED, UnaryOperator.identity(), held);
    private ByteBuffer page = ByteBuffer.allocate(PAGE);
    /** The previous page, which is held back while a record on it is undecided. */
    private ByteBuffer before = ByteBuffer.allocate(PAGE).limit(0);
    /** Address of the current page. */
    private Lsn address = Lsn.INVALID;

    private int magic;
    /** Whether the rest stays unchanged. Replay ends at the first page that does not fit, so later records need no change. */
    private boolean passing;

    /** Receives each changed byte, for callers that write the other bytes themselves. */
    public interface Changes {
        void put(Lsn place, byte value);
    }

    /**
     * @param segment the segment's name. If the file contains pages of another segment, as a recycled file does, it is never
     *     replayed and stays unchanged.
     * @param rules used only if the segment has a record that they apply to
     * @param out is lent all bytes in order, one page at a time
     */
    public SegmentRewriter(WalSegmentName segment, ReplayRules rules, Consumer<ByteBuffer> out) {
        this(segment, rules, out, (place, value) -> {});
    }

    private SegmentRewriter(WalSegmentName segment, ReplayRules rules, Consumer<ByteBuffer> out, Changes changes) {
        this.segment = segment;
        this.key = rules.key();
        this.fixed = rules.fixed();
        this.tablespaces = rules.tablespaces();
        this.out = out;
        this.changes = changes;
    }

    /** Returns a rewriter that passes on only the changes. */
    public static SegmentRewriter ofChanges(WalSegmentName segment, ReplayRules rules, Changes changes) {
        return new SegmentRewriter(segment, rules, unchanged -> {}, changes);
    }

    /**
     * Takes the next bytes, lent; consumed.
     *
     * @throws NotInThisVersion for an unknown record of pg_tde, which may undo the change of the key; also throws what the
     *     rules throw
     */
    public void feed(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            int length = Math.min(page.remaining(), bytes.remaining());
            page.put(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
            if (!page.hasRemaining()) {
                walk();
                turn();
            }
        }
    }

    /** Says that the segment ends here, and passes on the bytes that were held back. */
    public void finish() {
        records.cut();
        give(before);
        give(page.flip());
    }

    private void turn() {
        give(before);
        ByteBuffer free = before;
        before = page.flip();
        page = free.clear();
        address = address.plus(PAGE);
        if (!held.isUndecided()) {
            give(before);
        }
    }

    private void give(ByteBuffer bytes) {
        if (bytes.hasRemaining()) {
            out.accept(bytes.duplicate());
            bytes.position(bytes.limit());
        }
    }

    private void walk() {
        WalPageHeader header = WalPageHeader.read(page);
        if (magic == 0 && !passing) {
            passing = !isOfSegment(header);
            if (!passing && header.postgresMajor() == 0 && (key != null || !fixed.isNone())) {
                throw new NotInThisVersion(segment
                        + " cannot be rewritten for another principal key: its first page has magic 0x"
                        + Integer.toHexString(header.magic()) + ", which none of " + KnownPostgres.RANGE + " writes");
            }
            magic = header.magic();
            address = header.address();
        }
        passing |= records.end() != null
                || records.isSwitched()
                || header.magic() != magic
                || !header.address().equals(address);
        if (passing) {
            return;
        }
        try {
            records.page(header, page);
        } catch (IntegrityFailed contradiction) {
            passing = true;
        }
    }

    private boolean isOfSegment(WalPageHeader first) {
        int size = WalPageHeader.segmentBytes(page);
        return first.has(WalPageHeader.LONG_HEADER)
                && WalSegmentSize.isPossible(size)
                && first.address().equals(segment.start(new WalSegmentSize(size)));
    }

    private void change(HeldRecord record) {
        if (TablespaceRecord.matches(record.bytes())) {
            changeLocation(record, new TablespaceRecord(record));
        } else if (!keepFixed(record) && key != null) {
            changeKeys(record, key);
        }
    }

    /** Returns whether the record is about one of the fixed keys or providers. It was changed then. */
    private boolean keepFixed(HeldRecord record) {
        if (fixed.isNone()) {
            return false;
        }
        ByteBuffer data = record.described().mainData().order(ByteOrder.LITTLE_ENDIAN);
        long database = data.remaining() < Integer.BYTES ? 0 : Integer.toUnsignedLong(data.getInt(0));
        if (record.operation() == TdeOperation.WRITE_KEY_PROVIDER) {
            ByteBuffer provider = fixed.providers().get(record.start());
            boolean overwrites = database == PrincipalKeyHeader.Info.SERVER
                    && data.remaining() >= PROVIDER_PLACE + Long.BYTES
                    && fixed.places().contains(data.getLong(PROVIDER_PLACE));
            if (provider == null && !overwrites) {
                return false;
            }
            replaceEnd(record, overwrites ? null : provider);
            return true;
        }
        ByteBuffer added = fixed.databases().get(database);
        if (!ABOUT_A_DATABASE.contains(record.operation())
                || (added == null && !fixed.records().contains(record.start()))) {
            return false;
        }
        // The database has its key file already. But this segment may begin a new timeline, which other servers replay.
        replaceEnd(record, record.operation() == TdeOperation.ADD_PRINCIPAL_KEY ? added : null);
        return true;
    }

    /** @param end the new last bytes of the record; null to take its effect away */
    private void replaceEnd(HeldRecord record, @Nullable ByteBuffer end) {
        if (end == null || !record.isWhole() || record.described().mainDataLength() < end.remaining()) {
            write(record, withoutEffect(record));
        } else {
            ByteBuffer changed = copy(record);
            write(record, changed.position(changed.limit() - end.remaining()).put(end.duplicate()));
        }
    }

    private void changeLocation(HeldRecord record, TablespaceRecord created) {
        if (created.place(tablespaces) == CreatedTablespaces.Place.INSIDE) {
            if (created.hasLocation()) {
                write(created.padded(), created.withoutLocation());
            } else {
                write(record, withoutEffect(record));
            }
        }
    }

    private void changeKeys(HeldRecord record, CopyKey copy) {
        switch (record.operation()) {
            case TdeOperation.ADD_PRINCIPAL_KEY -> replaceKey(record, copy);
            case TdeOperation.ROTATE_PRINCIPAL_KEY -> write(record, withoutEffect(record));
            case TdeOperation.WRITE_KEY_PROVIDER -> {
                if (!mayWriteProvider(record, copy)) {
                    write(record, withoutEffect(record));
                }
            }
            // Later records in the log create again what these two remove.
            case TdeOperation.INSTALL_EXTENSION, TdeOperation.DELETE_PRINCIPAL_KEY -> {}
            default ->
                throw refused(
                        record, "is of kind 0x" + Integer.toHexString(record.operation()) + ", which is not known");
        }
    }

    /** Returns false if the record is cut before it says which provider it writes. */
    private static boolean mayWriteProvider(HeldRecord record, CopyKey copy) {
        ByteBuffer data = record.described().mainData().order(ByteOrder.LITTLE_ENDIAN);
        return data.remaining() >= PROVIDER_PLACE + Long.BYTES
                && copy.mayWriteProvider(Integer.toUnsignedLong(data.getInt(0)), data.getLong(PROVIDER_PLACE));
    }

    private void replaceKey(HeldRecord record, CopyKey copy) {
        if (!record.isWhole() && record.totalLength() <= HeldRecords.MAX_BYTES) {
            copy.requireDefault(record.start());
            write(record, withoutEffect(record));
            return;
        }
        WalRecord described = record.described();
        if (described.mainDataLength() != ADDED_KEY_BYTES || !described.isMainDataWhole()) {
            throw refused(
                    record,
                    "adds a principal key with " + described.mainDataLength() + " bytes, expected " + ADDED_KEY_BYTES);
        }
        long database = Integer.toUnsignedLong(
                described.mainData().order(ByteOrder.LITTLE_ENDIAN).getInt(0));
        if (database == 0) {
            throw refused(record, "adds a principal key for no database");
        }
        replaceEnd(record, copy.addedTo(database));
    }

    private static ByteBuffer withoutEffect(HeldRecord record) {
        ByteBuffer changed = copy(record);
        return changed.put(INFO, (byte) (changed.get(INFO) & FLAGS | NOOP))
                .put(RESOURCE_MANAGER, (byte) RmgrId.XLOG.number());
    }

    private static ByteBuffer copy(HeldRecord record) {
        ByteBuffer bytes = record.bytes();
        return ByteBuffer.allocate(bytes.limit())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(bytes.duplicate().rewind());
    }

    private void write(HeldRecord record, ByteBuffer changed) {
        ByteBuffer found = record.bytes();
        changed.putInt(CRC, found.getInt(CRC) ^ sum(found) ^ sum(changed));
        for (int i = record.missing(); i < found.limit(); i++) {
            if (found.get(i) != changed.get(i)) {
                put(record.at(i), changed.get(i));
            }
        }
    }

    /** Computes the CRC in PostgreSQL's order: first the data, then the header up to the CRC. */
    private static int sum(ByteBuffer record) {
        CRC32C crc = new CRC32C();
        crc.update(record.slice(RecordHeader.BYTES, record.limit() - RecordHeader.BYTES));
        crc.update(record.slice(0, CRC));
        return (int) crc.getValue();
    }

    private void put(Lsn at, byte value) {
        changes.put(at, value);
        long offset = at.distanceFrom(address);
        if (offset >= 0) {
            page.put((int) offset, value);
        } else {
            before.put((int) offset + PAGE, value);
        }
    }

    private NotInThisVersion refused(HeldRecord record, String why) {
        return new NotInThisVersion(
                segment + " cannot be rewritten for another principal key: pg_tde's record at " + record.start() + " "
                        + why,
                "restore without --principal-key, and change the key afterwards");
    }
}
