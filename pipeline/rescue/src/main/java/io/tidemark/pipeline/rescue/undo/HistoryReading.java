package io.tidemark.pipeline.rescue.undo;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.TableKey;
import io.tidemark.pipeline.rescue.undo.History.Action;
import io.tidemark.pipeline.restore.draft.Draft;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes the {@link History} for a dry run. It has the rows of all listed transactions, also of those that are left out. One use. Blocks. */
public final class HistoryReading implements TwoStates<History> {
    private static final int MOST_KEYS = 3;
    private static final int KEY_CHARACTERS = 60;

    private final Undo.Subject subject;
    private final Draft wal;
    private final ExportOutput.Plaintext plaintext;
    private final Path directory;
    private final SecureRandom random;
    private final RowSteps steps;

    /** For each chosen row, a position from 1 in {@link #columnLists}: the columns in which the two states differ. */
    private final NumberMap chosenRows;

    private final List<List<String>> columnLists = new ArrayList<>();
    private final Map<List<String>, Integer> listPositions = new HashMap<>();
    private final Map<Long, Summary> summaries = new HashMap<>();
    private final @Nullable RowDetails details;
    private @Nullable RowDifference difference;
    private boolean hidesKeys;

    private static final class Summary {
        final ColumnSet columns = new ColumnSet();

        /** The first rows by their numbers, with their keys once these are known. A row that only TRUNCATE has changed has a negative number. */
        final Map<Long, String> keys = new LinkedHashMap<>();

        boolean hasMoreKeys;

        void addRow(long row, String key) {
            if (keys.size() < MOST_KEYS) {
                keys.putIfAbsent(row, key);
            }
            hasMoreKeys |= !keys.containsKey(row);
        }
    }

    /**
     * @param wal the plan of the earlier state
     * @param directory lives as long as this object
     */
    public HistoryReading(
            Undo.Subject subject, Draft wal, ExportOutput.Plaintext plaintext, Path directory, SecureRandom random) {
        this.subject = subject;
        this.wal = wal;
        this.plaintext = plaintext;
        this.directory = directory;
        this.random = random;
        this.steps = new RowSteps(subject.transaction(), subject.trail().versions(), directory);
        this.chosenRows =
                new NumberMap(directory.resolve("rows.chosen"), subject.trail().versions());
        this.details = subject.request().condition() == null ? null : new RowDetails();
    }

    @Override
    public void readAfter(ScratchServer after) {
        difference = new RowDifference(after, subject, Set.of(), steps, directory, random);
        difference.readAfter(after);
    }

    @Override
    public History readBefore(ScratchServer before) {
        RowDifference rows = requireNonNull(difference);
        try (TextSpill keys = new TextSpill(directory, random, ServerEncoding.UTF8)) {
            rows.readBefore(before, rows.earlierTables(before), chosen -> take(chosen, keys), reader -> {});
            rows.requireOnlyRows();
            LoggedColumns logged = loggedColumns();
            steps.each(step -> {
                if (isShown(step)) {
                    add(step, logged);
                }
            });
            Map<Long, String> named = new HashMap<>();
            summaries.values().forEach(summary -> summary.keys.keySet().forEach(row -> named.put(row, "")));
            keys.each((key, row) -> named.replace(row[0], key));
            Map<Long, History.Summary> told = new HashMap<>();
            summaries.forEach((xid, summary) -> told.put(xid, told(summary, named)));
            return new History(told, details == null ? null : details.rows(), hidesKeys);
        }
    }

