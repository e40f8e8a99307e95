package io.tidemark.pipeline.api;

/** A reason against a restore. The restore fails with it before it writes anything, unless {@link RestoreOptions#despite} has accepted it. */
public enum RestoreObjection {
    /** The restore takes the origin's place, and a required repository that may have newer commits was not asked. */
    REPOSITORY_NOT_ASKED,
    /** The cluster has left every repository that answers, so later commits are elsewhere. */
    REPOSITORY_LEFT,
    /** A database was being dropped at the target, and cannot be used there. */
    INVALID_DATABASE,
    /** A copy would be in the cluster's own data directory, where it runs on production's port without archiving. */
    COPY_IN_OWN_DIRECTORY,
    /** No restore fails with this. If it is accepted, indexes and partitions stay unchecked although this host has another version of their collation. */
    OTHER_COLLATION
}
