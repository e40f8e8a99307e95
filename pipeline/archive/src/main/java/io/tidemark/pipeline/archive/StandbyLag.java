package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.catalog.segments.StoredSegments;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.stage.Buffers;
import io.tidemark.pipeline.wal.RmgrId;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.pipeline.wal.WalPageHeader;
import io.tidemark.pipeline.wal.WalReader;
import io.tidemark.sinks.ObjectStore;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds out whether a standby lacks anything of a file that cannot be delivered to it. It needs no key: the names of the objects say how far a
 * repository's WAL reaches. If the repository can be read, only WAL with a commit counts.
 *
 * @param received emits how much WAL the standby has; empty if that is not known
 */
record StandbyLag(ArchiveQuestions questions, FetchRequest request, OwnWal own, Mono<Lsn> received) {
    enum Lag {
        NONE,
        BEHIND,
        UNKNOWN
    }

    /** @param objects null if the repository's key is not available */
    Mono<Lag> against(ObjectStore store, @Nullable SealedObjects objects) {
        if (!(request.file() instanceof WalFileName.Segment asked)) {
            return ofHistory(store);
        }
        WalSegmentName segment = asked.name();
        return reach(store, segment).flatMap(reach -> {
            if (!reach.isAfter(segment.start(size()))) {
                return Mono.just(Lag.NONE);
            }
            Function<Lsn, Mono<Lag>> at =
                    position -> lacks(objects, segment, position, reach).map(lacks -> lacks ? Lag.BEHIND : Lag.NONE);
            return own.file(segment)
                    .flatMap(file -> received.switchIfEmpty(own.end(segment).onErrorComplete(KeysFailed.class))
                            .flatMap(at)
                            .switchIfEmpty(
                                    atMost(segment, file).flatMap(at).map(lag -> lag == Lag.NONE ? Lag.UNKNOWN : lag)))
                    .switchIfEmpty(Mono.defer(() -> at.apply(segment.start(size()))));
        });
    }

    private Mono<Lsn> atMost(WalSegmentName segment, Path file) {
        return Mono.fromCallable(() -> segment.start(size()).plus(OwnWal.lengthWithoutZeros(file)))
                .subscribeOn(questions.files());
    }

    private Mono<Lag> ofHistory(ObjectStore store) {
        TimelineId timeline = request.file().timeline();
        return Mono.fromSupplier(() -> LocalHistories.in(questions.origin().directory())
                        .sound(timeline)
                        .isEmpty())
                .subscribeOn(questions.files())
                .flatMap(missing -> missing
                        ? Flux.concat(
                                        store.list(ObjectNames.walPrefix(system(), timeline)),
                                        store.list(pieces(timeline)),
                                        store.stat(ObjectNames.history(system(), timeline)))
                                .hasElements()
                        : Mono.just(false))
                .map(taken -> taken ? Lag.BEHIND : Lag.NONE);
    }

    /** Emits the end of the timeline's WAL. Pieces are listed first, because they are deleted when their segment has been archived. */
    private Mono<Lsn> reach(ObjectStore store, WalSegmentName segment) {
        Flux<Lsn> streamed = store.list(pieces(segment.timeline()))
                .mapNotNull(object -> StreamedSegments.pieceOf(object.name()))
                .map(piece -> piece.end());
        Flux<Lsn> archived = store.list(ObjectNames.walPrefix(system(), segment.timeline()))
                .mapNotNull(object -> ObjectNames.archivedSegment(object.name()))
                .filter(name -> name.fits(size()))
                .map(name -> name.end(size()));
        return streamed.concatWith(archived)
                .reduce(request.isPlanned() ? segment.end(size()) : Lsn.INVALID, BinaryOperator.maxBy(Lsn::compareTo));
    }

    private Mono<Boolean> lacks(@Nullable SealedObjects objects, WalSegmentName segment, Lsn position, Lsn reach) {
        Lsn end = segment.end(size());
        if (!position.isBefore(reach) || !position.isBefore(end)) {
            return Mono.just(false);
        }
        if (objects == null || reach.isAfter(end)) {
            return Mono.just(true);
        }
        return Buffers.fold(
                        new StoredSegments(objects, system())
                                .withStreamed(size())
                                .content(segment, size()),
                        () -> new LaterCommits(segment, Collections.max(List.of(position, segment.start(size())))),
                        (commits, buffer) -> commits.reader.feed(buffer.nioBuffer()))
                .map(LaterCommits::mayExist)
                .onErrorReturn(Exception.class, true);
    }

    /** Looks for a record of a transaction's end, or of its preparation, after a position. */
    private static final class LaterCommits {
        private final WalReader reader;
        private boolean beginsInTime;
        private boolean found;

        LaterCommits(WalSegmentName segment, Lsn position) {
            reader = new WalReader(segment, TimelineHistory.assumed(segment.timeline()), record -> {
                // A record that begins in the segment before cannot be read here, and may be a commit.
                beginsInTime |= !record.start().lsn().isAfter(position.plus(WalPageHeader.LONG_BYTES));
                found |= record.end().isAfter(position)
                        && record.resourceManager().equals(RmgrId.XACT);
            });
        }

        boolean mayExist() {
            reader.finish();
            return found || !beginsInTime;
        }
    }

    private String pieces(TimelineId timeline) {
        return ObjectNames.streamPrefix(system()) + timeline + "/";
    }

    private SystemIdentifier system() {
        return questions.origin().system();
    }

    private WalSegmentSize size() {
        return questions.origin().segmentSize();
    }
}
