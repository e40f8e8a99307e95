package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalPageHeader;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.segments.Beginning;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.stage.WrittenEnd;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import io.tidemark.sinks.ObjectMissing;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Delivers the last segment of a timeline, of which streamed pieces or a {@code .partial} file hold only the beginning. Recovery ends in such a segment, so
 * this is tried only after every repository was asked for the complete segment. The longest beginning wins, and
 * that may be the server's own file in pg_wal, which PostgreSQL reads after it has heard "absent". For one round of questions.
 */
final class UnfinishedSegment {
    private final Origin origin;
    private final ArchiveQuestions questions;
    private final PgWalReader ownWal;
    private final Queue<Offer> offers = new ConcurrentLinkedQueue<>();

    private record Offer(ConfiguredRepository repository, Beginning beginning) {}

    UnfinishedSegment(ArchiveQuestions questions, PgWalReader ownWal) {
        this.origin = questions.origin();
        this.questions = questions;
        this.ownWal = ownWal;
    }

    /** Returns the receiver of the beginnings that a repository has. It may be called from any thread. */
    Consumer<Beginning> offersOf(ConfiguredRepository repository) {
        return beginning -> offers.add(new Offer(repository, beginning));
    }

    /** Returns how far the longest beginning reaches. */
    Optional<Lsn> end() {
        return best().map(offer -> offer.beginning().end());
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
        return offers.stream()
                .max(Comparator.comparing(offer -> offer.beginning().end()));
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
        Lsn planned = request.rules().streamed();
        Lsn needed = planned != null
                        && planned.alignedDown(origin.segmentSize().bytes()).equals(start)
                ? planned
                : start;
        Offer best = best().orElse(null);
        if (best == null && needed.equals(start)) {
            return Mono.empty();
        }
        Lsn stored = best == null ? start : best.beginning().end();
        return ownWal.end(segment).publishOn(questions.files()).flatMap(own -> {
            if (own.isBefore(needed) && stored.isBefore(needed)) {
                if (own.equals(Lsn.INVALID) && request.branchPoints().isInherited(segment.timeline(), needed)) {
                    // PostgreSQL asks for the segment of the parent timeline next, which must then have this WAL.
                    return Mono.empty();
                }
                return Mono.just(new Answer.InDoubt(
                        source().name(),
                        Answer.Doubt.WRONG,
                        new IntegrityFailed(
                                "the WAL of " + segment + " ends at " + stored
                                        + ", but the restore that wrote --streamed " + needed + " needs it up to there",
                                "WAL was deleted since the restore: does another repository have it?")));
            }
            return best != null && own.isBefore(stored) ? deliver(best, own, delivery) : Mono.empty();
        });
    }

    /** Blocks for a moment. */
    private Mono<Answer> deliver(Offer offer, Lsn own, Function<FoundFile, Mono<Void>> delivery) {
        String name = offer.repository().name();
        Beginning beginning = offer.beginning();
        boolean isStandby = origin.isStandby();
        // A standby asks again and again, so it reads only the new pieces.
        // WAL that is rewritten must not pass that step twice.
        Lsn kept = isStandby && !ReplayRewriting.mayRewrite(origin)
                ? own.alignedDown(WalPageHeader.PAGE_BYTES)
                : Lsn.INVALID;
        return offer.repository()
                .use(opened -> Mono.just(continued(opened, beginning, kept))
                        .filterWhen(found -> isStandby ? addsARecord(found, beginning, own) : Mono.just(true))
                        .flatMap(found -> delivery.apply(found).<Answer>thenReturn(new Answer.Found(name))))
                .timeout(questions.deadline(), questions.files())
                // The segment may have been archived meanwhile, so the repositories are asked again.
                .onErrorResume(
                        ObjectMissing.class, deleted -> Mono.just(new Answer.InDoubt(name, Answer.Doubt.GAP, deleted)));
    }

    /** Returns the segment with the server's own WAL up to a position, and the pieces from there on. */
    private FoundFile continued(Repository repository, Beginning beginning, Lsn kept) {
        FoundFile found =
                FoundFile.unfinished(repository.name(), questions.decrypting(repository), origin.system(), beginning);
        Lsn start = beginning.segment().start(beginning.size());
        return !kept.isAfter(start) || !(beginning instanceof StreamedSegments.Cover cover)
                ? found
                : found.with(() -> first(kept.distanceFrom(start), ownWal.plaintext(cover.segment()))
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
    private static Mono<Boolean> addsARecord(FoundFile found, Beginning beginning, Lsn own) {
        return !own.isAfter(beginning.segment().start(beginning.size()))
                ? Mono.just(true)
                : WrittenEnd.ofRecords(beginning.segment(), found.plaintext().get())
                        .map(end -> !end.isValid() || end.isAfter(own));
    }
}
