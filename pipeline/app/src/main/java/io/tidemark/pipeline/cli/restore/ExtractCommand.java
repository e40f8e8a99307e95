package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.CopyScope;
import io.tidemark.pipeline.rescue.ExtractOperation;
import io.tidemark.pipeline.rescue.RefusalHints;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.RowCondition;
import io.tidemark.pipeline.rescue.scratch.TableExport;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.names.WantedName;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code extract}: writes tables, schemas or a database, as they were at a target, into a file. */
@Command(
        name = "extract",
        header = "Gets a table, schema or database back; undoes a transaction.",
        description =
                "Gets a table back: restores its files in a scratch directory, and writes the table into a file. Without --table, it writes a schema or a whole database for pg_restore. With --undo, it writes a script that reverses one transaction, or those of a period.",
        footer = {
            "tidemark extract --undo --before 'delete from shop.orders' --out undo.sql",
            "tidemark extract --table shop.orders --before 'drop table shop.orders' --out orders.sql",
            "tidemark extract --undo --table orders --from 02:00 --to 02:10 --out undo.sql",
            "tidemark extract --undo --table orders --from 02:00 --to 09:00 --where 'id = 42' --dry-run",
            "tidemark extract --table orders --time 02:00 --load-as orders_before --out before.sql",
            "tidemark extract --before 'drop schema acme' --out acme.dump",
            "tidemark extract --before 'drop database shop' --out shop.dump",
            "tidemark extract --table orders --before 'delete from orders' --data-only --out orders.sql",
            "tidemark extract --table crm.shop.orders --time '10 minutes ago' --format csv --out orders.csv"
        })
public final class ExtractCommand implements Verb {
    @Option(
            names = "--table",
            paramLabel = "NAME",
            description =
                    "The table, as in SQL: shop.orders, or with its database crm.shop.orders; may be repeated. Partitions come with it. With --undo: only these tables.")
    List<String> tables = List.of();

    @Option(
            names = "--where",
            paramLabel = "CONDITION",
            description =
                    "Only the rows that match this SQL condition: 'customer_id = 42'. With --undo, a row counts if it matches before or after; --dry-run then shows its history.")
    @Nullable
    String condition;

    @Mixin
    OutOptions where = new OutOptions();

    @Option(
            names = "--database",
            paramLabel = "NAME",
            description =
                    "The database to write, or that of the table or the schema. Default: the database that --before has found; without that, all are searched for the table or the schema.")
    @Nullable
    String database;

    @Mixin
    UndoOptions undoing = new UndoOptions();

    @Mixin
    DumpOptions dumping = new DumpOptions();

    @Option(
            names = "--data-only",
            description = "Only the rows, for a table that still exists. The script adds those that are missing.")
    boolean dataOnly;

    @Option(
            names = "--format",
            paramLabel = "sql|csv|custom",
            description =
                    "For tables, a script for psql or CSV with a header; the default is csv for a file *.csv, and otherwise sql. A schema or a whole database has pg_dump's custom format.")
    @Nullable
    String format;

    @Option(names = "--pg-dump", paramLabel = "FILE", description = "The program pg_dump, if it is not found.")
    @Nullable
    String pgDump;

    @Option(
            names = "--whole-database",
            description =
                    "Restore all files of the database, and not only those of the tables. This helps if you know that they do not suffice.")
    boolean wholeDatabase;

    @Mixin
    ScratchOptions asked = new ScratchOptions();

    @Spec
    @Nullable
    CommandSpec spec;

    /** What {@code --json} prints. */
    record Result(
            @Json.Inline ExtractOperation.Extracted extracted,
            @Json.IfPresent TurningPointText.@Nullable Report before) {}

    @Override
    public String whatIsLeft() {
        return ": the scratch server is stopped, and its directory removed with the unfinished file";
    }

    @Override
    public boolean recovers() {
        return !dumping.dryRun || undoing.undo;
    }

    @Override
    public ExitCode run(CommandContext context) {
        if (!(undoing.undo && dumping.dryRun)) {
            where.requireGiven();
        }
        List<WantedName> schemas = dumping.namedSchemas();
        List<WantedName> names = tables.stream()
                .map(table -> OptionText.parsed("--table", table, text -> WantedName.ofRelation(text, null)))
                .toList();
        List<String> named = Stream.concat(
                        Stream.ofNullable(database),
                        Stream.concat(names.stream(), schemas.stream())
                                .map(WantedName::database)
                                .filter(Objects::nonNull))
                .distinct()
                .toList();
        if (named.size() > 1) {
            throw new UsageError(
                    "the " + (schemas.isEmpty() ? "tables" : "schemas") + " must be in one database, not in "
                            + String.join(" and ", named),
                    "run the command for each");
        }
        if (isForDump()) {
            undoing.requireUnused(Set.of());
            if (condition != null) {
                throw new UsageError(
                        "--where chooses rows of tables, and a schema or a database is written with all its rows",
                        "name the tables with --table, or leave --where out");
            }
            dumping.run(
                    context,
                    asked,
                    new DumpOptions.Wanted(named, schemas, where, scope(), pgDump(context), typed(), wayOut(context)));
            return ExitCode.DONE;
        }
        if (undoing.undo) {
            undo(context, named, names);
        } else {
            extractTables(context, named, names);
        }
        return ExitCode.DONE;
    }

    private void undo(CommandContext context, List<String> named, List<WantedName> names) {
        if (format() != TableExport.Format.SQL || pgDump != null || !dumping.newNames.isEmpty()) {
            throw new UsageError(
                    "--undo writes a script of its own, so --data-only, CSV, --load-as and --pg-dump have no meaning with it");
        }
        undoing.run(
                context,
                asked,
                new UndoOptions.Wanted(
                        named, names, condition(), where, scope(), typed(), wayOut(context), dumping.dryRun));
    }

