package io.tidemark.pipeline.rescue.undo;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.RowChange;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns;
import io.tidemark.pipeline.postgres.wal.log.RelationLengths;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows each row through the records of one transaction, from the place of its old version to that of its last one. So a row stays
 * one row when its key changes, or when it moves to another partition. A place is one number for file, page and line. Blocks.
 *
 * <p>Source: PostgreSQL 15 to 19, src/include/access/heapam_xlog.h.
 */
public final class RowTrail implements AutoCloseable {
    /** The origin of a row that the transaction has inserted. */
    static final long INSERTED = -1;

    /** The origin of a row whose way the WAL does not show. */
    static final long UNKNOWN = -2;

    /** Stands in a step for the new place of a row that has left its partition. */
    private static final long MOVED = -3;

    /** Stands there for an insert that ON CONFLICT has taken back. The row of another transaction may then get its place. */
    private static final long TAKEN_BACK = -4;

    /** Stands there for a delete. */
    static final long DELETED = -5;

    /** Stands there for a TRUNCATE of a file that the same transaction has made. PostgreSQL empties that file instead of making another. */
    private static final long EMPTIED = -6;

    private static final int LINE_BITS = 12;
    private static final int FILE_SHIFT = Integer.SIZE + LINE_BITS;
    private static final int OLD_LINE_AT = 4;
    private static final int NEW_LINE_AT = 12;
    private static final int LINES_AT = 4;
    private static final int OLD_PAGE = 1;
    private static final int MAKES_THE_PAGE = 0x80;

    private final Path directory;
    private final Map<RelFileLocator, Integer> files = new HashMap<>();
    private final List<RelFileLocator> byNumber = new ArrayList<>();

    /** Three numbers for each step: from where, to where, and by which transaction. */
    private final NumberFile numbers;

    /** By file, the {@linkplain PageRange ranges} in which any transaction has changed rows. */
    private final Map<RelFileLocator, BitSet> changed = new HashMap<>();

    private boolean followsDeletes;

    /**
     * One change of a row.
     *
     * @param from {@link #INSERTED} for a new row
     * @param to {@link #DELETED} if the row is gone
     * @param xid may be that of a subtransaction
     */
    record Step(long from, long to, long xid) {}

    /** Takes the steps in the order of the WAL. */
    interface Steps {
        /** The two tables differ if the row has moved to another partition. */
        void take(UndoTable from, UndoTable to, Step step);
    }

    /** @param directory for files that have no values of rows */
    public RowTrail(Path directory) {
        this.directory = directory;
        this.numbers = new NumberFile(directory.resolve("steps"));
    }

    /** The script of one transaction needs no deletes, because the two states show them. */
    public void followDeletes() {
        followsDeletes = true;
    }

    /** Returns the number of the file in a place. */
    static long fileOf(long place) {
        return place >> FILE_SHIFT;
    }

    /** Returns a place as a {@code ctid}. */
    static String ctid(long place) {
        return "(" + pageNumberOf(place) + "," + (place & (1 << LINE_BITS) - 1) + ")";
    }

    private static long pageNumberOf(long place) {
        return place >> LINE_BITS & 0xFFFF_FFFFL;
    }

    UpdatedColumns.Page pageOf(long place) {
        return new UpdatedColumns.Page(byNumber.get((int) fileOf(place) - 1), pageNumberOf(place));
    }

    /** Takes a record of any transaction that changes rows. */
    void noteChange(WalRecord record) {
        record.blocks()
                .forEach(block -> changed.computeIfAbsent(block.relation(), first -> new BitSet())
                        .set(PageRange.numberOf(block.block())));
    }

    /** Returns a test by its number whether the WAL that was read changes rows in a range. */
    IntPredicate changedRanges(RelFileLocator file) {
        return changed.getOrDefault(file, new BitSet())::get;
    }

    long place(RelFileLocator file, long page, int line) {
        return number(file) << FILE_SHIFT | page << LINE_BITS | line;
    }

    long number(RelFileLocator file) {
        return files.computeIfAbsent(file, any -> {
            byNumber.add(file);
            return byNumber.size();
        });
    }

    private long place(BlockReference block, int line) {
        return place(block.relation(), block.block(), line);
    }

    /** Takes the next record of the transaction, or of a committed subtransaction. */
    void add(WalRecord record) {
        RowChange change = RowChange.of(record);
        if (change == null) {
            return;
        }
        ByteBuffer main = record.mainData().slice().order(ByteOrder.LITTLE_ENDIAN);
        BlockReference page = record.blocks().get(0);
        if (change.isMove() || change.rows() < 0) {
            step(record, place(page, main.getShort(OLD_LINE_AT)), change.isMove() ? MOVED : TAKEN_BACK);
        } else if (change.kind() == RowChange.Kind.UPDATED) {
            BlockReference old = record.blocks().stream()
                    .filter(block -> block.id() == OLD_PAGE && block.fork() == ForkNumber.MAIN)
                    .findFirst()
                    .orElse(page);
            step(record, place(old, main.getShort(OLD_LINE_AT)), place(page, main.getShort(NEW_LINE_AT)));
        } else if (change.kind() == RowChange.Kind.DELETED && followsDeletes) {
            step(record, place(page, main.getShort(OLD_LINE_AT)), DELETED);
        } else if (change.kind() == RowChange.Kind.INSERTED
                && record.resourceManager().equals(RmgrId.HEAP)) {
            step(record, INSERTED, place(page, main.getShort(0)));
        } else if (change.kind() == RowChange.Kind.INSERTED) {
            boolean isNewPage = (record.operation() & MAKES_THE_PAGE) != 0;
            for (int i = 0; i < change.rows(); i++) {
                step(record, INSERTED, place(page, isNewPage ? i + 1 : main.getShort(LINES_AT + i * Short.BYTES)));
            }
        }
    }

