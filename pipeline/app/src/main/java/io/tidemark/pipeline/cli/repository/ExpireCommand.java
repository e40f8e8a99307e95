package io.tidemark.pipeline.cli.repository;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.ExpireOperation;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.expire.ExpiryVerdict;
import io.tidemark.pipeline.maintenance.expire.HoldReport;
import io.tidemark.pipeline.maintenance.expire.HoldReport.Standing;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code expire}: removes what no rule of the retention policy keeps, after a grace time. */
@Command(
        name = "expire",
        header = "Removes the backups and the WAL that the retention policy does not keep.",
        description =
                "Removes the backups and the WAL that no rule of cluster.<name>.retention keeps, and says why each backup"
                        + " stays or goes. Expired backups and WAL are kept for the grace period (retention.grace), and can be brought"
                        + " back until it ends. A repository may have rules of its own, repository.<name>.retention. Without a rule"
                        + " only a label removes a backup. Needs the permission to delete; objects that the store refuses to delete are listed.",
        footer = {
            "tidemark expire --dry-run          shows the plan, and changes nothing",
            "tidemark expire LABEL              expires this backup only",
            "tidemark expire --undo LABEL       brings an expired backup back, and holds it",
            "tidemark expire --hold LABEL       keeps a backup until it is released",
            "tidemark expire --release LABEL    ends the hold",
        })
public final class ExpireCommand implements Verb {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "LABEL",
            description =
                    "Expire only this backup, whatever the keep rules say. A hold, the window, the last sound backup and the grace period still count.")
    @Nullable
    String unwanted;

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(names = "--dry-run", description = "Show what would be removed, and change nothing.")
    boolean dryRun;

    @Option(
            names = "--undo",
            paramLabel = "LABEL",
            description =
                    "Bring back an expired backup, hold it, and report whether any of its data or WAL is already deleted.")
    @Nullable
    String undo;

    @Option(names = "--hold", paramLabel = "LABEL", description = "Keep this backup until it is released.")
    @Nullable
    String hold;

    @Option(
            names = "--release",
            paramLabel = "LABEL",
            description = "End the hold, so that the retention policy applies to this backup again.")
    @Nullable
    String release;

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public String whatIsLeft() {
        return ": what was deleted stays deleted, everything else is intact, and the next run continues";
    }

    @Override
    public ExitCode run(CommandContext context) {
        List<String> labels =
                Stream.of(undo, hold, release).filter(Objects::nonNull).toList();
        if (labels.size() > 1 || dryRun && !labels.isEmpty()) {
            throw new UsageError("--dry-run, --undo, --hold and --release exclude each other");
        }
        if (unwanted != null && !labels.isEmpty()) {
            throw new UsageError("a label to expire excludes --undo, --hold and --release");
        }
        ExpireOperation expire = new ExpireOperation(context.site(), context.cluster());
        List<RepositorySettings> repositories = context.configuration().repositories(chosen);
        if (!labels.isEmpty()) {
            return hold(context, expire, repositories, label(labels.get(0)));
        }
        RunMode mode = dryRun ? RunMode.DRY_RUN : RunMode.APPLY;
        List<ExpiryReport> reports = new ArrayList<>();
        Consumer<ExpiryReport> print = report -> {
            if (unwanted == null
                    || !report.backups().isEmpty()
                    || !report.problems().isEmpty()) {
                reports.add(report);
                print(
                        context,
                        report,
                        ExpireText.lines(report),
                        !report.problems().isEmpty() || report.refusedCount() > 0);
            }
        };
        if (unwanted == null) {
            applyRules(context, expire, repositories, mode, print);
        } else {
            expire.run(repositories, label(unwanted), mode, print);
            new ExpiryVerdict(context.site(), context.cluster()).requireExpired(reports, label(unwanted));
        }
        ExpiryVerdict.requireDone(reports);
        return ExitCode.DONE;
    }

    /** The rules alone seldom free anything on a disk that has filled under them. */
    private static void tellIfStillFull(CommandContext context, RepositorySettings repository) {
        awaitOptional(context.site()
                        .store(context.cluster(), repository)
                        .space()
                        .onErrorComplete(StoreException.class))
                .filter(space -> space.freeBytes() < Health.LEAST_FREE_BYTES)
                .ifPresent(space -> context.console()
                        .remark("repository \"" + repository.name() + "\" has only " + Amounts.size(space.freeBytes())
                                + " free: "
                                + new ExpiryVerdict(context.site(), context.cluster()).shorterWindow(repository.name())
                                + "; the steps are in docs/operate/expiry.md"));
    }

    private static void applyRules(
            CommandContext context,
            ExpireOperation expire,
            List<RepositorySettings> repositories,
            RunMode mode,
            Consumer<ExpiryReport> print) {
        List<RepositorySettings> untouched = expire.applyRules(repositories, mode, print);
        if (untouched.size() == repositories.size()) {
            context.console()
                    .err()
                    .println("cluster " + context.cluster().name()
                            + " has no retention rule, so nothing is deleted\nHINT: set cluster."
                            + context.cluster().name() + ".retention.keep-last, keep-daily, … or window");
            return;
        }
        untouched.forEach(repository -> context.console()
                .remark("no rule applies to repository \"" + repository.name() + "\", so nothing is deleted there"));

        if (!mode.isDryRun()) {
            repositories.stream()
                    .filter(repository -> expire.isSet(repository.name()))
                    .forEach(repository -> tellIfStillFull(context, repository));
        }
    }

    private static BackupLabel label(String text) {
        if (!BackupLabel.isValid(text)) {
            throw new UsageError("not a backup label: \"" + Printable.of(text) + "\"", "`tidemark info` lists them");
        }
        return new BackupLabel(text);
    }

    private ExitCode hold(
            CommandContext context, ExpireOperation expire, List<RepositorySettings> repositories, BackupLabel label) {
        List<HoldReport> reports = new ArrayList<>();
        Consumer<HoldReport> print = report -> {
            reports.add(report);
            print(
                    context,
                    report,
                    ExpireText.lines(report),
                    !report.missing().isEmpty() || report.standing() == Standing.REMOVED);
        };
        if (release == null) {
            expire.hold(repositories, label, print);
        } else {
            expire.release(repositories, label, print);
        }
        ExpiryVerdict.requireHeld(reports, label);
        return ExitCode.DONE;
    }

    private void print(CommandContext context, Record report, List<String> text, boolean needsAPerson) {
        Console console = context.console();
        Output out =
                json || dryRun ? console.out() : console.report(needsAPerson ? Weight.NEEDS_A_PERSON : Weight.GOOD);
        if (json) {
            out.json(report);
        } else {
            text.forEach(out::println);
        }
    }
}