    private @Nullable RowCondition condition() {
        return condition == null ? null : new RowCondition(condition);
    }

    /** A file *.sql or *.csv shows that the user has forgotten --table, or expects a schema in a format that it cannot have. */
    private boolean isForDump() {
        boolean isPossible = !undoing.undo && tables.isEmpty() && !dataOnly;
        if (!isPossible && !dumping.schemas.isEmpty()) {
            throw new UsageError(
                    "--schema writes whole schemas, so --table, --data-only and --undo have no meaning with it",
                    "the name of a table has its schema: --table SCHEMA.TABLE");
        }
        if ("custom".equals(format)) {
            if (!isPossible) {
                throw new UsageError(
                        "--format custom writes a whole database or schemas, so --table, --data-only and --undo have no meaning with it");
            }
            return true;
        }
        boolean isCustom = format == null && !where.out.matches("(?is).*\\.(sql|csv)");
        if (isPossible
                && !isCustom
                && (!dumping.schemas.isEmpty()
                        || DumpOptions.droppedSchema(asked.target).isPresent())) {
            throw new UsageError(
                    "a schema is written in pg_dump's custom format, and not as a script or CSV",
                    (format == null ? "" : "leave --format out, and ") + "give --out "
                            + ShellWord.of(OtherWays.dumpBeside(where.out))
                            + "; or name single tables with --table");
        }
        return isPossible && isCustom;
    }

    private CopyScope scope() {
        return wholeDatabase ? CopyScope.WHOLE_DATABASE : CopyScope.TABLES;
    }

    private @Nullable Path pgDump(CommandContext context) {
        return pgDump == null ? null : OptionText.path("--pg-dump", context.workingDirectory(), pgDump);
    }

    private RefusalHints wayOut(CommandContext context) {
        return new OtherWays(
                context.cluster(), typed(), where.out, undoing.undo ? asked.target : null, undoing.period.from);
    }

    private OwnCommand typed() {
        return spec == null
                ? OwnCommand.NONE
                : new OwnCommand(spec.root().commandLine().getParseResult().originalArgs());
    }

    /** @param in the database; null if it is not known */
    private @Nullable String pipe(CommandContext context, @Nullable String in) {
        return format() == TableExport.Format.CSV ? null : OutOptions.pipe(context, typed(), in, TableReport::psql);
    }

    private TableExport export(List<WantedName> names, ExportOutput output) {
        // The name has the same form as that of a schema with its database.
        List<TableExport.CopyName> copies = dumping.newNames.stream()
                .map(name -> OptionText.parsed("--load-as", name, text -> WantedName.ofSchema(text, null)))
                .map(name -> new TableExport.CopyName(name.database(), String.valueOf(name.schema())))
                .toList();
        return new TableExport(names, format(), output, undoing.conflicts(), copies, condition());
    }

    private void extractTables(CommandContext given, List<String> named, List<WantedName> names) {
        undoing.requireUnused(dataOnly ? Set.of(UndoOptions.SKIP_CONFLICTS) : Set.of());
        if (dumping.dryRun) {
            throw new UsageError("--dry-run is only for a whole database, a schema, or an undo");
        }
        if (names.isEmpty()) {
            throw new UsageError(
                    "Missing required option: '--table=NAME'",
                    "name the table, or add --undo to reverse a whole transaction. A whole database needs --format custom");
        }
        export(names, where.output(given, null)).output().requireWritable();
        CommandContext context =
                where.besideTheRows(given, asked, "lead them into psql: add | psql -d DATABASE -1 -v ON_ERROR_STOP=1");
        RehearsalRules rules = asked.rules(context, null);
        try (RestoreSources sources = asked.sources(context)) {
            ScratchOptions.Aim aim = asked.aim(context, sources, named);
            RestoreRequest request = inDatabase(aim, context.console());
            ExportOutput output = where.output(
                    given,
                    pipe(
                            context,
                            request.goal().databases().stream().findFirst().orElse(null)));
            ExtractOperation.Extracted done = new ExtractOperation(
                            context.site(), sources, rules, asked.audience(context), scope(), wayOut(context))
                    .run(request, export(names, output), aim.point(), pgDump(context));
            if (asked.json) {
                context.console()
                        .out()
                        .json(new Result(
                                done, aim.point() == null ? null : new TurningPointText(aim.point()).report()));
            } else {
                new TableReport(done.exported(), context.cluster())
                        .print(context.console().report(Weight.GOOD));
                if (!done.otherTables().isEmpty()) {
                    context.console()
                            .report(Weight.NEEDS_A_PERSON)
                            .println(
                                    Printable.of(
                                            "note        the same transaction has also changed "
                                                    + String.join(", ", done.otherTables())
                                                    + "; the file does not have these. extract --undo reverses a whole DELETE or UPDATE"));
                }
            }
        }
    }

    private TableExport.Format format() {
        String word =
                format != null ? format : where.out.toLowerCase(Locale.ROOT).endsWith(".csv") ? "csv" : "sql";
        return switch (word) {
            case "csv" -> TableExport.Format.CSV;
            case "sql" -> dataOnly ? TableExport.Format.DATA_ONLY : TableExport.Format.SQL;
            default -> throw new UsageError("--format '" + format + "', expected sql, csv or custom");
        };
    }

    static RestoreRequest inDatabase(ScratchOptions.Aim aim, Console console) {
        RestoreRequest request = ExtractOperation.inDatabase(aim.request(), aim.point());
        if (request.goal().databases().isEmpty()) {
            console.remark(
                    "all databases are searched, because the right one is not known yet; --database NAME restores only one");
        }
        return request;
    }
}
