package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.undo.History.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Keeps the values and the changes of each row that matches the user's condition. It gives up if they are too many for a person, or for memory. */
final class RowDetails {
    private static final int MOST_CHANGES = 100_000;
    private static final long MOST_CHARACTERS = 16 << 20;
    private static final int VALUE_CHARACTERS = 2000;

    private final Map<UUID, Row> byPair = new LinkedHashMap<>();
    private final Map<Long, Row> byNumber = new HashMap<>();
    private long changes;
    private long characters;

    private static final class Row {
        String table = "";
        String key = "";
        List<String> columns = List.of();

        @Nullable
        Map<String, String> before;

        @Nullable
        Map<String, String> after;

        final Map<Done, ColumnSet> changes = new LinkedHashMap<>();
    }

    private record Done(long xid, Action action) {}

    private boolean isOverfull() {
        return byPair.size() > History.MOST_ROWS || changes > MOST_CHANGES || characters > MOST_CHARACTERS;
    }

    /** @param number as in {@link RowSteps}. A row that was deleted and inserted again has two */
    void addVersion(RowPairs.Chosen version, long number, String key) {
        if (isOverfull()) {
            return;
        }
        Row row = byPair.computeIfAbsent(version.pair(), first -> new Row());
        byNumber.put(number, row);
        row.table = version.table().shown();
        row.key = key;
        row.columns = version.table().columnNames().stream()
                .map(ServerEncoding::shown)
                .toList();
        Map<String, String> values = new LinkedHashMap<>();
        List<String> fields = RowText.fields(version.line());
        for (int i = 0; i < row.columns.size(); i++) {
            String value = RowText.value(fields.get(i));
            if (value != null) {
                values.put(row.columns.get(i), RowText.shown(value, VALUE_CHARACTERS));
                characters += Math.min(value.length(), VALUE_CHARACTERS);
            }
        }
        if (version.side() == UndoScript.Side.OLD) {
            row.before = values;
        } else {
            row.after = values;
        }
    }

    void addTruncation(RowPairs.Chosen old, long xid) {
        add(byPair.get(old.pair()), new Done(xid, Action.TRUNCATED), new ColumnSet());
    }

    void addStep(RowSteps.Numbered step, ColumnSet columns) {
        add(byNumber.get(step.row()), new Done(step.xid(), step.action()), columns);
    }

    private void add(@Nullable Row row, Done done, ColumnSet columns) {
        if (row != null && !isOverfull()) {
            changes += row.changes.containsKey(done) ? 0 : 1;
            row.changes.computeIfAbsent(done, first -> new ColumnSet()).add(columns);
        }
    }

    /** Returns null if it has given up. */
    @Nullable
    List<History.Row> rows() {
        if (isOverfull()) {
            return null;
        }
        List<History.Row> rows = new ArrayList<>();
        for (Row row : byPair.values()) {
            List<History.Change> all = new ArrayList<>();
            row.changes.forEach(
                    (done, columns) -> all.add(new History.Change(done.xid(), done.action(), columns.told())));
            rows.add(new History.Row(row.table, row.key, row.columns, all, row.before, row.after));
        }
        return rows;
    }
}