    /** Takes a record of the transaction that cuts a file to no pages. */
    void addEmptied(WalRecord record, RelationLengths.Length length) {
        byNumber.stream()
                .filter(file -> file.database() == length.database() && file.relation() == length.file())
                .findFirst()
                .ifPresent(file -> step(record, place(file, 0, 0), EMPTIED));
    }

    private void step(WalRecord record, long from, long to) {
        numbers.add(from);
        numbers.add(to);
        numbers.add(record.xid());
    }

    /** Returns a number that is not below that of the versions that the transaction has written. */
    long versions() {
        return numbers.size() / 3;
    }

    /**
     * Returns the origin of each version that the transaction has written: the place of the row before it, {@link #INSERTED} or {@link
     * #UNKNOWN}.
     *
     * @param chains is told each step; null for one transaction
     * @param steps is told them too, with the two halves of a move between partitions as one
     */
    NumberMap origins(Map<RelFileLocator, UndoTable> tables, @Nullable RowChains chains, Steps steps) {
        Map<Long, UndoTable> byFile = new HashMap<>();
        tables.forEach((file, table) -> byFile.put(number(file), table));
        Set<Long> doubtful = withDoubtfulMoves(byFile);
        NumberMap origins = new NumberMap(directory.resolve("origins"), versions());
        // The insert of a move is its transaction's next one in the same partitioned table.
        Map<List<Long>, Deque<Move>> moving = new HashMap<>();
        each(byFile, (table, from, to, xid) -> {
            if (to == EMPTIED) {
                if (chains != null) {
                    chains.emptied(fileOf(from));
                }
                return;
            }
            long earlier = from == INSERTED ? INSERTED : origins.get(from);
            long origin = earlier == NumberMap.NONE ? from : earlier;
            long marks = chains == null ? 0 : chains.leave(from, origin, xid);
            List<Long> tree = List.of(table.tree().root(), xid);
            if (to == TAKEN_BACK) {
                origins.put(from, from);
            } else if (to == MOVED) {
                moving.computeIfAbsent(tree, any -> new ArrayDeque<>()).push(new Move(table, from, origin, marks));
            } else if (to == DELETED) {
                if (chains != null) {
                    chains.deleted(marks);
                }
                steps.take(table, table, new Step(from, to, xid));
            } else {
                Move move = from == INSERTED && moving.containsKey(tree)
                        ? moving.get(tree).poll()
                        : null;
                steps.take(
                        move == null ? table : move.from(),
                        table,
                        new Step(move == null ? from : move.place(), to, xid));
                origins.put(
                        to,
                        from == INSERTED && doubtful.contains(table.tree().root())
                                ? UNKNOWN
                                : move == null ? origin : move.origin());
                if (chains != null) {
                    chains.write(to, move == null ? marks : move.marks());
                }
            }
        });
        return origins;
    }

    private record Move(UndoTable from, long place, long origin, long marks) {}

    /** Returns the partitioned tables in which a trigger may have come between the delete and the insert of a move. */
    private Set<Long> withDoubtfulMoves(Map<Long, UndoTable> byFile) {
        Map<Long, Long> surplus = new HashMap<>();
        Set<Long> doubtful = new HashSet<>();
        each(byFile, (table, from, to, xid) -> {
            if (table.tree().hasInsertTrigger() && (from == INSERTED || to == MOVED)) {
                surplus.merge(table.tree().root(), to == MOVED ? -1L : 1L, Long::sum);
                if (to == MOVED) {
                    doubtful.add(table.tree().root());
                }
            }
        });
        doubtful.removeIf(root -> surplus.getOrDefault(root, 0L) == 0);
        return doubtful;
    }

    private interface InFile {
        void take(UndoTable table, long from, long to, long xid);
    }

    private void each(Map<Long, UndoTable> byFile, InFile action) {
        var unused = numbers.read(next -> {
            while (next.hasNext()) {
                long from = next.nextLong();
                long to = next.nextLong();
                long xid = next.nextLong();
                UndoTable table = byFile.get(fileOf(from == INSERTED ? to : from));
                if (table != null) {
                    action.take(table, from, to, xid);
                }
            }
            return byFile;
        });
    }

    @Override
    public void close() {
        numbers.close();
    }
}