    private void take(RowPairs.Chosen chosen, TextSpill keys) {
        long row = steps.rowAt(chosen.side(), chosen.place());
        boolean isHidden = chosen.table().isEncrypted() && !plaintext.isAllowed();
        hidesKeys |= isHidden;
        String key = isHidden ? "" : key(chosen);
        if (row != RowSteps.NONE) {
            if (chosenRows.get(row) == NumberMap.NONE) {
                chosenRows.put(row, position(chosen.changed() == null ? List.of() : chosen.changed()));
            }
            keys.add(key, row);
        }
        if (details != null) {
            details.addVersion(chosen, row, key);
        }
        boolean isThereAtTheTruncation = row == RowSteps.NONE || !steps.isDeleted(row);
        if (chosen.side() == UndoScript.Side.OLD && isThereAtTheTruncation) {
            subject.ddl().firstTruncation(chosen.table()).ifPresent(xid -> {
                summary(xid).addRow(-chosen.place(), key);
                if (details != null) {
                    details.addTruncation(chosen, xid);
                }
            });
        }
    }

    private long position(List<String> columns) {
        return listPositions.computeIfAbsent(columns, any -> {
            columnLists.add(columns);
            return columnLists.size();
        });
    }

    /** A table without a key is shown by the beginning of the row. */
    private static String key(RowPairs.Chosen chosen) {
        UndoTable table = chosen.table();
        String key = table.key().isEmpty()
                ? chosen.line()
                : RowText.only(
                        chosen.line(),
                        table.columnNames(),
                        table.key().stream().map(TableKey::name).toList());
        return RowText.shown(key, KEY_CHARACTERS);
    }

    /** Without a choice, rows count too that came and went between the two states. */
    private boolean isShown(RowSteps.Numbered step) {
        return !subject.request().isPartial() || chosenRows.get(step.row()) != NumberMap.NONE;
    }

    private LoggedColumns loggedColumns() {
        LoggedColumns logged = new LoggedColumns(subject.trail());
        LoggedTransaction.Period period = subject.transaction().period();
        if (period != null) {
            steps.each(step -> {
                if (isShown(step) && step.action() == Action.UPDATED && steps.hasSeveralTransactions(step.row())) {
                    logged.ask(step);
                }
            });
            logged.read(wal.log(), wal.backup().redo(), period.firstRecord(), period.lastCommit());
        }
        return logged;
    }

    private void add(RowSteps.Numbered step, LoggedColumns logged) {
        ColumnSet columns = step.action() == Action.UPDATED ? columns(step, logged) : new ColumnSet();
        Summary summary = summary(step.xid());
        summary.columns.add(columns);
        if (chosenRows.get(step.row()) != NumberMap.NONE) {
            summary.addRow(step.row(), "");
        }
        if (details != null) {
            details.addStep(step, columns);
        }
    }

    private ColumnSet columns(RowSteps.Numbered update, LoggedColumns logged) {
        long position = chosenRows.get(update.row());
        List<String> differing = position == NumberMap.NONE ? List.of() : columnLists.get((int) position - 1);
        if (!steps.hasSeveralTransactions(update.row())) {
            return ColumnSet.of(differing, List.of());
        }
        UpdatedColumns.Changed changed = logged.of(update.step()).orElse(null);
        if (changed == null) {
            return ColumnSet.of(List.of(), differing);
        }
        return ColumnSet.of(
                names(update.table(), changed.certain()),
                names(update.table(), changed.possible()).stream()
                        .filter(differing::contains)
                        .toList());
    }

    /** An update sets the dropped columns of an old row to NULL. */
    private static List<String> names(UndoTable table, BitSet positions) {
        return positions.stream()
                .mapToObj(table.attributes()::get)
                .filter(UndoTable.Column::isStored)
                .map(UndoTable.Column::name)
                .toList();
    }

    private Summary summary(long xid) {
        return summaries.computeIfAbsent(xid, first -> new Summary());
    }

    private static History.Summary told(Summary summary, Map<Long, String> named) {
        Set<String> keys = new LinkedHashSet<>();
        summary.keys.forEach((row, key) -> keys.add(row < 0 ? key : named.getOrDefault(row, "")));
        keys.remove("");
        return new History.Summary(summary.columns.told(), List.copyOf(keys), summary.hasMoreKeys);
    }

    @Override
    public void close() {
        try (steps) {
            if (difference != null) {
                difference.close();
            }
        }
    }
}
