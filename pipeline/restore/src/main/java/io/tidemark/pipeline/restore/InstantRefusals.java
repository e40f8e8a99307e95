package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.restore.host.FileSystemProgram;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Refuses an instant recovery that cannot work, before anything is changed. The methods block. */
final class InstantRefusals {
    private InstantRefusals() {}

    /** Fails as far as the request shows an obstacle. */
    static void requirePossible(RestoreOrder order) {
        RestoreRequest request = order.request();
        Destination destination = request.destination();
        InstantRecovery instant = destination.instant();
        if (instant == null) {
            return;
        }
        if (destination.standby() != null) {
            throw refusal(request, "a standby would replay all its life through the file system of the filling");
        }
        if (destination.onto() == Destination.Onto.STOPPED_CLUSTER) {
            throw refusal(
                    request, "--delta keeps the pages that are there, and an instant recovery begins without any");
        }
        if (order.becomes() != null) {
            throw refusal(request, "--become only reads this cluster's repositories, so it cannot claim the backup");
        }
        if (instant.mode() != FillingRecord.Mode.ALL && destination.lineage() != Destination.Lineage.COPY) {
            throw new UsageError("--no-fill is for copies: production could never be backed up", "leave --no-fill out");
        }
        new FileSystemProgram(instant.program()).obstacle().ifPresent(why -> {
            throw refusal(request, "it needs FUSE, and " + why);
        });
    }

    /** Does the same with what the plan shows. Unless this is a dry run, it tries a mount beside the data directory. */
    static void requirePossible(RestorePlan plan, RunMode mode) {
        InstantRecovery instant = plan.request().destination().instant();
        if (instant == null) {
            return;
        }
        if (PatroniSigns.isNode(plan)) {
            throw refusal(
                    plan.request(),
                    "Patroni manages this cluster, and would copy, rewind or remove the unfinished directory");
        }
        // A directory that exists may be on another disk than its parent. A cluster that is renamed cannot be.
        boolean isEmpty =
                plan.request().destination().onto() == Destination.Onto.NOTHING && Files.isDirectory(plan.directory());
        Path parent = plan.directory().getParent();
        if (!mode.isDryRun()) {
            new FileSystemProgram(instant.program())
                    .obstacleIn(!isEmpty && parent != null && Files.isWritable(parent) ? parent : plan.directory())
                    .ifPresent(why -> {
                        throw refusal(plan.request(), "it needs FUSE, and " + why);
                    });
        }
    }

    private static RefusedForSafety refusal(RestoreRequest request, String why) {
        OwnCommand ordinary = request.command().without("--instant", "--no-fill", "--without-claim");
        boolean starts = request.destination().standby() == null;
        return new RefusedForSafety(
                "--instant cannot be used here: " + why + ". Nothing was changed",
                ordinary.canBeShown()
                        ? "restore in the ordinary way: "
                                + ordinary.offer(starts ? List.of(new OwnCommand.Option("--start", null)) : List.of())
                        : "leave --instant out");
    }
}
