package io.tidemark.pipeline.cli.repository;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.DurationOption;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.repair.RepairOperation;
import io.tidemark.pipeline.maintenance.repair.RepairReport;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code repair}: removes what interrupted runs have left. */
@Command(
        name = "repair",
        header = "Removes what interrupted runs have left behind.",
        description =
                "Removes what interrupted runs have left behind: old temporary files and multipart uploads, and the packs of backups"
                        + " whose deadline has passed. WAL that was archived encrypted, because pg_tde's principal key could not be"
                        + " reached, is removed a day after a repair has found that the converted segment has the same content. If the"
                        + " store locks objects, the locks of all objects that kept backups need are renewed. Needs the permission to"
                        + " delete; objects that the store refuses to delete are listed.",
        footer = {"tidemark repair --dry-run", "tidemark repair --older-than 2h --repository paris"})
public final class RepairCommand implements Verb {
    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            defaultValue = "24h",
            description =
                    "Remove only temporary files and uploads that are older than this, because newer ones may be in use. Default: 24h.")
    String olderThan = "24h";

    @Option(names = "--dry-run", description = "Show what would be removed, and delete nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        Duration age = DurationOption.read("--older-than", olderThan);
        RepairOperation repair = new RepairOperation(context.site(), context.cluster());
        long refused = 0;
        for (RepositorySettings settings : context.configuration().repositories(chosen)) {
            RepairOperation.Repaired done = repair.run(settings, age, dryRun ? RunMode.DRY_RUN : RunMode.APPLY);
            refused += done.refusedCount();
            Output out = json || dryRun
                    ? context.console().out()
                    : context.console().report(done.refusedCount() > 0 ? Weight.NEEDS_A_PERSON : Weight.GOOD);
            if (json) {
                out.json(done);
            } else {
                text(done.report()).forEach(out::println);
                ExpireText.refused(done.locks().refused(), done.locks().refusedCount())
                        .forEach(out::println);
            }
        }
        return told(refused);
    }

    private static ExitCode told(long refused) {
        if (refused > 0) {
            throw new StoreFailed(
                    refused + (refused == 1 ? " thing" : " things")
                            + " could not be deleted, or its lock extended: the store refuses",
                    "repair needs an identity that may delete and extend locks; locked objects can be deleted after their"
                            + " lock has ended");
        }
        return ExitCode.DONE;
    }

    private List<String> text(RepairReport report) {
        List<String> lines = new ArrayList<>();
        lines.add("repository \"" + report.repository() + "\"" + (dryRun ? ", nothing was deleted" : ""));
        lines.add("  leftovers     " + report.leftovers() + (dryRun ? " would go" : " removed"));
        lines.add("  objects       " + report.objects() + ", " + Amounts.size(report.bytes()));
        report.backups().forEach(label -> lines.add("  given up      backup " + label));
        report.kept().forEach(why -> lines.add("  left          " + Printable.of(why)));
        lines.addAll(ExpireText.refused(report.refused(), report.refusedCount()));
        return lines;
    }
}
