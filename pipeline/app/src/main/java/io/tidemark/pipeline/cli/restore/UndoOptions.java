package io.tidemark.pipeline.cli.restore;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.restore.HistoryText.Listed;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.CopyScope;
import io.tidemark.pipeline.rescue.RefusalHints;
import io.tidemark.pipeline.rescue.UndoOperation;
import io.tidemark.pipeline.rescue.scratch.RowCondition;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.undo.History;
import io.tidemark.pipeline.rescue.undo.Undo;
import io.tidemark.pipeline.rescue.undo.UndoneColumns;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import io.tidemark.pipeline.search.names.WantedName;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code extract --undo}. */
final class UndoOptions {
    static final String SKIP_CONFLICTS = "--skip-conflicts";
    static final String UNALTERED_COLUMNS = "*";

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
                    "With --undo: set back only this column, in the updated rows; may be repeated. '*' is each column that has kept its name and type. Inserts and deletes stay.")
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

    /** What {@code --json} prints. A dry run has no script, and only a dry run has rows. */
    record Result(
            @Json.Inline UndoOperation.@Nullable Undone undone,
            @Json.IfPresent TurningPointText.@Nullable Report before,
            @Json.IfPresent @Nullable List<Listed> transactions,
            @Json.IfPresent @Nullable List<History.Row> rows) {}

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
            requireTransaction(asked.target);
        }
        Undo.Request request = new Undo.Request(wanted.tables(), wanted.condition(), columns());
        CommandContext context = given;
        if (!wanted.isDryRun()) {
            script(given, wanted, null).output().requireWritable();
            context = wanted.where().besideTheRows(given, asked, "lead them into psql: add | psql -X -d DATABASE");
        } else if (!asked.json) {
            context = given.with(given.console().besideData());
        }
        RehearsalRules rules = asked.rules(context, null);
        try (RestoreSources sources = asked.sources(context)) {
            UndoOperation operation = new UndoOperation(
                    context.site(), sources, rules, asked.audience(context), wanted.scope(), wanted.wayOut());
            Aim aim = period.isAsked()
                    ? ofPeriod(context, asked, wanted, sources)
                    : ofTransaction(context, asked, wanted, sources);
            if (wanted.isDryRun()) {
                show(
                        given,
                        asked,
                        aim,
                        request,
                        operation.show(aim.work(), request, wanted.where().onScreen(given)));
            } else {
                Undo.Script script = script(given, wanted, aim.work().request());
                report(context, asked, aim, request, operation.write(aim.work(), request, script));
            }
        }
    }

    /**
     * @param before null without {@code --before}
     * @param listed null for one transaction
     */
    private record Aim(
            UndoOperation.Work work,
            TurningPointText.@Nullable Report before,
            @Nullable List<Listed> listed) {}

    private UndoneColumns columns() {
        if (columns.contains(UNALTERED_COLUMNS)) {
            return UndoneColumns.UNALTERED;
        }
        return columns.isEmpty()
                ? UndoneColumns.WHOLE_ROWS
                : new UndoneColumns(
                        UndoneColumns.Scope.NAMED,
                        columns.stream()
                                .map(column ->
                                        String.valueOf(OptionText.parsed("--column", column, WantedName::ofDatabase)
                                                .database()))
                                .toList());
    }

    /** @param restore null if it is not known yet */
    private Undo.Script script(CommandContext given, Wanted wanted, @Nullable RestoreRequest restore) {
        String database = restore == null
                ? null
                : restore.goal().databases().stream().findFirst().orElse(null);
        return new Undo.Script(
                conflicts(),
                wanted.where().output(given, OutOptions.pipe(given, wanted.typed(), database, UndoOptions::psql)));
    }

    /** @param connection the option {@code -d} */
    static String psql(String connection) {
        return "psql -X " + connection;
    }

    private static Aim ofTransaction(
            CommandContext context, ScratchOptions asked, Wanted wanted, RestoreSources sources) {
        ScratchOptions.Aim aim = asked.aim(
                context, sources, wanted.databases(), statement -> statement.with(UndoneStatement.Remedy.UNDO_SCRIPT));
        RestoreRequest request = ExtractCommand.inDatabase(aim, context.console());
        TurningPoint point = aim.point();
        return new Aim(
                new UndoOperation.Transaction(
                        request.with(request.goal().withInclusion(RecoveryGoal.Inclusion.EXCLUSIVE)),
                        request.goal().target() instanceof RecoveryTarget.Transaction named
                                ? named.xid()
                                : requireNonNull(point).removed().xid()),
                point == null ? null : new TurningPointText(point).report(),
                null);
    }

    private Aim ofPeriod(CommandContext context, ScratchOptions asked, Wanted wanted, RestoreSources sources) {
        RestoreRequest any = asked.request(context, wanted.databases());
        UndonePeriod.Found found = period.find(context, asked, wanted, sources, any);
        if (found.caveat() != null) {
            asked.audience(context).remark("the archive has no commit after --to, and " + found.caveat());
        }
        RestoreRequest request = RestoreSources.before(found, any);
        if (wanted.databases().isEmpty() && found.database() != null) {
            request = request.with(
                    List.of(found.database()), request.destination().keys());
        }
        return new Aim(new UndoOperation.Period(request, found), null, period.listed(found));
    }

    private static void requireTransaction(TargetOptions target) {
        if (target.before == null && target.xid == null) {
            throw new UsageError(
                    "--undo needs one transaction, or a period",
                    "add --before 'delete from TABLE', --before 'update TABLE', or --xid N; or --table NAME --from TIME --to TIME");
        }
        if (target.before != null) {
            UndoOperation.requireRows(UndoneStatement.parse(target.before));
        }
    }

    private static void show(
            CommandContext context, ScratchOptions asked, Aim aim, Undo.Request request, UndoOperation.Shown shown) {
        WrittenTransaction one = shown.transaction();
        List<Listed> listed = one == null
                ? requireNonNull(aim.listed())
                : List.of(Listed.of(
                        one.xid(),
                        requireNonNull(one.time()),
                        one.last().lsn(),
                        one.tables(),
                        one.ddl().relations()));
        HistoryText text = HistoryText.of(listed, shown.history(), request);
        if (asked.json) {
            context.console()
                    .out()
                    .json(new Result(
                            null,
                            aim.before(),
                            text.transactions(),
                            shown.history().rows()));
        } else {
            text.print(context.console().text(), context.console().verbatim().out());
        }
    }

    private void report(
            CommandContext context, ScratchOptions asked, Aim aim, Undo.Request request, UndoOperation.Undone done) {
        List<Listed> listed = aim.listed();
        if (asked.json) {
            context.console().out().json(new Result(done, aim.before(), listed, null));
            return;
        }
        String work = (request.condition() == null ? "" : "the matching rows of ")
                + (listed == null
                        ? "transaction " + done.written().xid()
                        : Plural.of(listed.stream().filter(Listed::undone).count(), "transaction"));
        new UndoReport(work, done.written(), conflicts(), context.cluster())
                .lines()
                .forEach(line -> context.console().report(Weight.GOOD).println(Printable.of(line)));
    }
}
