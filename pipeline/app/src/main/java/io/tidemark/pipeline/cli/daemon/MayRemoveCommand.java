package io.tidemark.pipeline.cli.daemon;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitCleanUp;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.ReceiveRules;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.hint.ShownCommand;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.Standbys;
import java.time.Duration;
import picocli.CommandLine.Command;

/** {@code daemon may-remove}: the packages ask this before they stop the service for good. Hidden, because only their scripts run it. */
@Command(
        name = "may-remove",
        hidden = true,
        description = "Ends with 8 if commits would wait for ever without the service's receiver.")
final class MayRemoveCommand implements Verb {
    @Override
    public ExitCode run(CommandContext context) {
        for (ClusterSettings cluster : context.configuration().clusters().values()) {
            if (cluster.receive().runner() == ReceiveRules.Runner.SERVICE && commitsWait(context, cluster)) {
                throw new RefusedForSafety(
                        "nothing was removed: the commits of cluster " + cluster.name()
                                + " would wait for ever for the receiver \""
                                + cluster.receive().slot() + "\"",
                        "take it out of synchronous_standby_names, and reload the server. If a receiver on another host takes its place: "
                                + ShownCommand.of(
                                        "config", "set", "cluster." + cluster.name() + ".receive.in-daemon=false"));
            }
        }
        return ExitCode.DONE;
    }

    private static boolean commitsWait(CommandContext context, ClusterSettings cluster) {
        ReceiveRules rules = cluster.receive();
        String connection = rules.connection() == null ? cluster.connection() : rules.connection();
        try {
            PostgresConnection session =
                    await(context.site().postgres().connect(context.site().connection(connection), SessionMode.SQL));
            try {
                Standbys standbys = await(Standbys.of(session));
                return standbys.setting().includes(rules.slot())
                        && standbys.inPlaceOf(rules.slot()).isEmpty();
            } finally {
                awaitCleanUp(Duration.ofSeconds(5), session.close());
            }
        } catch (TidemarkException unknown) {
            if (rules.commits() == ReceiveRules.Commits.WAIT) {
                throw new RefusedForSafety(
                        "nothing was removed: cluster " + cluster.name()
                                + " has a synchronous receiver, and its server cannot be asked: "
                                + ErrorText.inOneLine(unknown),
                        "take the receiver out of synchronous_standby_names, and then run "
                                + ShownCommand.of(
                                        "config", "set", "cluster." + cluster.name() + ".receive.in-daemon=false"),
                        unknown);
            }
            return false;
        }
    }
}
