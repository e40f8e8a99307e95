package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.FileSource;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads the server's own segments and records in {@code pg_wal}. For one round of questions: it does not wait twice for a key that is not available. */
final class PgWalReader {
    private static final int BLOCK_BYTES = 1 << 16;
    private static final int CHECKPOINT_SHUTDOWN = 0x00;

    private final Origin origin;
    private final WalSegmentSize size;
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
        this.size = origin.segmentSize();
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
                        ? Mono.just(segment.end(size))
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
        String place =
                WalSegmentName.of(TimelineId.FIRST, position, size).toString().substring(8);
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
        return ranges == null ? found : new WalCipherStage(ranges, segment, size).decrypt(found);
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

    /** Returns the timelines that lead to the one which the server is on. Blocks. */
    TimelinePath path() {
        return TimelinePath.of(LocalHistories.in(origin.directory()).current(origin, null));
    }

    PgControl control() {
        return origin.control()
                .orElseThrow(() ->
                        new PostgresFailed("this version cannot read the WAL of PostgreSQL " + origin.postgres()));
    }

    boolean has(WalSegmentName segment) {
        return awaitOptional(file(segment)).isPresent();
    }

    /** Reads the records that end after a position, up to the end of the WAL. Fails if that comes before the last checkpoint. Blocks. */
    void read(TimelinePath path, Lsn from, Consumer<WalRecord> records, BooleanSupplier isEnough) {
        Lsn checkpoint = control().checkpoint();
        // The record may begin in the segment before, and a long commit even earlier.
        WalSegmentName before = path.segmentAt(from.plus(-1), size);
        WalSegmentName segment = has(before) ? before : path.segmentAt(from, size);
        while (mayContinueARecordUpTo(from, segment)
                && has(path.segmentAt(segment.start(size).plus(-1), size))) {
            segment = path.segmentAt(segment.start(size).plus(-1), size);
        }
        WalReader reader = new WalReader(segment, path.history(), record -> {
            if (record.end().isAfter(from)) {
                records.accept(record);
            }
        });
        for (;
                !isEnough.getAsBoolean() && reader.end().isEmpty() && has(segment);
                segment = path.segmentAt(segment.end(size), size)) {
            awaitDone(Buffers.each(plaintext(segment), buffer -> reader.feed(buffer.nioBuffer())));
        }
        Lsn end = reader.finish().at();
        if (!isEnough.getAsBoolean()
                && (end.isBefore(checkpoint)
                        || reader.end().isEmpty() && end.isBefore(control().redo()))) {
            throw new PostgresFailed("the WAL in pg_wal cannot be read beyond " + end);
        }
    }

    /** The first page says how many bytes of an earlier record follow. Page headers add less than one part in 256 to them. */
    private boolean mayContinueARecordUpTo(Lsn position, WalSegmentName segment) {
        Lsn start = segment.start(size);
        AtomicLong rest = new AtomicLong();
        awaitOptional(Buffers.used(plaintext(segment), buffer -> {
                    if (buffer.readableBytes() >= WalPageHeader.LONG_BYTES) {
                        WalPageHeader first = WalPageHeader.read(buffer.nioBuffer());
                        rest.compareAndSet(
                                0, first.address().equals(start) ? Integer.toUnsignedLong(first.remainingBytes()) : 0);
                    }
                })
                .next());
        return rest.get() > 0
                && start.plus(rest.get() + rest.get() / 256 + 2 * WalPageHeader.LONG_BYTES)
                        .isAfter(position);
    }

    /** See {@link WalFetcher#localKeyChanges}. */
    List<KeyChange> keyChanges() throws IOException {
        Lsn from = control().redo();
        try (DirectoryStream<Path> waiting = Files.newDirectoryStream(
                origin.directory().resolve("pg_wal/archive_status"), "?".repeat(24) + ".ready")) {
            for (Path mark : waiting) {
                from = Collections.min(List.of(
                        from,
                        WalSegmentName.parse(mark.getFileName().toString().replace(".ready", ""))
                                .start(size)));
            }
        }
        List<KeyChange> changes = new ArrayList<>();
        read(
                path(),
                from.alignedDown(size.bytes()),
                record -> KeyChange.of(record).ifPresent(changes::add),
                () -> false);
        return changes;
    }
}
