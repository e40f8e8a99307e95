package io.tidemark.pipeline.cli;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.engine.CommandContext;
import reactor.core.publisher.Mono;

final class VersionText implements Verb {

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        return Mono.fromSupplier(() -> {
            context.console().out().println("tidemark " + ProductVersion.text());
            return ExitCode.DONE;
        });
    }
}
