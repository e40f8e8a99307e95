package io.tidemark.pipeline.cli.restore;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.config.RehearsalRules;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.engine.operation.scratch.CopyScope;
import io.tidemark.pipeline.engine.operation.scratch.DumpOperation;
import io.tidemark.pipeline.engine.operation.scratch.ExtractOperation;
import io.tidemark.pipeline.engine.text.Printable;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.hint.OwnCommand;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.inspect.before.UndoneStatement;
import io.tidemark.pipeline.json.Json;
import io.tidemark.pipeline.restore.dump.DatabaseExport;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.wal.encoding.ServerEncoding;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code extract} for dumping a whole database. This class also runs the dump and prints its report. */
final class DumpOptions {
    private static final String DRY_RUN = "--dry-run";

    @Option(
            names = "--load-as",
            paramLabel = "NAME",
            description = "For a whole database: the name that the printed commands give it. Default: its own.")
    @Nullable
    String loadAs;

    @Option(
            names = DRY_RUN,
            description =
                    "For a whole database: write no dump, and only print the commands. With --out -, they load it through a pipe.")
    boolean dryRun;

    /**
     * The values of the other options of {@code extract}.
     *
     * @param databases the value of {@code --database}; empty if it was not given
     */
    record Wanted(
            List<String> databases,
            DatabaseExport.Output output,
            CopyScope scope,
            @Nullable Path pgDump,
            OwnCommand typed) {
        @Nullable
        Path file() {
            return output instanceof DatabaseExport.ToFile to ? to.file().path() : null;
        }
    }

    /**
     * What {@code --json} prints.
     *
     * @param commands for a shell
     */
    record Result(
            @Nullable Path file,
            String format,
            String database,
            String loadAs,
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

    void requireUnused() {
        if (loadAs != null || dryRun) {
            throw new UsageError("--load-as and --dry-run are only for a whole database");
        }
    }

    void run(CommandContext given, ScratchOptions asked, Wanted wanted) {
        if (wanted.databases().isEmpty() && asked.target.before == null) {
            throw new UsageError(
                    "Missing required option: '--table=NAME' or '--database=NAME'",
                    "name the table or the whole database, or add --undo to reverse a transaction");
        }
        DatabaseExport export =
                new DatabaseExport(wanted.output(), loadAs, dryRun ? DatabaseExport.Run.DRY : DatabaseExport.Run.REAL);
        wanted.output().requireWritable();
        CommandContext context = wanted.file() == null && !dryRun ? besideTheDump(given, asked) : given;
        RehearsalRules rules = asked.rules(context, null);
        try (RestoreOperation operation = asked.operation(context)) {
            ScratchOptions.Aim aim = asked.aim(
                    context,
                    operation,
                    wanted.databases(),
                    statement -> dryRun ? statement.with(UndoneStatement.Reach.ARCHIVE) : statement);
            DumpOperation.Done done = new DumpOperation(
                            context.site(), operation, rules, asked.audience(context), wanted.scope())
                    .run(ExtractOperation.inDatabase(aim.request(), aim.point()), export, wanted.pgDump());
            DatabaseExport.Dumped dumped = done.dumped();
            Result result = new Result(
                    wanted.file(),
                    "custom",
                    done.database(),
                    ServerEncoding.shown(dumped.load().name()),
                    dumped.bytes(),
                    dumped.load().encoding(),
                    dumped.roles(),
                    dumped.notes(),
                    commands(context, wanted, done),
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

    private static CommandContext besideTheDump(CommandContext context, ScratchOptions asked) {
        if (asked.json) {
            throw new UsageError(
                    "--json and --out - both need standard output", "name a file, or get the JSON with --dry-run");
        }
        if (context.console().outIsTerminal()) {
            throw new UsageError(
                    "--out - would write the dump to a terminal",
                    "lead it into a pipe, or add --dry-run, which prints the commands for that");
        }
        return context.with(context.console().besideData());
    }

    private String commands(CommandContext context, Wanted wanted, DumpOperation.Done done) {
        LoadCommands commands =
                new LoadCommands(done.dumped().load(), PsqlCommand.words(context.cluster()), done.pgDump());
        if (!dryRun || wanted.file() != null) {
            return commands.text(wanted.file(), null);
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
        report.println(Printable.of(
                dryRun
                        ? "dry run     database " + done.database() + " was not written"
                        : "extracted   database " + done.database() + ", " + Amounts.size(done.bytes())
                                + (file == null
                                        ? " on standard output. Give the dump to pg_restore as its input"
                                        : " in " + ShellWord.of(file))));
        done.notes().forEach(note -> report.println(Printable.of("note        " + note)));
        report.println(Printable.of("privilege   a superuser"
                + (done.roles().isEmpty() ? "" : "; these roles must exist: " + LostState.named(done.roles()))));
        if (loadAs == null) {
            report.println("name        the commands change nothing if it is taken; --load-as NAME gives another");
        }
        // Only println breaks long lines.
        report.verbatim().print("next        " + done.commands() + "\n");
    }
}
