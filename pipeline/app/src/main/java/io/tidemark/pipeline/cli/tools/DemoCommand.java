package io.tidemark.pipeline.cli.tools;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.demo.Demo;
import io.tidemark.pipeline.demo.Demo.Leftovers;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code demo}: runs the demo, and prints each step while it happens. */
@Command(
        name = "demo",
        header = "Shows archiving, backup and recovery on a scratch server.",
        description =
                "Starts a PostgreSQL server of its own, archives and backs up, undoes a mistake, loses the host, restores, and compares the rows.",
        footer = {
            "tidemark demo",
            "tidemark demo --tde",
            "tidemark demo --stack    with an S3 server and a KMIP server",
            "tidemark demo --stack --pg-bin /usr/lib/postgresql/17/bin    and with the real pg_tde",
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

    @Option(
            names = "--stack",
            description =
                    "Run the whole stack on this host: an encrypted cluster, MinIO and PyKMIP. A server that is not on the PATH is fetched, after a question.")
    boolean stack;

    @Option(
            names = "--pg-bin",
            paramLabel = "DIR",
            description =
                    "With --stack: the directory of the programs of a PostgreSQL with pg_tde. Without it, pg_tde is simulated.")
    @Nullable
    Path postgres;

    @Option(names = "--yes", description = "With --stack: fetch the missing servers without asking.")
    boolean yes;

    @Override
    public ExitCode run(CommandContext context) {
        if (postgres != null && !stack) {
            throw new UsageError(
                    "--pg-bin needs --stack", "the other demos use the PostgreSQL that comes with Tidemark");
        }
        Demo demo = new Demo(
                context.installation(),
                keep ? Leftovers.KEEP : Leftovers.REMOVE,
                context.clock(),
                context.site().random(),
                context.console().verbatim().out()::println);
        if (stack) {
            demo.stack(
                    postgres == null
                            ? null
                            : context.workingDirectory().resolve(postgres).normalize(),
                    missing -> askToFetch(context, missing));
        } else if (tde) {
            demo.encrypted();
        } else {
            demo.plain();
        }
        return ExitCode.DONE;
    }

    private void askToFetch(CommandContext context, String missing) {
        if (yes) {
            return;
        }
        String question = "tidemark: " + missing
                + ".\nThey go into its scratch directory, and do not run as root. Fetch them? [y/N] ";
        if (!Await.await(Confirmation.at(context).line(question).defaultIfEmpty(""))
                .matches("(?i)y|yes")) {
            throw new UsageError(
                    missing + "; nothing was fetched without a yes",
                    "add --yes, or put minio and pykmip-server on the PATH");
        }
    }

    @Override
    public Duration timeToCleanUp() {
        return Duration.ofMinutes(2);
    }
}
