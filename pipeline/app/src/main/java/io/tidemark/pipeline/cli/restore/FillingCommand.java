package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.instant.filling.FillingClaims;
import io.tidemark.pipeline.instant.filling.FillingOperation;
import io.tidemark.pipeline.maintenance.expire.Claims;
import io.tidemark.pipeline.repository.filling.DirectoryUsers;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingRecord;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.host.FileSystemProgram;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.setup.units.ServerService;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code filling}. */
@Command(
        name = "filling",
        header = "Shows, waits for, continues or discards an instant recovery.",
        description =
                "After restore --instant, the server runs while its large files are filled in. Without an option, this command shows how far that is.",
        footer = {
            "tidemark filling --wait                   until production is an ordinary cluster",
            "tidemark filling --continue /srv/pg       after a crash or a reboot",
            "tidemark filling --discard /srv/pg --yes  stop a copy, and remove it"
        })
public final class FillingCommand implements Verb {
    @Parameters(arity = "0..1", paramLabel = "DIR", description = "The data directory. Default: the configured one.")
    @Nullable
    String directory;

    @Option(names = "--wait", description = "Wait until the data directory is an ordinary one.")
    boolean waits;

    @Option(
            names = "--continue",
            description = "Mount again, and go on filling. A server that has lost its files is stopped first.")
    boolean resumes;

    @Option(
            names = "--reconfigure",
            description = "Let the filling read the configuration of this command, in place of that of the restore.")
    boolean reconfigures;

    @Option(names = "--fill", description = "Fetch all pages of a copy that was restored with --no-fill.")
    boolean fills;

    @Option(
            names = "--discard",
            description = "Stop the server of a copy, remove its data directory, and release its backup.")
    boolean discards;

    @Option(
            names = "--remove-stray",
            description = "Remove a tidemark.filling that a rewind has copied from another data directory.")
    boolean removesStray;

    @Option(names = "--claims", description = "List the backups that fillings on any host keep from expiry.")
    boolean claims;

    @Option(
            names = "--release",
            paramLabel = "ID",
            description = "End the claim of a filling whose data directory is gone.")
    @Nullable
    String release;

    @Option(names = "--deliver", hidden = true, description = "Be the filler. The file system runs this.")
    boolean delivers;

    @Option(names = "--yes", description = "With --discard: do not ask.")
    boolean yes;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    /**
     * What {@code --json} prints of a data directory.
     *
     * @param processes those that still copy a directory in the state {@code ending}, or still use the mount of a {@code finished} one
     */
    record Result(
            @Json.Inline FillingStatus status,
            List<DirectoryUsers.User> processes,
            @Message List<String> notes) {}

    record Discarded(Path directory, @Message List<String> notes) {}

    record Listing(List<Claims.Listed> claims) {}

    @Override
    public String whatIsLeft() {
        return waits ? ": the filling goes on" : "";
    }

    static FileSystemProgram program(CommandContext context) {
        return new FileSystemProgram(context.installation().libraries().resolve(FillingDirectory.PROGRAM));
    }

    @Override
    public ExitCode run(CommandContext context) {
        if (Stream.of(waits || resumes || fills || reconfigures, discards, removesStray, claims, release != null)
                                .filter(given -> given)
                                .count()
                        > 1
                || (directory != null && (claims || release != null))) {
            throw new UsageError(
                    "--discard, --remove-stray, --claims and --release each stand alone, and the last two take no directory");
        }
        if (claims || release != null) {
            FillingClaims all = FillingClaims.of(context.site(), context.cluster(), List.of());
            show(context, release == null ? all.list() : all.release(release));
            return ExitCode.DONE;
        }
        List<Site> sites = new CopyOnWriteArrayList<>();
        try {
            FillingOperation filling = new FillingOperation(
                    context.site(),
                    dataDirectory(context),
                    program(context),
                    record -> repositories(context, record, sites));
            if (delivers) {
                filling.deliver();
            } else if (discards) {
                discard(context, filling);
            } else {
                follow(context, filling);
            }
        } finally {
            sites.forEach(Site::close);
        }
        return ExitCode.DONE;
    }

