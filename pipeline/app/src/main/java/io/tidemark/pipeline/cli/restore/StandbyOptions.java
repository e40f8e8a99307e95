package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.Standby;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code restore} makes a standby. */
final class StandbyOptions {
    @Option(
            names = "--standby",
            description = "Make a replica of the same cluster: it stays in recovery, and archives once it is promoted.")
    boolean standby;

    @Option(
            names = "--primary",
            paramLabel = "CONNINFO",
            description =
                    "With --standby: the server to stream from, without a password. Otherwise it follows the archive alone.")
    @Nullable
    String primary;

    @Option(names = "--slot", paramLabel = "NAME", description = "With --primary: the replication slot to use there.")
    @Nullable
    String slot;

    /** Returns the request for a standby, or the same request without {@code --standby}. */
    RestoreRequest over(RestoreRequest request) {
        if (!standby) {
            if (primary != null || slot != null) {
                throw new UsageError("--primary and --slot have no meaning without --standby");
            }
            return request;
        }
        refuseIf(
                request.goal().target().kind() != RecoveryTarget.Kind.LATEST,
                "--" + request.goal().target().kind(),
                "a standby has no target");
        refuseIf(!request.goal().databases().isEmpty(), "--database", "a standby has all databases");
        refuseIf(
                request.destination().old().walFrom() != null,
                "--wal-from",
                "a standby has only the commits of its primary");
        refuseIf(
                !request.destination().keys().named().isEmpty(),
                "--principal-key",
                "the primary's rotations of its key reach a standby");
        return request.asStandby(new Standby(Objects.toString(primary, ""), Objects.toString(slot, "")));
    }

    static void refuseIf(boolean given, String option, String why) {
        if (given) {
            throw new UsageError(option + " cannot be used with --standby: " + why);
        }
    }
}
