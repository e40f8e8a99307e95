package io.tidemark.pipeline.search.names;

import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.ABORTED;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.COMMITTED;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.GROUP_BYTES;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.MEMBERS;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.OFFSETS;
import static io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles.XACT;

import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow.Counts;
import io.tidemark.pipeline.repository.catalog.cluster.TransactionFiles;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Judges versions of rows by their hint bits, and by the {@code pg_xact} and {@code pg_multixact} of their backup. These files have the outcome
 * of each transaction that ended before the backup began. A transaction without an outcome there counts as open.
 *
 * <p>Source: PostgreSQL 15 to 19, access/heap/heapam_visibility.c, access/transam/clog.c and multixact.c.
 */
final class StoredOutcomes {
    /** Members of a multixact with a lower status only lock the row. */
    private static final int FIRST_UPDATING_STATUS = 4;

    private final Function<String, Mono<byte[]>> files;
    private final TransactionFiles layout;
    private final Map<String, Mono<byte[]>> segments = new ConcurrentHashMap<>();

    /** A transaction, and whether its work counts. */
    private record Judged(long xid, Counts counts) {
        long open() {
            return counts == Counts.IF_COMMITTED ? xid : 0;
        }
    }

    /** @param files returns a file by its path; empty if the backup does not have it */
    StoredOutcomes(Function<String, Mono<byte[]>> files, int pageBytes, int postgresMajor) {
        this.files = files;
        this.layout = new TransactionFiles(pageBytes, postgresMajor);
    }

    /** Returns empty for a version that was rolled back, or whose removal is committed. */
    <T> Mono<StoredVersion<T>> of(T content, HeapRow row) {
        if (row.creation() == Counts.YES && row.removal() == Counts.NO) {
            return Mono.just(new StoredVersion<>(content, 0, 0));
        }
        return judged(row.madeBy(), row.creation())
                .filter(made -> made.counts() != Counts.NO)
                .flatMap(made -> removal(row)
                        .filter(removed -> removed.counts() != Counts.YES)
                        .map(removed -> new StoredVersion<>(content, made.open(), removed.open())));
    }

    /** A multixact that the backup lacks was made during the backup, so the WAL has the change that made it. */
    private Mono<Judged> removal(HeapRow row) {
        return row.hasMultixact() && row.removal() == Counts.IF_COMMITTED
                ? updater(row.leftBy())
                        .flatMap(xid -> judged(xid, Counts.IF_COMMITTED))
                        .defaultIfEmpty(new Judged(0, Counts.NO))
                : judged(row.leftBy(), row.removal());
    }

    private Mono<Judged> judged(long xid, Counts hint) {
        if (hint != Counts.IF_COMMITTED) {
            return Mono.just(new Judged(xid, hint));
        }
        // Each transaction has two bits.
        return read(XACT, xid / 4, 1)
                .map(bits -> switch (TransactionFiles.status(bits.get(0), xid)) {
                    case COMMITTED -> Counts.YES;
                    case ABORTED -> Counts.NO;
                    default -> Counts.IF_COMMITTED;
                })
                .defaultIfEmpty(Counts.IF_COMMITTED)
                .map(counts -> new Judged(xid, counts));
    }

    /** A multixact that is more than a lock has exactly one member that updates or deletes. */
    private Mono<Long> updater(long multixact) {
        int width = layout.offsetBytes();
        return read(OFFSETS, multixact * width, width)
                .map(offset -> width == Long.BYTES ? offset.getLong(0) : Integer.toUnsignedLong(offset.getInt(0)))
                .filter(offset -> offset != 0)
                .flatMap(this::updaterFrom);
    }

    private Mono<Long> updaterFrom(long member) {
        long groupsInPage = layout.pageBytes() / GROUP_BYTES;
        long group = member / 4;
        int place = (int) (member % 4);
        long at = group / groupsInPage * layout.pageBytes() + group % groupsInPage * GROUP_BYTES;
        return read(MEMBERS, at, GROUP_BYTES).flatMap(bytes -> {
            long xid = Integer.toUnsignedLong(bytes.getInt(4 + place * Integer.BYTES));
            if (xid == 0) {
                return Mono.empty();
            }
            return bytes.get(place) >= FIRST_UPDATING_STATUS ? Mono.just(xid) : updaterFrom(member + 1);
        });
    }

    /** @param position in all segments of one directory, taken together */
    private Mono<ByteBuffer> read(String directory, long position, int length) {
        long segmentBytes = layout.segmentBytes();
        int at = (int) (position % segmentBytes);
        return segments.computeIfAbsent(
                        layout.path(directory, position / segmentBytes),
                        path -> files.apply(path).cache())
                .filter(bytes -> at + length <= bytes.length)
                .map(bytes -> ByteBuffer.wrap(bytes).slice(at, length).order(ByteOrder.LITTLE_ENDIAN));
    }
}
