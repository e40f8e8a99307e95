package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.nio.file.Path;
import java.util.List;

/** What the user has asked of a restore: what to recover, and where to put it. A step that needs only one of the two gets only that one. */
public record RestoreRequest(RecoveryGoal goal, Destination destination, OwnCommand command) {
    public RestoreRequest(RecoveryGoal goal, Destination destination) {
        this(goal, destination, OwnCommand.NONE);
    }

    /** Returns the same request, whose hints offer this command with other options. */
    public RestoreRequest typedAs(OwnCommand typed) {
        return new RestoreRequest(goal, destination, typed);
    }

    /** Returns a request with the defaults of the command line: a copy of all databases, with all archived WAL. */
    public static RestoreRequest latest(Path directory) {
        return new RestoreRequest(RecoveryGoal.LATEST, Destination.copy(directory));
    }

    /** Returns the same request for a standby. It belongs to its cluster, and follows the newest timeline unless another one is named. */
    public RestoreRequest asStandby(Standby following) {
        return new RestoreRequest(
                goal.follow() == RecoveryGoal.Follow.TARGET && goal.timeline() == null
                        ? goal.withFollow(RecoveryGoal.Follow.LATEST)
                        : goal,
                destination.asStandby(following),
                command);
    }

    /** Returns the same request for a copy of which nothing lies outside of these two directories. */
    public RestoreRequest within(Path data, Path tablespaces) {
        return new RestoreRequest(goal, destination.within(data, tablespaces), command);
    }

    /** Returns the same request, but recovery ends before a position and promotes the server there. */
    public RestoreRequest endingBefore(Lsn position) {
        return new RestoreRequest(
                goal.withTarget(new RecoveryTarget.Position(position)).withInclusion(RecoveryGoal.Inclusion.EXCLUSIVE),
                destination.withAction(Destination.Action.PROMOTE),
                command);
    }

    /** Returns the same request for a cluster whose backups leave these paths out. */
    public RestoreRequest keeping(List<String> excluded) {
        return new RestoreRequest(goal, destination.keeping(excluded), command);
    }

    public RestoreRequest with(RecoveryGoal other) {
        return new RestoreRequest(other, destination, command);
    }

    public RestoreRequest with(List<String> databases, KeyChoice keys) {
        return new RestoreRequest(goal.withDatabases(databases), destination.withKeys(keys), command);
    }

    public RestoreRequest with(KeyChoice keys) {
        return new RestoreRequest(goal, destination.withKeys(keys), command);
    }

    public RestoreRequest with(InstantRecovery instant) {
        return new RestoreRequest(goal, destination.with(instant), command);
    }

    public RestoreRequest withTarget(RecoveryTarget other) {
        return new RestoreRequest(goal.withTarget(other), destination, command);
    }

    public RestoreRequest withTimeline(TimelineId other) {
        return new RestoreRequest(goal.withTimeline(other), destination, command);
    }

    public RestoreRequest withBackup(BackupLabel other) {
        return new RestoreRequest(goal.withBackup(other), destination, command);
    }

    public RestoreRequest withSystem(SystemIdentifier other) {
        return new RestoreRequest(goal.withSystem(other), destination, command);
    }
}
