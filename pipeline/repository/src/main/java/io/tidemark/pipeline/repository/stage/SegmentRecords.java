package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.sinks.ObjectMissing;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads the records that begin in one segment. The last record may continue through later segments, of which only that part is read.
 * Otherwise they are not needed, and may be corrupt.
 */
public final class SegmentRecords {
    private final WalSegmentName segment;
    private final WalSegmentSize size;
    private final TimelineHistory history;
    private final int mainDataLimit;

    /**
     * @param history of the timeline that is read
     * @param mainDataLimit limit for the bytes that are held of a record's main data
     */
    public SegmentRecords(WalSegmentName segment, WalSegmentSize size, TimelineHistory history, int mainDataLimit) {
        this.segment = segment;
        this.size = size;
        this.history = history;
        this.mainDataLimit = mainDataLimit;
    }

    /**
     * @param content of the segment in plain, given, with those that {@linkplain #following follow}
     * @param records gets each record, in order
     * @return where the records have ended too early, and why; empty if all records of the segment were read
     */
    public Mono<WalEnd> read(Flux<ByteBuf> content, Consumer<WalRecord> records) {
        return read(content, records, file -> false);
    }

    /** @param movedCatalogs as for {@link WalReader} */
    public Mono<WalEnd> read(Flux<ByteBuf> content, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
        return Mono.defer(() -> {
            Own own = new Own(segment.end(size), records);
            WalReader reader = new WalReader(segment, history, mainDataLimit, own, movedCatalogs);
            return Buffers.used(content, buffer -> reader.feed(buffer.nioBuffer()))
                    .takeUntil(fed -> own.passed
                            || reader.isCompleteUpTo(own.end)
                            || reader.end().isPresent())
                    .then(Mono.defer(() -> own.passed || reader.end().isEmpty() && reader.isCompleteUpTo(own.end)
                            ? Mono.empty()
                            : ended(reader.finish())));
        });
    }

    /**
     * Emits a segment and the later ones, up to the first that is missing. Each is requested only if the subscriber reads so far.
     *
     * @param content of one segment, given; fails with {@link ObjectMissing} if there is none
     */
    public static Flux<ByteBuf> following(
            WalSegmentName segment,
            UnaryOperator<WalSegmentName> next,
            Function<WalSegmentName, Flux<ByteBuf>> content) {
        Iterable<Flux<ByteBuf>> later =
                () -> Stream.iterate(next.apply(segment), next).map(content).iterator();
        return content.apply(segment).concatWith(Flux.concat(later).onErrorComplete(ObjectMissing.class));
    }

    private Mono<WalEnd> ended(WalEnd found) {
        return found.at().isBefore(segment.end(size)) ? Mono.just(found) : Mono.empty();
    }

    /** Passes on the records that begin before the end of the segment, and notes when the first one after it has come. */
    private static final class Own implements Consumer<WalRecord> {
        private final Lsn end;
        private final Consumer<WalRecord> records;
        private boolean passed;

        Own(Lsn end, Consumer<WalRecord> records) {
            this.end = end;
            this.records = records;
        }

        @Override
        public void accept(WalRecord record) {
            passed |= !record.start().lsn().isBefore(end);
            if (!passed) {
                records.accept(record);
            }
        }
    }
}
