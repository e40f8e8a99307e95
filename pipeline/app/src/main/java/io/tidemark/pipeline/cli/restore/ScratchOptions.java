package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.RehearsalRules;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.AsOfOption;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.rescue.RescueObserver;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.server.start.ServerProcess;
import io.tidemark.pipeline.server.start.TimeEstimate;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code rehearse} and {@code extract} share: the target, and where and how the scratch server runs. */
final class ScratchOptions {
    @Mixin
    TargetOptions target = new TargetOptions();

    @Option(
            names = "--repository",
            paramLabel = "R",
            description = "Restore from this repository only; may be repeated. Default: the one with the newest WAL.")
    List<String> repositories = List.of();

    @Option(
            names = "--root",
            paramLabel = "HEX|unknown",
            description =
                    "The keyset's root from the recovery sheet, if none is configured. 'unknown' accepts any keyset that the key decrypts.")
    @Nullable
    String root;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description = "Where the scratch directory is created. Default: rehearse.directory, or /var/tmp.")
    @Nullable
    String scratch;

    @Option(
            names = "--pg-bin",
            paramLabel = "DIR",
            description = "The directory of PostgreSQL's programs, if they are not found.")
    @Nullable
    String programs;

    @Option(
            names = "--role",
            paramLabel = "NAME",
            description = "A role that can log in to the copy, if it has no role postgres.")
    @Nullable
    String role;

    @Option(
            names = "--server-setting",
            paramLabel = "NAME=VALUE",
            description = "A setting of the scratch server: shared_buffers=4GB; may be repeated.")
    List<String> settings = List.of();

    @Mixin
    AsOfOption asOf = new AsOfOption();

    @Mixin
    KeyOptions keys = new KeyOptions();

    @Option(
            names = "--yes",
            description =
                    "With --before: do not ask for confirmation. If several transactions match, the command fails.")
    boolean yes;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    /** @param point null without {@code --before} */
    record Aim(RestoreRequest request, @Nullable TurningPoint point) {}

    RestoreSources sources(CommandContext context) {
        return new RestoreSources(
                context.site(),
                context.cluster(),
                asOf.apply(context, repositories),
                root == null ? null : RestoreCommand.expectation(root),
                List.of());
    }

    /** Returns the request for the target as it is typed. */
    RestoreRequest request(CommandContext context, List<String> databases) {
        return target.request(context.workingDirectory(), times(context)).with(databases, keys.choice());
    }

    static TimeReader times(CommandContext context) {
        return new TimeReader(context.clock().withZone(ZoneId.systemDefault()));
    }

    /** Reads the target, and searches the WAL for the statement of {@code --before}. */
    Aim aim(CommandContext context, RestoreSources sources, List<String> databases) {
        return aim(context, sources, databases, UnaryOperator.identity());
    }

    /** @param purpose adds to the statement what the command wants with it */
    Aim aim(
            CommandContext context,
            RestoreSources sources,
            List<String> databases,
            UnaryOperator<UndoneStatement> purpose) {

        RestoreRequest request = request(context, databases);
        UndoneStatement statement = target.before(times(context));
        TargetOptions.remarkOn(statement, context.console());
        ServerProcess.requireUnprivileged();
        if (statement == null) {
            return new Aim(request, null);
        }
        UndoneStatement searched = purpose.apply(databases.size() == 1 ? statement.in(databases.get(0)) : statement);
        TurningPoint point = sources.turningPoint(
                request, searched, yes ? CandidateQuestion.listing(context) : CandidateQuestion.asking(context));
        if (!json) {
            TurningPointText text = new TurningPointText(point);
            (searched.remedy() == UndoneStatement.Remedy.RESTORE
                            ? text.lines(ZoneId.systemDefault())
                            : text.found(ZoneId.systemDefault()))
                    .forEach(line -> context.console().report(Weight.GOOD).println(Printable.of(line)));
        }
        return new Aim(RestoreSources.before(point, request), point);
    }

    /** Returns the configured rules with these options over them. */
    RehearsalRules rules(CommandContext context, RehearsalRules.@Nullable Depth amcheck) {
        RehearsalRules configured = context.cluster().rehearsal();
        Path here = context.workingDirectory();
        return new RehearsalRules(
                scratch == null ? configured.directory() : OptionText.path("--scratch", here, scratch),
                programs == null ? configured.programs() : OptionText.path("--pg-bin", here, programs),
                role == null ? configured.role() : role,
                Stream.concat(configured.serverSettings().stream(), settings.stream())
                        .toList(),
                amcheck == null ? configured.amcheck() : amcheck,
                configured.checks(),
                configured.maxTime(),
                configured.repositories());
    }

    /** Returns who prints the plan in short, and shows the progress. */
    RescueObserver audience(CommandContext context) {
        return new RescueObserver() {
            @Override
            public void planned(RestorePlan plan) {
                if (!json) {
                    context.console().erase();
                    Output out = context.console().report(Weight.GOOD);
                    out.println(Printable.of(
                            "target      " + plan.request().goal().target().describe(ZoneId.systemDefault())
                                    + (plan.request().goal().inclusion() == RecoveryGoal.Inclusion.EXCLUSIVE
                                            ? ", without it"
                                            : "")));
                    out.println("backup      " + plan.backup() + " from repository "
                            + plan.source().name() + ", " + Amounts.size(plan.bytesOnDisk())
                            + (plan.holes().isEmpty()
                                    ? ""
                                    : " without " + Amounts.size(plan.holes().bytes()) + " of other tables")
                            + ", then "
                            + Amounts.size(plan.walBytes()) + " of WAL");
                    TimeEstimate.of(plan, context.clock().instant())
                            .map(RestoreText::line)
                            .map(Printable::of)
                            .ifPresent(out::println);
                }
                plan.notes().stream()
                        .filter(note -> note.kind() == Note.Kind.DATA)
                        .map(Note::text)
                        .forEach(this::remark);
            }

            @Override
            public <T> T during(String step, Function<Progress, T> work) {
                ProgressLine progress = new ProgressLine(
                        step, context.console(), context.clock(), context.site().cpu());
                return progress.shownDuring(() -> work.apply(progress));
            }

            @Override
            public void remark(String text) {
                context.console().err().println("tidemark: note: " + Printable.of(text));
            }
        };
    }
}
