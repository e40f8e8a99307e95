package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.stage.FileSource;
import io.tidemark.pipeline.repository.stage.FileStamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A file that PostgreSQL offers for archiving. Its name says what it has to be. Its size, time and inode show whether it stays
 * the same while it is read.
 */
final class OfferedFile {
    private final Path path;
    private final WalFileName name;
    private final FileStamp stamp;
    private final Scheduler files;

    private OfferedFile(Path path, WalFileName name, FileStamp stamp, Scheduler files) {
        this.path = path;
        this.name = name;
        this.stamp = stamp;
        this.files = files;
    }

    /** Looks at the file without reading it. Blocks. */
    static OfferedFile at(Path path, Scheduler files) {
        String last = path.getFileName() == null ? "" : path.getFileName().toString();
        WalFileName name = WalFileName.parse(last)
                .orElseThrow(() -> new UsageError(
                        "\"" + path + "\" is not the name of a WAL segment, history or label file",
                        "archive_command = 'tidemark archive-push %p', with %p and without quotes of its own"));
        try {
            return new OfferedFile(path, name, FileStamp.of(path), files);
        } catch (NoSuchFileException e) {
            throw new UsageError("there is no file " + path, e);
        } catch (IOException e) {
            throw new PostgresFailed("cannot archive " + path + ": " + e.getMessage(), e);
        }
    }

    Path path() {
        return path;
    }

    WalFileName name() {
        return name;
    }

    Instant modified() {
        return stamp.modified().toInstant();
    }

    long sizeBytes() {
        return stamp.sizeBytes();
    }

    /** Returns the file's bytes, given. Fails at the end if the file has changed meanwhile. */
    Flux<ByteBuf> bytes() {
        return new FileSource(path, files)
                .bytes()
                .concatWith(Mono.<ByteBuf>fromRunnable(this::requireUnchanged).subscribeOn(files))
                .onErrorMap(
                        UncheckedIOException.class,
                        e -> new PostgresFailed("cannot read " + path + ": " + e.getMessage(), e));
    }

    /** Returns at most so many bytes from the beginning of the file, given. */
    Flux<ByteBuf> beginning(int most) {
        return sizeBytes() <= most
                ? bytes()
                : Flux.defer(() -> {
                    AtomicInteger left = new AtomicInteger(most);
                    return bytes().map(buffer -> buffer.writerIndex(
                                    buffer.readerIndex() + Math.min(buffer.readableBytes(), left.get())))
                            .takeUntil(buffer -> left.addAndGet(-buffer.readableBytes()) == 0);
                });
    }

    private void requireUnchanged() {
        try {
            FileStamp now = FileStamp.of(path);
            if (!now.equals(stamp)) {
                throw new IntegrityFailed(path + " was changed while it was read: " + stamp + " became " + now);
            }
        } catch (IOException e) {
            throw new IntegrityFailed(path + " was removed while it was read", e);
        }
    }
}
