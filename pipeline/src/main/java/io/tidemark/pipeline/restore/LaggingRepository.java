package io.tidemark.pipeline.restore;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.time.TargetTime;
import java.time.Instant;

/**
 * Keeps a restore to the latest point from using a repository that lags behind, because a better one has failed. It would end with
 * 0 and without the last commits. Every other target is looked up in the WAL, so a repository either has it or not. Pure.
 */
final class LaggingRepository {
    private LaggingRepository() {}

    /**
     * Fails if a repository is used in place of one whose WAL reaches further.
     *
     * @param why why the better repository cannot be used
     */
    static void requireAsFar(RestoreRequest request, RestorePlan.Draft used, RestorePlan.Draft better, Throwable why) {
        boolean asFar = used.path().contains(new WalLocation(better.path().timeline(), better.end()))
                && !used.end().isBefore(better.end());
        if (isLatest(request) && !asFar) {
            throw refusal(
                    used,
                    "its WAL ends at " + used.end() + ", and that of \""
                            + better.source().name() + "\" at " + better.end(),
                    why);
        }
    }

    /**
     * Fails if an optional repository is used although no required one has shown how far the WAL goes. The old cluster's own last
     * WAL shows that too.
     *
     * @param why why a required repository cannot be used
     */
    static void requireComplete(RestoreRequest request, RestorePlan.Draft optional, Throwable why) {
        if (isLatest(request)
                && optional.system()
                        .unarchived()
                        .lastWrite(optional.wal().through())
                        .isEmpty()) {
            Instant last = optional.lastCommit();
            throw refusal(
                    optional,
                    "it is optional and may lag behind"
                            + (last == null ? "" : "; its last transaction is of " + TargetTime.setting(last)),
                    why);
        }
    }

    private static boolean isLatest(RestoreRequest request) {
        return request.target().kind() == RecoveryTarget.Kind.LATEST;
    }

    private static RefusedForSafety refusal(RestorePlan.Draft used, String lag, Throwable why) {
        String name = used.source().name();
        return new RefusedForSafety(
                "repository \"" + name + "\" may not have the last commits: " + lag
                        + ". The better repository cannot be used: " + why.getMessage(),
                "bring that repository back, or restore what this one has: --repository " + ShellWord.of(name),
                why);
    }
}
