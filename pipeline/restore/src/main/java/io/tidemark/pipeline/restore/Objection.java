package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.base.failure.TidemarkException;

/**
 * A reason against a restore that its caller may accept. A reason that nobody can accept fails the plan.
 *
 * @param refusal what the restore fails with otherwise
 */
public record Objection(Kind kind, TidemarkException refusal) {
    public enum Kind {
        /** The restore makes a new primary, and a required repository that may have newer commits was not asked. */
        REPOSITORY_NOT_ASKED,
        /** The cluster has left every repository that answers. */
        REPOSITORY_LEFT,
        /** A database was being dropped at the target. */
        INVALID_DATABASE,
        /** An instant recovery of production cannot keep its backup from expiry. */
        BACKUP_NOT_CLAIMED,
        /** A refresh would replace a cluster that no refresh has made, which may be production. */
        NOT_A_COPY,
        /** A copy would be in the cluster's own data directory, where people take it for production. */
        COPY_IN_OWN_DIRECTORY,
        /** Only a person knows whether the old primary of a take-over is stopped. */
        OLD_HOST;

        /** Whether a plan that is only shown fails too. */
        boolean stopsADryRun() {
            return this == REPOSITORY_LEFT || this == INVALID_DATABASE || this == COPY_IN_OWN_DIRECTORY;
        }
    }
}
