package io.tidemark.pipeline.cli.extras;

import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.extras.demo.Demo;
import io.tidemark.pipeline.extras.demo.Demo.Kind;
import io.tidemark.pipeline.extras.demo.Demo.Leftovers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code demo}: runs the demo, and prints each step while it happens. */
@Command(
        name = "demo",
        header = "Shows archiving, backup and recovery on a scratch server.",
        description =
                "Starts a PostgreSQL server of its own, archives, backs up, destroys data, restores, and compares.",
        footer = {
            "tidemark demo",
            "tidemark demo --tde",
            "tidemark demo --keep    keeps the repository and the restored cluster"
        })
public final class DemoCommand implements Verb {
    @Option(names = "--keep", description = "Keep everything that the demo made; without it, everything is removed.")
    boolean keep;

    @Option(
            names = "--tde",
            description =
                    "Use a cluster whose tables and WAL are encrypted in pg_tde's format, restored under another principal key.")
    boolean tde;

    @Override
    public ExitCode run(CommandContext context) {
        Demo.run(
                tde ? Kind.ENCRYPTED : Kind.PLAIN,
                context.installation(),
                keep ? Leftovers.KEEP : Leftovers.REMOVE,
                context.clock(),
                context.random(),
                context.console().out()::println);
        return ExitCode.DONE;
    }
}
