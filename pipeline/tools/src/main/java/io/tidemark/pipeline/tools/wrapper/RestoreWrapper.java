package io.tidemark.pipeline.tools.wrapper;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.tools.tde.Destination;
import io.tidemark.pipeline.tools.tde.WalConversion;
import io.tidemark.pipeline.tools.tde.WalConversion.Uncovered;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Runs another archiver's restore command, takes the plain segment from it, and encrypts it for the server's {@code wal_keys}.
 * PostgreSQL ends its recovery if a file is absent. So a file counts as absent only if the command has ended by itself with 1
 * to 125, and has written nothing.
 */
public final class RestoreWrapper {
    private final WalConversion conversion;
    private final WrappedCommand command;
    private final Plaintext plaintext;
    private final SecureRandom random;
    private final Scheduler files;
    private final EventLog events;

    /** @param events receives warnings about damage that does not stop a restore */
    public RestoreWrapper(
            WalConversion conversion,
            WrappedCommand command,
            Plaintext plaintext,
            SecureRandom random,
            Scheduler files,
            EventLog events) {
        this.conversion = conversion;
        this.command = command;
        this.plaintext = plaintext;
        this.random = random;
        this.files = files;
        this.events = events;
    }

    /** The result. Everything else is an error, because it is not certain that the file is absent. */
    public enum Answer {
        RESTORED,
        ABSENT
    }

    public Mono<Answer> run(RequestedFile file) {
        String name = file.name();
        if (!WalSegmentName.isName(name)) {
            return Mono.using(
                            () -> RunningCommand.start(command.with(name, file.given())),
                            running -> Mono.fromCallable(() -> answered(running.await(), file.path())),
                            RunningCommand::close)
                    .subscribeOn(files);
        }
        if (plaintext == Plaintext.IN_A_PIPE && !command.canWriteIntoAPipe()) {
            throw new UsageError(
                    "%p is a pipe, and this command may not be able to write into one",
                    "write it with > %p, or as cp /archive/%f %p; or add --allow-plaintext-file");
        }
        WalSegmentName segment = WalSegmentName.parse(name);
        Destination to = Destination.segment(file.path(), random, files);
        Uncovered uncovered = plaintext == Plaintext.IN_A_FILE ? Uncovered.STAYS_PLAIN : Uncovered.REFUSED;
        return Mono.using(
                        () -> FetchedFile.start(command, name, plaintext, files),
                        fetched -> fetched.bytes()
                                .flatMap(bytes -> conversion.encryptStreamed(
                                        segment,
                                        bytes.segmentSize(),
                                        bytes.content(),
                                        to,
                                        uncovered,
                                        damaged -> events.report(Event.of(WrapperEvent.DAMAGED_RECORD_RESTORED)
                                                .with("file", name)
                                                .with("lsn", damaged))))
                                .map(done -> Answer.RESTORED)
                                .defaultIfEmpty(Answer.ABSENT),
                        FetchedFile::close)
                .subscribeOn(files)
                .onErrorMap(
                        UncheckedIOException.class,
                        e -> new StoreFailed(
                                "cannot take " + name + " from the command: " + e.getCause(), e.getCause()));
    }

    /** Returns the result for a file that is never encrypted, which the command itself has written. */
    private static Answer answered(int status, Path path) throws IOException {
        if (status == 0) {
            if (!Files.isRegularFile(path) || Files.size(path) == 0) {
                throw new IntegrityFailed("the command ended with 0, but " + path + " is not a file with content");
            }
            return Answer.RESTORED;
        }
        requireOwnExitCode(status);
        return Answer.ABSENT;
    }

    static void requireOwnExitCode(int status) {
        if (status > RunningCommand.HIGHEST_OWN_EXIT_CODE) {
            throw new DeadlinePassed("the restore command was killed, or could not be run: exit code " + status);
        }
    }
}
