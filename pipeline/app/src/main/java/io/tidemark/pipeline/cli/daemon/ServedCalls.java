package io.tidemark.pipeline.cli.daemon;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.cli.archive.ArchiveGetCommand;
import io.tidemark.pipeline.cli.archive.ArchivePushCommand;
import io.tidemark.pipeline.cli.archive.EarlyDaemon;
import io.tidemark.pipeline.cli.archive.HandParser;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.cli.restore.PromoteCommand;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.cli.text.StderrEvents;
import io.tidemark.pipeline.daemon.ahead.ArchiveLines;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallHandler;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.service.InForce;
import io.tidemark.pipeline.daemon.service.OtherServices;
import io.tidemark.pipeline.daemon.service.Service;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.sinks.StoreException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Answers archive-push, archive-get and promote in the daemon as the commands themselves would: with the same parser, the same texts and
 * the same exit codes. If anything is unusual, the call is declined, and the command does the work itself and reports the
 * problem.
 */
final class ServedCalls implements CallHandler {
    private final InForce<Service> service;
    private final OtherServices others;
    private final FileNotes notes;
    private final Scheduler files;
    private final CallerConfiguration callers = new CallerConfiguration();

    /** @param notes the log that the service reports to */
    ServedCalls(InForce<Service> service, OtherServices others, FileNotes notes, Scheduler files) {
        this.others = others;
        this.service = service;
        this.notes = notes;
        this.files = files;
    }

    @Override
    public Mono<CallOutcome> handle(Call call, CallerOutput output) {
        return Mono.defer(() -> service.use(now -> answered(now, call, output)))
                .subscribeOn(files)
                .onErrorResume(
                        OtherServices.NotServed.class, why -> declined(Printable.of(String.valueOf(why.getMessage()))))
                .onErrorResume(
                        error -> error instanceof CancellationException || !(error instanceof Error),
                        error -> declined(Printable.of(SystemWords.of(error))));
    }

    private Mono<CallOutcome> answered(Service now, Call call, CallerOutput output) {
        String[] words = call.arguments().toArray(String[]::new);
        Contract contract = Contract.of(words);
        if (CommandWords.asksForHelp(words)) {
            return declined("help is the command's own");
        }
        return switch (contract) {
            case ARCHIVE_COMMAND -> {
                Invocation push = HandParser.archivePush(words);
                yield served(now, call, push, null, fitting -> push(fitting, call, push, output));
            }
            case RESTORE_COMMAND -> {
                List<String> early = call.arguments().stream()
                        .dropWhile(word -> !word.equals(EarlyDaemon.FETCH_AHEAD))
                        .toList();
                Invocation get = HandParser.archiveGet(Arrays.copyOf(words, words.length - early.size()));
                yield served(
                        now,
                        call,
                        get,
                        ((ArchiveGetCommand) get.verb()).asOf(),
                        fitting -> early.isEmpty() ? get(fitting, call, get, output) : fetchAhead(fitting, get, early));
            }
            case TABLE, NAGIOS, ARCHIVE_WRAPPER, RESTORE_WRAPPER ->
                call.arguments().indexOf(PromoteCommand.NAME) == 0
                        ? promote(now, call, output)
                        : declined("only archive-push, archive-get and promote are answered");
        };
    }

    /** The command hands its work over only if it cannot get the repository key itself. */
    private Mono<CallOutcome> promote(Service own, Call call, CallerOutput output) {
        Invocation invocation = PromoteCommand.handedOver(call.arguments());
        return served(own, call, invocation, null, now -> {
            ClusterHints hints = hints(now, call, invocation.options());
            ClusterSettings cluster =
                    now.configuration().cluster(invocation.options().cluster());
            return sequential(() -> {
                        ((PromoteCommand) invocation.verb()).runInDaemon(now.site(), cluster, hints, output);
                        return ExitCode.DONE;
                    })
                    .onErrorResume(
                            ServedCalls::isAnAnswer,
                            failure -> Mono.fromSupplier(() -> {
                                output.say(hints.in(ErrorText.of(failure)));
                                return ExitCode.of(failure);
                            }))
                    .map(code -> new CallOutcome.Ended(code.number()));
        });
    }

