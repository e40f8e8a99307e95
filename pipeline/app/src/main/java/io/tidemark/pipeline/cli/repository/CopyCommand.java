package io.tidemark.pipeline.cli.repository;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.copy.CopyOperation;
import io.tidemark.pipeline.maintenance.copy.CopyReport;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.sinks.decorator.Meter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code copy}: copies to one repository what another one has and it lacks. */
@Command(
        name = "copy",
        header = "Fills a repository from another one.",
        description =
                "Fills a repository from another one of the same cluster, never from pg_wal: keyset generations, WAL, backups,"
                        + " holds. Every object is checked on the way, nothing is overwritten, and a run that was interrupted continues"
                        + " where it stopped. Create a new repository with `tidemark init` first.",
        footer = {
            "tidemark copy --to paris              from the first other repository that can be read",
            "tidemark copy --to paris --from local --dry-run",
            "tidemark copy --to paris --shard 1/4  one of four; a last run without it adds manifests"
        })
public final class CopyCommand implements Verb {
    private static final Pattern SHARE = Pattern.compile("([1-9][0-9]{0,3})/([1-9][0-9]{0,3})");
    private static final int SHOWN = 20;

    @Option(names = "--to", paramLabel = "REPOSITORY", required = true, description = "The repository to fill.")
    String to = "";

    @Option(
            names = "--from",
            paramLabel = "REPOSITORY",
            description = "The repository to read. Default: the first other one that can be read.")
    @Nullable
    String from;

    @Option(names = "--shard", paramLabel = "I/N", description = "Only this one of N shares of WAL and packs.")
    @Nullable
    String shard;

    @Option(names = "--dry-run", description = "Show what would be copied, and write nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public String whatIsLeft() {
        return ": what was copied stays, and the same command continues with the rest";
    }

    @Override
    public ExitCode run(CommandContext context) {
        Share share = shard == null ? Share.WHOLE : share(shard);
        CopyOperation operation = new CopyOperation(context.site(), context.cluster());
        RepositorySettings target =
                context.configuration().repositories(List.of(to)).get(0);
        ProgressLine progress = new ProgressLine(
                "copy", context.console(), context.clock(), context.site().cpu());
        List<RepositorySettings> sources = sources(context, target);
        return told(
                context,
                dryRun
                        ? operation.run(sources, target, share, RunMode.DRY_RUN, progress)
                        : progress.shownDuring(() -> operation.run(sources, target, share, RunMode.APPLY, progress)));
    }

    private List<RepositorySettings> sources(CommandContext context, RepositorySettings target) {
        List<String> asked = from == null ? List.of() : List.of(from);
        List<RepositorySettings> sources = context.configuration().repositories(asked).stream()
                .filter(repository -> !repository.name().equals(target.name()))
                .toList();
        if (sources.isEmpty()) {
            throw new UsageError(
                    from == null
                            ? "there is no repository other than \"" + to + "\" to copy from"
                            : "--from and --to name the same repository");
        }
        return sources;
    }

    static Share share(String text) {
        Matcher matcher = SHARE.matcher(text);
        if (matcher.matches()) {
            int number = Integer.parseInt(matcher.group(1));
            int of = Integer.parseInt(matcher.group(2));
            if (number <= of) {
                return new Share(number, of);
            }
        }
        throw new UsageError("--shard '" + Printable.of(text) + "', expected a part and a total, such as 2/4");
    }

    private ExitCode told(CommandContext context, CopyReport report) {
        if (json) {
            context.console()
                    .out()
                    .json(new Result(report, dryRun, context.site().requests()));
        } else {
            Output lines = dryRun
                    ? context.console().out()
                    : context.console().report(report.problemCount() > 0 ? Weight.NEEDS_A_PERSON : Weight.GOOD);
            text(report).forEach(lines::println);
        }
        if (report.problemCount() > 0) {
            throw new IntegrityFailed(
                    report.problemCount() + (report.problemCount() == 1 ? " thing" : " things") + " of repository \""
                            + report.from() + "\" could not be copied to \"" + report.to() + "\"; everything else was",
                    "they are listed above; an object that is damaged here may be intact in a third repository: --from");
        }
        return ExitCode.DONE;
    }

    private List<String> text(CopyReport report) {
        List<String> lines = new ArrayList<>();
        lines.add((dryRun ? "would copy from \"" : "copied from \"") + report.from() + "\" to \"" + report.to() + "\"");
        lines.add("  objects       " + report.objects() + ", " + Amounts.size(report.bytes()));
        if (report.present() > 0) {
            lines.add("  there already " + report.present() + ", encrypted separately");
        }
        report.backups().forEach(label -> lines.add("  backup        " + label));
        report.holds().forEach(change -> lines.add("  hold          " + change));
        report.notCopied().forEach(why -> lines.add("  left out      " + Printable.of(why)));
        report.problems().stream()
                .limit(SHOWN)
                .forEach(problem -> lines.add("  NOT COPIED    " + Printable.of(problem)));
        if (report.problemCount() > SHOWN) {
            lines.add("  NOT COPIED    " + (report.problemCount() - SHOWN) + " more; --json lists them");
        }
        return lines;
    }

    private record Result(
            @Json.Inline CopyReport report, boolean dryRun, Map<String, Map<String, Meter.Traffic>> requests) {}
}
