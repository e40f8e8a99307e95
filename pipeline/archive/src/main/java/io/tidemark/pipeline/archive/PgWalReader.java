package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.FileSource;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads the server's own segments in {@code pg_wal}. For one round of questions: it does not wait twice for a key that is not available. */
final class PgWalReader {
    private static final int BLOCK_BYTES = 1 << 16;
    private static final int CHECKPOINT_SHUTDOWN = 0x00;

    private final Origin origin;
    private final ServerKeys server;
    private final Duration patience;
    private final Scheduler files;
    private volatile @Nullable TidemarkException withoutKey;

    /** @param patience how long to wait for the principal key of pg_tde */
    PgWalReader(ArchiveQuestions questions, Duration patience) {
        this(questions.origin(), questions.server(), patience, questions.files());
    }

    PgWalReader(Origin origin, ServerKeys server, Duration patience, Scheduler files) {
        this.origin = origin;
        this.server = server;
        this.patience = patience;
        this.files = files;
    }

    /** Emits the file of a segment; empty if the server has none. */
    Mono<Path> file(WalSegmentName segment) {
        return Mono.fromSupplier(() -> origin.directory().resolve("pg_wal").resolve(segment.toString()))
                .filter(Files::isRegularFile)
                .subscribeOn(files);
    }

    /** Emits up to where the segment was written. A recycled file has nothing of it. {@link Lsn#INVALID} if there is no file. */
    Mono<Lsn> end(WalSegmentName segment) {
        return file(segment)
                // The records of a newer server cannot be read, so its own file is never replaced.
                .flatMap(file -> KnownPostgres.isNewer(origin.postgres())
                        ? Mono.just(segment.end(origin.segmentSize()))
                        : WrittenEnd.of(segment, TimelineHistory.assumed(segment.timeline()), plaintext(segment)))
                .defaultIfEmpty(Lsn.INVALID);
    }

    /** Emits whether the last record in the server's newest file with this position is a shutdown checkpoint that ends there. */
    Mono<Boolean> endsWithShutdown(Lsn end) {
        AtomicBoolean isLast = new AtomicBoolean();
        Consumer<WalRecord> each = record -> isLast.set(record.resourceManager().equals(RmgrId.XLOG)
                && record.operation() == CHECKPOINT_SHUTDOWN
                && !record.end().isBefore(end));
        return Mono.fromCallable(() -> newestFileWith(end.plus(-1)))
                .subscribeOn(files)
                .flatMap(segment -> Buffers.fold(
                        plaintext(segment),
                        () -> new WalReader(segment, TimelineHistory.assumed(segment.timeline()), each),
                        (reader, buffer) -> reader.feed(buffer.nioBuffer())))
                .then(Mono.fromSupplier(isLast::get));
    }

    private @Nullable WalSegmentName newestFileWith(Lsn position) throws IOException {
        String place = WalSegmentName.of(TimelineId.FIRST, position, origin.segmentSize())
                .toString()
                .substring(8);
        try (Stream<Path> all = Files.list(origin.directory().resolve("pg_wal"))) {
            return all.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("[0-9A-F]{8}" + place))
                    .max(Comparator.naturalOrder())
                    .map(WalSegmentName::parse)
                    .orElse(null);
        }
    }

    /** Emits the decrypted segment, given; nothing if there is no file. */
    Flux<ByteBuf> plaintext(WalSegmentName segment) {
        return file(segment).flatMapMany(file -> {
            TidemarkException known = withoutKey;
            return known != null
                    ? Flux.error(known)
                    : Flux.usingWhen(
                            server.of(segment, patience),
                            keys -> opened(segment, file, keys),
                            keys -> Mono.fromRunnable(keys::close));
        });
    }

    private Flux<ByteBuf> opened(WalSegmentName segment, Path file, SegmentKeys keys) {
        TidemarkException unknown = keys.lack() == null ? keys.doubt() : keys.lack();
        if (unknown != null) {
            withoutKey = unknown;
            return Flux.error(unknown);
        }
        Flux<ByteBuf> found = new FileSource(file, files).bytes();
        WalRangeTable ranges = keys.ranges();
        return ranges == null ? found : new WalCipherStage(ranges, segment, origin.segmentSize()).decrypt(found);
    }

    /**
     * Returns the length of a segment's file without the zeros at its end, in whole steps of 8 bytes. Encrypted WAL has no such zeros, so it
     * ends there or earlier. Blocks.
     */
    static long lengthWithoutZeros(Path file) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            byte[] block = new byte[BLOCK_BYTES];
            for (long start = in.length() - BLOCK_BYTES; start >= 0; start -= BLOCK_BYTES) {
                in.seek(start);
                in.readFully(block);
                for (int at = BLOCK_BYTES - 1; at >= 0; at--) {
                    if (block[at] != 0) {
                        return start + (at | (Long.BYTES - 1)) + 1;
                    }
                }
            }
            return 0;
        }
    }
}