    private Path dataDirectory(CommandContext context) {
        if (delivers) {
            return context.workingDirectory().resolve(requireNonNullElse(directory, "."));
        }
        Path data = directory == null
                ? context.cluster().dataDirectory()
                : OptionText.path("DIR", context.workingDirectory(), directory);
        if (data == null) {
            throw new UsageError("the configuration has no data-directory", "name one: `tidemark filling DIR`");
        }
        return data;
    }

    /** The filling reads the configuration of its restore, whatever this command was given. */
    private static FillingClaims repositories(CommandContext context, FillingRecord record, List<Site> sites) {
        Map<String, List<String>> values = new HashMap<>();
        for (int at = 0; at + 1 < record.options().size(); at += 2) {
            values.computeIfAbsent(record.options().get(at), any -> new ArrayList<>())
                    .add(record.options().get(at + 1));
        }
        Function<String, Optional<String>> first =
                option -> values.getOrDefault(option, List.of()).stream().findFirst();
        CommandContext own = context.with(
                new GlobalOptions(
                        first.apply("--config").orElse(null),
                        values.getOrDefault("--set", List.of()),
                        first.apply("--cluster").orElse(null),
                        context.options().verbosity()),
                context.console());
        sites.add(own.site());
        first.apply(RestoreCommandLine.AS_OF).map(Instant::parse).ifPresent(own.site()::readAsOf);
        return FillingClaims.of(own.site(), own.cluster(), record.repositories());
    }

    private void follow(CommandContext context, FillingOperation filling) {
        List<String> notes = new ArrayList<>();
        if (removesStray) {
            filling.removeStray();
        }
        if (fills) {
            filling.fillAll();
        }
        if (reconfigures) {
            FillingOperation.configure(
                    filling.status().directory(),
                    RestoreCommandLine.options(
                            context.site().carriedConfiguration(),
                            context.cluster().name(),
                            null));
        }
        if (resumes) {
            boolean wasStopped = filling.status().state() == FillingStatus.State.STOPPED;
            notes.addAll(filling.resume());
            if (wasStopped) {
                Path data = filling.status().directory();
                notes.add("the files are mounted again. Start the server"
                        + ServerService.of(data).start().map(": "::concat).orElse(""));
            }
        }
        if (waits) {
            ProgressLine progress = new ProgressLine("filling", context.console(), context.clock(), context.files());
            // What was filled before this command says nothing about the pace.
            FillingStatus before = filling.status();
            long filled = before.bytes() - before.missingBytes();
            progress.advance(filled, 0);
            progress.shownDuring(() -> {
                filling.awaitEnd(progress, filled);
                return true;
            });
        }
        FillingStatus status = filling.status();
        List<DirectoryUsers.User> users = filling.users(status);
        print(context, new Result(status, users, notes), FillingText.lines(status, users), notes);
    }

    private void discard(CommandContext context, FillingOperation filling) {
        filling.requireCopy();
        Path data = filling.status().directory();
        if (!yes) {
            awaitDone(Confirmation.at(context)
                    .ask(
                            "filling --discard",
                            Printable.of("Stop the server in " + data + ", and remove that directory?"),
                            "nothing was removed"));
        }
        List<String> notes = filling.discard(() -> FillingClaims.of(context.site(), context.cluster(), List.of()));
        print(context, new Discarded(data, notes), List.of("discarded   " + data), notes);
    }

    private void show(CommandContext context, List<Claims.Listed> found) {
        List<String> lines = found.stream()
                .map(claim -> (release == null ? "claim       " : "released    ") + claim.id() + " on backup "
                        + claim.backup() + " in " + claim.repository()
                        + (claim.started() == null
                                ? ""
                                : ", for " + claim.host() + ":" + claim.directory() + " since "
                                        + HostTime.seconds(claim.started())))
                .toList();
        print(context, new Listing(found), lines.isEmpty() ? List.of("no filling claims a backup") : lines, List.of());
    }

    private void print(CommandContext context, Record result, List<String> lines, List<String> notes) {
        if (json) {
            context.console().out().json(result);
            return;
        }
        Output out = context.console().text();
        Stream.concat(lines.stream(), notes.stream().map("note        "::concat))
                .forEach(line -> out.println(Printable.of(line)));
    }
}
