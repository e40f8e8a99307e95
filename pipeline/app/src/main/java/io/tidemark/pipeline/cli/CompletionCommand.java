package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code completion}: prints the completion script that picocli generates for bash. It also works in zsh. */
@Command(
        name = "completion",
        header = "Prints the completion script for a shell.",
        description = "Prints the completion script for a shell.",
        footer = {
            "source <(tidemark completion bash)",
            "autoload -U +X bashcompinit && bashcompinit; source <(tidemark completion zsh)"
        })
final class CompletionCommand implements Verb {
    @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
    String shell = "";

    @Override
    public ExitCode run(CommandContext context) {
        if (!shell.equals("bash") && !shell.equals("zsh")) {
            throw new UsageError("there is no completion for that shell; supported: bash, zsh");
        }
        context.console().out().verbatim().print(AutoComplete.bash("tidemark", Commands.commandLine()));
        return ExitCode.DONE;
    }
}
