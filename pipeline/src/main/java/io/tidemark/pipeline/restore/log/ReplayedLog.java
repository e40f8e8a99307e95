package io.tidemark.pipeline.restore.log;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogQuestion;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.branch.BranchReading;
import io.tidemark.pipeline.restore.branch.WalBranch;
import io.tidemark.pipeline.restore.directory.UnarchivedWal;
import io.tidemark.pipeline.restore.history.Inventory;
import io.tidemark.pipeline.restore.history.TimelinePath;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.stage.Buffers;
import io.tidemark.pipeline.stage.CheckWal;
import io.tidemark.pipeline.stage.SegmentRecords;
import io.tidemark.pipeline.tde.AsFoundKeys;
import io.tidemark.pipeline.wal.SegmentCheck;
import io.tidemark.pipeline.wal.WalEnd;
import io.tidemark.pipeline.wal.WalReader;
import io.tidemark.pipeline.wal.WalRecord;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.log.LogInspector;
import io.tidemark.sinks.ObjectMissing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The WAL that a recovery replays: along its timelines and on its branch. It also reads segments that are stored under pg_tde's
 * encryption, and those that only the old cluster has. Nothing is read before subscription.
 */
public final class ReplayedLog {
    private final RestoreSource source;
    private final SystemIdentifier system;
    private final WalSegmentSize size;
    private final TimelinePath path;
    private final WalBranch branch;
    private final WalAsFound asFound;
    private final UnarchivedWal unarchived;
    private final ArchivedLog archived;
    private final AtomicReference<@Nullable Throwable> unread = new AtomicReference<>();

    public ReplayedLog(
            RestoreSource source,
            Inventory.OfSystem stored,
            WalSegmentSize size,
            TimelinePath path,
            WalBranch branch,
            WalAsFound asFound) {
        this.source = source;
        this.system = stored.system();
        this.unarchived = stored.unarchived();
        this.size = size;
        this.path = path;
        this.branch = branch;
        this.asFound = asFound;
        this.archived = new ArchivedLog(source.objects(), system, size, segment -> branch.objectOf(system, segment));
    }

    /** Returns the WAL that a plan goes along. */
    public static ReplayedLog of(RestorePlan.Draft draft) {
        return new ReplayedLog(
                draft.source(), draft.system(), draft.segmentSize(), draft.path(), draft.branch(), draft.asFound());
    }

    /** A segment and the facts about it. */
    record Found(WalSegmentName segment, LogFacts facts) {}

    /**
     * Finds the segments in which the answer to a question may lie. Segments that are missing or cannot be read are left out;
     * see {@link #unread}.
     *
     * @param from a position in the first segment
     * @param end the position after the last segment
     */
    Flux<Found> search(Lsn from, Lsn end, LogSpan.Order order, LogQuestion question) {
        return Flux.defer(() -> Flux.fromIterable(spans(from, end, order)))
                .transform(inTurn(
                        span -> isReadHere(span.first())
                                ? inspected(span.first())
                                : archived.search(List.of(span), order, question)
                                        .map(found -> new Found(found.segment(), found.facts())),
                        1))
                .filter(found -> question.mayBeIn(found.facts()));
    }

    /** Returns why a segment could not be read during a search. Empty if all could. */
    public Optional<Throwable> unread() {
        return Optional.ofNullable(unread.get())
                .or(() -> archived.unreadable().entrySet().stream()
                        .min(Map.Entry.comparingByKey())
                        .map(one -> new IntegrityFailed("WAL " + one.getKey()
                                + " on the way to the target cannot be read: " + one.getValue())));
    }

    /**
     * Reads all records that begin in a segment.
     *
     * @return where the records ended too early; empty if they did not
     */
    public Mono<WalEnd> records(WalSegmentName segment, Consumer<WalRecord> records) {
        return records(segment, records, file -> false);
    }

    /** @param movedCatalogs as for {@link WalReader} */
    Mono<WalEnd> records(WalSegmentName segment, Consumer<WalRecord> records, LongPredicate movedCatalogs) {
        return Mono.using(
                asFound::keys,
                keys -> new SegmentRecords(segment, size, path.history(), WalReader.MAIN_DATA_BYTES)
                        .read(
                                file(segment, keys)
                                        .concatWith(file(next(segment), keys)
                                                .onErrorResume(ObjectMissing.class, missing -> Flux.empty())),
                                records,
                                movedCatalogs));
    }

    WalSegmentSize segmentSize() {
        return size;
    }

    /** Returns the segment that recovery reads for a position. */
    WalSegmentName segmentAt(Lsn lsn) {
        return path.segmentAt(lsn, size);
    }

    private WalSegmentName next(WalSegmentName segment) {
        return path.segmentAt(segment.end(size), size);
    }

    /**
     * Divides the WAL into rows of segments that {@link ArchivedLog} can read. A segment that is encrypted, or that only the old
     * cluster has, is a row of its own, because this class reads it.
     */
    private List<LogSpan> spans(Lsn from, Lsn end, LogSpan.Order order) {
        List<LogSpan> spans = new ArrayList<>();
        for (Lsn at = from.alignedDown(size.bytes()); at.isBefore(end); at = at.plus(size.bytes())) {
            WalSegmentName segment = path.segmentAt(at, size);
            LogSpan before = spans.isEmpty() ? null : spans.get(spans.size() - 1);
            if (before != null
                    && before.timeline().equals(segment.timeline())
                    && !isReadHere(segment)
                    && !isReadHere(before.last())) {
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

    private boolean isAsFound(WalSegmentName segment) {
        return asFound.objectOf(segment).isPresent();
    }

    private boolean isReadHere(WalSegmentName segment) {
        return isAsFound(segment) || unarchived.has(segment);
    }

    private Mono<Found> inspected(WalSegmentName segment) {
        if (unarchived.has(segment)) {
            // The segment may end anywhere. OldWalCheck tells that from damage.
            return Mono.defer(() -> {
                LogInspector inspector = LogInspector.ofEverything();
                return records(segment, record -> {
                            inspector.passed(record.xid(), record.totalLength());
                            inspector.accept(record);
                        })
                        .then(Mono.fromSupplier(() -> new Found(segment, inspector.facts(List.of()))));
            });
        }
        return Mono.using(asFound::keys, keys -> {
                    LogInspector inspector = new LogInspector();
                    CheckWal check = new CheckWal(SegmentCheck.ofServer(
                            segment, SegmentCheck.Extent.PARTIAL, system.value(), path.history(), 0, inspector));
                    return requireOpen(segment)
                            .then(Buffers.drained(file(segment, keys).transform(check::apply)))
                            .then(check.report())
                            .map(report -> new Found(segment, inspector.facts(report.badRecords())));
                })
                .onErrorResume(this::isSkipped, why -> Mono.empty());
    }

    private Mono<Void> requireOpen(WalSegmentName segment) {
        return isAsFound(segment) ? asFound.requireOpen(List.of(segment)) : Mono.empty();
    }

    private boolean isSkipped(Throwable error) {
        if (!BranchReading.isDamage(error) && !(error instanceof KeysFailed)) {
            return false;
        }
        if (!(error instanceof ObjectMissing)) {
            unread.compareAndSet(null, error);
        }
        return true;
    }

    private Flux<ByteBuf> file(WalSegmentName segment, AsFoundKeys keys) {
        if (unarchived.has(segment)) {
            return unarchived.content(segment);
        }
        return Flux.defer(() -> isAsFound(segment)
                ? asFound.opened(segment, keys)
                : source.objects().file(branch.objectOf(system, segment), size.bytes(), facts -> {}));
    }
}
