/**
 * All commands, their options and their exit codes.
 * Start with {@link Commands}, the list of all commands. Each command is a {@link Verb}. {@link ExitCode} lists the exit codes.
 * Flow: arguments -> Verb (parsed by picocli, or by HandParser for archive-push and archive-get) -> Mono of ExitCode -> Main.
 * Never builds what a command works with: a {@link CommandContext} has it, and Wiring implements that.
 */
@NullMarked
package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.engine.CommandContext;
import org.jspecify.annotations.NullMarked;
