package io.tidemark.pipeline.cli;

import java.util.Stack;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Collects the values of {@code --set}. Without it, picocli 4.7.7 begins a new list at each command level, and silently loses a
 * {@code --set} before the command if another one follows the command.
 */
final class SetOption implements CommandLine.IParameterConsumer {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface needs a Stack
    public void consumeParameters(Stack<String> args, ArgSpec argSpec, CommandSpec commandSpec) {
        if (args.isEmpty()) {
            throw new CommandLine.ParameterException(commandSpec.commandLine(), "--set needs a value");
        }
        ((RootCommand) commandSpec.root().userObject()).set.add(args.pop());
    }
}
