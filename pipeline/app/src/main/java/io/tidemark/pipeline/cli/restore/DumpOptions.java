package io.tidemark.pipeline.cli.restore;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.rescue.CopyScope;
import io.tidemark.pipeline.rescue.DumpOperation;
import io.tidemark.pipeline.rescue.ExtractOperation;
import io.tidemark.pipeline.rescue.RefusalHints;
import io.tidemark.pipeline.rescue.dump.DatabaseExport;
import io.tidemark.pipeline.rescue.dump.Export;
import io.tidemark.pipeline.rescue.dump.SchemaExport;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.ExportStream;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.names.WantedName;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code extract} for dumping a whole database or schemas. This class also runs the dump and prints its report. */
final class DumpOptions {
    private static final String DRY_RUN = "--dry-run";

    @Option(
            names = "--schema",
            paramLabel = "NAME",
            description =
                    "Write this schema with all its objects: acme, or with its database shop.acme; may be repeated. Default: that of --before 'drop schema NAME', unless --database or --load-as is given.")
    List<String> schemas = List.of();

    @Option(
            names = "--load-as",
            paramLabel = "NAME",
            description =
                    "For a whole database, one schema or a table: the name under which it is loaded, beside the present one. Repeat it for each --table. Default: its own.")
    List<String> newNames = List.of();

    @Option(
            names = DRY_RUN,
            description =
                    "For a whole database or schemas: write no dump, and only print the commands. With --out -, they load it through a pipe. With --undo: write no script, and list the transactions with their columns and keys.")
    boolean dryRun;

    /**
     * The values of the other options of {@code extract}.
     *
     * @param databases the one that the options name; empty if they name none
     * @param schemas empty for the whole database
     */
    record Wanted(
            List<String> databases,
            List<WantedName> schemas,
            OutOptions where,
            CopyScope scope,
            @Nullable Path pgDump,
            OwnCommand typed,
            RefusalHints wayOut) {}

    /**
     * What {@code --json} prints.
     *
     * @param loadAs the name of the database, or that of the schema; null for several schemas
     * @param commands for a shell
     */
    record Result(
            @Nullable Path file,
            String format,
            String database,
            @Json.Inline SchemaExport.@Nullable Content content,
            @Nullable String loadAs,
            long bytes,
            String encoding,
            List<String> roles,
            List<String> notes,
            String commands,
            String repository,
            BackupLabel backup,
            Lsn end,
            long restoredBytes,
            @Json.IfPresent TurningPointText.@Nullable Report before) {}

    /** Returns the new name of the database or the schema; null for its own. */
    private @Nullable String loadAs() {
        if (newNames.size() > 1) {
            throw new UsageError(
                    "--load-as is given " + newNames.size() + " times, and a database or a schema has one name",
                    "give it once, or name tables with --table");
        }
        return newNames.isEmpty() ? null : newNames.get(0);
    }

    List<WantedName> namedSchemas() {
        return schemas.stream()
                .map(schema -> OptionText.parsed("--schema", schema, text -> WantedName.ofSchema(text, null)))
                .toList();
    }

    /** Returns the schema of {@code --before 'drop schema NAME'}; empty for other targets. */
    static Optional<WantedName> droppedSchema(TargetOptions target) {
        return Optional.ofNullable(target.before)
                .map(before -> UndoneStatement.parse(before).wanted())
                .filter(wanted -> wanted.what() == WantedName.What.SCHEMA);
    }

    /** Without {@code --schema}, both {@code --database} and {@code --load-as} ask for the whole database, whatever was dropped. */
    private List<WantedName> chosenSchemas(Wanted wanted, TargetOptions target, Console console) {
        WantedName dropped = droppedSchema(target).orElse(null);
        if (!wanted.schemas().isEmpty() || dropped == null) {
            return wanted.schemas();
        }
        if (wanted.databases().isEmpty() && loadAs() == null) {
            return List.of(dropped);
        }
        console.remark("the whole database is written; to write only the schema, add --schema "
                + ShellWord.of(dropped.toString()));
        return List.of();
    }

