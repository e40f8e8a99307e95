package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import reactor.core.scheduler.Scheduler;

/** Reads the records in a server's {@code pg_wal}, along the timeline that the server is on. For one look, on a thread that may wait. */
final class LocalLog {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Origin origin;
    private final WalSegmentSize size;
    private final PgWalReader own;
    private final TimelinePath path;

    LocalLog(Origin origin, ServerKeys server, Scheduler files) {
        this.origin = origin;
        this.size = origin.segmentSize();
        this.own = new PgWalReader(origin, server, PATIENCE, files);
        LocalHistories histories = LocalHistories.in(origin.directory());
        TimelineId checkpointed = control().timeline();
        // After a promotion, pg_control names the old timeline until the first checkpoint has ended.
        this.path = TimelinePath.of(histories.after(checkpointed).stream()
                .filter(this::hasBegunHere)
                .max(Comparator.comparing(TimelineHistory::timeline))
                .or(() -> histories.sound(checkpointed))
                .orElse(TimelineHistory.none(checkpointed)));
    }

    TimelinePath path() {
        return path;
    }

    PgControl control() {
        return origin.control()
                .orElseThrow(() ->
                        new PostgresFailed("this version cannot read the WAL of PostgreSQL " + origin.postgres()));
    }

    private boolean hasBegunHere(TimelineHistory history) {
        return history.ancestors().stream()
                .reduce((older, newer) -> newer)
                .filter(parent -> has(WalSegmentName.of(history.timeline(), parent.end(), size)))
                .isPresent();
    }

    boolean has(WalSegmentName segment) {
        return awaitOptional(own.file(segment)).isPresent();
    }

    /** Reads the records that end after a position, up to the end of the WAL. Fails if that comes before the last checkpoint. */
    void read(Lsn from, Consumer<WalRecord> records, BooleanSupplier isEnough) {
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
            awaitDone(Buffers.each(own.plaintext(segment), buffer -> reader.feed(buffer.nioBuffer())));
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
        awaitOptional(Buffers.used(own.plaintext(segment), buffer -> {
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
        read(from.alignedDown(size.bytes()), record -> KeyChange.of(record).ifPresent(changes::add), () -> false);
        return changes;
    }
}
