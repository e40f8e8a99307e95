package io.tidemark.pipeline.repository.catalog.recovery;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.Commits;
import io.tidemark.pipeline.repository.catalog.log.SegmentEnding;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads when the WAL of one system was written. What cannot be read or decrypted is skipped. */
public record WalTimes(ArchivedLog log) {
    public WalTimes(SealedObjects objects, SystemIdentifier system, WalSegmentSize size) {
        this(new ArchivedLog(objects, system, size));
    }

    /** Returns the metadata of a segment in any form. */
    public Optional<Facts> facts(WalSegmentName segment) {
        return awaitOptional(new StoredSegments(log.objects(), log.system())
                .withUnfinished(log.segmentSize())
                .find(segment)
                .map(SegmentForm::facts)
                .onErrorComplete(Unreadable::isAboutOneObject));
    }

    public static Optional<Instant> written(Facts facts) {
        return facts.text("written").map(UtcTime::parse);
    }

    /** Returns when a segment ended, or else when it was archived. */
    public Optional<Instant> ended(WalSegmentName segment) {
        return facts(segment)
                .flatMap(facts -> SegmentEnding.completeUntil(facts).or(() -> written(facts)));
    }

    /** Returns when the first transaction in these spans ended. */
    public Optional<Instant> firstTransaction(List<LogSpan> way) {
        return awaitOptional(log.forwards(way, facts -> facts.ends() != null)
                .mapNotNull(found -> found.facts().ends())
                .map(LogFacts.Ends::from)
                .next());
    }

    /** @param way the spans of one path, the oldest first */
    public Optional<Instant> lastCommit(List<LogSpan> way) {
        return inLastPieces(way, record -> EndRecord.commit(record).map(EndRecord::time))
                .or(() -> last(way, facts -> List.of()));
    }

    public Optional<Instant> lastCommitOrRestorePoint(List<LogSpan> way) {
        return inLastPieces(
                        way,
                        record -> MainData.timeOf(record)
                                .filter(time -> EndRecord.of(record)
                                        .map(EndRecord::isCommit)
                                        .orElse(true)))
                .or(() -> last(way, LogFacts::restorePoints));
    }

    /** Returns the last commit before the branch point in the old timeline's segment, which recovery replays if the new timeline has no WAL. */
    public Optional<Instant> lastCommitOfParent(Timelines timelines, TimelinePath path) {
        return timelines
                .parentsCopy(path)
                .flatMap(segment -> awaitOptional(Commits.latestBefore(
                                log,
                                segment,
                                requireNonNull(path.leg(segment.timeline())
                                        .orElseThrow()
                                        .end()))
                        .onErrorComplete(why -> Unreadable.isAboutOneObject(why) || why instanceof KeysFailed)));
    }

    private Optional<Instant> last(List<LogSpan> way, Function<LogFacts, List<LogFacts.RestorePoint>> points) {
        return awaitOptional(log.backwards(
                        way,
                        facts -> Commits.mayBeIn(facts) || !points.apply(facts).isEmpty())
                .transform(inTurn(
                        found -> Flux.fromIterable(points.apply(found.facts()))
                                .map(LogFacts.RestorePoint::time)
                                .concatWith(
                                        Commits.mayBeIn(found.facts())
                                                ? Commits.latestIfReadable(log, found)
                                                : Mono.empty())
                                .reduce(BinaryOperator.maxBy(Instant::compareTo)),
                        1))
                .next());
    }

    /** A segment that is only streamed may have thousands of pieces, so its last ones are read first. Empty if they do not have the answer. */
    private Optional<Instant> inLastPieces(List<LogSpan> way, Function<WalRecord, Optional<Instant>> wanted) {
        if (way.isEmpty()) {
            return Optional.empty();
        }
        WalSegmentName segment = way.get(way.size() - 1).last();
        StreamedSegments streamed = new StreamedSegments(log.objects(), log.system());
        return awaitOptional(log.objects()
                .names(ObjectNames.segment(log.system(), segment).value())
                .hasElements()
                .filter(archived -> !archived)
                .flatMap(any -> streamed.coverWithin(segment, log.segmentSize()))
                .flatMapMany(cover -> Flux.just(4, 32, 256)
                        .filter(count -> count < cover.pieces().size())
                        .transform(inTurn(count -> latest(streamed, cover, count, wanted), 1)))
                .next()
                .onErrorComplete(Unreadable::isAboutOneObject));
    }

    private static Mono<Instant> latest(
            StreamedSegments streamed,
            StreamedSegments.Cover cover,
            int pieces,
            Function<WalRecord, Optional<Instant>> wanted) {
        List<Instant> times = new ArrayList<>();
        WalReader reader = new WalReader(
                cover.segment(),
                TimelineHistory.assumed(cover.segment().timeline()),
                record -> wanted.apply(record).ifPresent(times::add));
        return streamed.read(cover.pieces().get(0))
                .flatMap(first -> Mono.justOrEmpty(reader.beginAt(
                        cover.pieces().get(cover.pieces().size() - pieces).start(), first)))
                .flatMapMany(page -> streamed.from(cover, page))
                .doOnNext(reader::feed)
                .then(Mono.defer(() -> Mono.justOrEmpty(times.stream().max(Comparator.naturalOrder()))));
    }
}
