package io.tidemark.pipeline.cli;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.support.ServerLogs;
import io.tidemark.pipeline.tools.support.WithoutSecrets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code report}: runs {@code check}, {@code info} and {@code daemon status}, and writes their output into one file. */
@Command(
        name = "report",
        header = "Writes a report without secrets, with which you can ask for help.",
        description =
                "Writes versions, settings, findings and recent events into one text file. It has no key, password, token or row,"
                        + " but it names hosts, paths and buckets. It changes nothing and sends nothing. What cannot be read stands in the"
                        + " file as an error, and the command still ends with 0.",
        footer = {"tidemark report", "tidemark report --to report.txt --log /var/log/postgresql/postgresql-17-main.log"
        })
final class ReportCommand implements Verb {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Option(
            names = {"--out", "--to"},
            paramLabel = "FILE",
            description = "A file that does not exist yet. Default: a new one in the temporary directory.")
    @Nullable
    String to;

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description =
                    "Also take Tidemark's lines from this log of PostgreSQL or of the service; may be repeated. The log of a running server is found without it.")
    List<String> logs = List.of();

    @Override
    public String whatIsLeft() {
        return ": the report has only the parts that were finished";
    }

    @Override
    public ExitCode run(CommandContext context) {
        Path file = to == null ? null : context.workingDirectory().resolve(to);
        try {
            file = file == null
                    ? Files.createTempFile("tidemark-report-", ".txt")
                    : Files.createFile(
                            file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try (Writer out = Files.newBufferedWriter(file)) {
                write(context, out);
            }
        } catch (IOException e) {
            throw new UsageError(
                    "cannot write the report: " + SystemWords.of(e),
                    "name a new file in a directory that you may write to, with --to");
        }
        context.console().out().verbatim().println(file);
        context.console().remark("read the report before you send it: it names hosts, paths and buckets");
        return ExitCode.DONE;
    }

    private void write(CommandContext context, Writer out) throws IOException {
        part(out, "Versions", () -> {
            List<String> lines = new ArrayList<>(BugReport.versions());
            lines.add(Runtime.getRuntime().availableProcessors() + " processors, at "
                    + context.clock().instant().truncatedTo(ChronoUnit.SECONDS));
            return lines;
        });
        List<ClusterSettings> clusters = new ArrayList<>();
        part(out, "Settings that differ from the default", () -> {
            clusters.addAll(
                    context.options().cluster() == null
                            ? context.configuration().clusters().values()
                            : List.of(context.cluster()));
            return context.effective().lines().stream()
                    .filter(line -> line.origin().isGiven())
                    .map(WithoutSecrets::setting)
                    .toList();
        });
        for (ClusterSettings cluster : clusters) {
            String name = cluster.name();
            part(out, "check --dry-run of " + name, () -> said(context, name, "check", "--dry-run"));
            part(out, "info of " + name, () -> said(context, name, "info", "--verbose"));
            part(
                    out,
                    "Tidemark's lines in the server's log of " + name,
                    () -> Optional.ofNullable(cluster.dataDirectory())
                            .flatMap(ServerLogs::of)
                            .map(ReportCommand::recentLines)
                            .orElse(List.of("the log was not found: name it with --log")));
        }
        part(out, "daemon status", () -> said(context, null, "daemon", "status"));
        part(
                out,
                "The daemon's last warnings and errors",
                () -> recentWarnings(said(context, null, "daemon", "status", "--json")));
        for (String log : logs) {
            part(
                    out,
                    "Tidemark's lines in " + log,
                    () -> recentLines(context.workingDirectory().resolve(log)));
        }
    }

    /** The report is needed most when things fail, so a failure ends only its own part. */
    private static void part(Writer out, String title, Supplier<List<String>> content) throws IOException {
        List<String> lines = new ArrayList<>(List.of("== " + title));
        try {
            lines.addAll(Await.within(
                    PATIENCE,
                    content,
                    () -> List.of("there was no answer within " + PATIENCE.toMinutes() + " minutes")));
        } catch (RuntimeException failure) {
            lines.addAll(ErrorText.of(failure).lines().toList());
        }
        lines.addAll(lines.size() == 1 ? List.of("none", "") : List.of(""));
        for (String line : lines) {
            out.write(WithoutSecrets.line(Printable.of(line)) + "\n");
        }
        out.flush();
    }

    /** Runs another command, and returns all that it prints. */
    private static List<String> said(CommandContext context, @Nullable String cluster, String... words) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream lines = new PrintStream(said, /* autoFlush= */ true, StandardCharsets.UTF_8);
        GlobalOptions options = new GlobalOptions(
                context.options().config(), context.options().set(), cluster, GlobalOptions.Verbosity.NORMAL);
        CommandContext own = context.with(
                options, new Console(lines, Console.Sink.OTHER, lines, Console.Sink.OTHER, options.verbosity()));
        own.site().recordNoDamage();
        try {
            Commands.parse(words).verb().run(own);
        } catch (RuntimeException failure) {
            lines.println(ErrorText.of(failure));
        } finally {
            own.site().close();
        }
        return said.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static List<String> recentWarnings(List<String> status) {
        if (!status.get(0).startsWith("{")) {
            return status;
        }
        return JsonParser.parseString(status.get(0))
                .getAsJsonObject()
                .getAsJsonArray("recentWarnings")
                .asList()
                .stream()
                .map(JsonElement::getAsString)
                .toList();
    }

    private static List<String> recentLines(Path log) {
        try {
            return ServerLogs.recentLines(log);
        } catch (IOException e) {
            return List.of("the log cannot be read: " + SystemWords.of(e));
        }
    }
}
