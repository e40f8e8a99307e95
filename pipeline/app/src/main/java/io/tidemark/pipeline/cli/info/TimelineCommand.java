package io.tidemark.pipeline.cli.info;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.check.InfoOperation;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.TimelineOption;
import io.tidemark.pipeline.maintenance.expire.Abandonment;
import io.tidemark.pipeline.maintenance.expire.ExpireOperation;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.search.Answer;
import io.tidemark.pipeline.search.page.EvidencePage;
import io.tidemark.pipeline.search.page.RecoveryPage;
import io.tidemark.pipeline.search.timeline.Evidence;
import io.tidemark.pipeline.search.timeline.RecoveryMap;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import io.tidemark.pipeline.workflow.evidence.EvidenceOperation;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** The command {@code timeline}: shows what can be recovered, and what happened when. */
@Command(
        name = "timeline",
        header = "Shows what can be recovered, timeline by timeline.",
        description =
                "Shows each timeline with its recovery window, gaps, backups, restore points, promotions and key rotations. No"
                        + " server is needed.",
        footer = {
            "tidemark timeline",
            "tidemark timeline --html shop.html      one file with a picture, for a browser or a mail",
            "tidemark timeline --json",
            "tidemark timeline --from 2027-01-01 --to 2027-03-31 --html q1.html    evidence for an auditor",
            "tidemark timeline --abandon 2           timeline 2 was a trial: restores ignore it",
            "tidemark timeline --abandon 2 --undo    takes that back",
            "tidemark timeline --keep-branch NAME    after conflicting WAL: this branch is production"
        })
public final class TimelineCommand implements Verb {
    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Option(
            names = {"--out", "--html"},
            arity = "0..1",
            fallbackValue = "-",
            paramLabel = "FILE",
            description = "Write a self-contained HTML page with a picture, to FILE or to standard output.")
    @Nullable
    String html;

    @Option(
            names = "--from",
            paramLabel = "T",
            description =
                    "Report a period instead: its backups, rehearsals, verifications and key rotations, also those that have expired.")
    @Nullable
    String from;

    @Option(
            names = "--to",
            paramLabel = "T",
            description = "With --from: the end of the period, or its last day. Without it, the period ends now.")
    @Nullable
    String to;

    @Option(
            names = "--abandon",
            paramLabel = "N",
            description =
                    "Record in the repositories that this timeline is not production. Restores ignore it; nothing is deleted.")
    @Nullable
    String abandon;

    @Option(
            names = "--keep-branch",
            paramLabel = "NAME",
            description =
                    "Record in the repositories which branch of conflicting WAL is production. `tidemark check` shows the names.")
    @Nullable
    String keep;

    @Option(names = "--undo", description = "With --abandon: use the timeline again.")
    boolean undo;

    @Option(
            names = "--system-identifier",
            paramLabel = "ID",
            description =
                    "With --abandon: which system identifier, if a repository has several (after a major upgrade).")
    @Nullable
    String system;

    @Override
    public ExitCode run(CommandContext context) {
        if (json && html != null) {
            throw new UsageError("--json and --html: give only one of them");
        }
        if (from == null ? to != null : keep != null || abandon != null || undo || system != null) {
            throw new UsageError(
                    "a period needs --from, and goes only with --to, --repository, --json and --html",
                    "for example `tidemark timeline --from 2027-01-01 --to 2027-03-31`");
        }
        if (from != null) {
            return report(context, from);
        }
        if (keep != null) {
            keep(context, BranchName.parse("--keep-branch", keep));
            return ExitCode.DONE;
        }
        if (abandon != null) {
            decide(context, OptionText.parsed("--abandon", abandon, TimelineOption::parse));
            return ExitCode.DONE;
        }
        ClusterSettings cluster = context.cluster();
        if (undo || system != null) {
            throw new UsageError(
                    "--undo and --system-identifier need --abandon",
                    "for example `tidemark timeline --abandon 2 --undo`");
        }
        List<Answer<RecoveryMap>> answers = new InfoOperation(
                        context.site(), cluster, context.configuration().repositories(chosen))
                .maps();
        List<RepositoryMap> maps = answers.stream()
                .map(answer -> new RepositoryMap(
                        cluster.name(),
                        answer.repository().name(),
                        context.site().hints(cluster.name()),
                        answer.result(),
                        answer.failure() == null ? null : ErrorText.inOneLine(answer.failure())))
                .toList();
        if (html == null) {
            print(context, maps);
        } else {
            write(context, html, RecoveryPage.file(maps));
        }
        return InfoCommand.exitCode(answers);
    }

