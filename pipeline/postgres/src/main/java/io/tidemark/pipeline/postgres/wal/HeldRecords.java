package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds small records that somebody needs with all their bytes. These are pg_tde's records about principal keys and key
 * providers, those of unknown kinds, and records that the caller asks for. Records about the keys of relations are left out,
 * because one CREATE DATABASE writes hundreds of them.
 *
 * <p>Each record is found in exactly one segment: the one with the byte that names its resource manager. If the end of a
 * segment cuts a record's header, that is the second segment. There the next record confirms that the bytes are a header,
 * because it contains the position of the record before it.
 */
final class HeldRecords implements RecordTaker {
    /** The longest record that is held: a key provider, with all part headers that can precede it. */
    static final int MAX_BYTES = RecordHeader.BYTES + 13 + 1176;

    private static final int INFO = 16;
    private static final int RESOURCE_MANAGER = 17;

    private final Consumer<HeldRecord> found;
    private final Predicate<ByteBuffer> others;
    private final Predicate<ByteBuffer> reachingOnes;
    private final ByteBuffer held = ByteBuffer.allocate(MAX_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    /** The bytes in this segment of a record that began in the previous one. */
    private final ByteBuffer reaching = ByteBuffer.allocate(MAX_BYTES);
    /** The buffer for the current record; null if the record is not held. */
    private @Nullable ByteBuffer into;

    private @Nullable WalPageHeader heldOn;
    private @Nullable WalPageHeader reachedOn;
    private Lsn start = Lsn.INVALID;
    private @Nullable Lsn firstOfTde;

    /**
     * @param found is lent each record
     * @param others whether another record is wanted too, by its first 24 bytes from index 0 on. Such a record must not be
     *     longer than {@link #MAX_BYTES}.
     * @param reachingOnes the same question for a record whose first 8 or 16 bytes are in the previous segment. They are zeros
     *     here, except for the length.
     */
    HeldRecords(Consumer<HeldRecord> found, Predicate<ByteBuffer> others, Predicate<ByteBuffer> reachingOnes) {
        this.found = found;
        this.others = others;
        this.reachingOnes = reachingOnes;
    }

    /** Whether the next bytes may still change the decision about earlier bytes. */
    boolean isUndecided() {
        return into != null || reachedOn != null;
    }

    @Override
    public Interest reaches(WalPageHeader page, long remaining) {
        into = null;
        if (remaining > MAX_BYTES) {
            return Interest.END;
        }
        reachedOn = page;
        into = reaching.clear();
        return Interest.BYTES;
    }

    @Override
    public Interest begins(WalPageHeader page, Lsn recordStart, ByteBuffer header) {
        WalPageHeader before = reachedOn;
        if (before != null) {
            judge(before, RecordHeader.read(header).previous());
            reachedOn = null;
        }
        noteTde(header, recordStart);
        if (!isWanted(header)) {
            return Interest.END;
        }
        heldOn = page;
        start = recordStart;
        into = held.clear().put(header.slice(0, RecordHeader.BYTES));
        if (held.getInt(0) > MAX_BYTES) {
            giveHeld();
            return Interest.END;
        }
        return Interest.BYTES;
    }

    @Override
    public void take(ByteBuffer bytes) {
        ByteBuffer target = into;
        if (target != null) {
            target.put(bytes);
        }
    }

    @Override
    public @Nullable String ends(Lsn end) {
        giveHeld();
        return null;
    }

    @Override
    public void forget() {
        into = null;
    }

    @Override
    public void cut(int length, int xid) {
        giveHeld();
    }

    private void giveHeld() {
        WalPageHeader page = heldOn;
        if (into == held && page != null) {
            found.accept(new HeldRecord(page, start, 0, held.duplicate().flip()));
        }
        into = null;
    }

    private void judge(WalPageHeader page, Lsn began) {
        long missing = page.address().distanceFrom(began);
        int there = reaching.position();
        if (missing != 8 && missing != 16 || there + missing < RecordHeader.BYTES) {
            return;
        }
        ByteBuffer record = ByteBuffer.allocate((int) missing + there).order(ByteOrder.LITTLE_ENDIAN);
        record.putInt(0, record.capacity());
        record.position((int) missing).put(reaching.duplicate().flip()).flip();
        noteTde(record, began);
        if (isWanted(record) || reachingOnes.test(record)) {
            found.accept(new HeldRecord(page, began, (int) missing, record));
        }
    }

    private void noteTde(ByteBuffer header, Lsn recordStart) {
        if (firstOfTde == null && (header.get(RESOURCE_MANAGER) & 0xff) == RmgrId.TDE.number()) {
            firstOfTde = recordStart;
        }
    }

    /** Returns where pg_tde's first record of any kind begins; null if there was none. */
    @Nullable
    Lsn firstOfTde() {
        return firstOfTde;
    }

    private boolean isWanted(ByteBuffer header) {
        if ((header.get(RESOURCE_MANAGER) & 0xff) != RmgrId.TDE.number()) {
            return others.test(header);
        }
        int operation = header.get(INFO) & 0xf0;
        return operation != TdeOperation.CREATE_RELATION_KEY && operation != TdeOperation.DELETE_RELATION_KEY;
    }
}
