package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.rescue.scratch.TableExport;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints what {@code extract} has written of tables, and the commands that load it. */
record TableReport(TableExport.Exported done, ClusterSettings cluster) {

    /** @param connection the option {@code -d} */
    static String psql(String connection) {
        return "psql " + connection + " -1 -v ON_ERROR_STOP=1";
    }

    /** @param forced the tables with FORCE ROW LEVEL SECURITY */
    static String whoCanLoad(List<String> forced) {
        return forced.isEmpty()
                ? "a superuser; or the owner of these tables"
                : "a superuser; or a role with the owner's rights and with BYPASSRLS, because of FORCE ROW LEVEL SECURITY on "
                        + LostState.named(forced);
    }

    void print(Output report) {
        List<String> lines = new ArrayList<>();
        lines.add("extracted   " + Plural.of(done.rows(), "row") + " of "
                + done.tables().get(0)
                + (done.tables().size() > 1 ? " and " + (done.tables().size() - 1) + " more" : "") + " in database "
                + done.database() + ", " + OutOptions.place(done.file(), done.bytes()));
        notes().forEach(note -> lines.add("note        " + note));
        if (!done.besides().forcedRowSecurity().isEmpty()) {
            lines.add("privilege   " + whoCanLoad(done.besides().forcedRowSecurity()));
        }
        Optional.ofNullable(done.file()).ifPresent(file -> lines.add("next        " + load(ShellWord.of(file))));
        Optional.ofNullable(done.load().update())
                .ifPresent(update -> lines.add("then        psql " + connection() + " -c " + ShellWord.of(update)));
        lines.forEach(line -> report.println(Printable.of(line)));
    }

    private List<String> notes() {
        List<String> notes =
                new ArrayList<>(done.besides().notes(done.load().update() == null ? "the file" : "the last command"));
        TableExport.Load load = done.load();
        if (done.format() == TableExport.Format.CSV) {
            notes.add("a CSV file moves no sequence; if one was reset since the target, use --format sql --data-only");
        }
        if (load.copyNotes() != null) {
            notes.addAll(load.copyNotes());
        } else if (load.droppedColumn() != null) {
            notes.add("to give today's table the column again, run this command with --load-as NAME");
        }
        return notes;
    }

    private String connection() {
        return PsqlCommand.connection(cluster, done.database());
    }

    private String load(String file) {
        String script = psql(connection()) + " -f " + file;
        return switch (done.format()) {
            case SQL -> (done.load().loadAs() == null ? "where the table does not exist: " : "") + script;
            case DATA_ONLY -> "to add the missing rows to the table: " + script;
            case CSV ->
                !done.besides().firingTriggers().isEmpty() || done.besides().mergesChildren()
                        ? "to add the rows to the table, run this command again with --format sql --data-only and another --out;"
                                + " that script fires no trigger, and puts each row into its own table. This file has the encoding "
                                + done.encoding()
                        : "to add the rows to the table: " + psql(connection())
                                + copy().map(statement -> " -c " + ShellWord.of(statement))
                                        .collect(Collectors.joining())
                                + " <" + file;
        };
    }

    /** Without a key, nothing else would keep a row from being there twice. Since 18.6, psql takes COPY FROM STDIN only in an option of its own. */
    private Stream<String> copy() {
        String table = done.tables().get(0);
        List<String> columns = done.load().columns();
        String guard = " DO "
                + SqlText.dollarQuoted("BEGIN IF EXISTS (TABLE " + table
                        + ") THEN RAISE $e$the table has rows and no key: use extract --data-only$e$; END IF; END");
        return Stream.of(
                done.load().guard() + TableExport.FOR_LOADING + (done.load().hasKey() ? "" : guard),
                "COPY " + table + (columns.isEmpty() ? "" : " (" + String.join(", ", columns) + ")")
                        + " FROM STDIN (FORMAT csv, HEADER, ENCODING "
                        + done.encoding().toLowerCase(Locale.ROOT) + ")");
    }
}
