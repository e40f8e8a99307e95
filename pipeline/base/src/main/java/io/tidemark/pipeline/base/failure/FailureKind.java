package io.tidemark.pipeline.base.failure;

/** The kind of a failure, as a person or a script has to deal with it. {@code cli.ExitCode} gives each kind its exit code. */
public enum FailureKind {
    USAGE,
    NOT_IN_THIS_VERSION,
    INTEGRITY,
    KEYS,
    STORE,
    POSTGRES,
    REFUSED,
    BUSY,
    DEADLINE
}