    void run(CommandContext given, ScratchOptions asked, Wanted wanted) {
        if (wanted.databases().isEmpty() && wanted.schemas().isEmpty() && asked.target.before == null) {
            throw new UsageError(
                    "Missing required option: '--table=NAME' or '--database=NAME'",
                    "name the table or the whole database, or a schema with --schema, or add --undo to reverse a transaction");
        }
        List<WantedName> chosen = chosenSchemas(wanted, asked.target, given.console());
        DatabaseExport.Run run = dryRun ? DatabaseExport.Run.DRY : DatabaseExport.Run.REAL;
        ExportOutput output = output(given, wanted);
        Export export = chosen.isEmpty()
                ? new DatabaseExport(output, loadAs(), run)
                : new SchemaExport(chosen, output, loadAs(), run);
        output.requireWritable();
        CommandContext context = dryRun
                ? given
                : wanted.where()
                        .besideTheRows(
                                given,
                                asked,
                                "lead it into a pipe, or add --dry-run, which prints the commands for that");
        RehearsalRules rules = asked.rules(context, null);
        try (RestoreSources sources = asked.sources(context)) {
            ScratchOptions.Aim aim = asked.aim(
                    context,
                    sources,
                    wanted.databases(),
                    statement -> dryRun ? statement.with(UndoneStatement.Reach.ARCHIVE) : statement);
            DumpOperation.Done done = new DumpOperation(
                            context.site(), sources, rules, asked.audience(context), wanted.scope(), wanted.wayOut())
                    .run(
                            chosen.isEmpty()
                                    ? ExtractOperation.inDatabase(aim.request(), aim.point())
                                    : ExtractCommand.inDatabase(aim, context.console()),
                            export,
                            wanted.pgDump());
            DatabaseExport.Dumped dumped = done.dumped();
            Result result = new Result(
                    output.path(),
                    "custom",
                    dumped.database(),
                    dumped.content(),
                    nameAfterLoad(dumped),
                    dumped.bytes(),
                    dumped.load().encoding(),
                    dumped.roles(),
                    dumped.notes(),
                    commands(context, wanted, output.path(), done),
                    done.repository(),
                    done.backup(),
                    done.end(),
                    done.restoredBytes(),
                    aim.point() == null ? null : new TurningPointText(aim.point()).report());
            if (asked.json) {
                context.console().out().json(result);
            } else {
                print(
                        result,
                        dryRun ? context.console().text() : context.console().report(Weight.GOOD));
            }
        }
    }

    private @Nullable String nameAfterLoad(DatabaseExport.Dumped dumped) {
        SchemaExport.Content content = dumped.content();
        if (content == null) {
            return ServerEncoding.shown(dumped.load().name());
        }
        return loadAs() != null || content.schemas().size() > 1
                ? loadAs()
                : content.schemas().get(0);
    }

    /** A dry run prints a pipe, which needs no option for plain text. */
    private ExportOutput output(CommandContext context, Wanted wanted) {
        if (dryRun && wanted.where().isStream()) {
            return new ExportStream(
                    context.console().out().verbatim(),
                    new ExportOutput.Plaintext(/* isAllowed= */ true, null),
                    context.site().random());
        }
        return wanted.where()
                .output(
                        context,
                        "this prints the commands for a pipe: "
                                + wanted.typed()
                                        .offer(List.of(
                                                new OwnCommand.Option("--out", "-"),
                                                new OwnCommand.Option(DRY_RUN, null))));
    }

    private String commands(CommandContext context, Wanted wanted, @Nullable Path file, DumpOperation.Done done) {
        LoadCommands commands =
                new LoadCommands(done.dumped().load(), PsqlCommand.words(context.cluster()), done.pgDump());
        if (!dryRun || file != null) {
            return commands.text(file, null);
        }
        if (!wanted.typed().canBeShown()) {
            throw new UsageError(
                    "the commands would repeat the password in your options", "put it into the configuration");
        }
        return commands.text(
                null,
                Stream.concat(
                                Stream.of(context.installation().launcher().toString()),
                                wanted.typed().words().stream()
                                        .filter(word -> !word.matches("(" + DRY_RUN + "|--json)(=true)?")))
                        .toList());
    }

    private void print(Result done, Output report) {
        Path file = done.file();
        SchemaExport.Content content = done.content();
        Long rows = content == null ? null : content.rows();
        String what = (content == null
                        ? ""
                        : (content.schemas().size() == 1 ? "schema " : "schemas ")
                                + String.join(", ", content.schemas()) + " of ")
                + "database " + done.database() + (rows == null ? "" : " with " + Plural.of(rows, "row"));
        report.println(Printable.of(
                dryRun
                        ? "dry run     " + what + " was not written"
                        : "extracted   " + what + ", " + Amounts.size(done.bytes())
                                + (file == null
                                        ? " on standard output. Give the dump to pg_restore as its input"
                                        : " in " + ShellWord.of(file))));
        done.notes().forEach(note -> report.println(Printable.of("note        " + note)));
        report.println(Printable.of("privilege   a superuser"
                + (done.roles().isEmpty() ? "" : "; these roles must exist: " + LostState.named(done.roles()))));
        if (loadAs() == null) {
            report.println("name        the commands change nothing if it is taken; "
                    + (content == null ? "" : "--schema NAME with ") + "--load-as NAME gives another");
        }
        // Only println breaks long lines.
        report.verbatim().print("next        " + done.commands() + "\n");
    }
}
