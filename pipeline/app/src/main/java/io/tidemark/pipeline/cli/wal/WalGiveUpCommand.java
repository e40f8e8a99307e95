package io.tidemark.pipeline.cli.wal;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.GiveUpOperation;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.runtime.report.Printable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code wal give-up}: the last resort if {@code pg_wal} fills. */
@Command(
        name = "give-up",
        description =
                "Gives up the WAL that waits to be archived, once, so that pg_wal does not fill. Each repository that answers gets it first."
                        + " The others have a gap: they cannot restore the time from its beginning to the end of the next backup. History files are never given up."
                        + " It also works while the server is stopped and its disk is full.",
        footer = {"tidemark wal give-up --dry-run", "tidemark wal give-up"})
final class WalGiveUpCommand implements Verb {
    @Option(
            names = "--without",
            paramLabel = "NAME",
            description = "Do not try this repository, because it is too slow; may be repeated.")
    List<String> without = List.of();

    @Option(names = "--dry-run", description = "Only show what waits; change nothing.")
    boolean dryRun;

    @Option(names = "--yes", description = "Do not ask.")
    boolean yes;

    @Override
    public String whatIsLeft() {
        return ": run it again for the WAL that still waits";
    }

    @Override
    public ExitCode run(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        // This refuses a name that is not configured.
        var unused = context.configuration().repositories(without);
        Output out = context.console().text();
        try {
            GiveUpOperation operation = new GiveUpOperation(context.site(), cluster);
            List<WalSegmentName> segments = operation.segments();
            out.println(
                    segments.isEmpty()
                            ? "waiting   no segment"
                            : "waiting   " + Plural.of(segments.size(), "segment") + " ("
                                    + Amounts.size(operation.bytes()) + "), " + segments.get(0) + " to "
                                    + segments.get(segments.size() - 1));
            operation
                    .slots()
                    .forEach(slot -> out.println("slot      \"" + slot
                            + "\" keeps WAL in pg_wal until it is read, or until SELECT pg_drop_replication_slot('"
                            + slot + "');"));
            if (!dryRun) {
                if (!yes && !segments.isEmpty()) {
                    awaitDone(Confirmation.at(context)
                            .ask(
                                    "wal give-up",
                                    "A repository that does not take this WAL now can restore nothing after it until the next backup. Give it up?",
                                    "nothing was given up"));
                }
                print(out, operation.run(without));
            }
            return ExitCode.DONE;
        } catch (IOException e) {
            throw new PostgresFailed(
                    "cannot use the data directory " + cluster.dataDirectory() + ": " + SystemWords.of(e),
                    "run this command as the server's operating system user",
                    e);
        }
    }

    private static void print(Output out, GiveUpOperation.Result result) {
        result.lacking()
                .forEach((name, why) -> out.println("lacking   repository \"" + name + "\": "
                        + Printable.of(why.lines().findFirst().orElse(""))));
        out.println("given up  "
                + (result.givenUp().isEmpty()
                        ? "nothing"
                        : Plural.of(result.givenUp().size(), "file") + ", from "
                                + result.givenUp().get(0) + " on"));
        if (result.serverRuns()) {
            out.println("next      run CHECKPOINT; in the server, which then removes the files");
        } else {
            out.println("deleted   " + Plural.of(result.deleted(), "segment")
                    + " from pg_wal; what crash recovery or a slot needs has stayed");
            out.println("next      start the server, which removes the rest");
        }
        if (!result.givenUp().isEmpty()) {
            out.println("next      run `tidemark backup` as soon as archiving works again");
        }
    }
}
