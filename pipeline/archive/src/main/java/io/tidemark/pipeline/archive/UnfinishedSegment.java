package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.stage.WrittenEnd;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.pipeline.wal.WalPageHeader;
import io.tidemark.sinks.ObjectMissing;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Delivers the last segment of a timeline, of which streamed pieces hold only the beginning. Recovery ends in such a segment, so
 * this is tried only after every repository was asked for the complete segment. The longest beginning wins, and
 * that may be the server's own file in pg_wal, which PostgreSQL reads after it has heard "absent". For one round of questions.
 */
final class UnfinishedSegment {
    private final Origin origin;
    private final ArchiveQuestions questions;
    private final OwnWal ownWal;
    private final Queue<Offer> offers = new ConcurrentLinkedQueue<>();

    private record Offer(ConfiguredRepository repository, StreamedSegments.Cover cover) {}

    UnfinishedSegment(ArchiveQuestions questions, OwnWal ownWal) {
        this.origin = questions.origin();
        this.questions = questions;
        this.ownWal = ownWal;
    }

    /** May be called from any thread. */
    void offer(ConfiguredRepository repository, StreamedSegments.Cover cover) {
        offers.add(new Offer(repository, cover));
    }

    /** Returns how far the longest beginning reaches. */
    Optional<Lsn> end() {
        return best().map(offer -> offer.cover().end());
    }

    /** Returns the repository with the longest beginning, or the first one if none has any. */
    ConfiguredRepository source() {
        return best().map(Offer::repository).orElse(questions.repositories().get(0));
    }

    /** Forgets the longest beginning, so that the next one is tried. */
    void dropLongest() {
        best().ifPresent(offers::remove);
    }

    private Optional<Offer> best() {
        return offers.stream().max(Comparator.comparing(offer -> offer.cover().end()));
    }

    /** Emits the answer for PostgreSQL, which is a doubt if anything fails. Empty if it stays "absent". */
    Mono<Answer> deliver(FetchRequest request, Function<FoundFile, Mono<Void>> delivery) {
        return Mono.defer(() -> compare(request, delivery))
                .onErrorResume(Exception.class, error -> Mono.just(ArchiveQuestions.doubt(source(), error)));
    }

    private Mono<Answer> compare(FetchRequest request, Function<FoundFile, Mono<Void>> delivery) {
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
        Offer best = best().orElse(null);
        if (best == null && needed.equals(start)) {
            return Mono.empty();
        }
        Lsn streamed = best == null ? start : best.cover().end();
        return ownWal.end(segment).publishOn(questions.files()).flatMap(own -> {
            if (own.isBefore(needed) && streamed.isBefore(needed)) {
                if (own.equals(Lsn.INVALID) && request.branchPoints().isInherited(segment.timeline(), needed)) {
                    // PostgreSQL asks for the segment of the parent timeline next, which must then have this WAL.
                    return Mono.empty();
                }
                return Mono.just(new Answer.InDoubt(
                        source().name(),
                        Answer.Doubt.WRONG,
                        new IntegrityFailed(
                                "the WAL of " + segment + " ends at " + streamed
                                        + ", but the restore that wrote --streamed " + needed + " needs it up to there",
                                "WAL was deleted since the restore: does another repository have it?")));
            }
            return best != null && own.isBefore(streamed) ? deliver(best, own, delivery) : Mono.empty();
        });
    }

    /** Blocks for a moment. */
    private Mono<Answer> deliver(Offer offer, Lsn own, Function<FoundFile, Mono<Void>> delivery) {
        String name = offer.repository().name();
        StreamedSegments.Cover cover = offer.cover();
        boolean isStandby = origin.isStandby();
        // A standby asks again and again, so it reads only the new pieces.
        // WAL that is rewritten must not pass that step twice.
        Lsn kept = isStandby && !ReplayRewriting.mayRewrite(origin)
                ? own.alignedDown(WalPageHeader.PAGE_BYTES)
                : Lsn.INVALID;
        return offer.repository()
                .use(opened -> Mono.just(continued(opened, cover, kept))
                        .filterWhen(found -> isStandby ? addsARecord(found, cover, own) : Mono.just(true))
                        .flatMap(found -> delivery.apply(found).<Answer>thenReturn(new Answer.Found(name))))
                .timeout(questions.deadline(), questions.files())
                // The segment may have been archived meanwhile, so the repositories are asked again.
                .onErrorResume(
                        ObjectMissing.class, deleted -> Mono.just(new Answer.InDoubt(name, Answer.Doubt.GAP, deleted)));
    }

    /** Returns the segment with the server's own WAL up to a position, and the pieces from there on. */
    private FoundFile continued(Repository repository, StreamedSegments.Cover cover, Lsn kept) {
        FoundFile streamed = FoundFile.streamed(repository, origin.system(), cover);
        Lsn start = cover.segment().start(cover.size());
        return !kept.isAfter(start)
                ? streamed
                : streamed.with(() -> first(kept.distanceFrom(start), ownWal.plaintext(cover.segment()))
                        .concatWith(new StreamedSegments(repository.objects(), origin.system()).content(cover, kept)));
    }

    private static Flux<ByteBuf> first(long bytes, Flux<ByteBuf> given) {
        return Flux.defer(() -> {
            AtomicLong left = new AtomicLong(bytes);
            return given.<ByteBuf>handle((buffer, sink) -> {
                long wanted = Math.min(left.getAndAdd(-buffer.readableBytes()), buffer.readableBytes());
                if (wanted > 0) {
                    sink.next(buffer.writerIndex(buffer.readerIndex() + (int) wanted));
                } else {
                    buffer.release();
                }
            });
        });
    }

    /**
     * If both end in the same unfinished record, the standby may have received more of it. It counts on those bytes when it streams again, so its
     * file must stay.
     */
    private static Mono<Boolean> addsARecord(FoundFile found, StreamedSegments.Cover cover, Lsn own) {
        return !own.isAfter(cover.segment().start(cover.size()))
                ? Mono.just(true)
                : WrittenEnd.ofRecords(cover.segment(), found.plaintext().get())
                        .map(end -> !end.isValid() || end.isAfter(own));
    }
}
