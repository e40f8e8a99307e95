package io.tidemark.pipeline.cli.check;

import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.archive.request.ArchiveCommandLine;
import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.check.CheckOperation;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.DurationOption;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.daemon.RunningDaemon;
import io.tidemark.pipeline.daemon.notify.Destinations;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The command {@code check}: examines everything that archiving, backup and restore need, and reports one line for each
 * finding.
 */
@Command(
        name = "check",
        header = "Checks the server, the keys, the stores and archiving.",
        description =
                "Checks everything that archiving, backup and restore need: the server, its role and settings, keys, clocks"
                        + " and disk space. It writes a test object to each repository, and follows a real WAL segment into the archive."
                        + " It prints each problem with what to do; the worst one decides the exit code. Warnings and advice do not change it."
                        + " Without --cluster it checks all clusters of this host.",
        footer = {
            "tidemark check",
            "tidemark check --dry-run             shows what would be tested, and changes nothing",
            "tidemark check --nagios --timeout 30s"
        })
public final class CheckCommand implements Verb {

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "The time limit for all checks together, such as 60s or 5m. Default: 60s.")
    String timeout = "60s";

    @Option(names = "--dry-run", description = "Show what would be tested; switch no WAL segment and write nothing.")
    boolean dryRun;

    @Option(
            names = "--verbose",
            description =
                    "Print a line for each check, also for those that have passed or were skipped, and more advice.")
    boolean verbose;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Option(names = "--nagios", description = "Print one line, and exit with 0 to 3, as a Nagios plugin does.")
    boolean nagios;

    @Override
    public String whatIsLeft() {
        return ": nothing is known about what was not checked";
    }

    @Override
    public ExitCode run(CommandContext context) {
        if (json && nagios) {
            throw new UsageError("--json and --nagios: give only one of them");
        }
        try {
            boolean isOne = context.options().cluster() != null
                    || context.configuration().clusters().size() < 2;
            return isOne ? told(context, check(context, finding -> false)) : checkHost(context);
        } catch (RuntimeException failure) {
            // Nagios shows only standard output, so the failure is printed there too.
            if (nagios) {
                context.console().out().println(CheckReport.nagiosUnknown(failure));
            }
            throw failure;
        }
    }

    private boolean isPrinted(Finding finding) {
        return !json
                && !nagios
                && (verbose || dryRun || finding.needsAPerson() || finding.leavesDoubt() || isAdviceForAll(finding));
    }

    /** Runs the check as a step of another command. It prints only what needs a person, and passes over findings that this command expects. */
    public ExitCode runBriefly(CommandContext context, Predicate<Finding> isExpected) {
        return told(context, check(context, isExpected.or(finding -> finding.advice() != null)));
    }

    private CheckReport check(CommandContext context, Predicate<Finding> isExpected) {
        return check(context, context.cluster(), isExpected, finding -> print(context, finding));
    }

    /** The clusters are checked at the same time, because the time limit is for all of them. */
    private ExitCode checkHost(CommandContext context) {
        Collection<ClusterSettings> clusters =
                context.configuration().clusters().values();
        List<CheckReport> reports = new ArrayList<>();
        awaitEach(
                Flux.fromIterable(clusters)
                        .transform(sideBySideInOrder(
                                cluster -> sequential(() -> ofHost(context, cluster)), clusters.size())),
                report -> {
                    reports.add(report);
                    report.findings().forEach(finding -> print(context, finding));
                    if (!json && !nagios) {
                        lines(context, Weight.GOOD).println(report.verdict());
                    }
                });
        CheckReport all = CheckReport.joined(reports);
        if (nagios) {
            context.console().out().println(all.nagiosLine(reports));
            return all.nagiosCode();
        }
        if (json) {
            context.console().out().json(all.json(dryRun, reports));
        }
        return all.worst();
    }

    /** The console would complete the commands in the hints for the default cluster. */
    private CheckReport ofHost(CommandContext context, ClusterSettings cluster) {
        CheckReport report = CheckOperation.isOfThisHost(context.configuration(), cluster)
                ? check(context, cluster, finding -> false, finding -> {})
                : CheckReport.ofAnotherHost(cluster, deadline());
        return report.with(context.site().hints(cluster.name()));
    }

    private Duration deadline() {
        return DurationOption.read("--timeout", timeout);
    }

    private CheckReport check(
            CommandContext context, ClusterSettings cluster, Predicate<Finding> isExpected, Consumer<Finding> shown) {
        Duration deadline = deadline();
        Instant begun = context.clock().instant();
        List<Finding> findings = new ArrayList<>();
        ServiceProbe service = ServiceProbe.of(context, cluster);
        new CheckOperation(context.site(), cluster, deadline, dryRun ? Mode.DRY_RUN : Mode.TRY)
                .run(
                        archiveCommand(context, cluster),
                        service,
                        new DaemonProbe(
                                context.configuration().daemon(),
                                context.installation().libraries().resolve("tidemark-client"),
                                service.status()),
                        report -> new NotifyProbe(new Destinations(context.site()), service).examine(report),
                        new UnitProbe(context.configuration(), cluster),
                        finding -> {
                            if (!isExpected.test(finding)) {
                                findings.add(finding);
                                shown.accept(finding);
                            }
                        });
        return new CheckReport(
                cluster.name(),
                findings,
                Duration.between(begun, context.clock().instant()),
                deadline);
    }

    private void print(CommandContext context, Finding finding) {
        if (isPrinted(finding)) {
            Output lines = lines(context, finding.needsAPerson() ? Weight.NEEDS_A_PERSON : Weight.GOOD);
            CheckReport.lines(finding, context.console().reportIsColoured()).forEach(lines::println);
        }
    }

    /** Returns the status of this user's daemon as JSON; empty if none runs. */
    static Mono<String> daemonStatus(CommandContext context) {
        return Mono.fromCallable(() -> {
                    StringBuilder said = new StringBuilder();
                    return new RunningDaemon(SocketPlace.allOfThisProcess(System.getenv()), context.files())
                                    .statusAsJson(said::append)
                            ? said.toString()
                            : null;
                })
                .subscribeOn(context.files());
    }

    private ExitCode told(CommandContext context, CheckReport report) {
        if (nagios) {
            context.console().out().println(report.nagiosLine());
            return report.nagiosCode();
        }
        if (json) {
            context.console().out().json(report.json(dryRun));
        } else {
            lines(context, Weight.GOOD).println(report.verdict());
        }
        return report.worst();
    }

    private Output lines(CommandContext context, Weight weight) {
        return dryRun ? context.console().text() : context.console().report(weight);
    }

    private static boolean isAdviceForAll(Finding finding) {
        Advice advice = finding.advice();
        return advice != null && !advice.isVerbose();
    }

    /** Returns the archive_command that leads to the configuration of a context. */
    public static ArchiveCommandLine archiveCommand(CommandContext context, ClusterSettings cluster) {
        List<String> words = context.site().carriedConfiguration();
        words.addAll(List.of("--cluster", cluster.name()));
        int config = words.indexOf("--config");
        return new ArchiveCommandLine(
                context.installation().launcher().toAbsolutePath(),
                words,
                config < 0 ? null : words.get(config + 1),
                cluster.name());
    }
}
