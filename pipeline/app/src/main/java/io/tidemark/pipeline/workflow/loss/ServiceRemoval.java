package io.tidemark.pipeline.workflow.loss;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.Standbys;
import io.tidemark.pipeline.runtime.Site;
import java.time.Duration;

/** Refuses to remove the service while commits would wait for ever without its receiver. Blocks. */
public record ServiceRemoval(Site site) {

    public void requireNoCommitWaits() {
        for (ClusterSettings cluster : site.configuration().clusters().values()) {
            if (cluster.receive().runner() == ReceiveRules.Runner.SERVICE && commitsWait(cluster)) {
                throw new RefusedForSafety(
                        "nothing was removed: the commits of cluster " + cluster.name()
                                + " would wait for ever for the receiver \""
                                + cluster.receive().slot() + "\"",
                        "take it out of synchronous_standby_names, and reload the server. If a receiver on another host takes its place: "
                                + ShownCommand.of(
                                        "config", "set", "cluster." + cluster.name() + ".receive.in-daemon=false"));
            }
        }
    }

    private boolean commitsWait(ClusterSettings cluster) {
        ReceiveRules rules = cluster.receive();
        String connection = rules.connection() == null ? cluster.connection() : rules.connection();
        try {
            PostgresConnection session = await(site.postgres().connect(site.connection(connection), SessionMode.SQL));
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
                                + HintedMessage.inOneLine(String.valueOf(unknown.getMessage())),
                        "take the receiver out of synchronous_standby_names, and then run "
                                + ShownCommand.of(
                                        "config", "set", "cluster." + cluster.name() + ".receive.in-daemon=false"),
                        unknown);
            }
            return false;
        }
    }
}
