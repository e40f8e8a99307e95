package io.tidemark.pipeline.rescue.undo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Numbers the rows that the transactions have changed, and keeps each change with the number of its row. Places are as in {@link RowTrail}. Blocks. */
final class RowSteps implements RowTrail.Steps, AutoCloseable {
    /** The number of a row that no step has changed. */
    static final long NONE = NumberMap.NONE;

    // The state of a row has the ID of the first transaction that changed it, and these bits.
    private static final long XID = 0xFFFF_FFFFL;
    private static final long SEVERAL = 1L << Integer.SIZE;
    private static final long DELETED = SEVERAL << 1;

    private final Map<Long, Long> topLevel;
    private final List<UndoTable> tables = new ArrayList<>();
    private final Map<Long, Integer> tableNumbers = new HashMap<>();
    private final NumberMap byOldPlace;
    private final NumberMap byNewPlace;
    private final NumberMap states;
    private final NumberFile steps;
    private long rows;

    /**
     * @param table the one that has the row afterwards
     * @param xid of the top-level transaction
     */
    record Numbered(long row, UndoTable table, long xid, RowTrail.Step step) {
        History.Action action() {
            if (step.from() == RowTrail.INSERTED) {
                return History.Action.INSERTED;
            }
            return step.to() == RowTrail.DELETED ? History.Action.DELETED : History.Action.UPDATED;
        }
    }

    /** @param directory for files that have no values of rows */
    RowSteps(LoggedTransaction transaction, long most, Path directory) {
        this.topLevel = transaction.xids();
        this.byOldPlace = new NumberMap(directory.resolve("rows.old"), most);
        this.byNewPlace = new NumberMap(directory.resolve("rows.new"), most);
        this.states = new NumberMap(directory.resolve("rows.states"), most);
        this.steps = new NumberFile(directory.resolve("rows.steps"));
    }

    @Override
    public void take(UndoTable from, UndoTable to, RowTrail.Step step) {
        long row = step.from() == RowTrail.INSERTED ? NONE : byNewPlace.get(step.from());
        if (row == NONE) {
            row = ++rows;
            if (step.from() != RowTrail.INSERTED) {
                byOldPlace.put(step.from(), row);
            }
        }
        long xid = topLevel.getOrDefault(step.xid(), step.xid());
        long state = states.get(row);
        state = state == NumberMap.NONE ? xid : state | ((state & XID) == xid ? 0 : SEVERAL);
        states.put(row, step.to() == RowTrail.DELETED ? state | DELETED : state);
        if (step.to() != RowTrail.DELETED) {
            byNewPlace.put(step.to(), row);
        }
        int table = tableNumbers.computeIfAbsent(to.oid(), any -> {
            tables.add(to);
            return tables.size() - 1;
        });
        for (long number : new long[] {row, table, step.from(), step.to(), step.xid()}) {
            steps.add(number);
        }
    }

    /** Returns the row that has a place in one of the two states. */
    long rowAt(UndoScript.Side side, long place) {
        return (side == UndoScript.Side.OLD ? byOldPlace : byNewPlace).get(place);
    }

    boolean hasSeveralTransactions(long row) {
        return (states.get(row) & SEVERAL) != 0;
    }

    boolean isDeleted(long row) {
        return (states.get(row) & DELETED) != 0;
    }

    /** Passes on all steps in the order of the WAL. */
    void each(Consumer<Numbered> action) {
        var unused = steps.read(numbers -> {
            while (numbers.hasNext()) {
                long row = numbers.nextLong();
                UndoTable table = tables.get((int) numbers.nextLong());
                RowTrail.Step step = new RowTrail.Step(numbers.nextLong(), numbers.nextLong(), numbers.nextLong());
                action.accept(new Numbered(row, table, topLevel.getOrDefault(step.xid(), step.xid()), step));
            }
            return steps;
        });
    }

    @Override
    public void close() {
        steps.close();
    }
}
