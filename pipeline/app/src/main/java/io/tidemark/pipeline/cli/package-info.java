/**
 * All commands, their options and their exit codes.
 * Start with {@link Commands}, the list of all commands. Each command is a {@link Verb}. {@link ExitCode} lists the exit codes.
 * Flow: arguments -> Verb (parsed by picocli, or by HandParser for archive-push and archive-get) -> Mono of ExitCode -> Main.
 * A {@link CommandContext} gives each command its options, its console and its site.
 */
@NullMarked
package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import org.jspecify.annotations.NullMarked;
