package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.postgres.wal.SelectiveReading.Wanted;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@link WalRecord}s from the bytes of records. It holds only the headers and the beginning of the main data. Page
 * images and block data are dropped, unless they may contain the name of a relation.
 */
final class RecordAssembler implements RecordTaker {
    private static final int FIRST_MAIN_DATA_BYTES = 4096;
    /**
     * Enough for two pages, as in an update that moves a row. When a page of an index is split, it also includes a part of the
     * next page.
     */
    private static final int MOST_BLOCK_BYTES = 32 << 10;

    /** XLOG_HEAP_INIT_PAGE, and XLOG_FPI, with which a new relation is written. Source: PostgreSQL 15 to 19, heapam_xlog.h and pg_control.h. */
    private static final int INIT_PAGE = 0x80;

    private static final int PAGE_IMAGES = 0xB0;

    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private enum Part {
        /** The next bytes say which file the record changes. */
        FILE,
        HEADERS,
        BLOCK_DATA,
        MAIN_DATA,
        /** The rest is not needed, or the headers are wrong. */
        NOTHING
    }

    private final TimelineHistory history;
    private final int mainDataLimit;
    private final SelectiveReading reading;

    private final RecordParts parts = new RecordParts();
    private Part part = Part.NOTHING;
    private Wanted wanted = Wanted.NOTHING;
    private @Nullable WalPageHeader page;
    /** Lent until the record ends. */
    private ByteBuffer fixed = ByteBuffer.allocate(0);

    private @Nullable RecordHeader header;
    private Lsn start = Lsn.INVALID;
    private int totalLength;
    private int xid;

    /** What the current record does to rows, until the reading has been told. */
    private RowChange.@Nullable Kind rows;

    private boolean addsPage;

    /** Number of bytes of the record that have not come yet. */
    private long remaining;

    private ByteBuffer mainData;
    private @Nullable LongEnd longEnd;
    private ByteBuffer blockBytes = ByteBuffer.allocate(0);

    RecordAssembler(TimelineHistory history, int mainDataLimit, SelectiveReading reading) {
        this.history = history;
        this.mainDataLimit = mainDataLimit;
        this.reading = reading;
        this.mainData = ByteBuffer.allocate(Math.min(FIRST_MAIN_DATA_BYTES, mainDataLimit));
    }

    @Override
    public Interest reaches(WalPageHeader first, long length) {
        totalLength = 0;
        return Interest.END;
    }

    @Override
    public Interest begins(WalPageHeader first, Lsn at, ByteBuffer fixed) {
        totalLength = fixed.getInt(0);
        xid = fixed.getInt(4);
        int resourceManager = fixed.get(17) & 0xff;
        wanted = RmgrId.isPossible(resourceManager)
                ? reading.wants(resourceManager, fixed.get(16) & 0xf0)
                : Wanted.NOTHING;
        if (wanted == Wanted.NOTHING) {
            rows = null;
            return Interest.END;
        }
        rows = RowChange.Kind.of(resourceManager, fixed.get(16));
        addsPage = rows != null
                ? (fixed.get(16) & INIT_PAGE) != 0
                : resourceManager == RmgrId.XLOG.number() && (fixed.get(16) & 0xf0) == PAGE_IMAGES;
        page = first;
        start = at;
        remaining = totalLength - (long) RecordHeader.BYTES;
        // Most records change tables that nobody asks for. Create no objects for them.
        this.fixed = fixed;
        header = null;
        part = Part.FILE;
        if (wanted == Wanted.ALL) {
            open();
        }
        return Interest.BYTES;
    }

    private void open() {
        header = RecordHeader.read(fixed);
        parts.begin();
        mainData.clear();
        longEnd = null;
        blockBytes.clear().limit(0);
        part = Part.HEADERS;
        choose();
    }

    @Override
    public void take(ByteBuffer bytes) {
        if (part == Part.FILE) {
            if (addsPage) {
                RecordParts.tellFirstBlock(bytes, reading);
            }
            int file = RecordParts.fileOfFirstBlock(bytes);
            if (file != 0 && !isNaming(file)) {
                tellRows(file);
                part = Part.NOTHING;
                wanted = Wanted.NOTHING;
                return;
            }
            open();
        }
        while (bytes.hasRemaining() && part != Part.NOTHING) {
            switch (part) {
                case HEADERS -> headers(bytes);
                case BLOCK_DATA -> blockData(bytes);
                default -> mainData(bytes);
            }
        }
    }

    private void tellRows(int file) {
        if (rows != null) {
            reading.changesRows(rows, file);
            rows = null;
        }
    }

    private void headers(ByteBuffer in) {
        while (in.hasRemaining() && parts.goesOn(remaining)) {
            parts.take(in.get());
            remaining--;
        }
        choose();
    }

