package io.tidemark.pipeline.tools.wrapper;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Scheduler;

/** The file that a command restores, through a pipe or in a file. It counts only if the command then ends with 0. */
final class FetchedFile {
    private static final int BUFFER_BYTES = 1 << 16;

    /** The offset of the segment size in the long header of the first page. */
    private static final int SEGMENT_SIZE = 32;

    private final PrivateDirectory directory;
    private final RunningCommand running;
    private final Path place;
    private final @Nullable NamedPipe pipe;
    private final Scheduler files;
    private volatile @Nullable InputStream in;
    private volatile boolean closed;

    private FetchedFile(
            PrivateDirectory directory, RunningCommand running, Path place, @Nullable NamedPipe pipe, Scheduler files) {
        this.directory = directory;
        this.running = running;
        this.place = place;
        this.pipe = pipe;
        this.files = files;
    }

    /**
     * A segment from the command.
     *
     * @param content can be read once; ends with an error if the command does not end with 0
     */
    record Segment(WalSegmentSize segmentSize, Flux<ByteBuf> content) {}

    static FetchedFile start(WrappedCommand command, String name, Plaintext plaintext, Scheduler files)
            throws IOException, InterruptedException {
        boolean piped = plaintext == Plaintext.IN_A_PIPE;
        PrivateDirectory directory = piped ? PrivateDirectory.forPipes() : PrivateDirectory.forPlaintext();
        try {
            NamedPipe pipe = piped ? NamedPipe.make(directory, name) : null;
            Path place = directory.path().resolve(name);
            RunningCommand running = RunningCommand.start(command.with(name, place.toString()));
            if (pipe != null) {
                running.whenEnded(pipe::otherProcessEnded);
            }
            return new FetchedFile(directory, running, place, pipe, files);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            directory.close();
            throw failed;
        }
    }

    /** Returns the segment, or nothing if the command has ended by itself with 1 to 125 and has written nothing. */
    Mono<Segment> bytes() {
        return Mono.fromCallable(() -> {
                    try {
                        return first();
                    } catch (IOException | InterruptedException e) {
                        if (closed) {
                            // After a cancellation, nobody waits for the result.
                            return null;
                        }
                        throw e;
                    }
                })
                .subscribeOn(files);
    }

    private @Nullable Segment first() throws IOException, InterruptedException {
        if (pipe == null) {
            int status = running.await();
            if (status != 0) {
                RestoreWrapper.requireOwnExitCode(status);
                return null;
            }
            if (!Files.isRegularFile(place)) {
                throw new IntegrityFailed("the command ended with 0, but has written nothing");
            }
        }
        InputStream from = pipe == null ? Files.newInputStream(place) : pipe.openForReading();
        in = from;
        if (pipe != null) {
            pipe.removeName();
        }
        byte[] first = from.readNBytes(BUFFER_BYTES);
        if (first.length == 0) {
            int status = running.await();
            if (status != 0) {
                RestoreWrapper.requireOwnExitCode(status);
                return null;
            }
            throw new IntegrityFailed("the command ended with 0, but has written nothing");
        }
        return new Segment(size(first), rest(first, from));
    }

    private static WalSegmentSize size(byte[] first) {
        int bytes = first.length < SEGMENT_SIZE + Integer.BYTES
                ? 0
                : ByteBuffer.wrap(first).order(ByteOrder.LITTLE_ENDIAN).getInt(SEGMENT_SIZE);
        if (!WalSegmentSize.isPossible(bytes)) {
            throw new IntegrityFailed("the command has written a file that does not begin like plain WAL");
        }
        return new WalSegmentSize(bytes);
    }

    private Flux<ByteBuf> rest(byte[] first, InputStream from) {
        return Buffers.of(first)
                .concatWith(Flux.<ByteBuf>generate(sink -> next(from, sink)).subscribeOn(files));
    }

    private void next(InputStream from, SynchronousSink<ByteBuf> sink) {
        try {
            byte[] more = from.readNBytes(BUFFER_BYTES);
            if (more.length > 0) {
                sink.next(Unpooled.wrappedBuffer(more));
                return;
            }
            int status = running.await();
            if (status != 0) {
                sink.error(new IntegrityFailed("the command has written a file, but ended with " + status));
            } else if (from.available() > 0) {
                sink.error(new IntegrityFailed("the command has written more than one file"));
            } else {
                sink.complete();
            }
        } catch (IOException e) {
            sink.error(new UncheckedIOException(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            sink.error(new IntegrityFailed("interrupted while the command ran", e));
        }
    }

    /** Also releases a thread that waits for the other end of the pipe. */
    void close() {
        closed = true;
        running.close();
        if (pipe != null) {
            pipe.otherProcessEnded();
        }
        try {
            InputStream open = in;
            if (open != null) {
                open.close();
            }
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remove " + directory.path(), e);
        }
    }
}
