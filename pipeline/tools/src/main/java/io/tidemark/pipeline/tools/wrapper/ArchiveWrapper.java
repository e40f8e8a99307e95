package io.tidemark.pipeline.tools.wrapper;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.tools.tde.Destination;
import io.tidemark.pipeline.tools.tde.WalConversion;
import io.tidemark.pipeline.tools.tde.WalConversion.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Runs another archiver's command, and gives it decrypted WAL through a pipe, after the whole segment has been checked. The
 * result is the command's exit code. But 0 counts only if the command has read the whole segment.
 */
public final class ArchiveWrapper {
    private final WalConversion conversion;
    private final WrappedCommand command;
    private final Plaintext plaintext;
    private final Scheduler files;
    private final EventLog events;

    /** @param events receives warnings about damage that does not stop archiving */
    public ArchiveWrapper(
            WalConversion conversion, WrappedCommand command, Plaintext plaintext, Scheduler files, EventLog events) {
        this.conversion = conversion;
        this.command = command;
        this.plaintext = plaintext;
        this.files = files;
        this.events = events;
    }

    /**
     * @return completes if the command has ended with 0; fails with {@link CommandEnded} if it has ended with another code by
     *     itself
     */
    public Mono<Void> run(RequestedFile file) {
        Optional<WalFileName> segment = WalFileName.parse(file.name())
                .filter(parsed -> parsed instanceof WalFileName.Segment || parsed instanceof WalFileName.Partial);
        if (segment.isEmpty()) {
            // History files and backup labels are plain.
            return Mono.using(
                            () -> RunningCommand.start(command.with(file.name(), file.given())),
                            running -> Mono.<Void>fromRunnable(() -> require(await(running))),
                            RunningCommand::close)
                    .subscribeOn(files);
        }
        return Mono.defer(() -> {
            // The segment is read twice, but each damaged record must be reported only once.
            Set<Lsn> told = ConcurrentHashMap.newKeySet();
            return conversion
                    .decryptToArchive(new Segment(file.path(), segment.get()), new ToCommand(file.name()), damaged -> {
                        if (told.add(damaged)) {
                            events.report(Event.of(WrapperEvent.DAMAGED_RECORD)
                                    .with("file", file.name())
                                    .with("lsn", damaged));
                        }
                    })
                    .then();
        });
    }

    private static int await(RunningCommand running) {
        try {
            return running.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeadlinePassed("interrupted while the command ran", e);
        }
    }

    private static void require(int status) {
        if (status > RunningCommand.HIGHEST_OWN_EXIT_CODE) {
            throw new DeadlinePassed("the archive command was killed, or could not be run: exit code " + status);
        }
        if (status != 0) {
            throw new CommandEnded(status);
        }
    }

    /** Writes the segment to the command. The content is read twice, so that it has been checked before the command starts. */
    private final class ToCommand implements Destination {
        private final String name;

        ToCommand(String name) {
            this.name = name;
        }

        @Override
        public Mono<Void> write(Flux<ByteBuf> content) {
            return Buffers.drained(content)
                    .then(Mono.using(this::feeding, feeding -> feeding.run(content), Feeding::close)
                            .subscribeOn(files))
                    .onErrorMap(
                            UncheckedIOException.class,
                            e -> new StoreFailed(
                                    "cannot read the segment, or hand it to the command: " + e.getCause(),
                                    e.getCause()));
        }

        private Feeding feeding() throws IOException, InterruptedException {
            return plaintext == Plaintext.IN_A_FILE
                    ? FeedByFile.make(command, name, files)
                    : FeedByPipe.make(command, name, files);
        }
    }

    /** A running command that gets the segment through a pipe or in a file. */
    interface Feeding {
        /** Completes when the command has read the whole content and has ended with 0. */
        Mono<Void> run(Flux<ByteBuf> content);

        void close();

        /** Fails unless the command has ended with 0. */
        static void require(int status) {
            ArchiveWrapper.require(status);
        }
    }
}
