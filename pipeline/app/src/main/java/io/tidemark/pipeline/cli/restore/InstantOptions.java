package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.InstantRecovery;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code restore --instant}, and what it prints in the end. */
final class InstantOptions {
    private static final int ID_BYTES = 6;

    @Option(
            names = "--instant",
            description =
                    "Start the server before its large files are restored, and fill them in behind it. It implies --start, and needs FUSE. This is new.")
    boolean isAsked;

    @Option(
            names = "--no-fill",
            description =
                    "With --instant, for a copy: fetch only the pages that the server reads, so that a small disk is enough.")
    boolean noFill;

    @Option(
            names = "--without-claim",
            description =
                    "With --instant: restore production although no repository lets this host keep the backup from expiry.")
    boolean withoutClaim;

    /** @param repositories that the user has named */
    RestoreRequest over(RestoreRequest request, CommandContext context, List<String> repositories) {
        if (!isAsked) {
            if (noFill || withoutClaim) {
                throw new UsageError("--no-fill and --without-claim have no meaning without --instant");
            }
            return request;
        }
        byte[] id = new byte[ID_BYTES];
        context.site().random().nextBytes(id);
        return request.with(new InstantRecovery(
                HexFormat.of().formatHex(id),
                noFill ? FillingRecord.Mode.ONLY_WHAT_IS_READ : FillingRecord.Mode.ALL,
                context.configuration().restore().instantAboveBytes(),
                FillingCommand.program(context).program(),
                repositories));
    }

    /** Returns null for an ordinary restore. */
    @Nullable
    FillingStatus status(RestorePlan plan) {
        return isAsked ? FillingStatus.of(plan.directory()) : null;
    }
}
