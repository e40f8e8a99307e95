package io.tidemark.pipeline.tools.tde;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.DurableFile;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Where decrypted or encrypted data is written. Either the whole content is written, after it has been checked, or nothing. */
public interface Destination {
    /**
     * Writes the content.
     *
     * @param content checks itself, and ends with an error if it is damaged
     */
    Mono<Void> write(Flux<ByteBuf> content);

    /**
     * Returns a destination for a new file with mode 0600. The file is durable when the writing has completed, and there is no
     * file if it fails.
     */
    static Destination newFile(Path file, SecureRandom random, Scheduler files) {
        return new ToFile(file, Existing.REFUSED, ".tidemark-", random, files);
    }

    /**
     * Returns a destination for the file that PostgreSQL has requested. An existing file is replaced. If this process is
     * killed, the temporary file has a name that the server deletes by itself.
     */
    static Destination segment(Path file, SecureRandom random, Scheduler files) {
        return new ToFile(file, Existing.REPLACED, "xlogtemp.tidemark-", random, files);
    }

    /**
     * Returns a destination for a stream. Nothing can be taken back from it, so the content is read once for the check before
     * the first byte is written.
     */
    static Destination stream(PrintStream out, Scheduler files) {
        return new ToStream(out, files);
    }

    /** What to do if the file exists. */
    enum Existing {
        REFUSED,
        REPLACED
    }

    /** See {@link #newFile} and {@link #segment}. */
    record ToFile(Path file, Existing existing, String prefix, SecureRandom random, Scheduler files)
            implements Destination {
        @Override
        public Mono<Void> write(Flux<ByteBuf> content) {
            return Mono.fromCallable(this::temporaryName)
                    .subscribeOn(files)
                    .flatMap(temporary -> new DurableFile(file, temporary, files).write(content))
                    .onErrorMap(UncheckedIOException.class, this::notWritten);
        }

        private String temporaryName() {
            if (existing == Existing.REFUSED && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new RefusedForSafety(
                        file + " exists: nothing is replaced", "name a file that does not exist yet");
            }
            byte[] unique = new byte[8];
            random.nextBytes(unique);
            return prefix + HexFormat.of().formatHex(unique);
        }

        private StoreFailed notWritten(UncheckedIOException failure) {
            IOException why = failure.getCause();
            return new StoreFailed("cannot read the input, or write " + file + ": " + why, why);
        }
    }

    /** See {@link #stream}. */
    record ToStream(PrintStream out, Scheduler files) implements Destination {

        @Override
        public Mono<Void> write(Flux<ByteBuf> content) {
            return Buffers.drained(content)
                    .then(Buffers.each(Buffers.on(files, content), this::print))
                    .onErrorMap(
                            UncheckedIOException.class,
                            e -> new StoreFailed("cannot read the input: " + e.getCause(), e.getCause()));
        }

        private void print(ByteBuf buffer) {
            try {
                buffer.readBytes(out, buffer.readableBytes());
            } catch (IOException e) {
                throw new StoreFailed("cannot write to standard output: " + e, e);
            }
            if (out.checkError()) {
                throw new StoreFailed("standard output could not be written");
            }
        }
    }
}
