package io.tidemark.pipeline.cli.command;

import java.time.Duration;

/**
 * One command. To add a command:
 *
 * <ol>
 *   <li>write a final class in the package of its noun, with {@code @Command(name = …, description = …, footer = examples)} and with its
 *       own options as fields, and implement {@code Verb}. Options that all commands have ({@code --config}, {@code --set}, {@code
 *       --cluster}, {@code --quiet}) are not declared again: the {@link CommandContext} has them. A command that has {@code --json},
 *       {@code --dry-run} or {@code --yes} declares them with these names;
 *   <li>add it to both lists in {@code Commands}, and renew the resource {@code help.txt} as {@code CommandsTest} says;
 *   <li>put its work into an operation, in the module of its feature. The command reads options, calls the operation and prints.
 * </ol>
 *
 * <p>If a command has subcommands, such as {@code keys rotate}, each of them has a class, and the class of the command itself does not
 * implement {@code Verb}.
 */
public interface Verb {
    /**
     * Does the work of the command on a thread of its own, which may wait. Results go to {@link Console#out}, everything else to standard
     * error. An interrupt cancels the command, and leaves nothing half done behind.
     */
    ExitCode run(CommandContext context);

    /** Whether it starts a server that recovers. Its process then fetches the WAL itself, unless a daemon is running. */
    default boolean recovers() {
        return false;
    }

    /** Returns how much longer than other commands this one may clean up after an interrupt, before the process ends. */
    default Duration timeToCleanUp() {
        return Duration.ZERO;
    }

    /** Returns what a user who interrupts the command has to know, printed after the word "interrupted": what is left behind, and how to go on. */
    default String whatIsLeft() {
        return "";
    }
}
