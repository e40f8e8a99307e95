package io.tidemark.pipeline.plugin.recovery;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.time.TimeReader;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;

/** Reads the {@code recoveryTarget} of a Cluster. The operator gives the same target to PostgreSQL, so both must understand it alike. Pure. */
final class ClusterTarget {
    private ClusterTarget() {}

    static RecoveryGoal goal(JsonPath target, List<String> branches, Clock clock) {
        try {
            RecoveryTarget where = where(target, clock);
            boolean excludes =
                    target.text("exclusive").equals("true") && where.kind().mayExclude();
            String timeline = target.text("targetTLI");
            String backup = target.text("backupID");
            return new RecoveryGoal(
                    where,
                    excludes ? RecoveryGoal.Inclusion.EXCLUSIVE : RecoveryGoal.Inclusion.INCLUSIVE,
                    timeline.isEmpty() || timeline.equals("latest") ? null : TimelineId.of(Long.parseLong(timeline)),
                    timeline.equals("latest") ? RecoveryGoal.Follow.LATEST : RecoveryGoal.Follow.TARGET,
                    null,
                    backup.isEmpty() ? null : new BackupLabel(backup),
                    null,
                    branches.stream()
                            .map(name -> BranchName.parse("--branch", name))
                            .toList(),
                    List.of());
        } catch (IllegalArgumentException wrong) {
            throw new UsageError("cannot use spec.bootstrap.recovery.recoveryTarget: " + wrong.getMessage(), wrong);
        }
    }

    /** PostgreSQL reads a time without a zone in the server's own, although the operator's manual says UTC. */
    private static Instant time(String typed, Clock clock) {
        Instant time = new TimeReader(clock.withZone(ZoneOffset.UTC)).read(typed);
        if (!time.equals(new TimeReader(clock.withZone(ZoneOffset.ofHours(1))).read(typed))) {
            throw new UsageError(
                    "targetTime '" + typed
                            + "' has no time zone, so the recovery could end at another moment than you mean",
                    "add Z for UTC, or an offset such as +01:00, and create the Cluster again");
        }
        return time;
    }

    /** The operator's validation allows only one of these. */
    private static RecoveryTarget where(JsonPath target, Clock clock) {
        if (!target.text("targetTime").isEmpty()) {
            return new RecoveryTarget.Time(time(target.text("targetTime"), clock));
        }
        if (!target.text("targetLSN").isEmpty()) {
            return new RecoveryTarget.Position(Lsn.parse(target.text("targetLSN")));
        }
        if (!target.text("targetXID").isEmpty()) {
            return RecoveryTarget.Transaction.parse(target.text("targetXID"));
        }
        if (!target.text("targetName").isEmpty()) {
            return new RecoveryTarget.Name(target.text("targetName"));
        }
        return target.text("targetImmediate").equals("true")
                ? new RecoveryTarget.Immediate()
                : new RecoveryTarget.Latest();
    }
}
