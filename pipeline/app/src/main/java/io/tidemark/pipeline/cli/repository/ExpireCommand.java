package io.tidemark.pipeline.cli.repository;

import static io.tidemark.pipeline.control.Await.awaitOptional;

import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.check.health.Health;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.config.RetentionRules;
import io.tidemark.pipeline.engine.operation.ExpireOperation;
import io.tidemark.pipeline.engine.text.Printable;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.hint.ShownCommand;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.expire.HoldReport;
import io.tidemark.pipeline.maintenance.expire.HoldReport.Standing;
import io.tidemark.pipeline.maintenance.retention.Objection;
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
            return told(reports);
        }
        expire.run(repositories, label(unwanted), mode, print);
        requireExpired(context, reports, label(unwanted));
        return told(reports);
    }

    private static void requireExpired(CommandContext context, List<ExpiryReport> reports, BackupLabel label) {
        if (reports.isEmpty()) {
            throw new UsageError(
                    "no repository has a complete backup " + label,
                    "`tidemark info` lists them; `tidemark repair` removes an interrupted one");
        }
        for (ExpiryReport report : reports) {
            for (ExpiryReport.Outcome backup : report.backups()) {
                if (backup.fate() == ExpiryReport.Fate.KEPT || backup.fate() == ExpiryReport.Fate.BROUGHT_BACK) {
                    throw new RefusedForSafety(
                            "backup " + label + " stays in repository \"" + report.repository() + "\": "
                                    + backup.reasons().get(0),
                            wayOut(context, report, backup));
                }
            }
        }
    }

    private static String wayOut(CommandContext context, ExpiryReport report, ExpiryReport.Outcome backup) {
        if (backup.objection() == Objection.HELD) {
            return ShownCommand.of("expire", "--release", backup.label()) + " ends the hold";
        }
        return backup.objection() == Objection.WINDOW_NEEDS_IT
                ? shorterWindow(context, report.repository())
                : "`tidemark backup` takes a newer one";
    }

    private static String shorterWindow(CommandContext context, String repository) {
        String ofCluster = "cluster." + context.cluster().name() + ".retention.";
        RetentionRules own =
                context.configuration().repositories(List.of(repository)).get(0).retention();
        String rules = own.isPolicy() ? "repository." + repository + ".retention." : ofCluster;
        return "see what a shorter window would free, with "
                + ShownCommand.of("expire", "--dry-run", "--repository", repository)
                        .and("--set", rules + "window=1d", "--set", ofCluster + "grace=0s");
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
                                + " free: " + shorterWindow(context, repository.name())
                                + "; the steps are in docs/operate/expiry.md"));
    }

    private static void applyRules(
            CommandContext context,
            ExpireOperation expire,
            List<RepositorySettings> repositories,
            RunMode mode,
            Consumer<ExpiryReport> print) {
        List<RepositorySettings> ruled = new ArrayList<>();
        List<RepositorySettings> untouched = new ArrayList<>();
        for (RepositorySettings repository : repositories) {
            if (expire.isSet(repository.name())) {
                ruled.add(repository);
            } else {
                expire.runWithoutRules(repository, mode).ifPresentOrElse(print, () -> untouched.add(repository));
            }
        }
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
        expire.run(ruled, null, mode, print);
        if (!mode.isDryRun()) {
            ruled.forEach(repository -> tellIfStillFull(context, repository));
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
        return held(reports, label);
    }

    private static ExitCode held(List<HoldReport> reports, BackupLabel label) {
        if (reports.isEmpty()) {
            throw new UsageError("no repository has a backup " + label, "`tidemark info` lists them");
        }
        if (reports.stream().allMatch(report -> report.standing() == Standing.REMOVED)) {
            throw new RefusedForSafety(
                    "backup " + label + " was removed: its grace period had passed",
                    "another repository, or another version of the bucket's objects, may still have it");
        }
        for (HoldReport report : reports) {
            if (!report.missing().isEmpty()) {
                throw new IntegrityFailed(
                        "backup " + label + " is held, but in repository \"" + report.repository() + "\" it lacks "
                                + report.missing().get(0),
                        "`tidemark copy` brings what another repository has");
            }
        }
        return ExitCode.DONE;
    }

    static ExitCode told(List<ExpiryReport> reports) {
        for (ExpiryReport report : reports) {
            if (!report.problems().isEmpty()) {
                throw new IntegrityFailed(
                        "repository \"" + report.repository()
                                + "\" has damage, so not everything that has expired could be removed: "
                                + report.problems().get(0),
                        "`tidemark check` says more; `tidemark copy` brings what another repository has");
            }
        }
        long refused = reports.stream().mapToLong(ExpiryReport::refusedCount).sum();
        if (refused > 0) {
            throw new StoreFailed(
                    refused + (refused == 1 ? " object" : " objects") + " could not be deleted: the store refuses",
                    "expire needs an identity that may delete; a later run deletes locked objects, after their lock has"
                            + " ended");
        }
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
