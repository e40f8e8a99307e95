package io.tidemark.pipeline.maintenance.copy;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.repository.catalog.CopyReceipt;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.SealedCopy;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One running copy: source, target, and the figures for its report. Objects are counted from any thread. */
final class Route {
    private static final int MOST_AT_ONCE = 8;

    final Repository from;
    final Repository to;
    final Share share;
    final MarkWriter writer;
    final List<String> backups = new ArrayList<>();
    final List<String> holds = new ArrayList<>();
    final List<String> notCopied = new ArrayList<>();
    final Remarks problems = new Remarks();

    private final SealedCopy copy;
    private final Progress progress;
    private final AtomicLong objects = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong present = new AtomicLong();

    Route(Repository from, Repository to, Share share, MarkWriter writer, SealedCopy copy, Progress progress) {
        this.from = from;
        this.to = to;
        this.share = share;
        this.writer = writer;
        this.copy = copy;
        this.progress = progress;
    }

    /** Returns the objects with this prefix that the target lacks. */
    Flux<StoredObject> missing(String prefix) {
        return Missing.of(from.store(), to.store(), prefix);
    }

    /** Copies and counts the objects, several at a time, and waits until that is done. */
    void copy(Flux<StoredObject> listed) {
        int atOnce = Math.min(
                MOST_AT_ONCE,
                Math.min(
                        from.store().capabilities().concurrency(),
                        to.store().capabilities().concurrency()));
        awaitDone(listed.transform(sideBySide(copy::of, atOnce, 1)).doOnNext(this::count));
    }

    /**
     * Copies streamed pieces one after the other, so that an interrupted copy leaves no hole. It ends early if the source has deleted
     * one meanwhile: then the segment is archived, and the next copy brings that.
     */
    void copyInOrder(Flux<StoredObject> pieces) {
        awaitDone(pieces.transform(inTurn(
                        piece -> copy.of(piece)
                                .flatMap(receipt -> receipt instanceof CopyReceipt.Unfit
                                        ? from.store()
                                                .stat(piece.name())
                                                .doOnNext(damaged -> count(receipt))
                                                .thenReturn(false)
                                        : Mono.fromSupplier(() -> {
                                            count(receipt);
                                            return true;
                                        })),
                        1))
                .takeWhile(copied -> copied));
    }

    /** Copies and counts one object when it is subscribed. */
    Mono<CopyReceipt> copying(StoredObject object) {
        return copy.of(object).doOnNext(this::count);
    }

    /** Counts the objects without copying them. */
    void plan(Flux<StoredObject> listed) {
        awaitEach(listed, object -> count(object.sizeBytes()));
    }

    private void count(long sizeBytes) {
        objects.incrementAndGet();
        bytes.addAndGet(sizeBytes);
        progress.advance(sizeBytes);
    }

    private void count(CopyReceipt receipt) {
        if (receipt instanceof CopyReceipt.Copied copied) {
            count(copied.sizeBytes());
        } else if (receipt instanceof CopyReceipt.Present) {
            present.incrementAndGet();
        } else if (receipt instanceof CopyReceipt.Conflict conflict) {
            problems.add(conflict.name(), conflict.why());
        } else if (receipt instanceof CopyReceipt.Unfit unfit) {
            problems.add(unfit.name(), unfit.why());
        }
    }

    CopyReport report() {
        return new CopyReport(
                from.name(),
                to.name(),
                objects.get(),
                bytes.get(),
                present.get(),
                backups,
                holds,
                notCopied,
                problems.named(),
                problems.count());
    }
}