    /** Decides what follows the part headers, once these are complete. */
    private void choose() {
        if (parts.goesOn(remaining)) {
            return;
        }
        if (!parts.blocks().isEmpty()) {
            tellRows((int) parts.blocks().get(0).relation().relation());
        }
        boolean naming = parts.problem() == null && namesAnObject();
        if (wanted == Wanted.NAMES && !naming) {
            wanted = Wanted.NOTHING;
        }
        if (parts.problem() != null || wanted == Wanted.NOTHING) {
            part = Part.NOTHING;
            return;
        }
        if (parts.mainDataLength() > mainDataLimit
                && header != null
                && page != null
                && XactOperation.of(header.resourceManager(), header.info()).isEnd()) {
            longEnd = new LongEnd(header.info(), page.postgresMajor(), reading.mostEntries());
        }
        part = parts.blockDataBytes() > 0 ? Part.BLOCK_DATA : Part.MAIN_DATA;
        if (naming && part == Part.BLOCK_DATA) {
            if (blockBytes.capacity() == 0) {
                blockBytes = ByteBuffer.allocate(MOST_BLOCK_BYTES);
            }
            blockBytes.clear();
        }
    }

    /**
     * Whether the record changes a catalog with names of objects, or one of its indexes. All blocks of such a record belong to
     * one relation.
     */
    private boolean namesAnObject() {
        List<BlockReference> blocks = parts.blocks();
        if (header == null || blocks.isEmpty() || parts.blockDataBytes() > MOST_BLOCK_BYTES) {
            return false;
        }
        RelFileLocator file = blocks.get(0).relation();
        if (header.resourceManager() != RmgrId.HEAP.number() && header.resourceManager() != RmgrId.BTREE.number()) {
            return reading.isMovedCatalog(file.relation());
        }
        // pg_database may have any file, but it is always among the few tables that all databases share.
        return isNaming((int) file.relation())
                || file.database() == 0 && header.resourceManager() == RmgrId.HEAP.number();
    }

    /**
     * Whether a file belongs to {@code pg_class}, {@code pg_database} or {@code pg_namespace}, or to one of their indexes by
     * OID, name or file. After VACUUM FULL these have other files.
     */
    private boolean isNaming(int file) {
        return switch (file) {
            case 1259, 2662, 2663, 3455, 1262, 2671, 2672, 2615, 2684, 2685 -> true;
            default -> reading.isMovedCatalog(Integer.toUnsignedLong(file));
        };
    }

    private void blockData(ByteBuffer in) {
        int length = (int) Math.min(remaining - parts.mainDataLength(), in.remaining());
        if (blockBytes.limit() > 0) {
            blockBytes.put(in.slice(in.position(), length));
        }
        pass(in, length);
        if (remaining == parts.mainDataLength()) {
            part = Part.MAIN_DATA;
        }
    }

    private void mainData(ByteBuffer in) {
        int length = (int) Math.min(remaining, in.remaining());
        int held = Math.min(length, mainDataLimit - mainData.position());
        if (held > mainData.remaining()) {
            // Grow with the bytes that exist, never to the length that the record claims.
            int needed = Math.max(mainData.position() + held, 2 * mainData.capacity());
            mainData = ByteBuffer.allocate(Math.min(needed, mainDataLimit)).put(mainData.flip());
        }
        mainData.put(in.slice(in.position(), held));
        if (longEnd != null) {
            longEnd.take(in.slice(in.position(), length));
        }
        pass(in, length);
    }

    private void pass(ByteBuffer in, int length) {
        in.position(in.position() + length);
        remaining -= length;
    }

    @Override
    public @Nullable String ends(Lsn end) {
        int length = totalLength;
        totalLength = 0;
        if (length == 0) {
            return null;
        }
        if (part == Part.FILE) {
            wanted = Wanted.NOTHING;
        }
        String problem = wanted == Wanted.NOTHING ? null : parts.problem();
        if (problem == null) {
            reading.passed(Integer.toUnsignedLong(xid), length);
            WalPageHeader began = page;
            RecordHeader record = header;
            if (wanted != Wanted.NOTHING && record != null && began != null) {
                reading.accept(describe(record, began, end));
            }
        }
        return problem;
    }

    @Override
    public void forget() {
        totalLength = 0;
    }

    @Override
    public void cut(int length, int transaction) {
        reading.passed(Integer.toUnsignedLong(transaction), length);
        if (totalLength > 0) {
            tellRows(0);
        } else {
            reading.goesOnUnknown(Integer.toUnsignedLong(transaction), length);
        }
        RecordHeader record = header;
        // If the name of the relation has not come yet, assume that it is no catalog, which is almost certain.
        boolean known = wanted == Wanted.ALL || wanted == Wanted.NAMES && part != Part.HEADERS && part != Part.FILE;
        if (totalLength > 0 && record != null && known) {
            reading.goesOn(record.resourceManager(), record.operation(), length);
        }
    }

    private WalRecord describe(RecordHeader record, WalPageHeader began, Lsn end) {
        return new WalRecord(
                began.postgresMajor(),
                new WalLocation(history.ownerOf(start), start),
                end,
                record.previous(),
                record.totalLength(),
                Integer.toUnsignedLong(record.xid()),
                new RmgrId(record.resourceManager()),
                record.info(),
                parts.blocks(),
                parts.origin(),
                parts.topLevelXid(),
                parts.mainDataLength(),
                mainData.asReadOnlyBuffer().flip(),
                blockBytes.limit() == 0 ? NO_BYTES : blockBytes.duplicate().flip(),
                longEnd);
    }
}
