package io.tidemark.pipeline.cli.wal;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.convert.ConvertOperation;
import io.tidemark.pipeline.maintenance.convert.ConvertReport;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code wal convert}: decrypts segments that archive-push had to store as pg_tde encrypted them, and stores them in the normal
 * form.
 */
@Command(
        name = "convert",
        description =
                "Decrypts the segments that archive-push had to store as pg_tde encrypted them, because pg_tde's principal key was not available, "
                        + "and stores them like all others. Lists the segments that cannot be decrypted yet; the next run tries them again.",
        footer = {"tidemark wal convert --dry-run", "tidemark wal convert --repository paris"})
final class WalConvertCommand implements Verb {
    private static final int SHOWN = 20;

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(names = "--dry-run", description = "Only show how many there are; change nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        List<ConvertReport> reports = new ArrayList<>();
        new ConvertOperation(context.site(), context.cluster())
                .run(context.configuration().repositories(chosen), dryRun ? RunMode.DRY_RUN : RunMode.APPLY, report -> {
                    print(context, report);
                    reports.add(report);
                });
        return result(reports);
    }

    /**
     * Returns success or fails. Damaged segments are reported before segments whose key is missing, because a person must look
     * at them.
     */
    private static ExitCode result(List<ConvertReport> reports) {
        long problems = reports.stream().mapToLong(ConvertReport::problemCount).sum();
        long closed = reports.stream().mapToLong(ConvertReport::closedCount).sum();
        if (problems > 0) {
            throw new IntegrityFailed(
                    problems + (problems == 1 ? " segment is" : " segments are")
                            + " damaged, or differ from what another server archived; all others were converted",
                    "they are listed above, and were not changed");
        }
        if (closed > 0) {
            throw new KeysFailed(
                    closed + (closed == 1 ? " segment" : " segments")
                            + " could not be decrypted; all others were converted",
                    "run the command again when pg_tde's principal key is available; `tidemark check` shows why it is not");
        }
        return ExitCode.DONE;
    }

    private void print(CommandContext context, ConvertReport report) {
        if (json) {
            context.console().out().json(new Shown(report, dryRun));
        } else {
            boolean isLeft = report.problemCount() + report.closedCount() > 0;
            Output lines = dryRun
                    ? context.console().out()
                    : context.console().report(isLeft ? Weight.NEEDS_A_PERSON : Weight.GOOD);
            text(report).forEach(lines::println);
        }
    }

    private List<String> text(ConvertReport report) {
        List<String> lines = new ArrayList<>();
        lines.add("repository \"" + report.repository() + "\"" + (dryRun ? ", nothing was converted" : ""));
        lines.add("  encrypted     " + report.asFound());
        lines.add((dryRun ? "  to convert    " : "  converted     ") + report.converted());
        named(lines, "  NO KEY        ", report.closed(), report.closedCount());
        named(lines, "  DAMAGED       ", report.problems(), report.problemCount());
        return lines;
    }

    private static void named(List<String> lines, String label, List<String> named, long count) {
        named.stream().limit(SHOWN).forEach(what -> lines.add(label + Printable.of(what)));
        if (count > SHOWN) {
            lines.add(label + (count - SHOWN) + " more; --json lists them");
        }
    }

    private record Shown(@Json.Inline ConvertReport report, boolean dryRun) {}
}
