package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.version.ProductBuild;

final class VersionText implements Verb {

    @Override
    public ExitCode run(CommandContext context) {
        context.console().out().println(line());
        return ExitCode.DONE;
    }

    static String line() {
        return ProductBuild.line();
    }
}
