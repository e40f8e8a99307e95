package io.tidemark.pipeline.restore;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.FileSource;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Keeps the ranges that are read from stores in files, so that a second restore of the same backup need not download them. The files
 * have the bytes as the repository has them: encrypted, and authenticated each time that they are used.
 */
final class KeptRanges {

    private final Scheduler files;
    private volatile @Nullable Path directory;

    KeptRanges(Scheduler files) {
        this.files = files;
    }

    /** @param other exists, and its owner removes the files; null to keep nothing from now on */
    void keepIn(@Nullable Path other) {
        directory = other;
    }

    ObjectStore over(ObjectStore store) {
        return new ForwardingStore(store) {
            @Override
            public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
                Path kept = directory;
                if (kept == null) {
                    return store.get(name, range);
                }
                byte[] key = (store.location() + " " + name + " " + range).getBytes(StandardCharsets.UTF_8);
                Path file = kept.resolve(UUID.nameUUIDFromBytes(key).toString());
                return Mono.defer(() -> Files.exists(file) ? Mono.<Void>empty() : keep(store.get(name, range), file))
                        .subscribeOn(files)
                        .thenMany(new FileSource(file, files).bytes());
            }
        };
    }

    /** The file gets its name when it is complete, because another reader may want the same range meanwhile. */
    private Mono<Void> keep(Flux<ByteBuf> content, Path file) {
        return Mono.using(
                () -> new Part(file),
                part -> Buffers.each(Buffers.on(files, content), part::write).then(Mono.fromRunnable(part::publish)),
                Part::close);
    }

    /** A file while it is written. */
    private static final class Part {
        private final Path file;
        private final Path temporary;
        private final OutputStream out;

        Part(Path file) {
            this.file = file;
            try {
                this.temporary = Files.createTempFile(file.resolveSibling("."), null, null);
                this.out = new FileOutputStream(temporary.toFile());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void write(ByteBuf buffer) {
            try {
                buffer.readBytes(out, buffer.readableBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void publish() {
            try {
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void close() {
            try {
                out.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
