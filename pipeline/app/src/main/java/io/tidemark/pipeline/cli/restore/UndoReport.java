package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.undo.Undo;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Says what the script of an undo will do, and how to run it.
 *
 * @param work such as {@code transaction 7412}
 */
record UndoReport(String work, Undo.Written done, ScriptFrame.Conflicts conflicts, ClusterSettings cluster) {

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("undo        "
                + work
                + " in database " + done.database() + ", " + OutOptions.place(done.file(), done.bytes()));
        for (Undo.Table table : done.tables()) {
            lines.add("            " + table.table() + ": " + table.deleted() + " deleted rows to insert, "
                    + table.updated() + " updated rows to set back"
                    + (table.changedColumns().isEmpty() ? "" : " (" + String.join(", ", table.changedColumns()) + ")")
                    + ", " + table.inserted() + " inserted rows to delete");
        }
        if (done.largeObjects().saved() > 0) {
            lines.add("            " + Plural.of(done.largeObjects().saved(), "large object") + " to bring back");
        }
        notes().forEach(note -> lines.add("note        " + note));
        lines.add("privilege   " + TableReport.whoCanLoad(done.forcedRowSecurity())
                + ", after GRANT SET ON PARAMETER session_replication_role"
                + (done.isEncrypted() ? ", temp_file_limit" : "")
                + ". The script keeps triggers from firing, and checks foreign keys itself");
        lines.add(
                "conflicts   "
                        + (conflicts == ScriptFrame.Conflicts.SKIP
                                ? "rows that later work has touched are named and left out"
                                : "if later work has touched these rows, the script names them and changes nothing; psql -v skip_conflicts=on leaves them out"));
        if (done.tables().stream().anyMatch(table -> table.updated() > 0)) {
            lines.add(
                    "            psql -v merge_columns=on sets back the rows in which later work has changed only other columns");
        }
        Optional.ofNullable(done.file())
                .ifPresent(file -> lines.add("next        psql -X " + PsqlCommand.connection(cluster, done.database())
                        + " -f " + ShellWord.of(file)));
        return lines;
    }

    /** Returns what the script does not do, or does otherwise than usual. */
    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        done.tables().stream()
                .filter(table -> table.unpaired() > 0)
                .forEach(table -> notes.add("the WAL does not show which of the deleted and inserted rows of "
                        + table.table() + " are one updated row, so the script undoes or skips them together"));
        if (!done.otherTables().isEmpty()) {
            notes.add("the transaction has also changed " + String.join(", ", done.otherTables())
                    + "; the script leaves these as they are");
        }
        Undo.LargeObjectCounts objects = done.largeObjects();
        if (objects.created() > 0) {
            notes.add("the transaction has created " + objects(objects.created(), objects.firstCreated())
                    + "; the script removes none, because later rows may refer to them");
        }
        if (objects.changed() > 0) {
            notes.add("the transaction has changed " + objects(objects.changed(), objects.firstChanged())
                    + " in place; the script does not set that back");
        }
        return notes;
    }

    private static String objects(long count, List<Long> first) {
        return Plural.of(count, "large object")
                + first.stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining(", ", " (", count > first.size() ? " and more)" : ")"));
    }
}
