/**
 * The parts that all commands share: the interface of a command, its options, its streams and its exit code.
 * Start with {@link io.tidemark.pipeline.cli.command.Verb}, a command that can run, and {@link
 * io.tidemark.pipeline.cli.command.CommandContext}, which it works with.
 * Source: docs/reference/exit-codes.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.command;

import org.jspecify.annotations.NullMarked;
