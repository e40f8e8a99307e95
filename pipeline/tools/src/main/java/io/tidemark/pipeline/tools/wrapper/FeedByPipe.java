package io.tidemark.pipeline.tools.wrapper;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.StoreFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Gives decrypted WAL to a command through a pipe, and checks that the command has read all of it. Some copy programs end with
 * 0 without reading a pipe: they make another pipe, or skip everything that is not a regular file.
 */
final class FeedByPipe implements ArchiveWrapper.Feeding {
    /**
     * How long to wait after the command has ended. By then, everything that it has read is written, and the rest will never
     * be.
     */
    private static final int REST_MILLIS = 1000;

    private final PrivateDirectory directory;
    private final NamedPipe pipe;
    private final RunningCommand running;
    private final Scheduler files;
    private volatile @Nullable InputStream ownEnd;
    private volatile boolean closed;

    private FeedByPipe(PrivateDirectory directory, NamedPipe pipe, RunningCommand running, Scheduler files) {
        this.directory = directory;
        this.pipe = pipe;
        this.running = running;
        this.files = files;
    }

    static FeedByPipe make(WrappedCommand command, String name, Scheduler files)
            throws IOException, InterruptedException {
        PrivateDirectory directory = PrivateDirectory.forPipes();
        try {
            NamedPipe pipe = NamedPipe.make(directory, name);
            RunningCommand running =
                    RunningCommand.start(command.with(name, pipe.path().toString()));
            running.whenEnded(pipe::otherProcessEnded);
            return new FeedByPipe(directory, pipe, running, files);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            directory.close();
            throw failed;
        }
    }

    @Override
    public Mono<Void> run(Flux<ByteBuf> content) {
        return Mono.<Void>fromCallable(() -> {
                    try {
                        feed(content);
                    } catch (IOException | InterruptedException e) {
                        // After a cancellation, nobody waits for the result.
                        if (!closed) {
                            throw e;
                        }
                    }
                    return null;
                })
                .subscribeOn(files);
    }

    private void feed(Flux<ByteBuf> content) throws IOException, InterruptedException {
        OutputStream out = pipe.openForWriting();
        // While this reading end is open, writing does not fail if the command ends early.
        InputStream rest = pipe.otherEnd();
        ownEnd = rest;
        if (closed) {
            // close() may have missed this reading end, and writing would then wait for ever.
            out.close();
            close();
            return;
        }
        pipe.removeName();
        CompletableFuture<@Nullable Void> written = content.doOnNext(buffer -> StreamOutput.write(buffer, out))
                .then()
                .doFinally(signal -> StreamOutput.close(out))
                .toFuture();
        ArchiveWrapper.Feeding.require(running.await());
        if (!isWritten(written) || rest.available() != 0) {
            throw new StoreFailed(
                    "the command ended with 0, but has not read the segment to its end: nothing is acknowledged",
                    "%p is a pipe, to be read once and from the beginning, as cat and cp do; for a command that cannot:"
                            + " --allow-plaintext-file",
                    null);
        }
    }

    private static boolean isWritten(CompletableFuture<@Nullable Void> written) throws InterruptedException {
        try {
            written.get(REST_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /**
     * Also releases threads that wait: one that writes finds no reader any more, and one that opens the pipe finds somebody at
     * the other end.
     */
    @Override
    public void close() {
        closed = true;
        running.close();
        pipe.otherProcessEnded();
        try {
            InputStream end = ownEnd;
            if (end != null) {
                end.close();
            }
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + directory.path(), e);
        }
    }
}