    /** A day alone belongs to the period as a whole. */
    private static String withTime(String typed, String timeOfDay) {
        return typed.matches("\\d{4}-\\d\\d-\\d\\d") ? typed + " " + timeOfDay : typed;
    }

    /** A report without one of its repositories would look complete, so it fails as that repository does. */
    private ExitCode report(CommandContext context, String first) {
        TimeReader times = new TimeReader(context.clock().withZone(ZoneId.systemDefault()));
        EvidenceOperation period = new EvidenceOperation(
                context.site(),
                context.cluster(),
                times.read(withTime(first, "00:00")),
                to == null ? Instant.MAX : times.read(withTime(to, "23:59:59.999999")));
        if (period.from().isAfter(period.to())
                || period.from().isAfter(context.clock().instant())) {
            throw new UsageError(
                    "--from " + HostTime.spaced(period.from()) + " is after the end of the period, or in the future");
        }
        List<Evidence> all = context.configuration().repositories(chosen).stream()
                .map(period::of)
                .toList();
        if (html != null) {
            write(context, html, EvidencePage.file(all));
        } else if (json) {
            all.forEach(context.console().out()::json);
        } else {
            PrintStream out = context.console().out().verbatim();
            out.println(all.stream()
                    .map(one -> String.join("\n", EvidenceText.lines(one)))
                    .collect(Collectors.joining("\n\n")));
        }
        return ExitCode.DONE;
    }

    private static void write(CommandContext context, String file, String page) {
        if (file.equals("-")) {
            context.console().out().verbatim().print(page);
        } else {
            Path target = OptionText.parsed("--html", file, context.workingDirectory()::resolve);
            awaitDone(Mono.fromRunnable(() -> writePage(target, page)).subscribeOn(context.files()));
        }
    }

    private void decide(CommandContext context, TimelineId timeline) {
        if (html != null) {
            throw new UsageError("--abandon and --html: give only one of them");
        }
        new ExpireOperation(context.site(), context.cluster())
                .decide(
                        context.configuration().repositories(chosen),
                        system == null
                                ? null
                                : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse),
                        timeline,
                        undo ? Abandonment.Decision.UNDO : Abandonment.Decision.ABANDON,
                        repository -> print(context, repository, timeline));
    }

    private void keep(CommandContext context, BranchName branch) {
        if (html != null || abandon != null || undo || system != null) {
            throw new UsageError(
                    "--keep-branch goes only with --repository and --json",
                    "to take a decision back, keep the other branch");
        }
        new ExpireOperation(context.site(), context.cluster())
                .keep(context.configuration().repositories(chosen), branch, kept -> {
                    if (json) {
                        context.console().out().json(kept);
                        return;
                    }
                    String remedy = kept.remedy();
                    context.console()
                            .report(remedy == null ? Console.Weight.GOOD : Console.Weight.NEEDS_A_PERSON)
                            .println("timeline " + kept.timeline() + " in repository \"" + kept.repository() + "\": "
                                    + (remedy == null ? "restores follow branch " + kept.branch() : remedy));
                });
    }

    private record Decided(String repository, long timeline, boolean abandoned) {}

    private void print(CommandContext context, String repository, TimelineId timeline) {
        if (json) {
            context.console().out().json(new Decided(repository, timeline.number(), !undo));
        } else {
            context.console()
                    .report(Console.Weight.GOOD)
                    .println("timeline " + timeline.number() + " in repository \"" + repository
                            + (undo ? "\" is not abandoned" : "\" is abandoned: restores ignore it"));
        }
    }

    /** Replaces the file as a whole, so that nobody sees half a page. The new file has the usual permissions. Blocks. */
    private static void writePage(Path file, String page) {
        try {
            Path target = Files.exists(file) ? file.toRealPath() : file;
            if (Files.exists(target) && !Files.isRegularFile(target)) {
                // a pipe or a device; for a directory this gives the right error
                Files.writeString(target, page);
                return;
            }
            Path temporary = target.resolveSibling("." + target.getFileName() + ".tidemark-new");
            try {
                Files.writeString(temporary, page);
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException e) {
            throw new StoreFailed("cannot write the page to " + file + ": " + e.getMessage(), e);
        }
    }

    private void print(CommandContext context, List<RepositoryMap> maps) {
        for (int i = 0; i < maps.size(); i++) {
            if (json) {
                context.console().out().json(TimelineReport.of(maps.get(i)));
                continue;
            }
            if (i > 0) {
                context.console().out().println();
            }
            TimelineText.print(maps.get(i), context.console());
        }
    }
}
