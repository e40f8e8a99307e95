package io.tidemark.it.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.BlockImage;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The records that Tidemark's reader finds in a stopped server's {@code pg_wal}. */
record PgWal(List<Found> found, WalEnd end) {

    /** A record with its content. The bytes from which it was read are no longer valid. */
    record Found(WalRecord record, MainData data, Optional<Instant> time) {
        static Found of(WalRecord record) {
            return new Found(record, MainData.of(record), MainData.timeOf(record));
        }

        Lsn start() {
            return record.start().lsn();
        }
    }

    /** Reads from the segment with this position on, along the timelines, until the records or the files end. */
    static PgWal read(Path directory, Lsn from, WalSegmentSize size, TimelineHistory history) throws IOException {
        List<Found> found = new ArrayList<>();
        Lsn start = from.alignedDown(size.bytes());
        WalReader reader = new WalReader(segment(start, size, history), history, record -> found.add(Found.of(record)));
        for (Lsn at = start; reader.end().isEmpty(); at = at.plus(size.bytes())) {
            Path file = directory.resolve(segment(at, size, history).toString());
            if (!Files.exists(file)) {
                break;
            }
            reader.feed(ByteBuffer.wrap(Files.readAllBytes(file)));
        }
        return new PgWal(found, reader.finish());
    }

    /**
     * Returns the segment on the latest timeline. PostgreSQL copies the segment in which it left a timeline to the next
     * timeline.
     */
    private static WalSegmentName segment(Lsn start, WalSegmentSize size, TimelineHistory history) {
        return WalSegmentName.of(history.ownerOf(start.plus(size.bytes() - 1L)), start, size);
    }

    Found last() {
        return found.get(found.size() - 1);
    }

    Found at(Lsn start) {
        return only("record at " + start, record -> record.start().equals(start));
    }

    Found endingAt(Lsn end) {
        return only(
                "record that ends at " + end, record -> record.record().end().equals(end));
    }

    /** Returns the record that begins before the position and ends at or after it. */
    Found around(Lsn position) {
        return only(
                "record around " + position,
                record -> record.start().isBefore(position)
                        && !record.record().end().isBefore(position));
    }

    XactData.Completion commitOf(long xid) {
        Found commit = only(
                "commit of " + xid,
                record -> record.data() instanceof XactData.Commit
                        && record.record().xid() == xid);
        return ((XactData.Commit) commit.data()).completion();
    }

    <T extends MainData> Stream<T> all(Class<T> kind) {
        return found.stream().map(Found::data).filter(kind::isInstance).map(kind::cast);
    }

    /** Returns the page images of a relation's main fork between two restore points. */
    List<BlockImage> imagesOf(RelFileLocator relation, String after, String before) {
        Lsn from = restorePoint(after).start();
        Lsn to = restorePoint(before).start();
        return found.stream()
                .filter(record -> record.start().isAfter(from) && record.start().isBefore(to))
                .flatMap(record -> record.record().blocks().stream())
                .filter(block -> block.relation().equals(relation)
                        && block.fork().suffix().isEmpty())
                .map(BlockReference::image)
                .filter(Objects::nonNull)
                .toList();
    }

    Found restorePoint(String name) {
        return only(
                "restore point " + name,
                record -> record.data() instanceof XlogData.RestorePoint point
                        && point.name().equals(name));
    }

    private Found only(String what, Predicate<Found> wanted) {
        List<Found> those = found.stream().filter(wanted).toList();
        if (those.size() != 1) {
            throw new AssertionError(
                    "not one but " + those.size() + ": " + what + ", of " + found.size() + " records; " + end);
        }
        return those.get(0);
    }
}
