package io.tidemark.pipeline.cli.check;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.daemon.metrics.HostMetrics;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.setup.units.Systemctl;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * Checks whether a service takes the backups that are scheduled. A service follows only the schedules of its own configuration file.
 *
 * @param file the configuration that has the schedule
 * @param status what {@code daemon status --json} prints; empty if this user has no daemon
 */
public record ServiceProbe(ClusterSettings cluster, Path file, Mono<String> status) implements Probe {
    public static ServiceProbe of(CommandContext context, ClusterSettings cluster) {
        return new ServiceProbe(
                cluster,
                context.workingDirectory().resolve(context.effective().file().name()),
                CheckCommand.daemonStatus(context).cache());
    }

    @Override
    public void examine(ProbeReport report) {
        String scheduled = "backups are scheduled in cluster." + cluster.name() + ".backup, but ";
        Optional<Path> other = otherFile();
        if (!runs()) {
            report.fail(
                    FailureKind.USAGE,
                    scheduled + "this user has no service running to take them",
                    Systemctl.serviceAdvice() + ", or remove the schedule and run `tidemark backup` from cron");
        } else if (other.isPresent()) {
            report.fail(
                    FailureKind.USAGE,
                    scheduled + "the service reads " + other.get()
                            + ", which does not have this schedule for this server",
                    advice(other.get()));
        } else if (takesBackups()) {
            report.ok("the service takes the scheduled backups");
        } else {
            report.fail(
                    FailureKind.USAGE,
                    scheduled + "the running service has not taken up this schedule",
                    "it reads a changed file within 10 seconds; `tidemark daemon status` says if it has refused one");
        }
    }

    /** Returns what to do if the service reads another file. */
    public static String advice(Path served) {
        return "one file must have all clusters: " + ShownCommand.of("setup", "--config", served, "--cluster", "NAME")
                + "; or run `tidemark backup` from cron";
    }

    /** Whether a service runs. A daemon that a command has started takes no backups, and does not count. */
    public boolean runs() {
        return served().isPresent();
    }

    /** Returns the file that the service reads, if that is another one and does not give this server its backups. */
    public Optional<Path> otherFile() {
        return served().filter(served -> !served.equals(file)
                && !ServerSigns.isSame(served, file)
                && (!takesBackups() || isAnotherClusterIn(served)));
    }

    boolean readsThisFile() {
        return served().filter(served -> served.equals(file) || ServerSigns.isSame(served, file))
                .isPresent();
    }

    private boolean takesBackups() {
        return HostMetrics.takesBackups(await(status), cluster.name());
    }

    private Optional<Path> served() {
        return awaitOptional(status)
                .map(said -> JsonParser.parseString(said).getAsJsonObject())
                .filter(said -> said.get("started").getAsString().equals("service"))
                .map(said -> Path.of(
                        said.getAsJsonObject("configuration").get("file").getAsString()));
    }

    /** setup gives the first cluster of every file the same name. */
    private boolean isAnotherClusterIn(Path served) {
        try {
            ClusterSettings theirs = ConfigurationReader.read(served.toString(), List.of(), Map.of(), served)
                    .configuration()
                    .cluster(cluster.name());
            return theirs.root() != null && cluster.root() != null
                    ? !theirs.root().equals(cluster.root())
                    : theirs.dataDirectory() != null
                            && cluster.dataDirectory() != null
                            && !ServerSigns.isSame(theirs.dataDirectory(), cluster.dataDirectory());
        } catch (TidemarkException notVisibleHere) {
            return false;
        }
    }
}
