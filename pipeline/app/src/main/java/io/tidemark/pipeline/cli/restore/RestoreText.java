package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.run.Restored;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.server.archiving.ArchiveProof;
import io.tidemark.pipeline.server.start.ServerStart;
import io.tidemark.pipeline.server.start.TimeEstimate;
import io.tidemark.pipeline.setup.units.ServerService;
import java.time.Duration;
import java.time.ZoneId;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints a restore for people.
 *
 * @param verbose whether all settings and notes are shown
 */
record RestoreText(boolean verbose) {
    void print(RestorePlan plan, @Nullable TurningPointText before, @Nullable TimeEstimate estimate, Output out) {
        if (before != null) {
            before.lines(ZoneId.systemDefault()).forEach(line -> out.println(Printable.of(line)));
        }
        (verbose ? PlanText.lines(plan, ZoneId.systemDefault()) : PlanText.brief(plan, ZoneId.systemDefault()))
                .forEach(line -> out.println(Printable.of(line)));
        if (estimate != null) {
            out.println(Printable.of(line(estimate)));
        }
    }

    static String line(TimeEstimate estimate) {
        if (estimate.rough()) {
            return "time        not known: the last rehearsal had a very different amount of files or of WAL";
        }
        return "time        about " + Amounts.time(Duration.ofSeconds(estimate.seconds())) + ": files "
                + Amounts.time(Duration.ofSeconds(estimate.fileSeconds())) + ", replay "
                + Amounts.time(Duration.ofSeconds(estimate.replaySeconds())) + ", by the rehearsal of "
                + HostTime.seconds(estimate.rehearsed()) + " on " + estimate.host();
    }

    void showFiles(CommandContext context, Restored done, Duration took) {
        RestorePlan plan = done.plan();
        double seconds = Math.max(took.toMillis(), 1) / 1000.0;
        context.console()
                .report(Weight.GOOD)
                .println(
                        plan.request().destination().instant() != null
                                ? "restored    the small files in " + Amounts.time(took)
                                : "restored    " + plan.files() + " files, " + Amounts.size(plan.bytes()) + " in "
                                        + Amounts.time(took) + " (" + Amounts.rate(plan.bytes() / seconds) + ")");
        done.remarks().stream()
                .filter(remark -> verbose || !remark.isRoutine())
                .map(Note::text)
                .distinct()
                .forEach(remark ->
                        context.console().report(Weight.NEEDS_A_PERSON).println(Printable.of("note        " + remark)));
    }

    /**
     * @param command starts the server, if it has no unit of systemd
     * @param which says what the server does or is then
     */
    static void showStart(Output report, Destination destination, String command, String which) {
        if (destination.lineage() == Destination.Lineage.SAME_CLUSTER && destination.standby() == null) {
            report.println("note        when the server is promoted, prove that it archives: `tidemark check`");
        }
        report.println("next        start PostgreSQL, which " + which);
        report.println(Printable.of("            "
                + ServerService.of(TargetDirectory.resolved(destination.directory()))
                        .start()
                        .orElse(command)));
    }

    static void showArchiving(CommandContext context, ServerStart.Started started) {
        ArchiveProof.Archiving archiving = started.archiving();
        if (archiving != null) {
            boolean works = archiving.state() == ArchiveProof.State.WORKS;
            context.console()
                    .report(works ? Weight.GOOD : Weight.NEEDS_A_PERSON)
                    .println(Printable.of((works ? "archiving   works: " : "WARNING     ") + archiving.text()));
        }
    }

    static void showFilling(CommandContext context, FillingStatus filling) {
        Output report = context.console().report(Weight.NEEDS_A_PERSON);
        Stream.concat(FillingText.lines(filling).stream(), FillingText.forReboot(filling).stream())
                .forEach(line -> report.println(Printable.of(line)));
    }

    /** A server that this command has started belongs to the user's login. */
    static void showHandOver(CommandContext context, RestorePlan plan) {
        ServerService.of(plan.directory()).neededHandOver().ifPresent(command -> {
            Output report = context.console().report(Weight.NEEDS_A_PERSON);
            report.println("then        " + ServerService.HAND_OVER);
            report.println(Printable.of("            " + command));
        });
    }

    /** Returns the line with the second command of a disaster recovery. */
    static String adoption(CommandContext context, RestorePlan plan) {
        return Printable.of("next        "
                + ShownCommand.of(
                                "setup",
                                "--adopt",
                                "--cluster",
                                context.cluster().name(),
                                "--data-directory",
                                plan.directory())
                        .line()
                + "    # this server has no backups until then");
    }
}
