package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.postgres.wal.LongEnd;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells from a commit whether its transaction has dropped a column. DROP COLUMN gives the column a name with its number. The commit
 * then has two messages in a row for one cache: with the hash of the table and the old name, and with that of the table and the new name.
 *
 * <p>Source: PostgreSQL 15 to 19, utils/cache/catcache.c, PrepareToInvalidateCacheTuple; catalog/heap.c, RemoveAttributeById;
 * common/hashfn.c, hash_bytes.
 */
final class DroppedColumns {
    static final int MOST_COLUMNS = 1600;
    private static final int STEP = 12;
    private static final int[] MIXING = {4, 6, 8, 16, 19, 4};
    private static final int[] FINISHING = {14, 11, 25, 16, 4, 14, 24};

    /** The number of each column, by the hash of the name that it gets when it is dropped. */
    private static final Map<Integer, Integer> NEW_NAMES = IntStream.rangeClosed(1, MOST_COLUMNS)
            .boxed()
            .collect(Collectors.toUnmodifiableMap(
                    number -> hash(("........pg.dropped." + number + "........").getBytes(StandardCharsets.US_ASCII)),
                    number -> number));

    private DroppedColumns() {}

    /** Returns false only if the commit drops no column of any table. */
    static boolean mayBeIn(WalRecord record) {
        return !in(record).isEmpty() || !ChangedRows.areAllHeld(record);
    }

    /** Returns the numbers of the dropped columns of each table. */
    static Map<XactData.Table, SortedSet<Integer>> in(WalRecord record) {
        List<ChangedRows.Message> all = ChangedRows.all(record);
        List<ChangedRows.Message> tables = all.stream()
                .filter(ChangedRows.Message::isOfRelation)
                .distinct()
                .toList();
        int[] hashes = tables.stream()
                .mapToInt(table -> ChangedRows.hash(table.hash()))
                .toArray();
        Map<XactData.Table, SortedSet<Integer>> found = new LinkedHashMap<>();
        for (int i = 1; i < all.size(); i++) {
            if (all.get(i).cache() >= 0 && all.get(i).cache() == all.get(i - 1).cache()) {
                for (int t = 0; t < hashes.length; t++) {
                    Integer column = numberIn(all.get(i), hashes[t]);
                    if (column != null) {
                        ChangedRows.Message table = tables.get(t);
                        found.computeIfAbsent(
                                        new XactData.Table(table.database(), Integer.toUnsignedLong(table.hash())),
                                        any -> new TreeSet<>())
                                .add(column);
                    }
                }
            }
        }
        return found;
    }

    static Map<XactData.Table, SortedSet<Integer>> allIn(WalRecord record) {
        requireAllHeld(record, "which columns the commit at " + record.start().lsn() + " drops");
        return in(record);
    }

    /** Returns null unless the message has the new name of a dropped column. */
    private static @Nullable Integer numberIn(ChangedRows.Message message, int ofTable) {
        return NEW_NAMES.get(Integer.rotateRight(message.hash() ^ ofTable, Byte.SIZE));
    }

    static boolean include(WalRecord record, long database, long table, byte[] column) {
        int ofTable = ChangedRows.hash((int) table);
        ChangedRows.Message before = null;
        for (ChangedRows.Message message : ChangedRows.of(record, database)) {
            if (before != null
                    && before.cache() == message.cache()
                    && numberIn(message, ofTable) != null
                    && Integer.rotateRight(before.hash() ^ ofTable, Byte.SIZE) == hash(column)) {
                return true;
            }
            before = message;
        }
        requireAllHeld(record, "whether the commit at " + record.start().lsn() + " drops the column");
        return false;
    }

    private static void requireAllHeld(WalRecord record, String question) {
        if (!ChangedRows.areAllHeld(record)) {
            throw new NotInThisVersion(
                    "cannot tell " + question + ": it changes more than " + LongEnd.MOST_ENTRIES
                            + " entries of system catalogs",
                    "give a --time, or an --lsn with --exclusive");
        }
    }

    /** Bob Jenkins's lookup3, as PostgreSQL has it on a little-endian processor. */
    private static int hash(byte[] name) {
        int[] state = new int[3];
        Arrays.fill(state, 0x9e3779b9 + name.length + 3_923_095);
        ByteBuffer in = ByteBuffer.wrap(Arrays.copyOf(name, name.length / STEP * STEP + STEP))
                .order(ByteOrder.LITTLE_ENDIAN);
        while (in.remaining() > STEP) {
            for (int i = 0; i < state.length; i++) {
                state[i] += in.getInt();
            }
            for (int i = 0; i < MIXING.length; i++) {
                int last = (i + 2) % 3;
                state[i % 3] = (state[i % 3] - state[last]) ^ Integer.rotateLeft(state[last], MIXING[i]);
                state[last] += state[(i + 1) % 3];
            }
        }
        state[0] += in.getInt();
        state[1] += in.getInt();
        state[2] += in.getInt() << Byte.SIZE;
        for (int i = 0; i < FINISHING.length; i++) {
            int other = state[(i + 1) % 3];
            state[(i + 2) % 3] = (state[(i + 2) % 3] ^ other) - Integer.rotateLeft(other, FINISHING[i]);
        }
        return state[2];
    }
}
