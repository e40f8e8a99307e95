package io.tidemark.pipeline.cli.restore;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.CopyScope;
import io.tidemark.pipeline.rescue.RefusalHints;
import io.tidemark.pipeline.rescue.UndoOperation;
import io.tidemark.pipeline.rescue.scratch.RowCondition;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.undo.Undo;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code extract --undo}, and what it prints. */
final class UndoOptions {
    static final String SKIP_CONFLICTS = "--skip-conflicts";

    @Option(
            names = "--undo",
            description =
                    "Write a script for psql that reverses the transaction of --before or --xid, or those of a period, and keeps all later work.")
    boolean undo;

    @Option(
            names = SKIP_CONFLICTS,
            description =
                    "With --undo or --data-only: the script leaves out rows that later work has touched. Otherwise it changes nothing then.")
    boolean skipConflicts;

    @Option(
            names = "--column",
            paramLabel = "NAME",
            description =
                    "With --undo: set back only this column, in the updated rows; may be repeated. Inserts and deletes stay.")
    List<String> columns = List.of();

    @Mixin
    PeriodOptions period = new PeriodOptions();

    /**
     * The values of the other options of {@code extract}.
     *
     * @param databases the one that the options name; empty if they name none
     */
    record Wanted(
            List<String> databases,
            List<WantedName> tables,
            @Nullable RowCondition condition,
            OutOptions where,
            CopyScope scope,
            OwnCommand typed,
            RefusalHints wayOut,
            boolean isDryRun) {}

    /** What {@code --json} prints. A dry run has only the transactions. */
    record Result(
            @Json.Inline UndoOperation.@Nullable Undone undone,
            @Json.IfPresent TurningPointText.@Nullable Report before,
            @Json.IfPresent @Nullable List<PeriodOptions.Listed> transactions) {}

    /** @param allowed the options that have a meaning without {@code --undo} too */
    void requireUnused(Set<String> allowed) {
        if (skipConflicts && !allowed.contains(SKIP_CONFLICTS)) {
            throw new UsageError("--skip-conflicts has no meaning without --undo or --data-only");
        }
        if (!columns.isEmpty() || period.isAsked()) {
            throw new UsageError(
                    "--column, --from, --to and --leave-out have no meaning without --undo",
                    "--time extracts what was there at a time");
        }
    }

    ScriptFrame.Conflicts conflicts() {
        return skipConflicts ? ScriptFrame.Conflicts.SKIP : ScriptFrame.Conflicts.REFUSE;
    }

    void run(CommandContext given, ScratchOptions asked, Wanted wanted) {
        if (!period.isAsked()) {
            requireTransaction(asked.target, wanted);
        }
        request(given, wanted, null).output().requireWritable();
        CommandContext context = wanted.isDryRun()
                ? given
                : wanted.where().besideTheRows(given, asked, "lead them into psql: add | psql -X -d DATABASE");
        RehearsalRules rules = asked.rules(context, null);
        try (RestoreSources sources = asked.sources(context)) {
            UndoOperation operation = new UndoOperation(
                    context.site(), sources, rules, asked.audience(context), wanted.scope(), wanted.wayOut());
            Result result = period.isAsked()
                    ? ofPeriod(given, context, asked, wanted, operation)
                    : ofTransaction(given, context, asked, wanted, operation);
            UndoOperation.Undone done = result.undone();
            if (asked.json) {
                context.console().out().json(result);
            } else if (done != null) {
                lines(done.written(), result.transactions(), context.cluster())
                        .forEach(line -> context.console().report(Weight.GOOD).println(Printable.of(line)));
            }
        }
    }

    /** @param restore null if it is not known yet */
    private Undo.Request request(CommandContext given, Wanted wanted, @Nullable RestoreRequest restore) {
        String database = restore == null
                ? null
                : restore.goal().databases().stream().findFirst().orElse(null);
        return new Undo.Request(
                wanted.tables(),
                columns.stream()
                        .map(column -> String.valueOf(OptionText.parsed("--column", column, WantedName::ofDatabase)
                                .database()))
                        .toList(),
                conflicts(),
                wanted.where().output(given, OutOptions.pipe(given, wanted.typed(), database, "psql -X "::concat)));
    }

    private Result ofTransaction(
            CommandContext given,
            CommandContext context,
            ScratchOptions asked,
            Wanted wanted,
            UndoOperation operation) {
        ScratchOptions.Aim aim = asked.aim(
                context,
                operation.sources(),
                wanted.databases(),
                statement -> statement.with(UndoneStatement.Remedy.UNDO_SCRIPT));
        RestoreRequest request = ExtractCommand.inDatabase(aim, context.console());
        TurningPoint point = aim.point();
        return new Result(
                operation.run(
                        request.with(request.goal().withInclusion(RecoveryGoal.Inclusion.EXCLUSIVE)),
                        request.goal().target() instanceof RecoveryTarget.Transaction named
                                ? named.xid()
                                : requireNonNull(point).removed().xid(),
                        request(given, wanted, request)),
                point == null ? null : new TurningPointText(point).report(),
                null);
    }

    private Result ofPeriod(
            CommandContext given,
            CommandContext context,
            ScratchOptions asked,
            Wanted wanted,
            UndoOperation operation) {
        RestoreRequest any = asked.request(context, wanted.databases());
        UndonePeriod.Found found = period.find(context, asked, wanted, operation.sources(), any);
        List<PeriodOptions.Listed> listed = period.listed(found);
        if (!asked.json) {
            PeriodOptions.print(
                    listed,
                    wanted.isDryRun()
                            ? context.console().text()
                            : context.console().report(Weight.GOOD));
        }
        if (wanted.isDryRun()) {
            return new Result(null, null, listed);
        }
        RestoreRequest request = ExtractCommand.inDatabase(
                new ScratchOptions.Aim(RestoreSources.before(found.before(), any), found.before()), context.console());
        return new Result(operation.run(request, found, request(given, wanted, request)), null, listed);
    }

    private static void requireTransaction(TargetOptions target, Wanted wanted) {
        if (wanted.isDryRun()) {
            throw new UsageError("--dry-run is only for a whole database, a schema, or the undo of a period");
        }
        if (target.before == null && target.xid == null) {
            throw new UsageError(
                    "--undo needs one transaction, or a period",
                    "add --before 'delete from TABLE', --before 'update TABLE', or --xid N; or --table NAME --from TIME --to TIME");
        }
        if (target.before != null) {
            UndoOperation.requireRows(UndoneStatement.parse(target.before));
        }
    }

    private List<String> lines(
            Undo.Written done, @Nullable List<PeriodOptions.Listed> transactions, ClusterSettings cluster) {
        List<String> lines = new ArrayList<>();
        lines.add("undo        "
                + (transactions == null
                        ? "transaction " + done.xid()
                        : Plural.of(
                                transactions.stream()
                                        .filter(PeriodOptions.Listed::undone)
                                        .count(),
                                "transaction"))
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
        notes(done).forEach(note -> lines.add("note        " + note));
        lines.add("privilege   " + TableReport.whoCanLoad(done.forcedRowSecurity())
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
        Optional.ofNullable(done.file())
                .ifPresent(file -> lines.add("next        psql -X " + PsqlCommand.connection(cluster, done.database())
                        + " -f " + ShellWord.of(file)));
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
