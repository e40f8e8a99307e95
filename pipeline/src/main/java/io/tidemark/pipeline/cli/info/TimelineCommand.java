package io.tidemark.pipeline.cli.info;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.TimelineOption;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Console;
import io.tidemark.pipeline.engine.operation.ExpireOperation;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.host.ShellWord;
import io.tidemark.pipeline.inspect.page.RecoveryPage;
import io.tidemark.pipeline.inspect.timeline.RecoveryMapReader;
import io.tidemark.pipeline.inspect.timeline.RepositoryMap;
import io.tidemark.pipeline.maintenance.expire.Abandonment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The command {@code timeline}: shows what can be recovered, and what happened when. */
@Command(
        name = "timeline",
        description =
                "What can be recovered, timeline by timeline: the moments, gaps, backups, restore points, promotions and key "
                        + "rotations. No server is needed.",
        footer = {
            "tidemark timeline",
            "tidemark timeline --html shop.html      one file with a picture, for a browser or a mail",
            "tidemark timeline --json",
            "tidemark timeline --abandon 2           timeline 2 was a trial: restores pass it over",
            "tidemark timeline --abandon 2 --undo    takes that back"
        })
public final class TimelineCommand implements Verb {
    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(names = "--json", description = "One JSON object a repository and line.")
    boolean json;

    @Option(
            names = "--html",
            arity = "0..1",
            fallbackValue = "-",
            paramLabel = "FILE",
            description = "One HTML page that needs no other file, with a picture; without a FILE on standard output.")
    @Nullable
    String html;

    @Option(
            names = "--abandon",
            paramLabel = "N",
            description =
                    "Record in the repositories that this timeline is not production. Restores pass it over; nothing is deleted.")
    @Nullable
    String abandon;

    @Option(names = "--undo", description = "With --abandon: take that back.")
    boolean undo;

    @Option(
            names = "--system-identifier",
            paramLabel = "ID",
            description = "With --abandon: which system, where a repository has several (after a major upgrade).")
    @Nullable
    String system;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        if (json && html != null) {
            throw new UsageError("--json and --html: one of the two");
        }
        if (abandon != null) {
            return decided(context, OptionText.parsed("--abandon", abandon, TimelineOption::parse));
        }
        if (undo || system != null) {
            throw new UsageError(
                    "--undo and --system-identifier need --abandon", "tidemark timeline --abandon 2 --undo");
        }
        ClusterSettings cluster = context.cluster();
        return Flux.fromIterable(context.configuration().repositories(chosen))
                .transform(inTurn(repository -> look(context, cluster, repository), 1))
                .collectList()
                .flatMap(looks -> told(context, looks.stream().map(Look::map).toList())
                        .then(Mono.fromSupplier(() -> worst(looks))));
    }

    private Mono<ExitCode> decided(CommandContext context, TimelineId timeline) {
        if (html != null) {
            throw new UsageError("--abandon and --html: one of the two");
        }
        new ExpireOperation(context, context.cluster())
                .decide(
                        context.configuration().repositories(chosen),
                        system == null
                                ? null
                                : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse),
                        timeline,
                        undo ? Abandonment.Decision.UNDO : Abandonment.Decision.ABANDON,
                        repository -> print(context, repository, timeline));
        return Mono.just(ExitCode.DONE);
    }

    private void print(CommandContext context, String repository, TimelineId timeline) {
        if (json) {
            JsonObject object = new JsonObject();
            object.addProperty("repository", repository);
            object.addProperty("timeline", timeline.number());
            object.addProperty("abandoned", !undo);
            context.console().out().println(object);
        } else {
            context.console()
                    .report(Console.Weight.GOOD)
                    .println("timeline " + timeline.number() + " in repository \"" + repository
                            + (undo ? "\" is not abandoned" : "\" is abandoned: restores pass it over"));
        }
    }

    private static ExitCode worst(List<Look> looks) {
        ExitCode worst = ExitCode.DONE;
        for (Look look : looks) {
            Throwable failure = look.failure();
            worst = failure == null ? worst : ExitCode.first(worst, ExitCode.of(failure));
        }
        return worst;
    }

    private Mono<Void> told(CommandContext context, List<RepositoryMap> maps) {
        String file = html;
        if (file == null) {
            return Mono.fromRunnable(() -> print(context, maps));
        }
        String page = RecoveryPage.file(maps);
        if (file.equals("-")) {
            return Mono.fromRunnable(() -> context.console().out().print(page));
        }
        Path target = OptionText.parsed("--html", file, context.workingDirectory()::resolve);
        return Mono.<Void>fromRunnable(() -> writePage(target, page)).subscribeOn(context.files());
    }

    /** Replaces the file as a whole, so that nobody sees half a page. The new file has the usual permissions. Blocks. */
    private static void writePage(Path file, String page) {
        try {
            Path target = Files.exists(file) ? file.toRealPath() : file;
            if (Files.exists(target) && !Files.isRegularFile(target)) {
                // a pipe or a device; for a directory this gives the right error
                Files.writeString(target, page);
                return;
            }
            Path temporary = target.resolveSibling("." + target.getFileName() + ".tidemark-new");
            try {
                Files.writeString(temporary, page);
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException e) {
            throw new StoreFailed("cannot write the page to " + file + ": " + e.getMessage(), e);
        }
    }

    private void print(CommandContext context, List<RepositoryMap> maps) {
        for (int i = 0; i < maps.size(); i++) {
            if (json) {
                context.console().out().println(TimelineJson.of(maps.get(i)));
                continue;
            }
            if (i > 0) {
                context.console().out().println();
            }
            TimelineText.lines(maps.get(i)).forEach(context.console().out()::println);
        }
    }

    /** @param failure null if the repository could be read */
    private record Look(RepositoryMap map, @Nullable Throwable failure) {}

    private static Mono<Look> look(CommandContext context, ClusterSettings cluster, RepositorySettings repository) {
        String command = command(context, cluster);
        return Mono.usingWhen(
                        context.open(cluster, repository),
                        opened -> sequential(
                                () -> RecoveryMapReader.whole(context.clock()).of(opened)),
                        opened -> Mono.fromRunnable(opened::close))
                .map(map -> new Look(new RepositoryMap(cluster.name(), repository.name(), command, map, null), null))
                .onErrorResume(failure -> Mono.just(new Look(
                        new RepositoryMap(
                                cluster.name(), repository.name(), command, null, ErrorText.inOneLine(failure)),
                        failure)));
    }

    /** Returns the command for the page's examples. It is as short as possible, because people read it. */
    private static String command(CommandContext context, ClusterSettings cluster) {
        String config = context.options().config();
        return "tidemark"
                + (config == null
                        ? ""
                        : " --config " + ShellWord.of(context.workingDirectory().resolve(config)))
                + (context.configuration().clusters().size() == 1 ? "" : " --cluster " + ShellWord.of(cluster.name()));
    }
}
