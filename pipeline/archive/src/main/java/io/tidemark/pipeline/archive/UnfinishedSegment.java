package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.stage.FileSource;
import io.tidemark.pipeline.stage.WalCipherStage;
import io.tidemark.pipeline.stage.WrittenEnd;
import io.tidemark.pipeline.wal.KnownPostgres;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.ObjectMissing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Delivers the last segment of a timeline, of which streamed pieces hold only the beginning. Recovery ends in such a segment, so
 * this is tried only after every repository has proved that the segment is not complete anywhere. The longest beginning wins, and
 * that may be the server's own file in pg_wal, which PostgreSQL reads after it has heard "absent". For one round of questions.
 */
final class UnfinishedSegment {
    private final Origin origin;
    private final ServerKeys server;
    private final Duration patience;
    private final Scheduler files;
    private final Queue<Offer> offers = new ConcurrentLinkedQueue<>();

    private record Offer(ConfiguredRepository repository, StreamedSegments.Cover cover) {}

    /** @param patience how long to wait for a repository, and for the principal key of pg_tde */
    UnfinishedSegment(Origin origin, ServerKeys server, Duration patience, Scheduler files) {
        this.origin = origin;
        this.server = server;
        this.patience = patience;
        this.files = files;
    }

    /** May be called from any thread. */
    void offer(ConfiguredRepository repository, StreamedSegments.Cover cover) {
        offers.add(new Offer(repository, cover));
    }

    boolean isOffered() {
        return !offers.isEmpty();
    }

    /** Emits the answer for PostgreSQL. Empty if it stays "absent". */
    Mono<Answer> deliver(FetchRequest request, String repository, Function<FoundFile, Mono<Void>> delivery) {
        if (!(request.file() instanceof WalFileName.Segment asked)) {
            return Mono.empty();
        }
        WalSegmentName segment = asked.name();
        Lsn start = segment.start(origin.segmentSize());
        Lsn planned = request.streamed();
        Lsn needed = planned != null
                        && planned.alignedDown(origin.segmentSize().bytes()).equals(start)
                ? planned
                : start;
        Offer best = offers.stream()
                .max(Comparator.comparing(offer -> offer.cover().end()))
                .orElse(null);
        if (best == null && needed.equals(start)) {
            return Mono.empty();
        }
        Lsn streamed = best == null ? start : best.cover().end();
        return ownEnd(segment).flatMap(own -> {
            if (own.isBefore(needed) && streamed.isBefore(needed)) {
                if (own.equals(Lsn.INVALID) && request.branchPoints().isInherited(segment.timeline(), needed)) {
                    // PostgreSQL asks for the segment of the parent timeline next, which must then have this WAL.
                    return Mono.empty();
                }
                return Mono.just(new Answer.InDoubt(
                        repository,
                        Answer.Doubt.WRONG,
                        new IntegrityFailed(
                                "the WAL of " + segment + " ends at " + streamed
                                        + ", but the restore that wrote --streamed " + needed + " needs it up to there",
                                "WAL was deleted since the restore: does another repository have it?")));
            }
            return best != null && own.isBefore(streamed) ? deliver(best, delivery) : Mono.empty();
        });
    }

    private Mono<Answer> deliver(Offer offer, Function<FoundFile, Mono<Void>> delivery) {
        String name = offer.repository().name();
        return offer.repository()
                .use(opened -> delivery.apply(FoundFile.streamed(opened, origin.system(), offer.cover()))
                        .<Answer>thenReturn(new Answer.Found(name)))
                .timeout(patience, files)
                // The segment may have been archived meanwhile, so the repositories are asked again.
                .onErrorResume(
                        ObjectMissing.class, deleted -> Mono.just(new Answer.InDoubt(name, Answer.Doubt.GAP, deleted)));
    }

    /** Emits up to where the server's own file of the segment was written. A recycled file has nothing of it. {@link Lsn#INVALID} if there is no file. */
    private Mono<Lsn> ownEnd(WalSegmentName segment) {
        Path file = origin.directory().resolve("pg_wal").resolve(segment.toString());
        return Mono.fromCallable(() -> Files.isRegularFile(file))
                .subscribeOn(files)
                .filter(exists -> exists)
                // The records of a newer server cannot be read, so its own file is never replaced.
                .flatMap(exists -> KnownPostgres.isNewer(origin.postgres())
                        ? Mono.just(segment.end(origin.segmentSize()))
                        : Mono.usingWhen(
                                server.of(segment, patience),
                                keys -> ownEnd(segment, file, keys),
                                keys -> Mono.fromRunnable(keys::close)))
                .defaultIfEmpty(Lsn.INVALID);
    }

    private Mono<Lsn> ownEnd(WalSegmentName segment, Path file, SegmentKeys keys) {
        TidemarkException unknown = keys.lack() == null ? keys.doubt() : keys.lack();
        if (unknown != null) {
            return Mono.error(unknown);
        }
        Flux<ByteBuf> found = new FileSource(file, files).bytes();
        WalRangeTable ranges = keys.ranges();
        return WrittenEnd.of(
                segment,
                TimelineHistory.assumed(segment.timeline()),
                ranges == null ? found : new WalCipherStage(ranges, segment, origin.segmentSize()).open(found));
    }
}
