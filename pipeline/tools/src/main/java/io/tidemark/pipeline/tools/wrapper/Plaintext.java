package io.tidemark.pipeline.tools.wrapper;

/** How the inner command gets plain WAL. */
public enum Plaintext {
    /** Through a pipe, so that plain WAL is only in memory. */
    IN_A_PIPE,
    /** In a file that exists while the command runs, for commands that cannot use a pipe. */
    IN_A_FILE
}
