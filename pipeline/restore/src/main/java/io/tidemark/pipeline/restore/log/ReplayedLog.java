package io.tidemark.pipeline.restore.log;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.stops.Breaks;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.stage.SegmentRecords;
import io.tidemark.pipeline.restore.branch.WalBranch;
import io.tidemark.pipeline.restore.history.AskedSegments;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.request.RestoreSource;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import io.tidemark.pipeline.search.names.CatalogLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The WAL that a recovery replays: along its timelines and on its branch. It also reads segments that are stored under pg_tde's
 * encryption, and those that only the old cluster has. Nothing is read before subscription.
 */
public final class ReplayedLog {
    private static final int FEW_SEGMENTS = 32;

    private final Inventory inventory;
    private final StoredSegments stored;

    private final WalSegmentSize size;
    private final TimelinePath path;

    private final UnarchivedWal unarchived;
    private final AskedSegments asked;
    private final ArchivedLog archived;

    public ReplayedLog(
            RestoreSource source, Restorable held, WalSegmentSize size, TimelinePath path, WalBranch branch) {
        this.stored = WalView.archived(source.objects(), held.system())
                .choosing(segment -> branch.objectOf(held.system(), segment))
                .withUnfinished(size, path.history());
        this.unarchived = held.unarchived();
        this.size = size;
        this.path = path;
        this.asked = held.asked();
        this.inventory = held.inventory().through(source.objects());
        this.archived = asked.log(inventory, stored, size);
    }

    /** The part of this WAL that is in the repository. */
    public StoredSegments stored() {
        return stored;
    }

    /** Returns the same part for a caller that needs the metadata of every segment. The index answers where it can. */
    public StoredSegments indexed() {
        return asked.recalling(archived.indexedSegments());
    }

    /** A segment and the facts about it. */
    public record Found(WalSegmentName segment, LogFacts facts) {}

    /**
     * Finds the segments in which the answer to a question may lie. Segments that are missing or cannot be read are left out;
     * see {@link #unread}.
     *
     * @param from a position in the first segment
     * @param end the position after the last segment
     */
    public Flux<Found> search(Lsn from, Lsn end, LogSpan.Order order, LogQuestion question) {
        return Flux.defer(() -> Flux.fromIterable(spans(from, end, order)))
                .transform(inTurn(
                        span -> unarchived.has(span.first())
                                ? inspected(span.first())
                                : archived.search(List.of(span), order, question)
                                        .map(found -> new Found(found.segment(), found.facts())),
                        1))
                .filter(found -> question.mayBeIn(found.facts()));
    }

    /** Returns the first segment between two positions that does not continue the one before it, unless the timelines know that already. */
    public Optional<WalSegmentName> firstBreak(Timelines timelines, Lsn from, Lsn end) {
        List<LogSpan> way = spans(from, end, LogSpan.Order.OLDEST_FIRST).stream()
                .filter(span -> !unarchived.has(span.first()))
                .toList();
        // A listing of each directory spares a request for each segment that the index does not know.
        ArchivedLog log = end.distanceFrom(from) > (long) FEW_SEGMENTS * size.bytes()
                ? asked.log(inventory, archived.listedSegments(), size)
                : archived;
        return Breaks.first(
                        log.ofListed(one -> timelines.wal().unfinishedEnd(one).isEmpty()), timelines, way)
                .filter(segment -> !timelines.wal().breaks().contains(segment));
    }

    /** Returns what the WAL between two positions does to the names of objects. */
    public CatalogLog catalogs(Lsn from, Lsn end) {
        return new CatalogLog(new CatalogLog.Wal() {
            @Override
            public Flux<CatalogLog.Inspected> search(LogQuestion question) {
                return ReplayedLog.this
                        .search(from, end, LogSpan.Order.OLDEST_FIRST, question)
                        .map(found -> new CatalogLog.Inspected(found.segment(), found.facts()));
            }

            @Override
            public Mono<WalEnd> records(
                    WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
                return ReplayedLog.this.records(segment, records, movedCatalogs);
            }

            @Override
            public Optional<WalSegmentName> beside(WalSegmentName segment, int steps) {
                Lsn start = segment.start(size).plus((long) steps * size.bytes());
                return Optional.of(start)
                        .filter(at -> !at.isBefore(from.alignedDown(size.bytes())) && at.isBefore(end))
                        .map(ReplayedLog.this::segmentAt);
            }
        });
    }

