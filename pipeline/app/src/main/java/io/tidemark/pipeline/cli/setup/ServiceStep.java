package io.tidemark.pipeline.cli.setup;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.check.CheckOperation;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.replication.SynchronousProbe;
import io.tidemark.pipeline.cli.check.ServiceProbe;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.setup.units.ServerService;
import io.tidemark.pipeline.setup.units.Systemctl;
import io.tidemark.pipeline.setup.units.UnitOrder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The last step of a setup, which only root can take: the service must run, for the schedule and for streamed WAL. */
record ServiceStep(CommandContext context, ClusterSettings cluster, ServiceProbe service) {
    static ServiceStep of(CommandContext context, ClusterSettings cluster) {
        return new ServiceStep(context, cluster, ServiceProbe.of(context, cluster));
    }

    /** Returns whether the finding ends with the commands that are printed here, so that it must not hold up the first backup. */
    boolean willMend(Finding finding) {
        return finding.probe().equals("schedule")
                || finding.probe().equals(CheckOperation.UNITS)
                || (finding.probe().equals(SynchronousProbe.NAME) || finding.concern() == Concern.RECEIVER_STOPPED)
                        && streamsLater();
    }

    private boolean streamsLater() {
        return cluster.receive().runner() == ReceiveRules.Runner.SERVICE && !service.runs();
    }

    /** Warns if the running service reads another file, and returns whether it does. */
    boolean warnsOfOtherFile() {
        Optional<Path> other = service.otherFile();
        other.ifPresent(served -> {
            line("WARNING", "the service reads " + served + ", so it takes NO scheduled backups of this server");
            line("", ServiceProbe.advice(served));
        });
        return other.isPresent();
    }

    /** Prints what root has to do. The service comes first, because commits may be waiting for it. */
    void print() {
        printStart();
        UnitOrder order = UnitOrder.of(context.configuration(), cluster);
        if (!order.missing().isEmpty()) {
            line("next", "order the units, so that the last segment is archived at shutdown:");
            order.commands().forEach(command -> line("", command));
        }
        Optional.ofNullable(order.reversed())
                .ifPresent(unit -> line(
                        "WARNING", "tidemark.service must not be ordered after " + unit + ": see `tidemark check`"));
        Optional.ofNullable(cluster.dataDirectory())
                .flatMap(data -> ServerService.of(data).neededHandOver())
                .ifPresent(command -> {
                    line("next", ServerService.HAND_OVER);
                    line("", command);
                });
    }

    private void printStart() {
        if (service.runs()) {
            if (cluster.schedule().isSet()) {
                line("schedule", "the running service takes the scheduled backups");
            }
        } else if (cluster.schedule().isSet() || streamsLater()) {
            line(
                    "next",
                    Systemctl.serviceCommand()
                                    .map(command -> command + "    # the service ")
                                    .orElse("tidemark daemon    # keep it running: as the service, it ")
                            + (cluster.schedule().isSet() ? "takes the scheduled backups" : "streams the WAL"));
            if (streamsLater() && cluster.receive().commits() == ReceiveRules.Commits.WAIT) {
                line(
                        "WARNING",
                        "all commits wait until the service runs, because its receiver is synchronous. Then run `tidemark check`");
            }
            if (!service.file().equals(ConfigurationReader.file(null, Map.of(), context.workingDirectory()))) {
                line("note", "the service reads only one file, so it needs --config " + ShellWord.of(service.file()));
            }
        }
    }

    private void line(String label, String text) {
        SetupSteps.line(context, label, text);
    }
}
