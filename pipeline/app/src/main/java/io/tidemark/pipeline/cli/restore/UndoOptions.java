package io.tidemark.pipeline.cli.restore;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.CopyScope;
import io.tidemark.pipeline.rescue.RefusalHints;
import io.tidemark.pipeline.rescue.UndoOperation;
import io.tidemark.pipeline.rescue.scratch.ExportFile;
import io.tidemark.pipeline.rescue.undo.Undo;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code extract --undo}, and what it prints. */
final class UndoOptions {
    @Option(
            names = "--undo",
            description =
                    "Write a script for psql that reverses the transaction of --before or --xid, and keeps all later work.")
    boolean undo;

    @Option(
            names = "--skip-conflicts",
            description =
                    "With --undo: the script leaves out rows that later work has touched. Otherwise it changes nothing then.")
    boolean skipConflicts;

    /** What {@code --json} prints. */
    record Result(
            @Json.Inline UndoOperation.Undone undone,
            @Json.IfPresent TurningPointText.@Nullable Report before) {}

    boolean isAsked() {
        if (skipConflicts && !undo) {
            throw new UsageError("--skip-conflicts has no meaning without --undo");
        }
        return undo;
    }

    void run(
            CommandContext context,
            ScratchOptions asked,
            List<String> databases,
            List<WantedName> tables,
            ExportFile file,
            CopyScope scope,
            RefusalHints wayOut) {
        requireTransaction(asked.target);
        file.requireWritable();
        RehearsalRules rules = asked.rules(context, null);
        try (RestoreSources sources = asked.sources(context)) {
            ScratchOptions.Aim aim = asked.aim(
                    context, sources, databases, statement -> statement.with(UndoneStatement.Remedy.UNDO_SCRIPT));
            RestoreRequest request = ExtractCommand.inDatabase(aim, context.console());
            TurningPoint point = aim.point();
            UndoOperation.Undone done = new UndoOperation(
                            context.site(), sources, rules, asked.audience(context), scope, wayOut)
                    .run(
                            request.with(request.goal().withInclusion(RecoveryGoal.Inclusion.EXCLUSIVE)),
                            request.goal().target() instanceof RecoveryTarget.Transaction named
                                    ? named.xid()
                                    : requireNonNull(point).removed().xid(),
                            new Undo.Request(
                                    tables, skipConflicts ? Undo.Conflicts.SKIP : Undo.Conflicts.REFUSE, file));
            if (asked.json) {
                context.console()
                        .out()
                        .json(new Result(done, point == null ? null : new TurningPointText(point).report()));
            } else {
                lines(done.written(), context.cluster())
                        .forEach(line -> context.console().report(Weight.GOOD).println(Printable.of(line)));
            }
        }
    }

    private static void requireTransaction(TargetOptions target) {
        if (target.before == null && target.xid == null) {
            throw new UsageError(
                    "--undo needs one transaction",
                    "add --before 'delete from TABLE', --before 'update TABLE', or --xid N");
        }
        if (target.before != null) {
            UndoOperation.requireRows(UndoneStatement.parse(target.before));
        }
    }

    private List<String> lines(Undo.Written done, ClusterSettings cluster) {
        String file = ShellWord.of(done.file());
        List<String> lines = new ArrayList<>();
        lines.add("undo        transaction " + done.xid() + " in database " + done.database() + ", "
                + Amounts.size(done.bytes()) + " in " + file);
        for (Undo.Table table : done.tables()) {
            lines.add("            " + table.table() + ": " + table.deleted() + " deleted rows to insert, "
                    + table.updated() + " updated rows to set back"
                    + (table.changedColumns().isEmpty() ? "" : " (" + String.join(", ", table.changedColumns()) + ")")
                    + ", " + table.inserted() + " inserted rows to delete");
        }
        if (done.largeObjects().saved() > 0) {
            lines.add("            " + Plural.of(done.largeObjects().saved(), "large object") + " to bring back");
        }
        notes(done).forEach(note -> lines.add("note        " + note));
        lines.add("privilege   " + ExtractCommand.whoCanLoad(done.forcedRowSecurity())
                + ", after GRANT SET ON PARAMETER session_replication_role"
                + (done.isEncrypted() ? ", temp_file_limit" : "")
                + ". The script keeps triggers from firing, and checks foreign keys itself");
        lines.add(
                "conflicts   "
                        + (skipConflicts
                                ? "rows that later work has touched are named and left out"
                                : "if later work has touched these rows, the script names them and changes nothing; psql -v skip_conflicts=on leaves them out"));
        if (done.tables().stream().anyMatch(table -> table.updated() > 0)) {
            lines.add(
                    "            psql -v merge_columns=on sets back the rows in which later work has changed only other columns");
        }
        lines.add("next        psql -X " + PsqlCommand.connection(cluster, done.database()) + " -f " + file);
        return lines;
    }

    /** Returns what the script does not do, or does otherwise than usual. */
    private static List<String> notes(Undo.Written done) {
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
