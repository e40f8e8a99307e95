/**
 * Installs other people's servers and programs if necessary, and keeps them for later runs.
 * Start with {@link io.tidemark.it.child.CondaProgram}. The packages {@code s3}, {@code kmip} and {@code keys} say which servers to run.
 * Flow: look on the PATH -> fetch into a KeptDirectory -> the caller runs it as a {@link io.tidemark.pipeline.demo.scratch.ChildServer}.
 * Never decides what a server is for: the caller gives command, ports and files.
 */
@NullMarked
package io.tidemark.it.child;

import org.jspecify.annotations.NullMarked;
