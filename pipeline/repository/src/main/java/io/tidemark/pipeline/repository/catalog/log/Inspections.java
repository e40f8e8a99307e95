package io.tidemark.pipeline.repository.catalog.log;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.CheckWal;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Finds out what single segments contain: from their metadata, from the index, or else from their records. */
final class Inspections {
    private final ArchivedLog log;
    private final StoredSegments segments;
    private final LogIndex index;
    private final WalSegmentSize size;
    private final Uninspected uninspected;
    private final AtomicBoolean hasPassedOver = new AtomicBoolean();

    /** Says what a search does with a segment whose facts do not describe its records. */
    enum Uninspected {
        READ,
        /** As {@link #READ}, and metadata without a seam does not count. */
        READ_FOR_SEAMS,
        PASSED_OVER
    }

    Inspections(ArchivedLog log, StoredSegments segments, Uninspected uninspected) {
        this.log = log;
        this.segments = segments;
        this.index = log.index();
        this.size = log.segmentSize();
        this.uninspected = uninspected;
    }

    Uninspected uninspected() {
        return uninspected;
    }

    boolean hasPassedOver() {
        return hasPassedOver.get();
    }

    /**
     * Whether the segment has its normal name. If a segment was written more than once, the index knows only the content with
     * the normal name.
     */
    private boolean isNormal(WalSegmentName segment) {
        return segments.haveFirstContents(Stream.of(segment));
    }

    /** Adds the long commits and aborts that the metadata may lack. */
    Mono<SegmentLog> withLongEnds(SegmentLog found) {
        if (!found.facts().isCut(LogFacts.Part.LONG_ENDS)) {
            return withLastRecord(found);
        }
        WalSegmentName segment = found.segment();
        Predicate<LogFacts> isComplete = facts -> !facts.isCut(LogFacts.Part.LONG_ENDS);
        return segments.find(segment.next(size))
                .flatMap(next -> Mono.justOrEmpty(LogFactsField.of(next.facts())))
                .onErrorComplete(Unreadable::isAboutOneObject)
                .map(next -> LongEnds.before(next, found))
                .filter(cleared -> isComplete.test(cleared.facts()))
                .switchIfEmpty(segments.find(segment).flatMap(form -> of(segment, form, isComplete)))
                .flatMap(this::withLastRecord);
    }

    /** Describes a segment without the metadata of releases up to 1.4.0. */
    Mono<SegmentLog> anew(WalSegmentName segment) {
        return segments.find(segment)
                .flatMap(form -> of(segment, form, Inspections::isOfToday))
                .flatMap(this::withLastRecord);
    }

    /** Releases after 1.4.0 store a seam, unless a record is damaged. Reading a damaged segment again would add nothing. */
    private static boolean isOfToday(LogFacts stored) {
        return !stored.lacksSeam() || !stored.damage().isEmpty();
    }

    /** The result depends on later segments, which may still come, so it does not go into the index. */
    private Mono<SegmentLog> withLastRecord(SegmentLog found) {
        if (!found.facts().isCut(LogFacts.Part.LONG_RECORD)) {
            return Mono.just(found);
        }
        LogInspector last = new LogInspector();
        return log.records(found.segment(), record -> {
                    if (record.end().isAfter(found.segment().end(size))) {
                        last.accept(record);
                    }
                })
                .then(Mono.fromSupplier(() -> found.with(found.facts()
                        .without(LogFacts.Part.LONG_RECORD)
                        .with(LogFacts.Part.ENDS)
                        .with(LogFacts.Part.REMOVALS)
                        .and(last.facts(List.of()).with(LogFacts.Part.ENDS), Integer.MAX_VALUE))));
    }

    /** Describes a segment by its metadata if possible, otherwise by reading its records. */
    Mono<SegmentLog> of(WalSegmentName segment, SegmentForm form) {
        return of(segment, form, this::isEnough);
    }

    /** Whether stored results spare the reading of a segment. */
    boolean isEnough(LogFacts stored) {
        return uninspected != Uninspected.READ_FOR_SEAMS || isOfToday(stored);
    }

    /** @param isEnough says whether stored results are used */
    private Mono<SegmentLog> of(WalSegmentName segment, SegmentForm form, Predicate<LogFacts> isEnough) {
        Facts facts = form.facts();
        // Two nodes may have archived different WAL under one name. Only `wal convert` compares their encrypted
        // segments.
        boolean indexed = isNormal(segment) && !form.isEncrypted() && !form.isUnfinished();
        Instant archived = ArchivedLog.archived(segment, facts);
        return Mono.justOrEmpty(LogFactsField.of(facts).filter(isEnough))
                .switchIfEmpty(Mono.defer(
                        () -> indexed ? index.segment(segment, archived).filter(isEnough) : Mono.empty()))
                .map(found -> new SegmentLog(segment, archived, found))
                .switchIfEmpty(Mono.defer(() -> uninspected != Uninspected.PASSED_OVER || form.isUnfinished()
                        ? inspected(segment)
                                .map(found -> new SegmentLog(segment, archived, found))
                                .delayUntil(found -> indexed ? index.keep(found) : Mono.empty())
                        : passedOver(facts).map(found -> new SegmentLog(segment, archived, found))));
    }

    /** Returns what an earlier inspector has found, if any. That may be incomplete, so it must not go into the index. */
    private Mono<LogFacts> passedOver(Facts facts) {
        hasPassedOver.set(true);
        return Mono.justOrEmpty(LogFactsField.atLeast(facts));
    }

    /** Inspects a segment in the same way as archive-push, so that the results are the same. */
    private Mono<LogFacts> inspected(WalSegmentName segment) {
        return Mono.defer(() -> {
            LogInspector inspector = new LogInspector();
            CheckWal check = new CheckWal(SegmentCheck.ofServer(
                    segment,
                    SegmentCheck.Extent.PARTIAL,
                    segments.system().value(),
                    TimelineHistory.assumed(segment.timeline()),
                    0,
                    inspector));
            return Buffers.drained(segments.content(segment, size).transform(check::apply))
                    .then(check.report())
                    .map(inspector::facts);
        });
    }
}
