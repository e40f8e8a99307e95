package io.tidemark.pipeline.postgres.wal;

import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_DATABASE;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_FLAGS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_INVALIDATIONS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_RELATIONS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_STATISTICS;
import static io.tidemark.pipeline.postgres.wal.XactOperation.HAS_SUBTRANSACTIONS;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Shortens a commit or an abort that is too long to be held, while its bytes pass by. Such a record may have a gigabyte, and COMMIT
 * PREPARED names its transaction only after all lists. It does not change once its {@link WalRecord} exists.
 */
public final class LongEnd {
    /** How many entries of a list are held, unless the reading asks for fewer. The three lists then take 11 MiB. */
    public static final int MOST_ENTRIES = 1 << 18;

    /** More than the ID, the name and the origin of a prepared transaction can have. */
    private static final int MOST_LAST_BYTES = 256;

    /** The parts of the main data, in their order. */
    private enum Part {
        TIME(0),
        FLAGS(0),
        DATABASE(HAS_DATABASE),
        SUBTRANSACTIONS(HAS_SUBTRANSACTIONS),
        RELATIONS(HAS_RELATIONS),
        STATISTICS(HAS_STATISTICS),
        INVALIDATIONS(HAS_INVALIDATIONS),
        REST(0);

        private final int flag;

        Part(int flag) {
            this.flag = flag;
        }
    }

    private final boolean hasFlags;
    private final int statisticsBytes;
    private final int mostEntries;
    private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
    private final Subtransactions.Builder subtransactions = new Subtransactions.Builder();

    /** The field or the entry whose bytes come next. */
    private final ByteBuffer field =
            ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).limit(Long.BYTES);

    private Part part = Part.TIME;
    private int flags;

    /** How many entries of the current list are still to come; 0 before its count. */
    private long entries;

    /** How many of them are still to be kept. */
    private long room;

    private boolean hasAllRemovals = true;
    private boolean hasAllInvalidations = true;

    LongEnd(int info, int postgresMajor, int mostEntries) {
        this.hasFlags = (info & HAS_FLAGS) != 0;
        this.statisticsBytes = postgresMajor >= 18 ? 16 : 12;
        this.mostEntries = mostEntries;
    }

    /** Takes all remaining bytes of the buffer, lent. */
    void take(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            field.put(bytes.get());
            if (!field.hasRemaining()) {
                complete();
            }
        }
    }

    private void complete() {
        switch (part) {
            case TIME, FLAGS, DATABASE -> {
                flags = part == Part.FLAGS ? field.getInt(0) : flags;
                keep();
                nextPart();
            }
            case REST -> entry();
            default -> {
                if (entries == 0) {
                    count();
                } else {
                    entry();
                    entries--;
                }
                if (entries == 0) {
                    nextPart();
                }
            }
        }
        field.clear().limit(nextBytes());
    }

    private void count() {
        entries = Integer.toUnsignedLong(field.getInt(0));
        room = part == Part.SUBTRANSACTIONS ? 0 : Math.min(entries, mostEntries);
        if (part == Part.INVALIDATIONS) {
            hasAllInvalidations = room == entries;
        } else if (part != Part.SUBTRANSACTIONS) {
            hasAllRemovals &= room == entries;
        }
        field.putInt(0, (int) room);
        keep();
    }

    private void entry() {
        if (part == Part.SUBTRANSACTIONS) {
            subtransactions.add(field.getInt(0));
        } else if (room > 0) {
            room--;
            keep();
        }
    }

    private void keep() {
        kept.write(field.array(), 0, field.limit());
    }

    @SuppressWarnings("EnumOrdinal")
    private void nextPart() {
        do {
            part = Part.values()[part.ordinal() + 1];
        } while (part == Part.FLAGS ? !hasFlags : (flags & part.flag) != part.flag);
        room = MOST_LAST_BYTES;
    }

    private int nextBytes() {
        return switch (part) {
            case TIME, DATABASE -> 8;
            case FLAGS, SUBTRANSACTIONS -> 4;
            case RELATIONS -> entries == 0 ? 4 : 12;
            case STATISTICS -> entries == 0 ? 4 : statisticsBytes;
            case INVALIDATIONS -> entries == 0 ? 4 : 16;
            case REST -> 1;
        };
    }

    /** Returns main data of the same form, without subtransactions, and with only the beginning of each long list. */
    public ByteBuffer mainData() {
        return ByteBuffer.wrap(kept.toByteArray());
    }

    public Subtransactions subtransactions() {
        return subtransactions.build();
    }

    /** Whether the record has ended in the middle of a list that it announces. */
    public boolean isCutOff() {
        return part != Part.REST;
    }

    /** Whether {@link #mainData} has all dropped relations and statistics. */
    public boolean hasAllRemovals() {
        return hasAllRemovals;
    }

    public boolean hasAllInvalidations() {
        return hasAllInvalidations;
    }
}
