package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalReader;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds out up to where an unfinished segment was written: to the end of its last whole record. The bytes after it are older
 * content or noise, or may still change.
 */
public final class WrittenEnd {
    private WrittenEnd() {}

    /** @param plaintext of the segment, given; read to its end */
    public static Mono<Lsn> of(WalSegmentName name, TimelineHistory history, Flux<ByteBuf> plaintext) {
        return read(name, history, plaintext).map(WrittenEnd::of);
    }

    /** Emits the end of the last record that begins and ends in the segment; {@link Lsn#INVALID} if there is none. */
    public static Mono<Lsn> ofRecords(WalSegmentName name, Flux<ByteBuf> plaintext) {
        return read(name, TimelineHistory.assumed(name.timeline()), plaintext).map(WalEnd::recordsEnd);
    }

    private static Mono<WalEnd> read(WalSegmentName name, TimelineHistory history, Flux<ByteBuf> plaintext) {
        return Buffers.fold(
                        plaintext,
                        () -> new WalReader(name, history, records -> {}),
                        (reader, buffer) -> reader.feed(buffer.nioBuffer()))
                .map(WalReader::finish);
    }

    /**
     * A damaged record shows where writing has ended. If a page is damaged, nothing is known of a record that continues on it,
     * so the end of the last whole record counts.
     */
    public static Lsn of(WalEnd end) {
        return switch (end.kind()) {
            case INPUT, UNWRITTEN, RECORD_HEADER, RECORD_CRC, RECORD_PARTS -> end.at();
            case PAGE_HEADER, NOT_SUPPORTED -> end.recordsEnd();
        };
    }
}