    /** Does the work with the daemon's own service if the caller has the same configuration, and otherwise with one for the caller's. */
    private Mono<CallOutcome> served(
            Service own,
            Call call,
            Invocation invocation,
            @Nullable Instant asOf,
            Function<Service, Mono<CallOutcome>> work) {
        EffectiveConfiguration asked = callers.of(call, invocation.options());
        Path file = invocation.verb() instanceof ArchiveGetCommand get
                ? get.destination()
                : invocation.verb() instanceof ArchivePushCommand push ? push.file() : null;
        Optional<Path> different = SharedPaths.firstDifferent(
                call, asked, asked.configuration().cluster(invocation.options().cluster()), file);
        if (different.isPresent()) {
            return declined(Printable.of("the daemon has other mounts than the caller at " + different.get()));
        }
        return asOf == null && asked.configuration().archivesLike(own.configuration())
                ? work.apply(own)
                : others.use(asked, own.site().effective(), asOf, work);
    }

    private static Mono<CallOutcome> declined(String why) {
        return Mono.just(new CallOutcome.Declined(why));
    }

    private Mono<CallOutcome> push(Service now, Call call, Invocation invocation, CallerOutput output) {
        GlobalOptions options = invocation.options();
        Path file = ((ArchivePushCommand) invocation.verb()).file();
        ClusterSettings cluster = now.configuration().cluster(options.cluster());
        Path dataDirectory = Origin.directory(cluster.dataDirectory(), call.workingDirectory());
        return now.archiving()
                .push(new ArchiveLines.Request(cluster, dataDirectory, file, call.process()))
                .<CallOutcome>thenReturn(new CallOutcome.Ended(ExitCode.DONE.number()))
                .onErrorResume(
                        ServedCalls::isAnAnswer,
                        failure -> Mono.fromSupplier(() -> {
                            output.say(hints(now, call, options).in(ErrorText.of(failure)));
                            return new CallOutcome.Ended(Contract.ARCHIVE_COMMAND.number(ExitCode.of(failure)));
                        }))
                .doOnNext(verdict -> tell(cluster, file, options, hints(now, call, options), output));
    }

    /**
     * Only expected failures are answers. After any other exception, the command does the work itself, and reports the bug if
     * it meets it too.
     */
    private static boolean isAnAnswer(Throwable failure) {
        return failure instanceof TidemarkException || failure instanceof StoreException;
    }

    private static ClusterHints hints(Service now, Call call, GlobalOptions options) {
        return options.hints(now.configuration(), call.workingDirectory());
    }

    private void tell(
            ClusterSettings cluster, Path file, GlobalOptions options, ClusterHints hints, CallerOutput output) {
        Severity least = options.verbosity() == Verbosity.QUIET ? Severity.WARN : Severity.INFO;
        notes.take(cluster.name(), String.valueOf(file.getFileName())).stream()
                .filter(event -> event.kind().severity().compareTo(least) >= 0)
                .forEach(event ->
                        output.say(StderrEvents.line(event.withoutHints().with(hints))));
    }

    private Mono<CallOutcome> get(Service now, Call call, Invocation invocation, CallerOutput output) {
        GlobalOptions options = invocation.options();
        ArchiveGetCommand command = (ArchiveGetCommand) invocation.verb();

        ClusterSettings cluster = now.configuration().cluster(options.cluster());
        return command.answered(now.site(), cluster, call.workingDirectory(), call.process(), now.recoveries()::fetch)
                .onErrorResume(
                        ServedCalls::isAnAnswer,
                        failure -> Mono.fromSupplier(() -> {
                            output.say(hints(now, call, options).in(ErrorText.of(failure)));
                            return ExitCode.of(failure);
                        }))
                .doOnNext(code -> tell(cluster, command.file(), options, hints(now, call, options), output))
                .map(code -> new CallOutcome.Ended(Contract.RESTORE_COMMAND.number(code)));
    }

    private static Mono<CallOutcome> fetchAhead(Service now, Invocation invocation, List<String> early) {
        ArchiveGetCommand command = (ArchiveGetCommand) invocation.verb();
        command.announce(
                new WalOperations(
                        now.site(),
                        now.configuration().cluster(invocation.options().cluster())),
                EarlyDaemon.origin(command.destination(), early),
                now.recoveries());
        return Mono.just(new CallOutcome.Ended(ExitCode.DONE.number()));
    }
}
