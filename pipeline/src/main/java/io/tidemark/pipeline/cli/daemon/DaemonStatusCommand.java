package io.tidemark.pipeline.cli.daemon;

import static io.tidemark.pipeline.control.Await.await;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.daemon.RunningDaemon;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Printable;
import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** {@code daemon status}: prints what the running daemon reports about itself. */
@Command(
        name = "status",
        description =
                "How the daemon of this user is: what waits, how fast it goes, what went wrong last, how long pg_wal"
                        + " will last. Exit 0 also where none runs, 10 where one runs and does not answer.",
        footer = {"tidemark daemon status", "tidemark daemon status --json"})
final class DaemonStatusCommand implements Verb {
    @Option(names = "--json", description = "One JSON object; \"running\" says whether there is a daemon.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        PrintStream out = context.console().out();
        return Mono.defer(() -> {
                    RunningDaemon daemon =
                            new RunningDaemon(SocketPlace.allOfThisProcess(System.getenv()), context.files());
                    return json
                            ? daemon.statusAsJson(out::println)
                            : daemon.status(line -> out.println(Printable.of(line)));
                })
                .doOnNext(running -> {
                    if (!running) {
                        out.println(json ? none() : "no daemon runs for this user: each command does its work itself");
                    }
                })
                .thenReturn(ExitCode.DONE);
    }

    private static String none() {
        JsonObject none = new JsonObject();
        none.addProperty("running", false);
        return none.toString();
    }
}
