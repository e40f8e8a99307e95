package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the WAL that a running server wrote during its backup, from a repository. */
final class WalOfBackup {
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final WalArrival.Span span;
    private final Lsn stop;
    private final int mainDataBytes;

    /**
     * @param stop reading ends behind this position
     * @param mainDataBytes how many bytes of each record's main data are kept
     */
    WalOfBackup(SystemIdentifier system, WalSegmentSize size, WalArrival.Span span, Lsn stop, int mainDataBytes) {
        this.system = system;
        this.size = size;
        this.span = span;
        this.stop = stop;
        this.mainDataBytes = mainDataBytes;
    }

    /**
     * Reads all records up to the stop. If a repository cannot deliver them, because it fails or because a segment cannot
     * be decrypted, the next repository is read from the beginning.
     *
     * @param records receives each record; the first one may have begun before the backup
     * @param isWanted asked now and then; reading ends when it returns false
     * @param meanwhile subscribed to before each repository is read
     * @return whether all wanted records were read; false if no repository could deliver them. Fails only if {@code meanwhile}
     *     does
     */
    Mono<Boolean> read(
            List<BackupTarget> targets, Consumer<WalRecord> records, BooleanSupplier isWanted, Mono<Void> meanwhile) {
        return Flux.fromIterable(targets)
                .transform(inTurn(
                        target -> meanwhile.then(from(target, records, isWanted).onErrorReturn(false)), 1))
                .filter(isRead -> isRead)
                .next()
                .defaultIfEmpty(false);
    }

    /** Reads from one repository, and fails if that fails. */
    Mono<Boolean> from(BackupTarget target, Consumer<WalRecord> records, BooleanSupplier isWanted) {
        return Mono.defer(() -> {
            Reading reading = new Reading(records);
            return segments()
                    .transform(inTurn(
                            segment ->
                                    WalView.archived(target.objects(), system).content(segment, size),
                            1))
                    .doOnNext(reading::feed)
                    .takeUntil(buffer -> reading.isOver() || !isWanted.getAsBoolean())
                    .then(Mono.fromSupplier(() -> !isWanted.getAsBoolean() || reading.isWhole()));
        });
    }

    private Flux<WalSegmentName> segments() {
        return Flux.generate(span::first, (segment, sink) -> {
            if (segment.compareTo(span.last()) <= 0) {
                sink.next(segment);
            } else {
                sink.complete();
            }
            return segment.next(size);
        });
    }

    private final class Reading {
        private final WalReader reader;
        private boolean isPassed;

        Reading(Consumer<WalRecord> records) {
            WalSegmentName first = span.first();
            this.reader = new WalReader(first, TimelineHistory.assumed(first.timeline()), mainDataBytes, record -> {
                isPassed |= !record.start().lsn().isBefore(stop);
                if (!isPassed) {
                    records.accept(record);
                }
            });
        }

        /** @param buffer given */
        void feed(ByteBuf buffer) {
            try {
                reader.feed(buffer.nioBuffer());
            } finally {
                buffer.release();
            }
        }

        boolean isOver() {
            return isPassed || reader.end().isPresent();
        }

        boolean isWhole() {
            return isPassed || !reader.finish().recordsEnd().isBefore(stop);
        }
    }
}
