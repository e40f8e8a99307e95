package io.tidemark.pipeline.cli.info;

import static io.tidemark.sinks.InTurn.inTurn;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.cli.command.Console;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.command.Workbench;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.TimelineOption;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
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
    public Mono<ExitCode> run(Workbench bench) {
        if (json && html != null) {
            throw new UsageError("--json and --html: one of the two");
        }
        if (abandon != null) {
            return decided(bench, OptionText.parsed("--abandon", abandon, TimelineOption::parse));
        }
        if (undo || system != null) {
            throw new UsageError(
                    "--undo and --system-identifier need --abandon", "tidemark timeline --abandon 2 --undo");
        }
        ClusterSettings cluster = bench.cluster();
        return Flux.fromIterable(bench.configuration().repositories(chosen))
                .transform(inTurn(repository -> look(bench, cluster, repository), 1))
                .collectList()
                .flatMap(looks -> told(bench, looks.stream().map(Look::map).toList())
                        .then(Mono.fromSupplier(() -> worst(looks))));
    }

    private Mono<ExitCode> decided(Workbench bench, TimelineId timeline) {
        if (html != null) {
            throw new UsageError("--abandon and --html: one of the two");
        }
        return new ExpireOperation(bench, bench.cluster())
                .decide(
                        bench.configuration().repositories(chosen),
                        system == null
                                ? null
                                : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse),
                        timeline,
                        undo ? Abandonment.Decision.UNDO : Abandonment.Decision.ABANDON)
                .doOnNext(repository -> print(bench, repository, timeline))
                .then(Mono.just(ExitCode.DONE));
    }

    private void print(Workbench bench, String repository, TimelineId timeline) {
        if (json) {
            JsonObject object = new JsonObject();
            object.addProperty("repository", repository);
            object.addProperty("timeline", timeline.number());
            object.addProperty("abandoned", !undo);
            bench.console().out().println(object);
        } else {
            bench.console()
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

    private Mono<Void> told(Workbench bench, List<RepositoryMap> maps) {
        String file = html;
        if (file == null) {
            return Mono.fromRunnable(() -> print(bench, maps));
        }
        String page = RecoveryPage.file(maps);
        if (file.equals("-")) {
            return Mono.fromRunnable(() -> bench.console().out().print(page));
        }
        Path target = OptionText.parsed("--html", file, bench.workingDirectory()::resolve);
        return Mono.<Void>fromRunnable(() -> writePage(target, page)).subscribeOn(bench.files());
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

    private void print(Workbench bench, List<RepositoryMap> maps) {
        for (int i = 0; i < maps.size(); i++) {
            if (json) {
                bench.console().out().println(TimelineJson.of(maps.get(i)));
                continue;
            }
            if (i > 0) {
                bench.console().out().println();
            }
            TimelineText.lines(maps.get(i)).forEach(bench.console().out()::println);
        }
    }

    /** @param failure null if the repository could be read */
    private record Look(RepositoryMap map, @Nullable Throwable failure) {}

    private static Mono<Look> look(Workbench bench, ClusterSettings cluster, RepositorySettings repository) {
        String command = command(bench, cluster);
        return Mono.usingWhen(
                        bench.open(cluster, repository),
                        RecoveryMapReader.whole(bench.clock())::of,
                        opened -> Mono.fromRunnable(opened::close))
                .map(map -> new Look(new RepositoryMap(cluster.name(), repository.name(), command, map, null), null))
                .onErrorResume(failure -> Mono.just(new Look(
                        new RepositoryMap(
                                cluster.name(), repository.name(), command, null, ErrorText.inOneLine(failure)),
                        failure)));
    }

    /** Returns the command for the page's examples. It is as short as possible, because people read it. */
    private static String command(Workbench bench, ClusterSettings cluster) {
        String config = bench.options().config();
        return "tidemark"
                + (config == null
                        ? ""
                        : " --config " + ShellWord.of(bench.workingDirectory().resolve(config)))
                + (bench.configuration().clusters().size() == 1 ? "" : " --cluster " + ShellWord.of(cluster.name()));
    }
}