    /** Returns why a segment could not be read during a search. Empty if all could. */
    public Optional<? extends RuntimeException> unread() {
        return archived.firstUnreadable(
                segment -> true,
                "on the way to the target",
                "you can restore to an earlier point: --lsn with a position in an earlier segment");
    }

    /** Fails if a segment could not be read during a search. */
    public void requireAllRead() {
        unread().ifPresent(why -> {
            throw why;
        });
    }

    /**
     * Reads all records that begin in a segment.
     *
     * @return where the records ended too early; empty if they did not
     */
    public Mono<WalEnd> records(WalSegmentName segment, Consumer<WalRecord> records) {
        return records(segment, records, file -> false);
    }

    /** Returns where the last record before a position begins. Empty if none begins in the segment that has the byte before it. */
    public Optional<Lsn> lastRecordBefore(Lsn end) {
        AtomicReference<@Nullable Lsn> last = new AtomicReference<>();
        return awaitOptional(records(segmentAt(end.plus(-1)), record -> {
                    if (record.start().lsn().isBefore(end)) {
                        last.set(record.start().lsn());
                    }
                })
                .then(Mono.<Lsn>fromSupplier(last::get)));
    }

    /** @param movedCatalogs as for {@link WalReader} */
    public Mono<WalEnd> records(WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
        return new SegmentRecords(segment, size, path.history(), WalReader.MAIN_DATA_BYTES)
                .read(SegmentRecords.following(segment, this::next, this::file), records, movedCatalogs);
    }

    /**
     * Reads the records of one segment after the other, until they have given a result.
     *
     * @param result asked after each segment; null to go on
     */
    public <T> Optional<T> readUntil(
            Publisher<Found> segments, Consumer<WalRecord> records, Supplier<@Nullable T> result) {
        return awaitOptional(Flux.from(segments)
                .transform(
                        inTurn(found -> records(found.segment(), records).then(Mono.<T>fromSupplier(result::get)), 1))
                .next());
    }

    public WalSegmentSize segmentSize() {
        return size;
    }

    /** Returns the segment that recovery reads for a position. */
    public WalSegmentName segmentAt(Lsn lsn) {
        return path.segmentAt(lsn, size);
    }

    private WalSegmentName next(WalSegmentName segment) {
        return path.segmentAt(segment.end(size), size);
    }

    /**
     * Divides the WAL into rows of segments that {@link ArchivedLog} can read. A segment that only the old
     * cluster has, is a row of its own, because this class reads it.
     */
    private List<LogSpan> spans(Lsn from, Lsn end, LogSpan.Order order) {
        List<LogSpan> spans = new ArrayList<>();
        for (Lsn at = from.alignedDown(size.bytes()); at.isBefore(end); at = at.plus(size.bytes())) {
            WalSegmentName segment = path.segmentAt(at, size);
            LogSpan before = spans.isEmpty() ? null : spans.get(spans.size() - 1);
            if (before != null
                    && before.timeline().equals(segment.timeline())
                    && !unarchived.has(segment)
                    && !unarchived.has(before.last())) {
                spans.set(spans.size() - 1, new LogSpan(before.first(), segment));
            } else {
                spans.add(new LogSpan(segment, segment));
            }
        }
        if (order == LogSpan.Order.NEWEST_FIRST) {
            Collections.reverse(spans);
        }
        return spans;
    }

    /** The segment may end anywhere. {@code OldWalCheck} tells that from damage. */
    private Mono<Found> inspected(WalSegmentName segment) {
        return Mono.defer(() -> {
            LogInspector inspector = LogInspector.ofEverything();
            return records(segment, record -> {
                        inspector.passed(record.xid(), record.totalLength());
                        inspector.accept(record);
                    })
                    .then(Mono.fromSupplier(() -> new Found(segment, inspector.facts(List.of()))));
        });
    }

    private Flux<ByteBuf> file(WalSegmentName segment) {
        return unarchived.has(segment) ? unarchived.content(segment) : stored.content(segment, size);
    }
}
