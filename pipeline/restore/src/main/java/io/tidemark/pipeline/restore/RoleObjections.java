package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.restore.request.Destination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The objections to a server that would run in another role than its users believe. Blocks. */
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
}
