package io.tidemark.pipeline.cli.archive;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalArchiver;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.archive.WalOperations.Reach;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Mono;

/** {@code archive-push %p}. {@link HandParser} reads its arguments; the annotations are only for the help. */
@Command(
        name = "archive-push",
        header = "Archives one WAL file: the archive_command.",
        description = "Stores one segment, history or label file in every repository; PostgreSQL's archive_command.",
        footer = {"archive_command = 'tidemark archive-push %%p'"})
public final class ArchivePushCommand implements Verb {
    @Parameters(paramLabel = "%p", description = "The file, relative to the data directory, as PostgreSQL gives it.")
    String path = "";

    List<String> commandLine = List.of();

    /** Returns the file to archive, relative to the data directory. */
    public Path file() {
        return Path.of(path);
    }

    @Override
    public ExitCode run(CommandContext context) {
        NextCall next = new NextCall(context);
        return next.handOver(commandLine).orElseGet(() -> runHere(context, next));
    }

    private ExitCode runHere(CommandContext context, NextCall next) {
        Pushed pushed = await(next.startDaemonAfter(pushed(context)));
        next.batchUnlessDaemon(
                pushed.origin(),
                context.configuration().archivePush().deadline(),
                batch -> batch.pushAfter(file(), pushed.archiver()));
        return ExitCode.DONE;
    }

    private record Pushed(Origin origin, WalArchiver archiver) {}

    private Mono<Pushed> pushed(CommandContext context) {
        return Mono.fromCallable(() -> {
                    Origin origin = Origin.find(context.cluster().dataDirectory(), Path.of(""));
                    return new Pushed(
                            origin, new WalOperations(context.site(), context.cluster()).archiver(origin, Reach.ALL));
                })
                .subscribeOn(context.files())
                .flatMap(pushed -> pushed.archiver().push(file()).thenReturn(pushed));
    }
}
