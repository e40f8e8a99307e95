package io.tidemark.pipeline.restore;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.restore.request.BranchName;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.OldCluster;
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
            RestoreRequest.Inclusion inclusion,
            RestoreRequest.Action action,
            RestoreRequest.Lineage lineage,
            @Nullable TimelineId timeline,
            @Nullable RecoveryTarget atLeast,
            @Nullable BackupLabel backup,
            @Nullable SystemIdentifier system,
            Map<Path, Path> locations,
            KeyChoice keys) {
        return new RestoreRequest(
                directory,
                target,
                inclusion,
                action,
                lineage,
                timeline,
                atLeast,
                backup,
                system,
                locations,
                List.of(),
                keys,
                RestoreRequest.Onto.NOTHING,
                List.of(),
                RestoreRequest.Follow.TARGET,
                OldCluster.NOTHING_SAID);
    }

    public static RestoreRequest withBranches(RestoreRequest request, List<BranchName> other) {
        return new RestoreRequest(
                request.directory(),
                request.target(),
                request.inclusion(),
                request.action(),
                request.lineage(),
                request.timeline(),
                request.atLeast(),
                request.backup(),
                request.system(),
                request.locations(),
                other,
                request.keys(),
                request.onto(),
                request.databases(),
                request.follow(),
                request.old());
    }

    public static RestoreRequest withKeys(RestoreRequest request, KeyChoice other) {
        return new RestoreRequest(
                request.directory(),
                request.target(),
                request.inclusion(),
                request.action(),
                request.lineage(),
                request.timeline(),
                request.atLeast(),
                request.backup(),
                request.system(),
                request.locations(),
                request.branches(),
                other,
                request.onto(),
                request.databases(),
                request.follow(),
                request.old());
    }

    public static RestoreRequest withOnto(RestoreRequest request, RestoreRequest.Onto other) {
        return new RestoreRequest(
                request.directory(),
                request.target(),
                request.inclusion(),
                request.action(),
                request.lineage(),
                request.timeline(),
                request.atLeast(),
                request.backup(),
                request.system(),
                request.locations(),
                request.branches(),
                request.keys(),
                other,
                request.databases(),
                request.follow(),
                request.old());
    }

    public static RestoreRequest withFollow(RestoreRequest request, RestoreRequest.Follow other) {
        return new RestoreRequest(
                request.directory(),
                request.target(),
                request.inclusion(),
                request.action(),
                request.lineage(),
                request.timeline(),
                request.atLeast(),
                request.backup(),
                request.system(),
                request.locations(),
                request.branches(),
                request.keys(),
                request.onto(),
                request.databases(),
                other,
                request.old());
    }

    public static RestoreRequest withOld(RestoreRequest request, OldCluster other) {
        return new RestoreRequest(
                request.directory(),
                request.target(),
                request.inclusion(),
                request.action(),
                request.lineage(),
                request.timeline(),
                request.atLeast(),
                request.backup(),
                request.system(),
                request.locations(),
                request.branches(),
                request.keys(),
                request.onto(),
                request.databases(),
                request.follow(),
                other);
    }
}
