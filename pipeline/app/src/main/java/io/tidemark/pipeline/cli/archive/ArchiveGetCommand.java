package io.tidemark.pipeline.cli.archive;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalFetcher;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.archive.standby.StandbyOptions;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.daemon.fetch.Recoveries;
import io.tidemark.pipeline.keys.TimeMarks;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Mono;

/** {@code archive-get %f %p [%r]}. {@link HandParser} reads its arguments; the annotations are only for the help. */
@Command(
        name = "archive-get",
        header = "Fetches one WAL file: the restore_command.",
        description = "Fetches one file from the nearest repository that has it; PostgreSQL's restore_command.",
        footer = {"restore_command = 'tidemark archive-get %%f %%p %%r'"})
public final class ArchiveGetCommand implements Verb {
    private static final Duration QUESTION_LIMIT = Duration.ofSeconds(10);

    @Parameters(index = "0", paramLabel = "%f", description = "The file's name, as PostgreSQL gives it.")
    String file = "";

    @Parameters(index = "1", paramLabel = "%p", description = "Where to put it, relative to the data directory.")
    String path = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "%r",
            description = "For a standby: shows when the replay of a promotion has ended.")
    String restartPoint = "";

    List<String> commandLine = List.of();

    @Option(
            names = "--repository",
            paramLabel = "R",
            description = "Ask this repository only; may be repeated. Written by restore.")
    List<String> repositories = List.of();

    @Option(
            names = "--standby",
            description = "For a streaming standby: if a repository cannot be read, let a promotion go on."
                    + " WAL that only the archive has is then not replayed.")
    boolean standby;

    @Option(
            names = "--through",
            paramLabel = "SEGMENT",
            description =
                    "Treat a missing segment up to this one as an error, not as the end of the archive. Written by restore.")
    @Nullable
    String through;

    @Option(
            names = "--streamed",
            paramLabel = "LSN",
            description = "The last WAL goes at least up to this position. Written by restore.")
    @Nullable
    String streamed;

    @Option(
            names = "--after-timeline",
            paramLabel = "N",
            description = "Fetch segments of later timelines only. Written by restore.")
    @Nullable
    String afterTimeline;

    @Option(
            names = "--branch",
            paramLabel = "FILE",
            description = "Which branch of conflicting WAL this server follows. Written by restore.")
    @Nullable
    String branch;

    @Option(
            names = "--repository-as-of",
            paramLabel = "TIME",
            description = "Read buckets as they were at this time, such as 2026-11-22T15:00:00Z. Written by restore.")
    @Nullable
    String asOf;

    /** Returns the time at which the buckets are read; null for the present. */
    public @Nullable Instant asOf() {
        return asOf == null ? null : fixedTime(asOf);
    }

    /** Returns the name of the file to fetch. */
    public Path file() {
        return Path.of(file);
    }

    /** Returns where the file is written. */
    public Path destination() {
        return Path.of(path);
    }

    @Override
    public ExitCode run(CommandContext context) {
        NextCall next = new NextCall(context);
        try {
            return next.handOver(commandLine).orElseGet(() -> runHere(context, next));
        } catch (UsageError unusable) {
            if (Files.notExists(context.workingDirectory().resolve("standby.signal"))) {
                throw unusable;
            }
            // For a promotion, a configuration that cannot be used is like a repository that cannot be read.
            Origin origin = Origin.find(null, context.workingDirectory());
            WalFetcher fetcher = WalOperations.unconfigured(context.site(), origin, unusable)
                    .forStandby(standbyOptions(
                            context.site(), origin, ProcessHandle.current().pid(), null, null));
            return await(fetcher.fetch(request(origin)).flatMap(ArchiveGetCommand::code));
        }
    }

    private StandbyOptions standbyOptions(
            Site site, Origin origin, long process, @Nullable String connection, @Nullable TimeMarks marks) {
        return new StandbyOptions(
                caller(origin, process),
                standby ? StandbyOptions.WithoutArchive.GO_ON : StandbyOptions.WithoutArchive.WAIT,
                Mono.usingWhen(
                                WalOperations.ownServer(site, origin.directory(), connection),
                                StandbyState::ask,
                                PostgresConnection::close)
                        .timeout(QUESTION_LIMIT, site.files())
                        .onErrorComplete(Exception.class),
                marks);
    }

    /** A wrapper in restore_command may name another destination than PostgreSQL does. Blocks. */
    private StandbyOptions.Caller caller(Origin origin, long process) {
        try {
            if (!path.matches(".*RECOVERY(XLOG|HISTORY)")
                    && RunningServer.run(origin.directory())
                            .filter(run -> run.hasStarted(process))
                            .isEmpty()) {
                return StandbyOptions.Caller.PERSON;
            }
        } catch (IOException | RefusedForSafety noServer) {
            return StandbyOptions.Caller.PERSON;
        }
        return restartPoint.matches("0+") ? StandbyOptions.Caller.SERVER_OUTSIDE_REPLAY : StandbyOptions.Caller.SERVER;
    }

    private static Mono<ExitCode> code(Answer answer) {
        if (answer instanceof Answer.InDoubt doubt) {
            return Mono.error(doubt.why());
        }
        if (answer instanceof Answer.NotYet) {
            return Mono.just(ExitCode.ASK_AGAIN);
        }
        return Mono.just(answer instanceof Answer.Found ? ExitCode.DONE : ExitCode.ABSENT);
    }

    private ExitCode runHere(CommandContext context, NextCall next) {
        AtomicReference<Asked> asked = new AtomicReference<>();
        Mono<ExitCode> answer = Mono.defer(() -> answered(
                context.site(),
                context.cluster(),
                Path.of(""),
                ProcessHandle.current().pid(),
                (origin, repositories, fetcher, request) -> {
                    asked.set(new Asked(origin, fetcher, request));
                    // A daemon that was killed may have left files.
                    return fetcher.removeWrittenAhead(request).then(fetcher.fetch(request));
                }));
        if (asOf != null) {
            context.site().readAsOf(fixedTime(asOf));
        }
        ExitCode code = await(next.startDaemonAfter(answer));
        Asked done = asked.get();
        if (code == ExitCode.DONE && done != null) {
            next.batchUnlessDaemon(
                    done.origin(),
                    context.configuration().archiveGet().deadline(),
                    batch -> batch.fetchAfter(done.request(), done.fetcher()));
        }
        return code;
    }

    private record Asked(Origin origin, WalFetcher fetcher, FetchRequest request) {}

    /** A time such as "10 minutes ago" would be another one for each segment. */
    private static Instant fixedTime(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new UsageError("--repository-as-of '" + text + "', expected a time such as 2026-11-22T15:00:00Z", e);
        }
    }

    /** Fetches a file. The daemon may have fetched it ahead. */
    public interface Fetching {
        Mono<Answer> fetch(Origin origin, List<String> repositories, WalFetcher fetcher, FetchRequest request);
    }

    /** @param workingDirectory of the process that asks */
    public Mono<ExitCode> answered(
            Site site, ClusterSettings cluster, Path workingDirectory, long process, Fetching fetching) {
        if (isSkipped()) {
            return Mono.just(ExitCode.ABSENT);
        }
        return Mono.fromCallable(() -> Origin.find(cluster.dataDirectory(), workingDirectory))
                .subscribeOn(site.files())
                .flatMap(origin -> {
                    WalOperations operations = new WalOperations(site, cluster);
                    WalFetcher fetcher = operations
                            .fetcher(origin, repositories)
                            .forStandby(
                                    standbyOptions(site, origin, process, cluster.connection(), operations.marks()));
                    return fetching.fetch(origin, repositories, fetcher, request(origin))
                            .flatMap(ArchiveGetCommand::code);
                });
    }

    /** Returns the request for this file. Blocks. */
    private FetchRequest request(Origin origin) {
        WalFileName asked = WalFileName.parse(file)
                .orElseThrow(() -> new UsageError("'" + file + "' is not a file that PostgreSQL asks for"));
        return new FetchRequest(
                asked,
                Path.of(path),
                RecoveryRules.read(origin.directory(), through(), streamed(), branch),
                origin.branchPoints(asked.timeline()));
    }

    private @Nullable WalSegmentName through() {
        return through == null ? null : WalSegmentName.parse(through);
    }

    /** History files are always fetched, because a server that is promoted must see which timelines are taken. */
    private boolean isSkipped() {
        if (afterTimeline == null) {
            return false;
        }
        if (!afterTimeline.matches("[0-9]{1,10}")) {
            throw new UsageError("--after-timeline '" + afterTimeline + "', expected a number such as 2");
        }
        long last = Long.parseLong(afterTimeline);
        return WalFileName.parse(file)
                .flatMap(WalFileName::segment)
                .filter(segment -> segment.timeline().number() <= last)
                .isPresent();
    }

    private @Nullable Lsn streamed() {
        try {
            return streamed == null ? null : Lsn.parse(streamed);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--streamed '" + streamed + "', expected an LSN such as 16/B374D848", e);
        }
    }

    /** Lets the daemon fetch this segment and the next ones into memory; see {@link EarlyDaemon}. */
    public void announce(WalOperations operations, Origin origin, Recoveries recoveries) {
        if (branch == null && !isSkipped()) {
            recoveries.expect(
                    origin,
                    repositories,
                    operations.fetcher(origin, repositories),
                    WalSegmentName.parse(file),
                    new RecoveryRules(through(), streamed(), ChosenBranch.none()));
        }
    }
}
