package io.tidemark.pipeline.restore.run;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes and varies requests for a restore. The command always gives all parts. */
public final class Requests {
    private Requests() {}

    public static RestoreRequest of(
            Path directory,
            RecoveryTarget target,
            RecoveryGoal.Inclusion inclusion,
            Destination.Action action,
            Destination.Lineage lineage,
            @Nullable TimelineId timeline,
            @Nullable RecoveryTarget atLeast,
            @Nullable BackupLabel backup,
            @Nullable SystemIdentifier system,
            Map<Path, Path> locations,
            KeyChoice keys) {
        return new RestoreRequest(
                new RecoveryGoal(
                        target,
                        inclusion,
                        timeline,
                        RecoveryGoal.Follow.TARGET,
                        atLeast,
                        backup,
                        system,
                        List.of(),
                        List.of()),
                new Destination(
                        directory,
                        locations,
                        Destination.Onto.NOTHING,
                        OldCluster.NOTHING_SAID,
                        lineage,
                        action,
                        null,
                        keys));
    }

    public static RestoreRequest withBranches(RestoreRequest request, List<BranchName> other) {
        RecoveryGoal goal = request.goal();
        return new RestoreRequest(
                new RecoveryGoal(
                        goal.target(),
                        goal.inclusion(),
                        goal.timeline(),
                        goal.follow(),
                        goal.atLeast(),
                        goal.backup(),
                        goal.system(),
                        other,
                        goal.databases()),
                request.destination());
    }

    public static RestoreRequest withKeys(RestoreRequest request, KeyChoice other) {
        return new RestoreRequest(request.goal(), request.destination().withKeys(other));
    }

    public static RestoreRequest withOnto(RestoreRequest request, Destination.Onto other) {
        return replacing(request, other, request.destination().old());
    }

    public static RestoreRequest withFollow(RestoreRequest request, RecoveryGoal.Follow other) {
        return new RestoreRequest(request.goal().withFollow(other), request.destination());
    }

    public static RestoreRequest withOld(RestoreRequest request, OldCluster other) {
        return replacing(request, request.destination().onto(), other);
    }

    private static RestoreRequest replacing(RestoreRequest request, Destination.Onto onto, OldCluster old) {
        Destination to = request.destination();
        return new RestoreRequest(
                request.goal(),
                new Destination(
                        to.directory(), to.locations(), onto, old, to.lineage(), to.action(), to.standby(), to.keys()));
    }
}
