package io.tidemark.pipeline.tools.wrapper;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Gives decrypted WAL to a command in a file, which is deleted afterwards. */
final class FeedByFile implements ArchiveWrapper.Feeding {
    private final WrappedCommand command;
    private final String name;
    private final PrivateDirectory directory;
    private final Scheduler files;
    private volatile @Nullable RunningCommand running;
    private volatile boolean closed;

    private FeedByFile(WrappedCommand command, String name, PrivateDirectory directory, Scheduler files) {
        this.command = command;
        this.name = name;
        this.directory = directory;
        this.files = files;
    }

    static FeedByFile make(WrappedCommand command, String name, Scheduler files) throws IOException {
        return new FeedByFile(command, name, PrivateDirectory.forPlaintext(), files);
    }

    @Override
    public Mono<Void> run(Flux<ByteBuf> content) {
        Path file = directory.path().resolve(name);
        return Mono.using(
                        () -> create(file),
                        out -> content.doOnNext(buffer -> StreamOutput.write(buffer, out))
                                .then(),
                        StreamOutput::close)
                .then(Mono.<Void>fromCallable(() -> {
                            runCommand(file);
                            return null;
                        })
                        .subscribeOn(files));
    }

    private void runCommand(Path file) throws IOException, InterruptedException {
        RunningCommand started = RunningCommand.start(command.with(name, file.toString()));
        running = started;
        // If {@link #close} has run since the start, it has not seen the command.
        if (closed) {
            started.close();
        }
        try {
            ArchiveWrapper.Feeding.require(started.await());
        } catch (InterruptedException e) {
            // After a cancellation, nobody waits for the result.
            if (!closed) {
                throw e;
            }
        }
    }

    private static OutputStream create(Path file) throws IOException {
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.newOutputStream(file);
    }

    @Override
    public void close() {
        closed = true;
        RunningCommand started = running;
        if (started != null) {
            started.close();
        }
        try {
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException("plain WAL is left in " + directory.path(), e);
        }
    }
}
