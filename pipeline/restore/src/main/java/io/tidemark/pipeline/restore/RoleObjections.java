package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.start.HostNeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import reactor.core.scheduler.Scheduler;

/** The objections to a server that would run in another role, or in another state, than its users believe. Blocks. */
final class RoleObjections {
    private RoleObjections() {}

    static Optional<Objection> toCopyIn(RestoreOrder order, ClusterSettings cluster) {
        Destination destination = order.request().destination();
        Path own = cluster.dataDirectory();
        if (own == null
                || destination.lineage() != Destination.Lineage.COPY
                || order.becomes() != null
                || !real(own).equals(real(destination.directory()))) {
            return Optional.empty();
        }
        OwnCommand command = order.request().command();
        return Optional.of(new Objection(
                Objection.Kind.COPY_IN_OWN_DIRECTORY,
                new RefusedForSafety(
                        "'" + own + "' is the data directory of cluster " + cluster.name()
                                + ", and a copy there would run on its port without archiving",
                        "say which you mean. For production: "
                                + command.offer(List.of(new OwnCommand.Option("--same-cluster", null)))
                                + ". For a copy, add --as-copy")));
    }

    private static Path real(Path directory) {
        try {
            return directory.toFile().getCanonicalFile().toPath();
        } catch (IOException unreadable) {
            return directory.normalize();
        }
    }

    /** With {@code --start} and a promotion, the indexes are checked before the server opens. */
    static Optional<Objection> toOtherCollation(RestoreOrder order, RestorePlan plan, Scheduler cpu) {
        Destination destination = plan.request().destination();
        if (destination.lineage() != Destination.Lineage.SAME_CLUSTER
                || destination.standby() != null
                || destination.config().isOperators()
                || order.start() != null && destination.action() == Destination.Action.PROMOTE) {
            return Optional.empty();
        }
        return Optional.of(HostNeeds.otherCollations(plan, order.programs(), cpu))
                .filter(changed -> !changed.isEmpty())
                .map(changed -> new Objection(
                        Objection.Kind.OTHER_COLLATION,
                        new RefusedForSafety(
                                "this host may sort text in another way than the origin, so indexes may miss rows and accept duplicates: "
                                        + LostState.named(changed),
                                "with --start and without --action, the restore checks and rebuilds them before it lets clients in. To do that"
                                        + " yourself, add --open-at-once")));
    }
}
